package tickets

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/corerows"
)

// Actor is who reads or changes a ticket. The zero Actor reaches no ticket.
type Actor struct {
	staff, sender bool
	user          access.Principal
	customers     []string
}

// Staff is a staff user, who reaches the tickets of their regions. The caller checks their permissions.
func Staff(user access.Principal) Actor { return Actor{staff: true, user: user} }

// System acts on the staff's side of any ticket.
func System() Actor { return Actor{staff: true} }

// Customer reaches the tickets of these customers, without anything internal.
func Customer(ids ...string) Actor { return Actor{customers: ids} }

// Sender acts by e-mail on the customer's side of any ticket. The caller checks that the ticket is the sender's.
func Sender() Actor { return Actor{sender: true} }

// reach checks that the actor may access a customer and an account. Other customers get the error in missing.
func (s *Service) reach(ctx context.Context, tx store.Tx, by Actor, customer, account string, missing error) error {
	switch {
	case by.staff && customer != "":
		ref := api.Ref{Kind: api.CustomerRef, ID: customer}
		if account != "" {
			ref = api.Ref{Kind: api.AccountRef, ID: account}
		}
		err := s.env.API.CheckScope(ctx, tx, by.user, ref)
		if fault.Is(err, fault.Forbidden) { // that error would name the account
			return fault.New(fault.Forbidden, "", "", "the ticket is outside your regions", "ask a colleague of its region")
		}
		return err
	case by.staff && by.user.Limited():
		return fault.New(fault.Forbidden, "customer", "", "a ticket without a customer has no region",
			"name a customer, or ask a colleague who has no region limit")
	case by.staff, by.sender, customer != "" && slices.Contains(by.customers, customer):
		return nil
	}
	return missing
}

// InRegions is the SQL condition on tickets AS t for a user who is limited to the regions in parameter n.
func InRegions(n int) string {
	return corerows.Scope(fmt.Sprintf("$%d", n)).AccountOr(`t.account`, `t.customer`)
}

// checkAssignee refuses a login whose user cannot work on the ticket. An empty login passes.
func (s *Service) checkAssignee(ctx context.Context, tx store.Tx, field, login string, t *record) error {
	if login == "" {
		return nil
	}
	bad := fault.Bad(field, login, "this user cannot work on the ticket", "choose a user who answers tickets in its region")
	user, err := s.env.Core.Access.PrincipalByLoginTx(ctx, tx, login)
	if errors.Is(err, store.ErrNotFound) || err == nil && (user.Revoked || !user.Can(access.TicketsWrite)) {
		return bad
	} else if err != nil {
		return err
	}
	if err = s.reach(ctx, tx, Staff(user), t.Customer, t.Account, nil); fault.Is(err, fault.Forbidden) {
		return bad
	}
	return err
}

// Assignee is a staff user who answers tickets.
type Assignee struct {
	Login string `json:"login"`
}

func (s *Service) assignees(ctx context.Context, c *api.Call, _ struct{}) (api.List[Assignee], error) {
	out := api.List[Assignee]{Items: []Assignee{}}
	users, err := s.env.Core.Access.Operators(ctx)
	if err != nil {
		return out, err
	}
	roles, err := store.Read(ctx, s.env.DB, "tickets.assignees", s.env.Core.Access.RolesTx)
	for _, o := range users {
		if u := roles.Principal(o); !u.Revoked && u.Can(access.TicketsWrite) && (!u.Limited() || slices.ContainsFunc(u.Regions, c.User.InRegion)) {
			out.Items = append(out.Items, Assignee{u.Login})
		}
	}
	slices.SortFunc(out.Items, func(a, b Assignee) int { return strings.Compare(a.Login, b.Login) })
	return out, err
}
