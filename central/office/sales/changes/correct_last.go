package changes

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/orders"
	"meridian/central/database/db"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/kit/change"
	"meridian/central/office/kit/events"
	"meridian/central/office/sales/termination"
	"meridian/internal/pure/feed"
	"meridian/internal/web"
)

// lastAction is a service's last sale, plan change, pause or end.
type lastAction struct {
	mistake  change.Mistake
	sub      accounts.Subscription
	customer string
	zone     *time.Location
	periods  []*timeline.Period
	pauses   []orders.Pause

	at    time.Time // when the region carried it out
	dated time.Time // from when it counts, which is earlier for an end that was backdated

	order   orders.Order   // of a plan change or an end
	earlier []orders.Order // the plan changes before that
	pause   orders.Pause
	end     termination.Ended
}

// byHand is the remedy where a correction has no simple answer.
func byHand() string {
	return web.Mark("order the right change for today, and settle the difference with a credit note")
}

func cannotCorrect(why, remedy string) error {
	return fault.New(fault.Conflict, "subscription", "", why, remedy)
}

// date is the day of an instant in the plan's time zone.
func (a *lastAction) date(at time.Time) string { return at.In(a.zone).Format(time.DateOnly) }

// midnight returns the start of an instant's day, or of a later one.
func (a *lastAction) midnight(at time.Time, later int) time.Time {
	year, month, day := at.In(a.zone).Date()
	start := time.Date(year, month, day+later, 0, 0, 0, 0, a.zone)
	if start.Hour() > 12 { // the clocks skip midnight
		start = start.Add(time.Hour)
	}
	return start.UTC()
}

func (s *service) readLastAction(ctx context.Context, tx store.Tx, subscription string) (a *lastAction, err error) {
	a = &lastAction{}
	if a.sub, err = s.Core.Accounts.Subscription(ctx, tx, "subscription", subscription); err != nil {
		return nil, err
	}
	account, err := s.Core.Accounts.Account(ctx, tx, "subscription", a.sub.Account)
	if err != nil {
		return nil, err
	}
	a.customer = account.Customer
	if a.zone, err = s.zoneOf(ctx, tx, a.sub.Offering); err != nil {
		return nil, err
	}
	ids := []string{subscription}
	past, err := timeline.Past(ctx, tx, s.Env, ids)
	if err != nil {
		return nil, err
	}
	a.periods = past[subscription]
	if a.pauses, err = orders.Pauses(ctx, s.DB.Orders(tx), ids); err != nil {
		return nil, err
	}
	if a.earlier, err = s.DB.Orders(tx).ChangesOf(ctx, ids); err != nil {
		return nil, fmt.Errorf("read the orders of service %s: %w", subscription, err)
	}
	a.choose()
	if err := s.checkCorrectable(ctx, tx, a); err != nil || a.mistake != change.WrongEnd {
		return a, err
	}
	a.end, err = termination.EndOf(ctx, tx, subscription)
	if a.end.AsOf != nil {
		a.dated = *a.end.AsOf
	}
	return a, err
}

// choose finds the last of the service's actions.
func (a *lastAction) choose() {
	a.mistake, a.at = change.WrongSale, time.UnixMicro(a.sub.CreatedAt)
	a.dated = a.at
	if a.sub.FirstDay != 0 {
		a.dated = time.Unix(a.sub.FirstDay, 0)
	}
	if len(a.periods) > 0 { // it may have waited for its first payment
		a.dated = a.periods[0].From
	}
	if n := len(a.earlier); n > 0 {
		a.order, a.earlier = a.earlier[n-1], a.earlier[:n-1]
		a.mistake, a.at = change.WrongChange, time.UnixMicro(a.order.DoneAt)
		a.dated = a.at
	}
	if a.sub.Terminated {
		a.mistake = change.WrongEnd
		return
	}
	since := a.at.UnixMicro()
	for _, p := range a.pauses {
		stands := p.Live() && !p.Ending || p.State == orders.PauseEnded
		if stands && p.Cause == feed.PauseHoliday && p.PlacedAt >= since {
			a.mistake, a.pause = change.WrongPause, p
			a.at = time.UnixMicro(cmp.Or(p.StartedAt, p.From*1_000_000, p.PlacedAt))
			a.dated = a.at
		}
	}
}

// checkCorrectable refuses an action that was corrected already, or that no clerk has ordered.
func (s *service) checkCorrectable(ctx context.Context, tx store.Tx, a *lastAction) error {
	type earlier struct {
		Subscription string
		Mistake      change.Mistake
	}
	found, err := db.Rows[earlier](ctx, tx, "read a service's corrections", `SELECT subscription, mistake
		FROM service_corrections WHERE account = $1 AND $2 IN (subscription, successor) AND mistake <> 'pause'`,
		a.sub.Account, a.sub.ID)
	sale, ordered := a.mistake == change.WrongSale, a.mistake == change.WrongChange || a.mistake == change.WrongEnd
	cause := a.order.Cause
	switch {
	case err != nil:
		return err
	case slices.ContainsFunc(found, func(c earlier) bool { return c.Subscription == a.sub.ID }),
		sale && len(found) > 0 && found[0].Mistake != change.WrongSale:
		return cannotCorrect(web.Mark("the service's last action was corrected already"), byHand())
	case a.sub.Terminated && strings.Contains(a.sub.Login, "~"), sale && a.sub.CutOver != 0:
		return cannotCorrect(web.Mark("a handover or an import cannot be corrected"),
			web.Mark("hand the service back, or change its plan"))
	case a.mistake == change.WrongEnd && a.order.Action != feed.ActionTerminate,
		ordered && cause != orders.ByCustomer && cause != orders.Direct:
		return cannotCorrect(web.Mark("a mass change, collections or a restore has ordered the last action"), byHand())
	}
	return nil
}

// before describes the service as it was before its last plan change or its end.
func (s *service) before(ctx context.Context, tx store.Tx, a *lastAction) (timeline.Earlier, error) {
	e := timeline.Earlier{At: a.dated, Offering: a.sub.Offering, Promotion: a.sub.Promotion}
	n := len(a.earlier)
	if n > 0 {
		e.Changed = a.earlier[n-1].DoneAt
	}
	switch {
	case a.mistake == change.WrongEnd:
		return e, nil
	case n > 0:
		e.Offering, e.Promotion = a.earlier[n-1].Offering, a.earlier[n-1].To
		return e, nil
	}
	created, err := events.Since(ctx, tx, []string{a.customer}, time.Unix(0, 0), observe.SubscriptionCreated)
	if err != nil {
		return e, err
	}
	e.Offering, e.Promotion = timeline.FirstPlan(a.periods), ""
	if i := slices.IndexFunc(created, func(x events.Event) bool { return x.Subscription == a.sub.ID }); i >= 0 {
		e.Offering = created[i].Data["offering"]
	}
	if e.Offering == "" {
		return e, cannotCorrect(web.Mark("the service's earlier plan is not known"), byHand())
	}
	sales, err := s.promotionSales(ctx, tx, &a.sub)
	for _, x := range sales {
		if x.Offering == e.Offering && x.At < a.order.PlacedAt {
			e.Promotion = x.Promotion
		}
	}
	return e, err
}

// promotionSales lists the promotions that were sold with a service's plans.
func (s *service) promotionSales(ctx context.Context, tx store.Tx, sub *accounts.Subscription) ([]accounts.PromotionSale, error) {
	records, err := s.Core.Accounts.Promotions(tx)
	if err != nil {
		return nil, err
	}
	sales, err := records.PromotionSalesOf(ctx, []string{sub.Account})
	return slices.DeleteFunc(sales, func(x accounts.PromotionSale) bool { return x.Subscription != sub.ID }), err
}
