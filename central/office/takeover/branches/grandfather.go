package branches

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"meridian/central/base/fault"
	"meridian/central/office/billing/runs"
	"meridian/central/office/takeover/branches/parallel"
	"meridian/internal/format/sheet"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/takeover/pack"
)

// staysNet reports whether the plan's offering gets net prices, which a prepaid account cannot have.
func (p *Plan) staysNet() bool { return p.NetPrice && !p.Prepaid }

func (p *Plan) draft(id string, b *pack.Branch) (tariff.Offering, error) {
	price, err := money.Parse(p.Price)
	perMB, errMB := money.Parse(p.PricePerMB)
	if err = errors.Join(err, errMB); err != nil {
		return tariff.Offering{}, err
	}
	if p.losesSpeed() {
		return tariff.Offering{}, errors.New("its speed is unknown, and would become unlimited")
	}
	currency := money.Currency(b.Currency)
	row := pack.Plan{
		ID: p.ID, Name: p.Name, Period: p.Period, DownKbps: p.DownKbps, UpKbps: p.UpKbps, IncludedMB: p.IncludedMB,
		Service: p.Service, TaxRate: p.TaxRate, NetPrice: p.NetPrice && p.Prepaid,
		Price: price, PricePerMB: perMB,
	}
	o, err := parallel.Draft(id, p.way().Apply(row), currency, b.Zone)
	o.Profile.SessionLimit = int(min(max(p.Sessions, 1), tariff.MaxSessions))
	return o, err
}

// setTax gives a draft the tax rate and the net prices of its old plan.
func (s *service) setTax(ctx context.Context, c *call, t *taxes, p *Plan, o *tariff.Offering) error {
	if p.TaxRate == "" {
		return nil
	}
	code, err := s.taxCode(ctx, c, t, taxRate(p.TaxRate))
	if err != nil {
		return err
	}
	for i := range o.Recurring {
		o.Recurring[i].Tax = code
	}
	for i := range o.Usage {
		o.Usage[i].Tax = code
	}
	if !p.staysNet() {
		return nil
	}
	return runs.MarkNet(ctx, c.tx, o.ID)
}

// drafted is an offering that is not published yet, with its old plan.
type drafted struct {
	tariff.Offering
	plan *Plan
}

func (d *drafted) free() bool { return len(d.Costless()) > 0 }

// grandfather publishes old plans by the catalog's own rules.
func (s *service) grandfather(ctx context.Context, c *call, in GrandfatherRequest) (out Decided, err error) {
	if err := c.branch.ready(KindDryRun); err != nil {
		return out, err
	}
	opened, err := s.open(ctx, c.tx, in.Branch, c.branch.Package)
	if err != nil {
		return out, err
	}
	plans, err := s.chosenPlans(ctx, c, in.Plans)
	if err != nil {
		return out, err
	}
	prefix, err := offeringPrefix(ctx, c.tx, in.Branch)
	if err != nil {
		return out, err
	}
	if in.Way != "" && len(in.Plans) == 0 {
		return out, fault.Bad("way", in.Way, "a way of charging needs its plans", "name their keys")
	}
	var drafts []drafted
	var ids []string
	for _, p := range plans {
		id, err := s.takeWay(ctx, c, &p, in.Way, prefix)
		if err != nil {
			return out, err
		}
		ids = append(ids, id)
		o, err := p.draft(id, &opened.Branch)
		if err != nil {
			return out, fault.Bad("plans", p.Key, fmt.Sprintf("no offering can be drafted from plan %q: %v", p.Name, err),
				"map this plan to an offering first")
		}
		if _, err := s.Core.Catalog.Latest(ctx, c.tx, "offering", o.ID); fault.Is(err, fault.NotFound) {
			drafts = append(drafts, drafted{o, &p})
		} else if err != nil {
			return out, err
		}
		if _, err := s.decide(ctx, c, KindMap, planList, "plans", []string{p.Key}, o.ID); err != nil {
			return out, err
		}
	}
	if out.Proposals, err = s.publish(ctx, c, drafts); err != nil {
		return out, err
	}
	out.Count = len(plans)
	c.After = map[string]any{"offerings": ids, "proposals": out.Proposals}
	return out, nil
}

// takeWay gives a plan the way of charging that was asked for, or else the one that fits best. It returns the id of the
// plan's offering. Each way that replaces the package's has an offering of its own, because accounts may have moved.
func (s *service) takeWay(ctx context.Context, c *call, p *Plan, asked, prefix string) (id string, _ error) {
	taken, err := readDecisions(ctx, c.tx, c.branch.ID, takenWays)
	name := cmp.Or(asked, taken[p.Key].Value, p.Fits)
	if err != nil || name == "" {
		return prefix + p.Key, err
	}
	way, err := parallel.ParseWay(name)
	if err != nil {
		return "", err
	}
	p.charge(way.String())
	return fmt.Sprintf("%s%s-w%d", prefix, p.Key, way), s.remember(ctx, c, takenWays, p.Way, p.Key)
}

// publish returns the proposals that wait for approval. Free offerings go apart, so that their approval delays no other.
func (s *service) publish(ctx context.Context, c *call, drafts []drafted) (proposals []string, _ error) {
	t, err := s.readTaxes(ctx, c.tx, c.branch.Region)
	if err != nil {
		return nil, err
	}
	for _, free := range []bool{false, true} {
		together := slices.DeleteFunc(slices.Clone(drafts), func(d drafted) bool { return d.free() != free })
		if len(together) == 0 {
			continue
		}
		if err := s.linkAddOns(ctx, c, together); err != nil {
			return nil, err
		}
		var documents [][]byte
		for _, d := range together {
			if err := s.setTax(ctx, c, t, d.plan, &d.Offering); err != nil {
				return nil, err
			}
			if err := s.adoptOffering(ctx, c, d.ID, d.plan.Attributes); err != nil {
				return nil, err
			}
			documents = append(documents, sheet.Write(&d.Offering))
		}
		file := bytes.Join(documents, []byte("\n---\n"))
		_, proposal, err := s.API.PublishFile(ctx, c.tx, new(*c.Call), file, "migration of branch "+c.branch.ID, false)
		if err != nil {
			return nil, err
		}
		if proposal != "" {
			proposals = append(proposals, proposal)
		}
	}
	return proposals, nil
}

// linkAddOns makes each add-on require the kind of the plans that it is held with, so that it outlasts a plan change.
// If they are of several kinds, or one is mapped to an add-on, it requires one of those plans.
func (s *service) linkAddOns(ctx context.Context, c *call, drafts []drafted) error {
	offeringOf, err := s.offerings(ctx, c.tx, c.branch.ID)
	if err != nil {
		return err
	}
	for i := range drafts {
		offeringOf[drafts[i].plan.Key] = &drafts[i].Offering
	}
	for i := range drafts {
		d := &drafts[i]
		var ids, kinds []string
		chained := false
		for key := range strings.FieldsSeq(d.plan.AddOnOf) {
			if o := offeringOf[key]; o != nil && !slices.Contains(ids, o.ID) {
				ids, kinds = append(ids, o.ID), append(kinds, o.Service)
				chained = chained || o.IsAddOn()
			}
		}
		if len(slices.Compact(kinds)) == 1 && !chained {
			d.RequiresService = kinds[0]
		} else {
			d.RequiresOneOf = ids
		}
	}
	return nil
}
