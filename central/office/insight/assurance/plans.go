package assurance

import (
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"meridian/central/database/db"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// plan is an offering's newest version. Subscribers may be on an older one, so the limits are the most generous of all.
type plan struct {
	tariff.Offering
	fee      money.Amount  // for a month
	prepaid  bool          // a fee is due in advance
	fees     int64         // how many recurring fees it has
	lag      time.Duration // after a period's end, no further fee is due for at least so long
	sessions int64
	down     int64 // bits a second; MaxInt64 for no limit
}

func (s *scan) readPlans(ctx context.Context) error {
	for p := new(plan); ; {
		page, err := s.Core.Catalog.List(ctx, p.ID, p.Version, 100)
		if err != nil || len(page) == 0 {
			return err
		}
		for i := range page {
			if page[i].Offering.ID != p.ID {
				p = &plan{prepaid: true, lag: 12 * month}
				s.plans = append(s.plans, p)
			}
			p.add(&page[i].Offering)
			s.versions.add(&page[i])
			s.progress.Versions++
		}
	}
}

func (p *plan) add(o *tariff.Offering) {
	p.Offering, p.fee = *o, 0
	for _, r := range o.Recurring {
		p.fee += rounded(contract.MonthlyPrice(&r), o.Currency)
		if r.Due == tariff.Arrears {
			p.lag = min(p.lag, time.Duration(r.Every.NominalDays())*day*9/10) // months differ
		} else {
			p.lag = 0
		}
	}
	p.fees = max(p.fees, int64(len(o.Recurring)))
	p.prepaid = p.prepaid && slices.ContainsFunc(o.Recurring, func(r tariff.Recurring) bool { return r.Price > 0 && r.Due != tariff.Arrears })
	for _, profile := range append([]tariff.NamedProfile{{Profile: o.Profile}}, o.Profiles...) {
		p.sessions, p.down = max(p.sessions, int64(profile.SessionLimit)), max(p.down, profile.DownBps)
	}
	if o.Profile.DownBps == 0 {
		p.down = math.MaxInt64
	}
}

// cheapest is the lowest monthly fee of a public plan like p that has a speed, or 0 if there is none.
func (s *scan) cheapest(p *plan, down int64) (fee money.Amount) {
	for _, o := range s.plans {
		if o.Currency == p.Currency && o.Service == p.Service && o.PriceOf == "" && !o.IsAddOn() &&
			o.down >= down && o.fee > 0 && (fee == 0 || o.fee < fee) {
			fee = o.fee
		}
	}
	return fee
}

// plan returns an empty plan for an unknown id.
func (s *scan) plan(id string) *plan {
	if i := slices.IndexFunc(s.plans, func(p *plan) bool { return p.ID == id }); i >= 0 {
		return s.plans[i]
	}
	return &plan{}
}

// scale is an estimate of a × n / d, or 0 if there is none.
func scale(a money.Amount, n, d int64) money.Amount {
	if d <= 0 {
		return 0
	}
	out, err := money.MulDiv(int64(a), n, d, money.Floor)
	if err != nil {
		return 0
	}
	return money.Amount(out)
}

// rounded rounds an estimate, which is not negative, to the currency's minor unit.
func rounded(a money.Amount, c money.Currency) money.Amount {
	unit := c.MinorUnit()
	return (a + unit/2) / unit * unit
}

// lineFinding is a finding about a subscription. Its amount starts as the monthly fee.
type lineFinding struct {
	finding
	Offering, Login, Name string
	Seconds               int64
}

// lineColumns fill a lineFinding from lines AS l.
const lineColumns = `l.id AS subject, l.home AS region, l.customer, l.currency, l.offering, l.fee AS amount`

// ofLines runs a statement that can read lines: the subscriptions with their customers and plans. keep may change or
// drop each result, and may be nil.
func (s *scan) ofLines(ctx context.Context, keep func(*lineFinding) bool, sql string, args ...any) (out []finding, _ error) {
	n := len(args)
	lines := fmt.Sprintf(`WITH lines AS (SELECT s.id, s.account, s.home, s.login, s.offering, s.terminated, s.barred, s.created_at, a.customer, a.currency,
			p.service, p.fee, p.sessions, p.down, p.prepaid, p.switched, p.add_on
		FROM published.subscriptions AS s JOIN published.accounts AS a ON a.id = s.account
		JOIN unnest($%d::TEXT[], $%d::TEXT[], $%d::INT8[], $%d::INT8[], $%d::INT8[], $%d::BOOL[], $%d::BOOL[], $%d::BOOL[])
			AS p (id, service, fee, sessions, down, prepaid, switched, add_on) ON p.id = s.offering) `, n+1, n+2, n+3, n+4, n+5, n+6, n+7, n+8)
	rows, err := query[lineFinding](ctx, s, lines+sql, append(args,
		db.Column(s.plans, func(p *plan) string { return p.ID }), db.Column(s.plans, func(p *plan) string { return p.Service }),
		db.Column(s.plans, func(p *plan) int64 { return int64(p.fee) }), db.Column(s.plans, func(p *plan) int64 { return p.sessions }),
		db.Column(s.plans, func(p *plan) int64 { return p.down }), db.Column(s.plans, func(p *plan) bool { return p.prepaid }),
		db.Column(s.plans, (*plan).Switched), db.Column(s.plans, func(p *plan) bool { return p.IsAddOn() }))...)
	for i := range rows {
		if keep == nil || keep(&rows[i]) {
			out = append(out, rows[i].finding)
		}
	}
	return out, err
}
