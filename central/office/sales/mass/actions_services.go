package mass

import (
	"cmp"
	"context"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/orders"
	"meridian/central/office/customers/care"
	"meridian/central/office/customers/discounts"
	"meridian/central/office/customers/pauses"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
)

const discountsRoute = "/v1/subscriptions/{id}/discounts"

// Notes on a discount, which do not skip its row.
const (
	cancelsMove = "the discount cancels a scheduled move off a retiring plan"
	worthLess   = "a scheduled change or pause will lower this amount"
)

func (w *worker) estimateDiscount(ctx context.Context, tx store.Tx, r *row) error {
	in := w.Terms.discount()
	in.Subscription = r.Subscription
	d, err := care.EstimateDiscount(ctx, tx, w.Env, in)
	if err != nil {
		return err
	}
	if in.From != "" {
		r.EffectiveAt = d.From
	}
	if !d.Cancels.IsZero() {
		r.Note = cmp.Or(r.Note, cancelsMove)
	} else if d.AtMost != "" {
		r.Note = cmp.Or(r.Note, worthLess)
	}
	r.Amount, err = money.Parse("-" + cmp.Or(d.AtMost, d.Worth)) // the approval must cover a change that is cancelled later
	return err
}

func (w *worker) discount(ctx context.Context, tx store.Tx, r *row) error {
	if err := w.unchanged(ctx, tx, r); err != nil {
		return err
	}
	var d discounts.ServiceDiscount
	if err := w.call(ctx, tx, discountsRoute, r.Subscription, w.Terms.discount(), &d); err != nil {
		return err
	}
	worth, err := money.Parse(cmp.Or(d.AtMost, d.Worth))
	if worth > -r.Amount {
		return refuse("the discount is worth more than in the preview")
	}
	r.EffectiveAt, r.Amount = d.From, -worth
	return err
}

func (w *worker) endDiscount(ctx context.Context, tx store.Tx, r *row) error {
	return w.call(ctx, tx, discountsRoute+"/end", r.Subscription, fields{}, nil)
}

// withdrawDiscount leaves alone a discount that a clerk has given in place of this one.
func (w *worker) withdrawDiscount(ctx context.Context, tx store.Tx, r *row) error {
	var d discounts.ServiceDiscount
	err := w.call(ctx, tx, discountsRoute+"/end", r.Subscription, fields{}, &d)
	if err == nil && d.Reason != w.Terms.Reason {
		return refuse("the service already has a discount")
	}
	return err
}

func (w *worker) pauseRequest(ctx context.Context, tx store.Tx, r *row) (pauses.Request, error) {
	in := pauses.Request{Subscription: r.Subscription, Until: w.Terms.Until, Reason: w.Terms.Reason}
	at, err := w.instant(ctx, tx, r)
	if !at.IsZero() {
		in.From = at.Format(time.DateOnly)
		r.EffectiveAt = time.Date(at.Year(), at.Month(), at.Day(), 0, 0, 0, 0, at.Location())
	}
	return in, err
}

func (w *worker) estimatePause(ctx context.Context, tx store.Tx, r *row) error {
	in, err := w.pauseRequest(ctx, tx, r)
	if err != nil {
		return err
	}
	cost, err := w.Pauses.Preview(ctx, tx, in)
	if err == nil {
		r.Amount, err = cost.Total()
	}
	return err
}

func (w *worker) pause(ctx context.Context, tx store.Tx, r *row) error {
	in, err := w.pauseRequest(ctx, tx, r)
	if err != nil {
		return err
	}
	var made pauses.Pause
	err = w.call(ctx, tx, "/v1/subscriptions/{id}/pauses", r.Subscription, in, &made)
	r.Command = made.ID
	return err
}

func (w *worker) cancelPause(ctx context.Context, tx store.Tx, r *row) error {
	return w.call(ctx, tx, "/v1/pauses/{id}/end", r.Command, fields{}, nil)
}

func (w *worker) estimateRestart(ctx context.Context, tx store.Tx, r *row) error {
	_, err := w.quote(ctx, tx, r, feed.ActionUnbar)
	return err
}

// holiday returns the pause that resume ends. A suspension for debt stays.
func (w *worker) holiday(ctx context.Context, tx store.Tx, r *row) (*orders.Pause, error) {
	all, err := orders.Pauses(ctx, w.DB.Orders(tx), []string{r.Subscription})
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(all, func(p orders.Pause) bool {
		return p.State == orders.PauseActive && p.Cause == feed.PauseHoliday && !p.Ending
	})
	if i < 0 {
		return nil, refuse("the service has no holiday pause")
	}
	return &all[i], nil
}

func (w *worker) estimateResume(ctx context.Context, tx store.Tx, r *row) error {
	p, err := w.holiday(ctx, tx, r)
	if err == nil {
		r.Amount, err = care.EstimateResume(ctx, tx, w.Env, p)
	}
	return err
}

func (w *worker) resume(ctx context.Context, tx store.Tx, r *row) error {
	p, err := w.holiday(ctx, tx, r)
	if err != nil {
		return err
	}
	if err := w.call(ctx, tx, "/v1/pauses/{id}/end", p.ID, fields{}, nil); err != nil {
		return err
	}
	r.Command, err = w.openCommand(ctx, tx, r, feed.ActionResume)
	return err
}

// bar also unbars. It skips what is so already, so that the opposite change leaves an earlier bar in place.
func (w *worker) bar(ctx context.Context, tx store.Tx, r *row) error {
	if err := w.idle(ctx, tx, r, feed.ActionBar, feed.ActionUnbar); err != nil {
		return err
	}
	switch sub, err := w.Core.Accounts.Subscription(ctx, tx, "id", r.Subscription); {
	case err != nil:
		return err
	case sub.Barred && w.action.Name == "bar":
		return refuse("the service is barred already")
	case !sub.Barred && w.action.Name == "unbar":
		return refuse("the service is not barred")
	}
	r.Command = w.NewID()
	in := fields{"id": r.Command, "subscription": r.Subscription, "action": w.action.Name, "reason": w.Terms.Reason}
	return w.call(ctx, tx, "/v1/orders", "", in, nil)
}
