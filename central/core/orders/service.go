// Package orders asks the home edge of a subscription to change it or to charge
// it, and keeps what the home answered.
//
// It owns orders and the projection of executed ones onto the centre's copy of
// the subscription. It executes nothing: an order takes effect when the home
// says so, in the home's log order.
package orders

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/buckets"
	"meridian/central/core/feed"
	feedrow "meridian/internal/pure/feed"
	"meridian/internal/pure/region/routermove"
	"meridian/internal/pure/tariff"
)

// Deps are what the service works with.
type Deps struct {
	Runner   store.Runner
	Stores   func(store.Tx) Store
	Accounts func(store.Tx) accounts.Store
	Catalog  accounts.Catalog
	Feed     Feed
	Buckets  func(store.Tx) buckets.Store
	Epoch    func(ctx context.Context, tx store.Tx, region string) (uint64, error) // the present one of a region
	// Serves is a fault that names field if a region can be nobody's home.
	Serves func(ctx context.Context, tx store.Tx, field, region string) error
	Reseal accounts.Reseal
	Now    func() time.Time
	NewID  func() string

	Changes *observe.Hub // may be nil

	Transfers Limits
	// Receive credits what a transfer sent, once.
	Receive func(ctx context.Context, tx store.Tx, o *Order) error
	// Repay has an account that moves owe the centre what its home has lent it, but for what the
	// open orders before it, that are named, have done so with.
	Repay func(ctx context.Context, tx store.Tx, o *Order, before []string) error
	// Withdraw ends an account's credit if its last subscription was terminated. It may be nil.
	Withdraw func(ctx context.Context, tx store.Tx, account string) error
	// Promote is accounts.Service.SellPromotionTx. It may be nil.
	Promote func(ctx context.Context, tx store.Tx, sale accounts.Sale, subscription, command string) (string, error)
	// CheckAliases is accounts.Service.CheckAliasesTx. It may be nil.
	CheckAliases func(ctx context.Context, tx store.Tx, field string, logins ...accounts.RegionLogin) error
}

// Feed is what orders need of central/core/feed.
type Feed interface {
	accounts.Feed
	Withdraw(ctx context.Context, tx store.Tx, orders []feed.Order) error
}

// Service places orders and takes their answers. It is safe for concurrent use.
type Service struct {
	Deps
	newest atomic.Int64 // instant given to an order last, Unix microseconds
}

// New builds the service.
func New(d Deps) *Service { return &Service{Deps: d} }

const (
	maxID      = 128 // a bonus' order is named after an account, and what takes it back after an amount too
	maxReason  = 200
	maxInstant = 253402300799 // the last second of the year 9999, in Unix seconds
)

// instant is now in Unix microseconds, and later than any given before: orders go
// to the home by it, so no two of this process share one.
func (s *Service) instant() int64 {
	for {
		before := s.newest.Load()
		at := max(s.Now().UnixMicro(), before+1)
		if s.newest.CompareAndSwap(before, at) {
			return at
		}
	}
}

// Place is PlaceTx in a transaction of its own.
func (s *Service) Place(ctx context.Context, in feedrow.Order) (Order, error) {
	return store.Run(ctx, s.Runner, "orders.place", func(ctx context.Context, tx store.Tx) (Order, error) {
		return s.PlaceTx(ctx, tx, in)
	})
}

// PlaceTx stores an order and sends it to the subscription's home. An empty ID
// is chosen here; a debit without a bucket takes the account's money. Orders of a
// region reach it in the order of PlacedAt, as far as they wait together; a slow line lets
// others pass what promotions give.
func (s *Service) PlaceTx(ctx context.Context, tx store.Tx, in feedrow.Order) (Order, error) {
	return s.PlaceInTx(ctx, tx, in, "")
}

// change is the row that tells an order's region of it.
func change(o *Order, at int64) (feed.Change, error) {
	row, err := feed.NewChange(o.Region, feedrow.KindOrder, o.ID, uint64(at), &o.Order)
	if row.Account = o.Account; o.Action.Gives() != "" {
		row.Class = feed.Spare
	}
	return row, err
}

// FindTx reads an order; ok is false when there is none.
func (s *Service) FindTx(ctx context.Context, tx store.Tx, id string) (o Order, ok bool, err error) {
	found, err := s.Stores(tx).Get(ctx, []string{id})
	if err != nil || len(found) == 0 {
		return o, false, err
	}
	return found[0], true, nil
}

// PlaceInTx is PlaceTx for an order that was taken in a channel of sale.
func (s *Service) PlaceInTx(ctx context.Context, tx store.Tx, in feedrow.Order, channel string) (Order, error) {
	return s.SellTx(ctx, tx, in, Terms{Channel: channel})
}

// Terms is why an order is placed, and how a plan change was sold.
type Terms struct {
	Channel   string
	PromoCode string
	Sale      string // the id under which a promotion was reserved, if any
	Cause     Cause
}

// SellTx is PlaceInTx for an order that may have a promo code, or a promotion that was reserved.
func (s *Service) SellTx(ctx context.Context, tx store.Tx, in feedrow.Order, terms Terms) (Order, error) {
	if terms.PromoCode != "" && in.Action != feedrow.ActionChange {
		return Order{}, fault.Bad(accounts.PromoCodeField, terms.PromoCode, "this action does not take a promo code", "omit the field")
	}
	if pauses(in.Action) {
		return Order{}, fault.Bad("action", string(in.Action), "this action cannot be ordered directly", "use POST /v1/subscriptions/{id}/pauses")
	}
	if in.Action == feedrow.ActionBuy {
		return Order{}, fault.Bad("action", string(in.Action), "this action cannot be ordered directly", "use self-care, or POST /v1/events on a node of the region")
	}
	return s.place(ctx, tx, in, terms)
}

func (s *Service) place(ctx context.Context, tx store.Tx, in feedrow.Order, terms Terms) (Order, error) {
	if in.ID == "" {
		in.ID = s.NewID()
	}
	sub, err := s.prepare(ctx, tx, &in, terms)
	if err != nil {
		return Order{}, err
	}
	if in.Action == feedrow.ActionChange {
		if in.To, err = s.promote(ctx, tx, &in, &sub, terms); err != nil {
			return Order{}, err
		}
	}
	in.PlacedAt = s.instant()
	o := Order{Order: in, Account: sub.Account, Region: sub.Home, Status: Open, Cause: terms.Cause}
	if in.Action == feedrow.ActionBar && sub.Barred && sub.CutOver != 0 {
		o.Cause = Repeated
	}
	if err := s.Stores(tx).Insert(ctx, o); errors.Is(err, store.ErrExists) {
		return Order{}, fault.New(fault.Exists, "id", in.ID, "the order already exists", "choose another id")
	} else if err != nil {
		return Order{}, fmt.Errorf("store order %s: %w", in.ID, err)
	}
	if in.Action == feedrow.ActionMove {
		if err := s.repay(ctx, tx, &o); err != nil {
			return Order{}, err
		}
	}
	row, err := change(&o, o.PlacedAt)
	if err != nil {
		return Order{}, err
	}
	if err := s.Feed.Append(ctx, tx, row); err != nil {
		return Order{}, err
	}
	return o, s.notifyPlaced(ctx, tx, o)
}

// checkOffering tells why a subscription may not change to an offering: what is asked
// when it is sold anew.
func (s *Service) checkOffering(ctx context.Context, tx store.Tx, offering string, sub *accounts.Subscription, terms Terms) error {
	account := sub.Account
	o, err := s.Catalog.Latest(ctx, tx, "offering", offering)
	if err != nil {
		return err
	}
	found, err := s.Accounts(tx).Accounts(ctx, []string{account})
	if err != nil {
		return fmt.Errorf("read account %s: %w", account, err)
	}
	if len(found) == 1 && found[0].Currency != o.Currency {
		return fault.Bad("offering", offering, fmt.Sprintf("the offering is priced in %s, but the account is in %s", o.Currency, found[0].Currency),
			"choose an offering in the account's currency")
	}
	b, err := accounts.BuyerTx(ctx, tx, s.Accounts(tx), s.Catalog, account, sub.Home, terms.Channel, sub.ID)
	if err != nil {
		return err
	}
	b.TakenOver = terms.Cause == ByTakeover
	var c fault.Collector
	accounts.Eligible(&c, "offering", &o, b, s.Now().Unix())
	return c.Err()
}

// promote returns the promotion that comes with a plan change.
func (s *Service) promote(ctx context.Context, tx store.Tx, in *feedrow.Order, sub *accounts.Subscription, terms Terms) (string, error) {
	if s.Promote == nil || in.Offering == sub.Offering {
		return "", nil
	}
	o, err := s.Catalog.Latest(ctx, tx, "offering", in.Offering)
	if err != nil {
		return "", err
	}
	sale := accounts.Sale{ID: cmp.Or(terms.Sale, "order/"+in.ID), Offering: &o, Code: terms.PromoCode, Account: sub.Account, Subscription: sub.ID, Home: sub.Home}
	return s.Promote(ctx, tx, sale, sub.ID, in.ID)
}

// check is what an order must satisfy, given the subscription as the centre
// knows it; the home decides again when it executes.
func check(in feedrow.Order, sub accounts.Subscription, cause Cause) error {
	var c fault.Collector
	switch in.Action {
	case feedrow.ActionBar, feedrow.ActionUnbar, feedrow.ActionTerminate, feedrow.ActionPause, feedrow.ActionResume,
		feedrow.ActionRenew:
		c.Need(in.Offering == "", "offering", in.Offering, "this action does not take an offering", "omit the field")
		c.Need(in.Amount == 0, "amount", in.Amount.String(), "this action does not take an amount", "omit the field")
	case feedrow.ActionChange:
		c.Need(in.Offering != "", "offering", "", "the offering is missing", "give the id of the new offering")
		c.Need(in.Amount == 0, "amount", in.Amount.String(), "this action does not take an amount", "omit the field")
	case feedrow.ActionBuy:
		_, quantity := in.Purchased()
		c.Need(quantity > 0, "quantity", in.To, "the quantity must be more than zero", "buy one pack, or some seconds of turbo")
	case feedrow.ActionMove:
		c.Need(in.To != "" && in.To != sub.Home, "to", in.To, "the subscription's home region is "+sub.Home, "give a different region to move it to")
		c.Need(in.Offering == "", "offering", in.Offering, "this action does not take an offering", "omit the field")
		c.Need(in.Amount == 0, "amount", in.Amount.String(), "this action does not take an amount", "omit the field")
	case feedrow.ActionDebit, feedrow.ActionTransfer:
		c.Need(in.Action == feedrow.ActionDebit || in.To != "" && in.To != sub.Account, "to", in.To, "a transfer needs a different account as its recipient", "give the recipient's account id")
		c.Need(in.Amount > 0, "amount", in.Amount.String(), "a debit must be more than zero", `write e.g. "5.00"`)
		c.Need(in.Amount <= tariff.MaxPrice, "amount", in.Amount.String(), "the debit is too large", "debit at most "+tariff.MaxPrice.String())
		c.Need(in.Bucket == buckets.CashID(sub.Account), "bucket", in.Bucket, "the bucket does not belong to the account", "omit it to debit the account's money balance")
	case feedrow.ActionTopUp, feedrow.ActionReferral, feedrow.ActionWelcome, feedrow.ActionTakeBack, feedrow.ActionForgo,
		feedrow.ActionCashback:
		c.Need(in.Payment != "" && in.Amount > 0, "action", string(in.Action), "this action cannot be ordered directly", "record the payment or chargeback; the centre then creates the order")
	default:
		c.Need(false, "action", string(in.Action), "unknown action", "use bar, unbar, change_offering, renew, terminate, move, debit or transfer")
	}
	c.Need(in.To == "" || in.Action == feedrow.ActionMove || in.Action == feedrow.ActionTransfer || in.Action == feedrow.ActionBuy || pauses(in.Action), "to", in.To, "this action does not take a destination", "omit the field")
	c.Need(len(in.ID) <= maxID, "id", in.ID, "the id is too long", fmt.Sprintf("use at most %d characters", maxID))
	own := in.Action.OfBonus() || in.Action == feedrow.ActionResume && in.ID == feedrow.PauseEnd(in.To) ||
		in.Action == feedrow.ActionMove && routermove.IsOrder(in.ID) && cause == ByOperator
	c.Need(own || !strings.Contains(in.ID, "/"), "id", in.ID, "ids with a slash are reserved for the centre's own orders", "leave '/' out")
	c.Need(in.NotBefore >= 0 && in.NotBefore <= maxInstant, "not_before", fmt.Sprint(in.NotBefore), "not a valid time", "write Unix seconds, up to the year 9999")
	c.Need(in.Expires <= maxInstant, "expires", fmt.Sprint(in.Expires), "not a valid time", "write Unix seconds, up to the year 9999, or 0 for never")
	c.Need(in.Expires == 0 || in.Expires > in.NotBefore, "expires", fmt.Sprint(in.Expires), "the order would expire before not_before", "use a later time, or 0 for never")
	c.Need(len(in.Reason) <= maxReason, "reason", in.Reason, "the reason is too long", fmt.Sprintf("use at most %d bytes", maxReason))
	if sub.Terminated && in.Action != feedrow.ActionTakeBack && in.Action != feedrow.ActionForgo {
		c.Add(fault.New(fault.Conflict, "subscription", sub.ID, "the subscription is terminated", "choose an active subscription"))
	}
	return c.Err()
}

// Answered records what entries of a region's epoch say about orders and carries executed
// ones over to the centre's copy of the subscription. Answers about orders that are
// unknown, of another region or epoch, or answered before are returned, not recorded. That a
// region refuses an order that has followed its subscription to another home says nothing,
// nor that it did so before the subscription came back: the order comes again with it.
func (s *Service) Answered(ctx context.Context, tx store.Tx, region string, epoch uint64, answers []Answer) ([]Answer, error) {
	if len(answers) == 0 {
		return nil, nil
	}
	ids := make([]string, len(answers))
	for i, a := range answers {
		ids[i] = a.Order
	}
	slices.Sort(ids)
	found, err := s.Stores(tx).Get(ctx, slices.Compact(ids))
	if err != nil {
		return nil, fmt.Errorf("read %d orders: %w", len(ids), err)
	}
	if found, err = s.adoptStandbys(ctx, tx, region, epoch, answers, found); err != nil {
		return nil, err
	}
	open, moved := make(map[string]*Order, len(found)), map[string]bool{}
	for i := range found {
		if o := &found[i]; o.Status == Open && o.Region == region && max(o.Epoch, 1) == epoch {
			open[o.ID] = o
		} else if o.Region != region {
			moved[o.ID] = true
		}
	}
	var take, odd []Answer
	var executed []*Order
	for _, a := range answers {
		o := open[a.Order]
		if o == nil {
			if a.Status != Refused || !moved[a.Order] {
				odd = append(odd, a)
			}
			continue
		}
		if back, err := s.cameBack(ctx, tx, a, o); err != nil {
			return nil, err
		} else if back {
			continue
		}
		delete(open, a.Order)
		take = append(take, a)
		if a.Status == Executed {
			executed = append(executed, o)
		}
	}
	ended, results, err := s.recordAddOns(ctx, tx, executed, take)
	if err != nil {
		return nil, err
	}
	for i := range ended {
		executed = append(executed, &ended[i])
	}
	found, take = slices.Concat(found, ended), append(take, results...)
	if len(take) > 0 {
		if err := s.Stores(tx).SetAnswers(ctx, take); err != nil {
			return nil, fmt.Errorf("record %d answers: %w", len(take), err)
		}
	}
	if err := s.project(ctx, tx, executed); err != nil {
		return nil, err
	}
	return odd, s.notifyResolved(ctx, tx, found, take)
}

// cameBack tells whether a region refused an open order as it served no such subscription, which it
// does by now: it is not closed. The answer that counts follows, maybe in the same batch.
func (s *Service) cameBack(ctx context.Context, tx store.Tx, a Answer, o *Order) (bool, error) {
	if !a.Away || a.Status != Refused {
		return false, nil
	}
	subs, err := s.Accounts(tx).Subscriptions(ctx, []string{o.Subscription})
	if err != nil {
		return false, fmt.Errorf("read subscription %s: %w", o.Subscription, err)
	}
	return len(subs) == 1 && subs[0].ClosedAt == 0, nil
}

func (s *Service) project(ctx context.Context, tx store.Tx, executed []*Order) error {
	subs, err := s.going(ctx, tx, executed)
	if err != nil || len(subs) == 0 {
		return err
	}
	before := slices.Clone(subs)
	var rows []feed.Change
	for _, o := range executed {
		if o.Action == feedrow.ActionMove {
			if err := s.giveUp(ctx, tx, o); err != nil {
				return err
			}
		}
		for i := range subs {
			if !o.changed(&subs[i]) {
				continue
			}
			Apply(&subs[i], &o.Order)
			if !tells(o.Action) {
				continue
			}
			subs[i].Version++
			row, err := accounts.Row(subs[i])
			if err != nil {
				return err
			}
			rows = append(rows, row)
			if o.Action == feedrow.ActionMove {
				if row, err = expected(&subs[i]); err != nil {
					return err
				}
				rows = append(rows, row)
			}
		}
	}
	if err := s.Accounts(tx).SaveState(ctx, subs); err != nil {
		return fmt.Errorf("save %d subscriptions: %w", len(subs), err)
	}
	if err := s.Feed.Append(ctx, tx, rows...); err != nil {
		return err
	}
	return s.endOrphans(ctx, tx, executed, before, subs)
}

// tells are the actions of which the home is told that the centre knows of them: once
// it has that row, no older row of the subscription is under way.
func tells(a feedrow.Action) bool {
	return a == feedrow.ActionTerminate || a == feedrow.ActionMove
}

// changes tells whether an action changes the centre's copy of the subscription.
func changes(a feedrow.Action) bool {
	return a != feedrow.ActionDebit && a != feedrow.ActionTransfer && a != feedrow.ActionBuy && !a.OfBonus() && !pauses(a)
}

// Apply changes the centre's copy of a subscription as an executed order did.
func Apply(sub *accounts.Subscription, o *feedrow.Order) {
	switch o.Action {
	case feedrow.ActionBar:
		sub.Barred = true
	case feedrow.ActionUnbar:
		sub.Barred = false
	case feedrow.ActionTerminate:
		sub.Terminated = true
	case feedrow.ActionChange:
		if sub.Offering != o.Offering {
			sub.Offering, sub.Promotion = o.Offering, o.To
		}
	case feedrow.ActionMove:
		sub.MovingTo = o.To
	}
}
