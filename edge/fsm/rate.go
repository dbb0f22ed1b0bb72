package fsm

import (
	"slices"

	"meridian/edge/command"
	"meridian/internal/pure/canon"
	"meridian/internal/pure/charging"
	"meridian/internal/pure/invariant"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// version is an offering version as one service of its package has it, with its plan. The
// plan is made of the offering alone, so that it is the same on every replica and is not part
// of the dump. What knows of no service has the main one's: see of.
type version struct {
	*tariff.Offering
	came    int64 // when it came into force here, Unix seconds: once it is valid and the region has it; the main one has it
	plan    *rating.Plan
	serves  string           // the service
	others  []*version       // the other services of the package; the main one has them
	own     tariff.Profile   // of the service, while no switch puts another in force
	quota   int64            // units that a session holds ahead
	meters  []int            // components that meter sessions; what is held ahead is sized by the first
	terms   []charging.Terms // by allowance
	prices  [][]tariff.Less  // by component: what promotions may take off its prices; nil = there are none
	pays    [][]tariff.Less  // by component: promotions that may pay a part of it; nil = there are none
	hours   [][]string       // by component: windows at whose edges others may; nil = there are none
	linear  *rating.Linear   // its price, where it is plain and that simple: see payLinear
	named   map[string]*tariff.Profile
	up      int64 // greatest speeds of any profile, bits per second; 0 = no limit
	down    int64
	resume  bool // its tally follows from the quantity and the charge: see plain
	zoned   bool // what it costs depends on the number that is called
	minimal bool // a period of some component costs something at least

	switched   bool // another profile than its own may be in force
	limitsUp   bool // some profile limits the speed
	limitsDown bool

	encoded []byte // the offering as dumps and state hashes have it; only in the main service's version
}

// newVersion compiles an offering that feed.Row.Decode, or the dump's writer, has
// compiled before, and whose tables are there.
func newVersion(o *tariff.Offering, env rating.Env) *version {
	plan, err := rating.Compile(o, env)
	invariant.Check(err == nil, "offering %s version %d: %v", o.ID, o.Version, err)
	var terms []charging.Terms
	for i := range o.Allowances {
		terms = append(terms, charging.NewTerms(o, plan, &o.Allowances[i]))
	}
	v := newService(o, plan, terms, o.Service)
	var w canon.Writer
	o.AppendCanonical(&w)
	v.encoded = w.B
	for _, service := range o.Services {
		if service != tariff.TurboService {
			v.others = append(v.others, newService(o, plan, terms, service))
		}
	}
	return v
}

// newService is a version as a service has it.
func newService(o *tariff.Offering, plan *rating.Plan, terms []charging.Terms, service string) *version {
	v := &version{Offering: o, plan: plan, serves: service, own: o.ProfileOf(service), terms: terms}
	for i := range o.Usage {
		if u := &o.Usage[i]; o.MetersFor(u, service) {
			v.meters = append(v.meters, i)
		}
	}
	for i := range o.Usage {
		if list := o.Lessens(&o.Usage[i]); len(list) > 0 {
			if v.prices == nil {
				v.prices = make([][]tariff.Less, len(o.Usage))
			}
			v.prices[i] = list
		}
		if list := o.Paying(&o.Usage[i]); len(list) > 0 {
			if v.pays == nil {
				v.pays = make([][]tariff.Less, len(o.Usage))
			}
			v.pays[i] = list
		}
		if list := o.Hours(&o.Usage[i]); len(list) > 0 {
			if v.hours == nil {
				v.hours = make([][]string, len(o.Usage))
			}
			v.hours[i] = list
		}
	}
	v.profiles(command.Level)
	v.minimal, v.switched = v.least(), v.Switched()
	if len(v.meters) > 0 {
		v.quota = o.QuotaOf(&o.Usage[v.meters[0]])
	}
	v.resume = len(o.Allowances) == 0 && (len(v.meters) == 0 || len(v.meters) == 1 && service == o.Service)
	for _, i := range v.meters {
		v.zoned = v.zoned || plan.Zoned(i)
		rates := o.Usage[i].Rates
		windowed := slices.ContainsFunc(rates, func(r tariff.Rate) bool { return r.Window != "" })
		v.resume = v.resume && plan.Resumes(i) && !windowed && rates[0].Mode != tariff.Volume && (v.pays == nil || len(v.pays[i]) == 0)
	}
	v.resume = v.resume && !v.zoned
	if v.resume && len(v.meters) == 1 && v.hours == nil {
		v.linear = plan.Linear(v.meters[0])
	}
	return v
}

// plain tells whether two numbers are all that rating a session needs: one
// component, priced by the quantity alone, that money pays for.
func (v *version) plain() bool { return v.resume }

// metersIn tells whether what is held ahead is counted in unit.
func (v *version) metersIn(unit tariff.Unit) bool {
	return len(v.meters) > 0 && v.plan.Unit(v.meters[0]) == unit
}

// byReport tells whether what a component's usage comes to, piece by piece, hangs on the
// reports in which it came: a record has each of them then.
func (v *version) byReport(component int) bool {
	return len(v.Windows)+len(v.Allowances) > 0 || v.Usage[component].MinEvent > 0
}

// price is what quantity units of a session cost from where it stands.
func (v *version) price(c *charging.Session, start, quantity int64) (money.Amount, error) {
	var few [8]rating.Priced
	_, tally, err := v.plan.Rate(few[:0], c.Context, c.State, rating.Use{Quantity: quantity, From: start, To: start})
	return tally.Charged - c.State.Charged, err
}

// secondsToDisconnect is how long after the report that spends the last unit a
// session may live on: the Disconnect is sent at once and repeated.
const secondsToDisconnect = 10

// Metered tells whether a session of the service needs a reservation before it may start.
func (v *version) Metered() bool {
	return len(v.meters) > 0 && (v.Usage[v.meters[0]].Priced() || v.Stops(&v.Usage[v.meters[0]]))
}

// overrunBound is what one session of a metered offering can overrun at most:
// its speed (or time) for the longest interim interval that a NAS is told (the
// offering's and a fifth, by which intervals are spread) and the time to
// disconnect, at the dearest price. It is −1 when the offering names no speed.
func (v *version) overrunBound(p pace) int64 {
	var most int64
	for _, x := range v.others {
		b := x.overrunBound(p)
		if b < 0 {
			return -1
		}
		most = max(most, b)
	}
	if len(v.meters) == 0 || !slices.ContainsFunc(v.meters, func(i int) bool { return v.Usage[i].Priced() }) {
		return most
	}
	seconds := longestGap(p.of(int64(v.own.InterimSeconds))) + secondsToDisconnect
	var sum money.Amount
	for _, i := range v.meters {
		units := seconds
		if v.plan.Unit(i) == tariff.Bytes {
			if v.up == 0 || v.down == 0 {
				return -1
			}
			units *= (v.up + v.down) / 8
		}
		amount, err := v.plan.Dearest(i, units)
		if err == nil {
			sum, err = money.Add(sum, amount)
		}
		if err != nil {
			return -1
		}
	}
	return max(most, int64(sum))
}
