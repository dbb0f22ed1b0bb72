package advisor

import (
	"cmp"
	"context"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/accounts"
	"meridian/central/database/db"
	"meridian/central/office/billing/runs"
	"meridian/central/office/customers/care"
	"meridian/central/office/customers/offerings"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/customers/whatif"
	"meridian/central/office/kit/tz"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
)

const day = 24 * time.Hour

// comparison is all that one request needs from the database, with the defaults of Needs filled in.
type comparison struct {
	Needs
	now, start time.Time
	user       access.Principal
	buyer      accounts.Buyer
	prepaid    bool
	catalog    []offerings.Versioned
	tables     map[string]*rating.Prefixes
	tax        runs.AddedTax

	sub     accounts.Subscription
	current *offerings.Versioned // nil without a subscription
	line    *timeline.Line       // nil without a subscription
	joined  time.Time            // when the subscription got its plan
	days    int                  // of the sample, which ends now
	sample  []*journal.Entry

	rated int // events so far
}

func (q *comparison) offering(id string) *offerings.Versioned {
	if i, ok := slices.BinarySearchFunc(q.catalog, id, func(o offerings.Versioned, id string) int { return cmp.Compare(o.ID, id) }); ok {
		return &q.catalog[i]
	}
	return nil
}

func (s *service) load(ctx context.Context, tx store.Tx, user access.Principal, in Needs) (q *comparison, err error) {
	q = &comparison{Needs: in, user: user, now: s.env.Now(), tables: map[string]*rating.Prefixes{}}
	q.Users, q.Months, q.Hours, q.Channel = cmp.Or(q.Users, 1), cmp.Or(q.Months, 12), cmp.Or(q.Hours, 24), cmp.Or(q.Channel, care.Channel)
	zone := tz.Of(s.env.Installation)
	q.start, err = time.ParseInLocation(time.DateOnly, cmp.Or(in.Start, q.now.In(zone).AddDate(0, 0, 1).Format(time.DateOnly)), zone)
	if err != nil || in.Start != "" && (q.start.Before(q.now) || q.start.After(q.now.AddDate(1, 0, 0))) {
		return nil, fault.Bad("start", in.Start, "the first day is not valid", "give a day from tomorrow to a year ahead, as YYYY-MM-DD")
	}
	if q.catalog, err = offerings.Load(ctx, tx, s.env); err != nil {
		return nil, err
	}
	if in.Subscription != "" {
		err = s.loadSubscription(ctx, tx, q)
	} else if in.Region != "" {
		err = s.env.API.CheckRegions(ctx, tx, "region", []string{in.Region})
	}
	if err != nil {
		return nil, err
	}
	if err := s.loadBuyer(ctx, tx, q); err != nil {
		return nil, err
	}
	q.Service, q.Currency = cmp.Or(q.Service, "internet"), cmp.Or(q.Currency, string(s.env.Installation.Currency))
	if money.Currency(q.Currency).Validate() != nil {
		return nil, fault.Bad("currency", q.Currency, "the currency is not valid", "give a code such as EUR")
	}
	for i := range q.catalog {
		if o := &q.catalog[i]; o == q.current || q.listed(o) && (o.Service == q.Service || slices.Contains(q.Extras, o.Service)) {
			if err := o.LoadTables(ctx, tx, s.env, q.tables); err != nil {
				return nil, err
			}
		}
	}
	q.tax, err = s.billing.AddedTax(ctx, tx, q.Account, q.Region)
	return q, err
}

func (s *service) loadBuyer(ctx context.Context, tx store.Tx, q *comparison) error {
	q.buyer = accounts.Buyer{Account: q.Account, Kind: accounts.CustomerKind(q.Kind), Segment: q.Segment, Home: q.Region}
	if err := q.buyer.SetChannel(ctx, tx, s.env.Core.Catalog, q.Channel); err != nil {
		return err
	}
	if q.Account != "" {
		account, err := s.env.Core.Accounts.Account(ctx, tx, "account", q.Account)
		if err != nil {
			return err
		}
		postpaid, err := s.env.Core.Payments.PostpaidTx(ctx, tx, []string{account.ID})
		if err != nil {
			return err
		}
		held, err := db.Rows[struct{ Offering, Home string }](ctx, tx, "read held offerings", `
			SELECT DISTINCT offering, home FROM published.subscriptions WHERE account = $1 AND id <> $2 AND NOT terminated`, account.ID, q.Subscription)
		if err != nil {
			return err
		}
		for _, h := range held {
			if o := q.offering(h.Offering); o != nil {
				q.buyer.Holds, q.buyer.Home = append(q.buyer.Holds, *o.Offering), cmp.Or(q.buyer.Home, h.Home)
			}
		}
		q.Customer, q.Currency, q.prepaid = account.Customer, string(account.Currency), !postpaid[account.ID]
	}
	if q.Customer == "" {
		return nil
	}
	found, err := s.env.DB.Accounts(tx).Customers(ctx, []string{q.Customer})
	if err != nil {
		return err
	}
	if len(found) == 0 {
		return fault.Missing("customer", q.Customer, "the customer", "check the customer id")
	}
	q.buyer.Kind, q.buyer.Segment = found[0].Kind, found[0].Segment
	return nil
}

func (s *service) loadSubscription(ctx context.Context, tx store.Tx, q *comparison) (err error) {
	if q.sub, err = s.env.Core.Accounts.Subscription(ctx, tx, "subscription", q.Subscription); err != nil {
		return err
	}
	if q.current = q.offering(q.sub.Offering); q.sub.Terminated || q.current == nil {
		return fault.New(fault.Conflict, "subscription", q.sub.ID, "the service is terminated", "ask for advice on a new service")
	}
	if q.line, err = timeline.LoadOne(ctx, tx, s.env, &q.sub); err != nil {
		return err
	}
	changed, err := db.Value[int64](ctx, tx, "find the last plan change", `
		SELECT coalesce(max(done_at), 0) FROM published.orders WHERE subscription = $1 AND action = 'change_offering' AND status = 'executed'`, q.sub.ID)
	q.Account, q.Region, q.Service, q.joined = q.sub.Account, q.sub.Home, q.current.Service, time.UnixMicro(max(changed, q.sub.CreatedAt))
	if err != nil || q.TrafficGB != nil {
		return err
	}
	q.days = min(max(int(q.now.Sub(time.UnixMicro(q.sub.CreatedAt))/day), 1), sampleDays)
	entries, complete, err := whatif.Entries(ctx, s.env.DB.Ledger(tx), q.Account, q.now.Add(-time.Duration(q.days)*day), q.now)
	if err == nil && !complete {
		return fault.Bad("traffic_gb", "", "the account has too many usage records to replay", "enter the monthly traffic")
	}
	for _, e := range entries {
		if e.Kind == journal.KindUsage && e.Subscription == q.sub.ID && e.Session.NAS != journal.SoldNAS {
			if !e.Usage.Daily() {
				e.Usage.Timeline = nil // it may have a request for every minute
			}
			q.sample = append(q.sample, e)
		}
	}
	slices.SortStableFunc(q.sample, func(a, b *journal.Entry) int { return cmp.Compare(a.Usage.From, b.Usage.From) })
	return err
}
