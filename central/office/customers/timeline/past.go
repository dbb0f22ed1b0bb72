package timeline

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
)

// Past returns the periods of some services by subscription, in the order in which they were charged. It takes five
// or six statements. A fee in arrears has a period once it is charged.
func Past(ctx context.Context, tx store.Tx, env *feature.Env, subscriptions []string) (map[string][]*Period, error) {
	return readPast(ctx, tx, env, subscriptions, nil)
}

// PastWithoutDocuments is Past without the periods' invoice lines and credits.
func PastWithoutDocuments(
	ctx context.Context, tx store.Tx, env *feature.Env, subscriptions []string,
) (map[string][]*Period, error) {
	_, periods, err := readPeriods(ctx, tx, env, subscriptions, nil)
	return periods, err
}

// PastAfter returns one service's periods as they will be once its region has made some more charges and refunds.
// plan is the version that makes them.
func PastAfter(
	ctx context.Context, tx store.Tx, env *feature.Env, subscription string, plan *contract.Plan, more []contract.Charge,
) ([]*Period, error) {
	entries := db.Column(more, func(c contract.Charge) journal.Entry { return expectedEntry(subscription, plan, &c) })
	all, err := readPast(ctx, tx, env, []string{subscription}, entries)
	return all[subscription], err
}

// expectedEntry has the fields of a charge's ledger entry that feed.PeriodsOf reads. It has no time of booking.
func expectedEntry(subscription string, plan *contract.Plan, c *contract.Charge) journal.Entry {
	e := journal.Entry{Subscription: subscription, Amount: int64(c.Amount)}
	e.Ref = fmt.Sprintf("%s/%s/%d", subscription, c.Component, c.From)
	e.Offering, e.Version = cmp.Or(c.Offering, plan.ID), cmp.Or(c.Version, plan.Version)
	if c.Part() {
		e.Detail = fmt.Sprintf("%d of %d days; ", c.Days, c.Of)
	}
	if c.Resumed {
		e.Detail += contract.AfterPause + "; "
	}
	e.Quantity = feed.PausedSeconds(c)
	switch note, isNote := feed.NoteOf(c); {
	case isNote:
		e.Kind, e.Detail = journal.KindBegun, note
	case c.Kind == contract.Credit:
		e.Kind = journal.KindCredit
	default:
		e.Kind, e.Quantity = journal.KindRecurring, c.To-c.From
		e.Detail += journal.CountedDetail(c.Counted)
	}
	return e
}

// pastService is what is read of one service.
type pastService struct {
	ID, Account, Offering     string
	CutOver, Since, PaidUntil int64
	ChangedBy                 string // the customer, if days were paid elsewhere and the plan has changed
	Discounts                 []contract.Discount

	firstPlan string // see readFirstPlans
	entries   []journal.Entry
	charged   []feed.Period
	elsewhere feed.Cut
	lines     []pastLine
	outages   []pastOutage
}

func readPast(
	ctx context.Context, tx store.Tx, env *feature.Env, ids []string, expected []journal.Entry,
) (map[string][]*Period, error) {
	services, periods, err := readPeriods(ctx, tx, env, ids, expected)
	if err != nil {
		return nil, err
	}
	if err := readPastDocuments(ctx, tx, services, time.Time{}); err != nil {
		return nil, err
	}
	for id, s := range services {
		s.attachDocuments(periods[id])
	}
	return periods, nil
}

// readPeriods returns the services and their periods, without documents.
func readPeriods(
	ctx context.Context, tx store.Tx, env *feature.Env, ids []string, expected []journal.Entry,
) (map[string]*pastService, map[string][]*Period, error) {
	services, err := db.Rows[pastService](ctx, tx, "read the origins of services", `SELECT s.id, s.account, s.offering,
			s.cut_over, s.since, s.paid_until, coalesce((SELECT max(a.customer)
				FROM published.orders AS o JOIN published.accounts AS a ON a.id = o.account
				WHERE s.paid_until > s.cut_over AND o.subscription = s.id AND o.action = 'change_offering'
					AND o.status = 'executed'), '') AS changed_by,
			coalesce((SELECT d.discounts FROM published.service_discounts AS d
				WHERE d.subscription = s.id AND d.region = s.home), '[]')::JSONB AS discounts
		FROM published.subscriptions AS s WHERE s.id = ANY($1::TEXT[])`, ids)
	if err != nil {
		return nil, nil, err
	}
	byID := make(map[string]*pastService, len(services))
	for i := range services {
		byID[services[i].ID] = &services[i]
	}
	fees, err := readFees(ctx, tx, env, ids)
	if err != nil {
		return nil, nil, err
	}
	for id, s := range byID {
		s.entries = fees[id]
		s.charged, s.elsewhere = feed.PeriodsOf(append(s.entries, expected...))
	}
	if err := readFirstPlans(ctx, tx, byID); err != nil {
		return nil, nil, err
	}
	plans, err := readPastPlans(ctx, tx, services)
	if err != nil {
		return nil, nil, err
	}
	out := make(map[string][]*Period, len(services))
	for id, s := range byID {
		if out[id], err = s.periods(plans); err != nil {
			return nil, nil, fmt.Errorf("read the periods of service %s: %w", id, err)
		}
	}
	return byID, out, nil
}
