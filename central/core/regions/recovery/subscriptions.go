package recovery

import (
	"bytes"
	"cmp"
	"context"
	"math"
	"strings"

	"meridian/central/base/observe"
	"meridian/central/core/accounts"
	centralfeed "meridian/central/core/feed"
	"meridian/central/core/orders"
	"meridian/internal/pure/feed"
)

func (p *page) subscriptions(ctx context.Context, items []item) error {
	list, err := p.Tables.Accounts(p.tx).Subscriptions(ctx, ids(items))
	if err != nil {
		return err
	}
	known := byID(list, func(s *accounts.Subscription) string { return s.ID })
	return each(func(p *page, ctx context.Context, it item) error {
		held, sub := it.entity.(*feed.Subscription), known[it.ID]
		switch {
		case sub == nil:
			return p.addSubscription(ctx, held, it.Version)
		case it.Version < sub.Version:
			return nil
		case sub.Home != p.region || sub.Account != held.Account:
			p.report(KindSubscription, it.ID,
				"The region serves it for account %s, but the centre has it in region %s with account %s. It was not adopted.",
				held.Account, sub.Home, sub.Account)
			return nil
		case it.Version == sub.Version && sameSettings(sub, held):
			return nil
		}
		return p.updateSubscription(ctx, sub, held, it.Version)
	})(p, ctx, items)
}

func sameSettings(sub *accounts.Subscription, held *feed.Subscription) bool {
	return bytes.Equal(sub.Password, held.Password) && sub.Address == held.Address && sub.Birthday == held.Birthday && sub.OverdueSince == held.OverdueSince
}

func (p *page) addSubscription(ctx context.Context, held *feed.Subscription, version uint64) error {
	st := p.Tables.Accounts(p.tx)
	if found, err := st.Accounts(ctx, []string{held.Account}); err != nil || len(found) == 0 {
		p.report(KindSubscription, held.ID, "Its account %s is unknown, so it was not adopted.", held.Account)
		return err
	}
	sub := accounts.Subscription{ID: held.ID, Account: held.Account, Home: p.region, Login: held.Login, Password: held.Password, NTHash: held.NTHash,
		Offering: held.Offering, Terminated: held.Terminated, Version: version + 1, CreatedAt: p.Now().UnixMicro(),
		Address: held.Address, Since: held.Since, Birthday: held.Birthday, OverdueSince: held.OverdueSince, Promotion: held.Promotion}
	p.report(KindSubscription, sub.ID, "It was created after the backup, for account %s, and was adopted from the region.", sub.Account)
	if err := p.claimLogin(ctx, &sub); err != nil {
		return err
	}
	added := []accounts.Subscription{sub}
	if err := st.InsertSubscriptions(ctx, added); err != nil {
		return err
	}
	if err := p.Observers.Notify(ctx, p.tx, func() []observe.Change { return accounts.Created(nil, nil, added) }); err != nil {
		return err
	}
	return p.announce(ctx, &sub)
}

// updateSubscription takes the region's settings, unless the centre has changed the subscription as well.
func (p *page) updateSubscription(ctx context.Context, sub *accounts.Subscription, held *feed.Subscription, version uint64) error {
	st := p.Tables.Accounts(p.tx)
	sub.Version, p.adopted = version+1, true
	if err := p.followRename(ctx, sub, held.Login); err != nil {
		return err
	}
	switch {
	case sameSettings(sub, held):
	case p.changed[entity{feed.KindSubscription, sub.ID}]:
		p.report(KindSubscription, sub.ID, "It was changed both before and after the restore. The centre's password, address and birthday apply: check them.")
	default:
		sub.Password, sub.NTHash, sub.Address, sub.Birthday = held.Password, held.NTHash, held.Address, held.Birthday
		if err := st.SaveHomes(ctx, []accounts.Subscription{*sub}); err != nil {
			return err
		}
		if err := st.SaveBirthday(ctx, *sub); err != nil {
			return err
		}
		if sub.OverdueSince != held.OverdueSince {
			sub.OverdueSince = held.OverdueSince
			if err := st.SaveOverdue(ctx, accounts.Account{ID: sub.Account, OverdueSince: sub.OverdueSince}, []accounts.Subscription{*sub}); err != nil {
				return err
			}
		}
		p.report(KindSubscription, sub.ID, "Its password, address, birthday or overdue date changed after the backup, and was adopted from the region.")
	}
	if held.Moving != "" && sub.MovingTo == "" {
		p.report(KindSubscription, sub.ID, "It was moving to region %s, and the centre has lost that order.", held.Moving)
	}
	if err := st.SaveState(ctx, []accounts.Subscription{*sub}); err != nil {
		return err
	}
	return p.announce(ctx, sub)
}

func (p *page) announce(ctx context.Context, sub *accounts.Subscription) error {
	row, err := accounts.Row(*sub)
	if err != nil {
		return err
	}
	return p.Changes.Append(ctx, p.tx, row)
}

// orders adds the unknown orders as open ones. The entries that the region sends later answer them.
func (p *page) orders(ctx context.Context, items []item) error {
	list, err := p.Tables.Orders(p.tx).Get(ctx, ids(items))
	if err != nil {
		return err
	}
	known := byID(list, func(o *orders.Order) string { return o.ID })
	return each(func(p *page, ctx context.Context, it item) error {
		if known[it.ID] != nil {
			return nil
		}
		o := &orders.Order{Order: *it.entity.(*feed.Order), Account: it.Account, Region: p.region, Status: orders.Open}
		o.Cause = orders.ByRestore
		known[o.ID] = o
		return p.addOrder(ctx, o, it)
	})(p, ctx, items)
}

func (p *page) addOrder(ctx context.Context, o *orders.Order, it item) error {
	subs, err := p.Tables.Accounts(p.tx).Subscriptions(ctx, []string{o.Subscription})
	if err != nil {
		return err
	}
	if len(subs) == 1 {
		o.Account = subs[0].Account
	}
	if err := p.Tables.Orders(p.tx).Insert(ctx, *o); err != nil {
		return err
	}
	p.report(KindOrder, o.ID,
		"It was placed after the backup for subscription %s, and was adopted from the region. Do not place it again. Action: %s. Result: %s.",
		o.Subscription, o.Action, cmp.Or(it.Result, "it waits for its time"))
	if o.Action == feed.ActionTerminate || it.Service != nil && it.Service.Terminated {
		p.report(KindOrder, o.ID, "The end of the service brings no fee for leaving early, because it may have been waived "+
			"or passed on. If one is due, enter it as a manual charge.")
	}
	// Every answered order must be in the feed. No region is ever in this epoch, so the row does not run it again.
	record := o.Order
	record.Epoch = math.MaxInt64
	row, err := centralfeed.NewChange(p.region, feed.KindOrder, o.ID, 1, &record)
	if err != nil {
		return err
	}
	if err := p.Changes.Append(ctx, p.tx, row); err != nil {
		return err
	}
	if len(subs) == 0 || subs[0].Home != p.region || it.Service == nil || o.Action != feed.ActionUnknown || !strings.HasPrefix(it.Result, orders.Executed) {
		return nil
	}
	return p.adoptServiceState(ctx, &subs[0], it.Service)
}

// adoptServiceState copies the effect of orders whose actions are lost.
func (p *page) adoptServiceState(ctx context.Context, sub *accounts.Subscription, held *feed.ServiceState) error {
	sub.Offering, sub.Barred = cmp.Or(held.Offering, sub.Offering), held.Barred
	if held.Terminated && !sub.Terminated {
		sub.Terminated = true
		sub.Version++
		if err := p.announce(ctx, sub); err != nil {
			return err
		}
	}
	return p.Tables.Accounts(p.tx).SaveState(ctx, []accounts.Subscription{*sub})
}
