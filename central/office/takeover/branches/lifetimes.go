package branches

import (
	"cmp"
	"context"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// storeDates keeps when the accounts' customers joined and left in the old system, for the view branch_lifetimes.
func (l *loader) storeDates(ctx context.Context, tx store.Tx, units []unit) error {
	since := db.Column(units, func(u unit) *time.Time { return optional(l.happened(u.people[0].Since)) })
	closed := db.Column(units, func(u unit) *time.Time {
		if len(u.subscriptions) > 0 {
			return nil
		}
		var left time.Time
		for _, s := range u.services {
			left = later(left, s.ended)
		}
		return optional(cmp.Or(left, l.happened(u.ClosedAt)))
	})
	_, err := db.Exec(ctx, tx, "store the dates of moved accounts", `UPDATE branch_accounts AS b SET since = t.since, closed_at = t.closed_at
		FROM unnest($1::TEXT[], $2::TIMESTAMPTZ[], $3::TIMESTAMPTZ[]) AS t (account, since, closed_at)
		WHERE b.account = t.account AND b.wave = $4 AND coalesce(t.since, t.closed_at) IS NOT NULL`,
		targets(units), since, closed, l.run.Number)
	return err
}

// serviceRow is a row of branch_services.
type serviceRow struct {
	*pastService
	account                   string
	perMonth, price, discount money.Amount
}

func (l *loader) serviceRow(account string, s *pastService) serviceRow {
	r := serviceRow{pastService: s, account: account}
	if !s.ended.IsZero() {
		r.perMonth = s.monthly(l.pack.Branch.Currency)
		if r.perMonth == 0 {
			r.price, r.discount = s.ListPrice, s.ListPrice
		}
	}
	for _, d := range s.Steps.Discounts {
		r.price = fees(l.offeringOf[s.Key])
		r.discount = min(scaled(r.price, d.Percent, tariff.Hundred)+d.Amount, r.price)
	}
	return r
}

// storeServices keeps the accounts' former services, and the discounts of those that move.
func (l *loader) storeServices(ctx context.Context, tx store.Tx, units []unit) error {
	var all []serviceRow
	for i := range units {
		for _, s := range units[i].services {
			if r := l.serviceRow(units[i].target.ID, s); !r.ended.IsZero() || r.discount > 0 {
				all = append(all, r)
			}
		}
	}
	for rows := range slices.Chunk(all, batchRows) {
		const columns = `account, subscription, offering, add_on, began, ended, monthly, price, discount`
		if _, err := db.Exec(ctx, tx, "store imported services", `INSERT INTO branch_services (`+columns+`)
			SELECT `+columns+` FROM unnest($1::TEXT[], $2::TEXT[], $3::TEXT[], $4::BOOL[], $5::TIMESTAMPTZ[],
				$6::TIMESTAMPTZ[], $7::INT8[], $8::INT8[], $9::INT8[]) AS t (`+columns+`)`,
			db.Column(rows, func(r serviceRow) string { return r.account }),
			db.Column(rows, func(r serviceRow) string { return r.id }),
			db.Column(rows, func(r serviceRow) string { return r.offering }),
			db.Column(rows, func(r serviceRow) bool { return r.Terms.AddOn }),
			db.Column(rows, func(r serviceRow) *time.Time { return optional(r.began) }),
			db.Column(rows, func(r serviceRow) *time.Time { return optional(r.ended) }),
			db.Column(rows, func(r serviceRow) int64 { return int64(r.perMonth) }),
			db.Column(rows, func(r serviceRow) int64 { return int64(r.price) }),
			db.Column(rows, func(r serviceRow) int64 { return int64(r.discount) })); err != nil {
			return err
		}
	}
	return nil
}

// assignLateCharges gives the new charges of moved accounts their services. A later extract adds no former service:
// one that has moved ends in Meridian, even if the old system has closed it since.
func (l *loader) assignLateCharges(ctx context.Context, tx store.Tx, units []unit, moved []movedAccount) error {
	type row struct {
		Account, Subscription, Offering string
		Ended                           time.Time
	}
	former, err := db.Rows[row](ctx, tx, "read former services", `SELECT account, subscription, offering, ended
		FROM branch_services WHERE account = ANY($1::TEXT[]) AND ended IS NOT NULL`, targets(units))
	if err != nil {
		return err
	}
	for i := range units {
		u := &units[i]
		links, err := moved[slices.IndexFunc(moved, func(a movedAccount) bool { return a.Account == u.target.ID })].links()
		if err != nil {
			return err
		}
		var closed []*pastService
		u.services, closed = l.pastServices(u, links)
		for _, s := range closed {
			if k := slices.IndexFunc(former, func(r row) bool { return r.Subscription == s.id }); k >= 0 {
				s.offering, s.ended = former[k].Offering, former[k].Ended
				u.services = append(u.services, s)
			}
		}
		u.assignCharges(len(links) == 0 && !slices.ContainsFunc(former, func(r row) bool { return r.Account == u.target.ID }))
	}
	return nil
}

// forgetLifetimes tells the reports' roll-ups that accounts were rolled back.
func forgetLifetimes(ctx context.Context, tx store.Tx, accounts []string) error {
	return corerows.NoteChanges(ctx, tx, accounts, corerows.ServicesChanged)
}
