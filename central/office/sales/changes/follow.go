package changes

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/orders"
	"meridian/central/database/db"
	"meridian/central/office/customers/care"
	"meridian/central/office/support/partners"
	"meridian/internal/pure/feed"
)

// The pause between two looks at the waiting orders starts short after an activation, and then grows.
const (
	shortestPause  = 200 * time.Millisecond
	longestPause   = 15 * time.Second
	regionsAtOnce  = 8
	followedSingly = 100
)

// follow moves waiting orders on when their regions and partners' platforms have acted.
// Several servers may do so at once. It is no loop.Loop, because its pause varies.
func (s *service) follow(ctx context.Context) {
	for pause := longestPause; ; {
		select {
		case <-ctx.Done():
			return
		case <-s.wake:
			pause = shortestPause
		case <-time.After(pause):
			pause = min(pause+pause/4, longestPause)
		}
		s.followAll(ctx)
	}
}

func (s *service) followAll(ctx context.Context) {
	if s.DataKey.Err() != nil {
		return
	}
	waiting, err := store.Read(ctx, s.DB, "sales.waiting", s.listWaiting)
	if err != nil && ctx.Err() == nil {
		s.Log.Warn("the waiting orders cannot be read", slog.Any("error", err))
	}
	byRegion := map[string][]*Order{}
	for i := range waiting {
		byRegion[waiting[i].Region] = append(byRegion[waiting[i].Region], &waiting[i])
	}
	var wg sync.WaitGroup
	slots := make(chan struct{}, regionsAtOnce)
	for _, list := range byRegion {
		slots <- struct{}{}
		wg.Go(func() {
			s.followRegion(ctx, list)
			<-slots
		})
	}
	wg.Wait()
}

// listWaiting leaves out the plan changes that their regions have not answered, of which a mass change makes many.
func (s *service) listWaiting(ctx context.Context, tx store.Tx) ([]Order, error) {
	waiting, err := db.Rows[Order](ctx, tx, "list waiting orders",
		`SELECT id, process, region, subscription FROM sales_orders WHERE state = 'waiting'`)
	if len(waiting) <= followedSingly {
		return waiting, err
	}
	open, err := s.DB.Orders(tx).OpenOf(ctx, db.Column(waiting, func(o Order) string { return o.Subscription }))
	changing := map[string]bool{}
	for i := range open {
		if open[i].Action == feed.ActionChange {
			changing[open[i].Subscription] = true
		}
	}
	return slices.DeleteFunc(waiting, func(o Order) bool { return o.Process == PlanChange && changing[o.Subscription] }), err
}

func (s *service) followRegion(ctx context.Context, waiting []*Order) {
	online := true
	for _, o := range waiting {
		served := false
		if online && (o.Process == NewConnection || o.Process == Relocation) {
			body, err := s.Core.Regions.Ask(ctx, o.Region, feed.QueryLive, o.Subscription)
			online, served = err == nil, len(body) > 0
		}
		err := s.DB.Do(ctx, "sales.follow", func(ctx context.Context, tx store.Tx) error { return s.advance(ctx, tx, o.ID, served) })
		if err != nil && ctx.Err() == nil {
			s.Log.Warn("an order cannot be moved on", slog.String("order", o.ID), slog.Any("error", err))
		}
	}
}

// advance records the outcome of an activation, if there is one. served says that the order's region has the service.
func (s *service) advance(ctx context.Context, tx store.Tx, id string, served bool) error {
	o, err := s.load(ctx, tx, access.Principal{}, id)
	if err != nil || o.State != Waiting {
		return err
	}
	done, refusal, err := s.outcome(ctx, tx, o, served)
	if err != nil || !done {
		return err
	}
	if err := s.adopt(ctx, tx, o); err != nil {
		return err
	}
	if refusal != "" {
		o.State = Open
		s.note(ctx, o, LogRefused, refusal)
		if o.move != nil {
			if err := s.moveRefused(ctx, tx, o, refusal); err != nil {
				return err
			}
		}
		return s.save(ctx, tx, o)
	}
	if platform, err := partners.Awaited(ctx, s.Env, tx, o.Subscription); err != nil || platform != "" {
		return err
	}
	if err := s.activated(ctx, tx, o); err != nil {
		return err
	}
	return s.save(ctx, tx, o)
}

func (s *service) outcome(ctx context.Context, tx store.Tx, o *record, served bool) (done bool, refusal string, err error) {
	if o.Process == Termination {
		t, err := s.Termination.OfOrder(ctx, tx, o.ID)
		return t.Invoiced(), "", err
	}
	sub, err := s.Core.Accounts.Subscription(ctx, tx, "subscription", o.Subscription)
	if err != nil || o.Process == NewConnection { // a region that has ended or released the service did have it
		return served || sub.Terminated || sub.Home != o.Region, "", err
	}
	command, _, err := s.Core.Orders.FindTx(ctx, tx, o.Command)
	switch {
	case err != nil || command.Status == orders.Open:
		return false, "", err
	case command.Status == orders.Refused:
		return true, cmp.Or(care.OrderRefusal(command.Detail), orders.Refused), nil
	case o.Process == Relocation && sub.Terminated:
		return true, "the service is terminated", nil
	}
	return o.Process == PlanChange || served || sub.Home != o.Region && sub.MovingTo != o.Region, "", nil
}
