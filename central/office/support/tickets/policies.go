package tickets

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/tz"
	"meridian/central/office/support/tickets/sla"
	"meridian/internal/pure/money"
)

// Kinds of rows in ticket_settings, beside the choices.
const (
	policyKind  = "policy"
	accountKind = "account"
)

// policies lists the SLA policies, the default first.
func (s *Service) policies(ctx context.Context, tx store.Tx) ([]sla.Policy, error) {
	out := []sla.Policy{sla.Default(tz.Of(s.env.Installation).String(), string(s.env.Installation.Currency))}
	stored, err := loadSettings[sla.Policy](ctx, tx, policyKind)
	for _, p := range stored {
		if p.ID == sla.DefaultID {
			out[0] = p
		} else {
			out = append(out, p)
		}
	}
	return out, err
}

func (s *Service) policy(ctx context.Context, tx store.Tx, id string) (sla.Policy, error) {
	list, err := s.policies(ctx, tx)
	if i := slices.IndexFunc(list, func(p sla.Policy) bool { return p.ID == id }); i >= 0 {
		return list[i], err
	}
	return sla.Policy{}, cmp.Or(err, errNotListed("policy", id))
}

func (s *Service) policyOf(ctx context.Context, tx store.Tx, account string) (sla.Policy, error) {
	ids, err := db.Values[string](ctx, tx, "read an account's SLA policy", `SELECT body::JSONB->>'policy'
		FROM ticket_settings WHERE kind = $1 AND id = $2`, accountKind, account)
	if err != nil {
		return sla.Policy{}, err
	}
	return s.policy(ctx, tx, append(ids, sla.DefaultID)[0])
}

func (s *Service) listPolicies(ctx context.Context, tx store.Tx, _ Actor, _ struct{}) (api.List[sla.Policy], error) {
	list, err := s.policies(ctx, tx)
	return api.List[sla.Policy]{Items: list}, err
}

func (s *Service) setPolicy(ctx context.Context, tx store.Tx, c *api.Call, in sla.Policy) (sla.Policy, error) {
	list, err := s.policies(ctx, tx)
	if err != nil {
		return in, err
	}
	var faults fault.Collector
	switch i := slices.IndexFunc(list, func(p sla.Policy) bool { return p.ID == in.ID }); {
	case i >= 0:
		c.Before, in.Currency = list[i], cmp.Or(in.Currency, list[i].Currency)
		faults.Need(list[i].Currency == "" || in.Currency == list[i].Currency, "currency", in.Currency, "a policy keeps its currency", "create another policy")
	case in.ID != "":
		return in, errNotListed("id", in.ID)
	case len(list) >= maxSettings:
		return in, errTooMany()
	}
	currency := cmp.Or(money.Currency(in.Currency), s.env.Installation.Currency)
	faults.Need(currency.Validate() == nil, "currency", in.Currency, "this is not a currency", "write it as EUR")
	in.ID, in.Name, in.Currency = cmp.Or(in.ID, s.env.NewID()), strings.TrimSpace(in.Name), string(currency)
	in.Zone = cmp.Or(in.Zone, tz.Of(s.env.Installation).String())
	in, err = in.Checked(currency.MinorUnit())
	if err := errors.Join(faults.Err(), err, s.checkAssignee(ctx, tx, "escalate_to", in.EscalateTo, &record{})); err != nil {
		return in, err
	}
	c.Object = "sla-policy/" + in.ID
	return in, saveSetting(ctx, tx, policyKind, in.ID, in)
}

// AccountPolicy names the SLA policy of an account's new tickets.
type AccountPolicy struct {
	Account string `json:"-" path:"id"`
	Policy  string `doc:"A policy's id." json:"policy"`
}

type accountRef struct {
	ID string `json:"-" path:"id"`
}

func (s *Service) getAccountPolicy(ctx context.Context, tx store.Tx, _ Actor, in accountRef) (sla.Policy, error) {
	if _, err := s.env.Core.Accounts.Account(ctx, tx, "id", in.ID); err != nil {
		return sla.Policy{}, err
	}
	return s.policyOf(ctx, tx, in.ID)
}

func (s *Service) setAccountPolicy(ctx context.Context, tx store.Tx, c *api.Call, in AccountPolicy) (AccountPolicy, error) {
	account, err := s.env.Core.Accounts.Account(ctx, tx, "id", in.Account)
	if err != nil {
		return in, err
	}
	if c.Object = "account/" + account.ID; in.Policy == sla.DefaultID {
		_, err = db.Exec(ctx, tx, "reset an account's SLA policy", `DELETE FROM ticket_settings WHERE kind = $1 AND id = $2`, accountKind, account.ID)
		return in, err
	}
	policy, err := s.policy(ctx, tx, in.Policy)
	if err != nil {
		return in, err
	}
	if policy.Currency != string(account.Currency) {
		return in, fault.Bad("policy", in.Policy, "the policy is in another currency than the account", "create another policy")
	}
	return in, saveSetting(ctx, tx, accountKind, account.ID, in)
}
