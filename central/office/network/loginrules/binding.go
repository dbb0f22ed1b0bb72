package loginrules

import (
	"cmp"
	"context"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/office/network/live"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/pure/region/loginrule"
)

// BindingChange replaces a subscription's binding, and makes the region forget what it has learned.
type BindingChange struct {
	InPath
	MAC    string `doc:"The only MAC address allowed, whatever the login rules." help:"from now on, allow only this MAC {address}" json:"mac,omitempty" maxLength:"64"`
	Exempt bool   `doc:"Allow any device and line." help:"from now on, allow any device and line" json:"exempt,omitempty"`
}

// BindingState says from where a subscription may log in.
type BindingState struct {
	Subscription string           `json:"subscription"`
	MAC          string           `doc:"As set by staff." json:"mac,omitempty" needs:"personal:read"`
	Exempt       bool             `json:"exempt"`
	Learned      *loginrule.Place `doc:"As the region has it. Absent if it does not respond, and in the response to a change." json:"learned,omitempty"`
}

func (s service) getBinding(ctx context.Context, c *api.Call, in InPath) (BindingState, error) {
	var sub subscription
	b, err := store.Read(ctx, s.DB, "loginrules.binding", func(ctx context.Context, tx store.Tx) (_ *loginrule.Binding, err error) {
		if sub, err = namedSubscription(ctx, tx, in.ID); err != nil {
			return nil, err
		}
		return regionsettings.Get[loginrule.Binding](ctx, tx, bindingRef(in.ID))
	})
	if err != nil {
		return BindingState{}, err
	}
	b = cmp.Or(b, &loginrule.Binding{})
	out := BindingState{Subscription: in.ID, MAC: b.MAC, Exempt: b.Exempt}
	learned, err := live.Ask[loginrule.Learned](ctx, s.Env, c.User, sub.Home, loginrule.Query, in.ID)
	if learned != nil {
		place := learned.Under(b.Reset)
		out.Learned = &place
	}
	return out, err
}

func (s service) resetBinding(ctx context.Context, tx store.Tx, c *api.Call, in BindingChange) (BindingState, error) {
	c.Object = "subscription/" + in.ID
	out := BindingState{Subscription: in.ID, MAC: in.MAC, Exempt: in.Exempt}
	if in.Exempt && in.MAC != "" {
		return out, fault.Bad("mac", in.MAC, "any device is to be allowed, so no MAC address can be set", "leave it empty")
	}
	if _, err := namedSubscription(ctx, tx, in.ID); err != nil {
		return out, err
	}
	return out, setBinding(ctx, s.Env, tx, in.ID, loginrule.Binding{MAC: in.MAC, Exempt: in.Exempt})
}
