package branches

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/office/takeover/branches/parallel"
	"meridian/internal/pure/tariff"
	"meridian/internal/takeover/pack"
)

// maxGrandfathered is how many plans one request publishes.
const maxGrandfathered = 500

// takenWays is the kind of the rows of branch_decisions that say in which way a plan was grandfathered. That way replaces
// the package's.
const takenWays = "ways"

// digest makes a stable key.
func digest(parts ...any) string {
	sum := sha256.Sum256([]byte(jsonText(parts)))
	return hex.EncodeToString(sum[:8])
}

// oldPlans are a package's plans and their variants.
type oldPlans struct {
	byID     map[string]pack.Plan
	ways     map[string]decision // in which they were grandfathered, by key
	variants map[pack.Plan]*Plan
	list     []*Plan
	problems []Problem
}

func (w *worker) readPlans(ctx context.Context) (*oldPlans, error) {
	o := &oldPlans{byID: map[string]pack.Plan{"": {ID: "none", Name: "No plan"}}, variants: map[pack.Plan]*Plan{}}
	if err := w.read(ctx, func(ctx context.Context, tx store.Tx) (err error) {
		o.ways, err = readDecisions(ctx, tx, w.branch.ID, takenWays)
		return err
	}); err != nil {
		return o, err
	}
	return o, each(ctx, w.pack, func(row pack.Plan, bad *pack.RowError) error {
		if _, repeated := o.byID[row.ID]; bad != nil {
			o.problems = append(o.problems, badRow(Warning, row.Origin, bad))
		} else if repeated {
			o.problems = append(o.problems, problem(Error, row.Origin, "an earlier plan has the same id", "give each plan its own id"))
		} else if row.NetPrice && row.TaxRate == "" {
			o.problems = append(o.problems, problem(Error, row.Origin, "the plan has a net price and no tax rate", "fill in tax_rate"))
		} else {
			row.Service = serviceOf(&row)
			o.byID[row.ID] = row
			o.of(&pack.Subscription{Plan: row.ID})
		}
		return nil
	})
}

// of returns the terms that a subscription has, or nil if its plan is unknown. The key depends on the terms, so a plan
// whose price changes in a later package must be mapped again.
func (o *oldPlans) of(sub *pack.Subscription) *Plan {
	base, known := o.byID[sub.Plan]
	if !known {
		return nil
	}
	p := base
	p.Sessions, base.Sessions = severalSessions(cmp.Or(sub.Sessions, base.Sessions)), severalSessions(base.Sessions)
	if sub.Address != "" { // sessions cannot share a fixed address
		p.Sessions = 0
	}
	p.Price, p.DownKbps, p.UpKbps = *cmp.Or(sub.Price, &base.Price), cmp.Or(sub.DownKbps, p.DownKbps), cmp.Or(sub.UpKbps, p.UpKbps)
	p.SpeedUnknown = p.SpeedUnknown && (sub.DownKbps == 0 || sub.UpKbps == 0)
	p.Arrears = p.Arrears || sub.Arrears
	base.Arrears = p.Arrears
	if o.variants[p] == nil {
		v := &Plan{ID: p.ID, Name: cmp.Or(p.Name, p.ID), Price: p.Price.String(), Period: cmp.Or(p.Period, "1 month"), DownKbps: p.DownKbps, UpKbps: p.UpKbps,
			IncludedMB: p.IncludedMB, PricePerMB: p.PricePerMB.String(), Sessions: p.Sessions,
			SpeedUnknown: p.SpeedUnknown, Variant: p != base, terms: p,
			Service: p.Service, TaxRate: p.TaxRate, NetPrice: p.NetPrice, Arrears: p.Arrears, Calendar: p.Calendar}
		parts := []any{sub.Plan, v.Price, v.Period, v.DownKbps, v.UpKbps, v.IncludedMB, v.PricePerMB}
		if v.Sessions != 0 || v.SpeedUnknown { // other plans keep the keys of earlier releases
			parts = append(parts, v.Sessions, v.SpeedUnknown)
		}
		if p.Service != "" || p.TaxRate != "" || p.AddOn || p.Arrears {
			parts = append(parts, p.Service, p.TaxRate, p.AddOn, p.NetPrice, p.Arrears)
		}
		if p.Calendar {
			parts = append(parts, "calendar")
		}
		if p.Daily || p.IntoDebt != "" || p.WholeMonths {
			parts = append(parts, p.Daily, p.IntoDebt, p.WholeMonths)
		}
		v.Key, v.Way = slug(p.ID)+digest(parts...)[:10], parallel.WayOf(&p).String()
		v.charge(o.ways[v.Key].Value)
		o.variants[p], o.list = v, append(o.list, v)
	}
	return o.variants[p]
}

// way returns how a plan is charged. The map of release 0.5.0 says only whether that is in arrears.
func (p *Plan) way() parallel.Way {
	if way, err := parallel.ParseWay(p.Way); err == nil {
		return way
	}
	return parallel.WayOf(&pack.Plan{Arrears: p.Arrears})
}

// charge replaces the plan's way of charging, unless the name is empty.
func (p *Plan) charge(name string) {
	if name != "" {
		p.Way, p.Fits = name, ""
		p.terms = p.way().Apply(p.terms)
		p.Arrears, p.Calendar = p.terms.Arrears, p.terms.Calendar
	}
}

// severalSessions returns 0 for a limit of one session.
func severalSessions(n int64) int64 {
	if n <= 1 {
		return 0
	}
	return min(n, tariff.MaxSessions)
}

// losesSpeed reports whether a grandfathered offering would neither have the plan's speed nor the attribute that sets it.
func (p *Plan) losesSpeed() bool {
	return p.SpeedUnknown && !p.Shaped
}

// slug keeps of an id what suits the id of an offering, with a final hyphen.
func slug(id string) string {
	text := strings.Join(strings.FieldsFunc(strings.ToLower(id), func(c rune) bool { return (c < 'a' || c > 'z') && (c < '0' || c > '9') }), "")
	return strings.TrimPrefix(text[:min(len(text), 20)]+"-", "-")
}

// offerings returns the offerings of the mapped plans by key. One that is not published is nil.
func (s *service) offerings(ctx context.Context, tx store.Tx, branch string) (map[string]*tariff.Offering, error) {
	mapped, err := readDecisions(ctx, tx, branch, planList)
	out := make(map[string]*tariff.Offering, len(mapped))
	for key, d := range mapped {
		switch o, err := s.Core.Catalog.Latest(ctx, tx, "offering", d.Value); {
		case fault.Is(err, fault.NotFound):
			out[key] = nil
		case err != nil:
			return nil, err
		default:
			out[key] = &o
		}
	}
	return out, err
}

func (s *service) listPlans(ctx context.Context, c *call, in pageRequest) (api.List[Plan], error) {
	out, err := readLines[Plan](ctx, s, c.tx, c.branch.latest(KindMap).list(planList), "", "", in.Page)
	if err != nil {
		return out, err
	}
	ways, err := readDecisions(ctx, c.tx, in.Branch, takenWays)
	if err != nil {
		return out, err
	}
	mapped, err := readDecisions(ctx, c.tx, in.Branch, planList)
	for i := range out.Items {
		p := &out.Items[i]
		p.Offering, p.Way = mapped[p.Key].Value, p.way().String()
		p.charge(ways[p.Key].Value)
	}
	return out, err
}

func (s *service) mapPlan(ctx context.Context, c *call, in MapRequest) (Decided, error) {
	o, err := s.Core.Catalog.Latest(ctx, c.tx, "offering", in.Offering)
	if err != nil {
		return Decided{}, err
	}
	if p := c.branch.Package; p != nil && p.Currency != o.Currency {
		return Decided{}, fault.Bad("offering", o.ID, "the offering is priced in "+string(o.Currency), "choose one in "+string(p.Currency))
	}
	return s.decide(ctx, c, KindMap, planList, "plan", []string{in.Plan}, o.ID)
}

// chosenPlans returns the plans with these keys, or without keys those that need an offering.
func (s *service) chosenPlans(ctx context.Context, c *call, keys []string) ([]Plan, error) {
	plans, err := allLines[Plan](ctx, s, c.tx, c.branch.latest(KindMap).list(planList), "")
	if err != nil {
		return nil, err
	}
	mapped, err := readDecisions(ctx, c.tx, c.branch.ID, planList)
	plans = slices.DeleteFunc(plans, func(p Plan) bool {
		return !slices.Contains(keys, p.Key) && (len(keys) > 0 || p.Subscriptions == 0 || mapped[p.Key].Value != "")
	})
	for _, key := range keys {
		if !slices.ContainsFunc(plans, func(p Plan) bool { return p.Key == key }) {
			return nil, fault.Bad("plans", key, "the key is not among the branch's plans", "take it from the list of plans")
		}
	}
	// Plans of unknown speed wait for a decision. When only they are left, draft says so.
	if known := slices.DeleteFunc(slices.Clone(plans), func(p Plan) bool { return p.losesSpeed() }); len(keys) == 0 && len(known) > 0 {
		plans = known
	}
	if len(plans) > maxGrandfathered {
		return nil, fault.New(fault.TooLarge, "plans", fmt.Sprint(len(plans)), "there are too many plans",
			fmt.Sprintf("name at most %d at a time", maxGrandfathered))
	}
	return plans, err
}
