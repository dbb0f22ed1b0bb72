package replay

import (
	"cmp"
	"fmt"
	"slices"

	"meridian/internal/pure/charging"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// Life is what an account's subscriptions used, and what else moved its balances, in the order
// of its ledger. It is played twice. As it was it comes to what was charged; with the right version
// in the place of the wrong one, to what would have been.
type Life struct {
	Wrong, Right *Version
	Used         []Used
	Moved        []Moved
	Since        map[string]int64 // by subscription: when it was served first, Unix seconds
	Given        []Given          // as entries say it, in their order
	Limited      bool             // what allowances pay for hangs on how much money there is
	From         int64            // of what was used since then all is there, Unix seconds
	Had          []Had            // see Begin

	// Asks tells what promotions ask about a subscription at an instant, Unix seconds: where that is not
	// known for sure, the first and the last that it may be. nil: records say what promotions take.
	Asks func(subscription string, at int64) []Customer

	versions map[string][]*Version // by which subscriptions were charged
	fees     map[string]fees       // by subscription
	was, is  *course
}

// Used is a usage record, and the version that charged it.
type Used struct {
	Entry *journal.Entry
	By    *Version
	Order int  // among the entries of its ledger
	Late  bool // it was not charged: played by the right version alone

	dried  []string // promotions that had less for it than they take: their limit for all customers was reached
	lacked []string // promotions that held, of which nothing was left for all customers
}

// Moved is money that came to an account or, where it is negative, went, other than for usage.
// A bonus may go to an allowance, and a threshold gives to one and takes from it.
type Moved struct {
	At           int64 // Unix microseconds
	Order        int
	Amount       int64
	Subscription string
	Promotion    string // that gives it where it says; "" = the account's money
	Balance      string // that a threshold gave it to, or took it from; "" = none did
	Corrects     bool   // it gave back what the wrong version had taken

	less *less // of a fee: no money moves
}

// Given is when an allowance was given for a period, and into which bucket.
type Given struct {
	Subscription, Allowance, Bucket string
	At                              int64 // Unix seconds
	journal.Grant
}

// givenBy reads an entry that gives an allowance. It is not ok if the entry names no period.
func givenBy(e *journal.Entry) (Given, bool) {
	grant, ok := e.Grant()
	return Given{Subscription: e.Subscription, Allowance: e.Detail, Bucket: e.Bucket, At: e.At / 1_000_000, Grant: grant}, ok
}

// Cost is what a record comes to.
type Cost struct {
	Price money.Amount // that the account's money is to pay, or its debts
	By    []Difference // by component, whoever pays: More is all of it
	Known bool         // its session, or period, is there from its beginning on
	Sure  bool         // and so is what promotions would have taken off
	Later []Later      // what of it is counted in a later period than that in which the record begins

	Guessed bool // entries do not say what an allowance of the corrected version had in its period

	Drawn []Drawn // more than the record took of what promotions may give to all customers together

	covered int64 // counts that allowances paid for
}

// Drawn is what usage takes of a promotion's budget and count.
type Drawn struct {
	Promotion string
	Amount    money.Amount
	Times     int64
}

// Later is what a component's usage from an instant on, Unix seconds, comes to.
type Later struct {
	Difference
	From int64
}

// Same tells whether a record was charged what it comes to.
func (c *Cost) Same(u *journal.UsageRecord) bool {
	sum, covered := money.Amount(0), int64(0)
	for _, x := range u.Slices {
		sum += x.Amount
	}
	for i := range u.Parts {
		sum += journal.SumOf(u.Parts[i].Slices)
		for _, x := range u.Parts[i].Slices {
			if x.Kind == rating.KindCovered {
				covered += x.Quantity
			}
		}
	}
	for _, d := range c.By {
		sum -= d.More
	}
	return c.Known && sum == 0 && covered == c.covered
}

func (c *Cost) add(component string, n, off money.Amount) {
	i := slices.IndexFunc(c.By, func(d Difference) bool { return d.Component == component })
	if i < 0 {
		i, c.By = len(c.By), append(c.By, Difference{Component: component})
	}
	c.By[i].More, c.By[i].Off = c.By[i].More+n, c.By[i].Off+off
}

// step is what happens at once in a life: a report of a record, the beginning of its session, or
// money that moves.
type step struct {
	at, order int64
	moved     *Moved
	begins    bool
	used      *Used
	cost      *Cost
	piece     *piece
	use       int
}

// Until plays what happened before an instant, Unix seconds, report by report in the order of
// time. Of what was told until then it keeps where it stands alone, so that lives of any length can
// be told in parts. Records say what was used before they were written: those of some time after
// the instant are to be told too. The error wraps ErrRecord: a version cannot price what was used.
func (l *Life) Until(at int64) error {
	if l.was == nil {
		l.was, l.is = l.course(false), l.course(true)
	}
	for _, c := range [...]*course{l.was, l.is} {
		if err := c.schedule(); err != nil {
			return err
		}
		if err := c.until(at); err != nil {
			return err
		}
	}
	l.Used, l.Moved = nil, nil
	return nil
}

// Costs is what a record comes to both ways, as far as it has been played. It can be asked once.
func (l *Life) Costs(e *journal.Entry) (was, is Cost) {
	for _, x := range [...]struct {
		from *course
		to   *Cost
	}{{l.was, &was}, {l.is, &is}} {
		if c := x.from.costs[e]; c != nil {
			*x.to = *c
			delete(x.from.costs, e)
		}
	}
	return was, is
}

// schedule puts what has been told into the order of time.
func (c *course) schedule() error {
	for i := range c.Moved {
		s := step{at: c.Moved[i].At / 1_000_000, order: int64(c.Moved[i].Order), moved: &c.Moved[i]}
		if s.moved.Balance != "" { // the record of the report that crossed the threshold may come later
			s.order = -1
		}
		c.steps = append(c.steps, s)
	}
	for i := range c.Used {
		x := &c.Used[i]
		if x.Late && !c.corrected {
			continue
		}
		cost := &Cost{Known: true, Sure: true}
		c.costs[x.Entry] = cost
		pieces, err := c.pieces(x)
		if err != nil {
			return err
		}
		ends := reportEnds(x.Entry.Usage)
		for k := range pieces {
			if pieces[k].leads = k == 0 && x.Entry.Session.NAS != journal.SoldNAS; pieces[k].leads && x.Entry.Usage.Number == 1 {
				c.steps = append(c.steps, step{at: min(x.Entry.Session.Start, x.Entry.At/1_000_000), order: int64(x.Order), use: -1, begins: true, used: x, cost: cost, piece: &pieces[k]})
			}
			for n := range pieces[k].uses {
				at := pieces[k].uses[n].To
				if i, _ := slices.BinarySearch(ends, at); i < len(ends) { // a part of a report came with all of it
					at = ends[i]
				}
				c.steps = append(c.steps, step{at: min(at, x.Entry.At/1_000_000), order: int64(x.Order), used: x, cost: cost, piece: &pieces[k], use: n})
			}
		}
	}
	slices.SortStableFunc(c.steps, func(a, b step) int {
		return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.order, b.order), cmp.Compare(a.use, b.use))
	})
	return nil
}

// reportEnds are the event times of a record's reports, where it has a timeline.
func reportEnds(u *journal.UsageRecord) (ends []int64) {
	if len(u.Timeline) > 0 {
		for r := range u.Reports() {
			ends = append(ends, r.To)
		}
	}
	return ends
}

func (c *course) until(at int64) error {
	n := 0
	for ; n < len(c.steps) && c.steps[n].at < at; n++ {
		s := &c.steps[n]
		if s.moved != nil {
			c.move(s.moved, s.at)
			continue
		}
		if s.begins {
			c.reserve(s.used, s.piece, s.at)
			continue
		}
		e := s.used.Entry
		if err := c.use(s.used, s.piece, s.piece.uses[s.use], s.at, s.cost); err != nil {
			return fmt.Errorf("%w: record %d of session %s: %w", ErrRecord, e.Cut, e.Session, err)
		}
		if n+1 == len(c.steps) || c.steps[n+1].cost != s.cost || c.steps[n+1].use != s.use { // no other component has it
			c.crossed(e.Subscription, s.at)
		}
	}
	c.steps = slices.Clone(c.steps[n:])
	return nil
}

// piece is what a record has for a component of the version that charges it.
type piece struct {
	by        *Version
	component int
	zone      int
	part      *journal.UsagePart // nil: the record says the sum alone
	uses      []rating.Use
	offs      []charging.Promotion // that the record has
	bound     []int                // those of the wallet that only what the record took of them bounds
	lent      bool                 // see stood.lend
	asks      bool                 // which promotions hold is asked for, not read
	leads     bool                 // what its session holds ahead is for this component
}

// pieces finds what a record has for each component that its version meters it by.
func (c *course) pieces(x *Used) (out []piece, err error) {
	u, v, sold := x.Entry.Usage, c.by(x.By), x.Entry.Session.NAS == journal.SoldNAS
	for i := range v.Usage {
		if sold && (len(u.Parts) == 0 || v.Usage[i].Name != u.Parts[0].Component) || !sold && !v.MetersFor(&v.Usage[i], cmp.Or(u.Service, v.Service)) {
			continue
		}
		p := piece{by: v, component: i, part: x.part(&v.Usage[i]), asks: c.Asks != nil && (v == c.Wrong || v == c.Right)}
		if p.uses = p.reported(u); p.part != nil {
			off, _ := p.part.Off()
			if p.offs = v.promotions(i, off); c.corrected && v == c.Right && !p.asks {
				p.offs = unlimited(p.offs)
			}
		}
		part := p.part
		if p.asks && part != nil { // its destination's own
			called := *part
			called.Zone = destination(part.Zone)
			part = &called
		}
		if p.zone, err = v.zoneOf(i, part, x.By, u.CalledStation); err != nil {
			return nil, err
		}
		out = append(out, p)
	}
	return out, nil
}

// reported is a record's usage as the piece's component is to rate it.
func (p *piece) reported(u *journal.UsageRecord) []rating.Use {
	component := &p.by.Usage[p.component]
	if p.part != nil && !p.asks && len(p.by.Hours(component)) > 0 {
		return p.part.Uses // cut where the promotions that it names begin and end
	}
	return Reported(u, p.part, component.Unit)
}

// Reported is a record's usage in a unit, report by report as far as it tells them. Part is what it
// has of a component of that unit, or nil: that has reports as one where its own version rates them alike.
func Reported(u *journal.UsageRecord, part *journal.UsagePart, unit tariff.Unit) (uses []rating.Use) {
	if part != nil && len(u.Timeline) == 0 {
		return part.Uses
	}
	for r := range u.Reports() {
		use := rating.Use{Quantity: r.Seconds, From: r.From, To: r.To}
		if unit == tariff.Bytes {
			use.Quantity = int64(r.Octets)
		}
		use.New = len(uses) == 0 && part != nil && len(part.Uses) > 0 && part.Uses[0].New
		uses = append(uses, use)
	}
	return uses
}

// part finds what a record has of a component: by its name, or under another one.
func (x *Used) part(u *tariff.Usage) (other *journal.UsagePart) {
	for i := range x.Entry.Usage.Parts {
		p := &x.Entry.Usage.Parts[i]
		k := x.By.Plan.Component(p.Component)
		switch {
		case k < 0 || x.By.Usage[k].Unit != u.Unit || x.By.Aside(p.Component):
		case p.Component == u.Name:
			return p
		case u.Sessions() && other == nil:
			other = p
		}
	}
	return other
}
