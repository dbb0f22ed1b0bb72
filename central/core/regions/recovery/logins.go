package recovery

import (
	"context"
	"errors"
	"strings"

	"meridian/central/core/accounts"
	"meridian/internal/pure/feed"
)

// loginStore is what a Store also needs to repeat a handover. Store itself is released, and cannot grow.
type loginStore interface {
	// WithLogin returns the subscription that has a login, if there is one.
	WithLogin(ctx context.Context, login string) ([]accounts.Subscription, error)
	// SaveLogin writes login and address.
	SaveLogin(ctx context.Context, s accounts.Subscription) error
}

func (p *page) logins() (loginStore, error) {
	st, ok := p.Stores(p.tx).(loginStore)
	if !ok {
		return nil, errors.New("the store cannot change logins")
	}
	return st, nil
}

// claimLogin frees the login of a subscription that is being adopted, or gives it another. If an older subscription of
// the region has the login, the line was handed over after the backup: the centre had freed that login then.
func (p *page) claimLogin(ctx context.Context, sub *accounts.Subscription) error {
	st, err := p.logins()
	if err != nil {
		return err
	}
	holders, err := st.WithLogin(ctx, sub.Login)
	if err != nil || len(holders) == 0 {
		return err
	}
	old := holders[0]
	if sub.Terminated || old.Home != p.region || p.created[entity{feed.KindSubscription, old.ID}] {
		sub.Login = "recovered-" + sub.ID
		p.report(KindSubscription, sub.ID,
			"Another subscription has its login now, so its login is %s. Terminate it if it was entered twice.", sub.Login)
		return nil
	}
	const kept, suffix = 200, 6 // bytes of the login and of a random id, as in a handover
	id := p.NewID()
	old.Login = strings.ToValidUTF8(old.Login[:min(len(old.Login), kept)], "") + "~" + id[max(len(id)-suffix, 0):]
	if old.Address == sub.Address {
		old.Address = ""
	}
	p.report(KindSubscription, sub.ID, "It has taken over the line of subscription %s. "+
		"Enter its contract and equipment again.", old.ID)
	return st.SaveLogin(ctx, old)
}

// followRename takes the login that a handover has left to the old subscription. With its former login, its next row
// would take that from the new holder.
func (p *page) followRename(ctx context.Context, sub *accounts.Subscription, login string) error {
	if login == sub.Login || !strings.Contains(login, "~") {
		return nil
	}
	st, err := p.logins()
	if err != nil {
		return err
	}
	if holders, err := st.WithLogin(ctx, login); err != nil || len(holders) > 0 {
		return err
	}
	sub.Login = login
	return st.SaveLogin(ctx, *sub)
}
