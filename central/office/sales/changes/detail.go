package changes

import (
	"cmp"
	"context"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/customers/offerings/naming"
	"meridian/central/office/customers/records/normal"
	"meridian/central/office/sales/equipment"
	"meridian/central/office/sales/screening"
	"meridian/central/office/support/partners"
)

// Detail is an order with all that its current step needs.
type Detail struct {
	Item
	Data
	Plan      string                 `doc:"The offering's name." json:"plan,omitempty"`
	Currency  string                 `doc:"Of the account." json:"currency,omitempty"`
	Rule      StepRule               `doc:"The settings of the current step." json:"rule"`
	CanWork   bool                   `doc:"The user may do the current step now." json:"can_work"`
	Staff     []Member               `doc:"The users who may do the current step." json:"staff,omitempty" needs:"sales:write"`
	Credit    *screening.CreditCheck `json:"credit,omitempty" needs:"money:read"`
	Equipment []equipment.Rental     `json:"equipment,omitempty"`
	PortalURL string                 `doc:"The address of self-care in the welcome message." json:"portal_url,omitempty"`
	Platform  string                 `doc:"Of a waiting order: a partner's platform that has yet to confirm." json:"platform,omitempty"`
}

type getRequest struct {
	ID string `json:"-" path:"id"`
}

func (s *service) get(ctx context.Context, tx store.Tx, c *api.Call, in getRequest) (out Detail, _ error) {
	o, err := s.load(ctx, tx, c.User, in.ID)
	if err != nil {
		return out, err
	}
	customer, err := s.Customers.Masked(ctx, tx, o.Customer)
	if err != nil {
		return out, err
	}
	out = Detail{Item: Item{o.Order, customer.Name}, Data: o.Data, Rule: o.rule(), CanWork: o.State == Open && o.workableBy(c.User), PortalURL: s.portalURL()}
	if o.ClosedAt != nil || !c.User.Can(access.SalesWrite) {
		out.Address = Address{Street: normal.MaskText(o.Address.Street), City: o.Address.City}
		if o.Phone != "" {
			out.Phone = normal.MaskPhone(o.Phone)
		}
	} else if out.Staff, err = s.staff(ctx, tx, &o.Order); err != nil {
		return out, err
	}
	if out.Plan, err = s.planName(ctx, tx, o); err != nil {
		return out, err
	}
	if o.Account != "" {
		account, err := s.Core.Accounts.Account(ctx, tx, "account", o.Account)
		if err != nil {
			return out, err
		}
		out.Currency = string(account.Currency)
	}
	if o.State == Waiting {
		if out.Platform, err = partners.Awaited(ctx, s.Env, tx, o.Subscription); err != nil {
			return out, err
		}
	}
	check, err := s.Screening.CreditCheckOf(ctx, tx, o.ID)
	if err != nil {
		return out, err
	}
	if check.ID != "" {
		out.Credit = &check
	}
	out.Equipment, err = equipment.OfOrder(ctx, tx, o.ID)
	return out, err
}

func (s *service) planName(ctx context.Context, tx store.Tx, o *record) (string, error) {
	if o.Offering == "" {
		return "", nil
	}
	offering, err := s.Core.Catalog.Latest(ctx, tx, "offering", o.Offering)
	return cmp.Or(naming.Of(ctx, offering.Name, offering.Names), o.Offering), err
}

func (s *service) portalURL() string { return s.PortalURL("/my/") }
