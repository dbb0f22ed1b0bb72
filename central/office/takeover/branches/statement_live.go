package branches

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/timeline"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/region/loginrule"
	"meridian/internal/pure/tariff"
	"meridian/internal/takeover/acquisition"
	"meridian/internal/takeover/check"
)

// liveReader reads moved accounts as a statement needs them, with their history in both systems.
type liveReader struct {
	*service
	terms    map[string]liveTerms // by offering
	taxes    *taxes
	ownRates bool // the package states tax rates; otherwise both statements deduct that of the rule
}

// liveTerms are an offering's list prices.
type liveTerms struct {
	acquisition.Service
	monthly  money.Amount // as the timeline counts it
	offering tariff.Offering
}

func (w *worker) newLiveReader(ctx context.Context, tx store.Tx) (*liveReader, error) {
	plans, err := allLines[Plan](ctx, w.service, tx, w.branch.latest(KindMap).list(planList), "")
	if err != nil {
		return nil, err
	}
	r := &liveReader{service: w.service, terms: map[string]liveTerms{}}
	r.ownRates = slices.ContainsFunc(plans, func(p Plan) bool { return p.TaxRate != "" })
	r.taxes, err = w.readTaxes(ctx, tx, w.branch.Region)
	return r, err
}

type liveBatch struct {
	waveBatch
	byID     map[string]*acquisition.Account
	postpaid map[string]bool
	entries  []liveEntry
}

type liveEntry struct {
	Account, Side, Kind string
	At                  time.Time
	Amount              money.Amount
}

func (b *liveBatch) addTo(book *acquisition.Book) {
	for _, e := range b.entries {
		switch a := b.byID[e.Account]; {
		case e.Side == payment:
			book.Payment(a, e.At.Unix(), e.Amount, e.Kind)
		case e.Kind == "manual_credit":
			book.Payment(a, e.At.Unix(), -e.Amount, "adjustment")
		default:
			book.Charge(a, e.At.Unix(), e.Amount, e.Kind == "fee" || e.Kind == "fee_refund")
		}
	}
	for _, id := range b.ids {
		book.Add(b.byID[id])
	}
}

func (r *liveReader) read(ctx context.Context, tx store.Tx, wave *Run, after string) (_ *liveBatch, err error) {
	b := &liveBatch{byID: map[string]*acquisition.Account{}, postpaid: map[string]bool{}}
	if b.waveBatch, err = r.readWave(ctx, tx, wave.Branch, wave.Number, after); err != nil {
		return nil, err
	}
	balances, err := r.Core.Payments.BalancesTx(ctx, tx, b.ids)
	if err != nil {
		return nil, err
	}
	for _, id := range b.ids {
		b.byID[id] = &acquisition.Account{Balance: balances[id].Balance}
		b.postpaid[id] = balances[id].Postpaid
	}
	// Meridian's charges have only a local day. At 10:00 UTC, it is that day from Hawaii to New Zealand.
	if b.entries, err = db.Rows[liveEntry](ctx, tx, "read the money of moved accounts", `
		SELECT account, side, kind, at, amount FROM branch_history WHERE account = ANY($1::TEXT[])
		UNION ALL SELECT account, 'charge', kind, (day::TIMESTAMP + INTERVAL '10 hours') AT TIME ZONE 'UTC', (amount * 1000000)::INT8
			FROM analytics.charges WHERE account = ANY($1::TEXT[]) AND source = 'meridian'
		UNION ALL SELECT account, 'payment', '', booked_at, (amount * 1000000)::INT8
			FROM analytics.payments WHERE account = ANY($1::TEXT[]) AND source = 'meridian'`, b.ids); err != nil {
		return nil, err
	}
	if err := r.readServices(ctx, tx, b); err != nil {
		return nil, err
	}
	return b, r.readFormerServices(ctx, tx, b)
}

func (r *liveReader) readFormerServices(ctx context.Context, tx store.Tx, b *liveBatch) error {
	type row struct {
		Account, Offering string
		Monthly           money.Amount
		Began, Ended      int64
		AddOn             bool
	}
	rows, err := db.Rows[row](ctx, tx, "read the former services of moved accounts", `
		SELECT account, offering, monthly, began, ended, add_on FROM published.former_services
		WHERE account = ANY($1::TEXT[])`, b.ids)
	if err != nil {
		return err
	}
	for _, row := range rows {
		terms, err := r.termsOf(ctx, tx, row.Offering)
		if err != nil {
			return err
		}
		a := b.byID[row.Account]
		a.Services = append(a.Services, acquisition.Service{
			Price: row.Monthly, Period: acquisition.Month, TaxPercent: terms.TaxPercent, AddOn: row.AddOn,
			Since: time.UnixMicro(row.Began).Unix(), Ended: time.UnixMicro(row.Ended).Unix(), Closed: true,
		})
	}
	return nil
}

func (r *liveReader) readServices(ctx context.Context, tx store.Tx, b *liveBatch) error {
	type row struct {
		Subscription                                        string
		Account, Offering, State, Name, Login, Address, MAC string
		Since, ClosedAt, PaidUntil, Seen, SeenBefore        *time.Time
		PaidBefore                                          int64
	}
	rows, err := db.Rows[row](ctx, tx, "read the services of moved accounts",
		`SELECT v.subscription, v.account, v.state, v.since, v.closed_at, v.paid_until,
			v.offering, s.login, s.address,
			s.paid_until AS paid_before, (SELECT name FROM published.customers WHERE id = v.customer) AS name,
			coalesce((SELECT value::JSONB ->> 'mac' FROM region_settings WHERE kind = $2 AND key = s.id AND value <> ''), '') AS mac,
			(SELECT max(last_seen) FROM session_times WHERE subscription = s.id) AS seen,
			(SELECT max(coalesce(o.stopped_at, v.created_at)) FROM branch_sessions AS o WHERE o.account = v.account
				AND strpos(lower(s.login), lower(o.login)) = 1) AS seen_before
		FROM analytics.subscriptions AS v JOIN published.subscriptions AS s ON s.id = v.subscription
		WHERE v.account = ANY($1::TEXT[])`, b.ids, string(loginrule.KindBinding))
	if err != nil {
		return err
	}
	subs, err := r.DB.Accounts(tx).SubscriptionsOfAll(ctx, b.ids)
	if err != nil {
		return err
	}
	lines, err := timeline.Load(ctx, tx, r.Env, subs)
	if err != nil {
		return err
	}
	unix := func(t *time.Time) int64 { return max(cmp.Or(t, &time.Time{}).Unix(), 0) }
	for _, row := range rows {
		terms, err := r.termsOf(ctx, tx, row.Offering)
		if err != nil {
			return err
		}
		s := terms.Service
		if line := lines[row.Subscription]; line != nil && terms.monthly > 0 {
			bill, err := line.MonthlyBill(r.Now().Unix())
			if err != nil {
				return err
			}
			price, _ := money.MulDiv(int64(s.List), int64(bill), int64(terms.monthly), money.HalfUp) // both are published prices
			s.Price = money.Amount(price)
		}
		s.List, s.Price = r.taxes.gross(&terms.offering, s.List), r.taxes.gross(&terms.offering, s.Price)
		s.Since, s.Ended, s.Seen = unix(row.Since), unix(row.ClosedAt), max(unix(row.Seen), unix(row.SeenBefore))
		s.PaidUntil, s.Identities = max(unix(row.PaidUntil), row.PaidBefore), []string{row.MAC, row.Address}
		s.Closed, s.Paused = row.State == "terminated", row.State == "paused"
		s.Unpaid = (row.State == "unpaid" || row.State == "suspended") && !b.postpaid[row.Account]
		s.Stopped = s.Paused || row.State == "barred"
		s.Test = check.LooksLikeTest(row.Name) || check.LooksLikeTest(row.Login)
		b.byID[row.Account].Services = append(b.byID[row.Account].Services, s)
	}
	return nil
}

// termsOf gives an offering's fees for the longest of their periods.
func (r *liveReader) termsOf(ctx context.Context, tx store.Tx, id string) (liveTerms, error) {
	s, known := r.terms[id]
	if known || id == "" {
		return s, nil
	}
	o, err := r.Core.Catalog.Latest(ctx, tx, "offering", id)
	if err != nil {
		return s, err
	}
	const day, month = acquisition.Day, acquisition.Month
	seconds := map[tariff.PeriodUnit]int64{
		tariff.Day: day, tariff.Week: 7 * day, tariff.HalfMonth: month / 2, tariff.Month: month, tariff.Year: 12 * month,
	}
	length := func(p tariff.Period) int64 { return max(seconds[p.Unit]*int64(p.Count), day) }
	for _, fee := range o.Recurring {
		s.Period = max(s.Period, length(fee.Listed().Every))
	}
	for i := range o.Recurring {
		fee := o.Recurring[i].Listed()
		price, _ := money.MulDiv(int64(fee.Price), s.Period, length(fee.Every),
			money.HalfUp) // a published price is far from overflow
		s.Price += money.Amount(price)
		s.monthly += contract.MonthlyPrice(fee)
	}
	s.List, s.Metered = s.Price, o.Metered()
	s.AddOn, s.NoLogin, s.offering = o.IsAddOn(), !o.Access(), o
	if r.ownRates {
		s.TaxPercent = strings.TrimSuffix(r.taxes.rateOf(&o).Text(), "%")
	}
	r.terms[id] = s
	return s, nil
}
