package records

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/corerows"
)

// AccessAction is the action of the audit row that every AccessChange leaves.
const AccessAction = "customer access changed"

// AccessKind is a way to change who can act as a customer, or who reads their messages.
type AccessKind string

// Kinds of AccessChange.
const (
	AccessContacts AccessKind = "contacts" // a phone number or e-mail address was added, removed or made the main one
	AccessParent   AccessKind = "parent"   // the contacts of the units above a customer open its accounts
	AccessCode     AccessKind = "access_code"
	AccessReset    AccessKind = "reset"
	AccessPassword AccessKind = "password" // set by the customer
	AccessTelegram AccessKind = "telegram"
)

// EndsSessions reports whether the change voids the customer's earlier sessions, codes and links.
func (k AccessKind) EndsSessions() bool {
	return k == AccessContacts || k == AccessReset || k == AccessPassword
}

// AccessChange is a change that could hand a customer's accounts to somebody else.
type AccessChange struct {
	Customer string
	Kind     AccessKind
	// Phones and Emails are the contacts to warn: the main ones before the change, and those that it removed.
	Phones, Emails []string
	// LocksOut says that whoever had access so far must lose it, with the password and the Telegram chat: staff have
	// reset the access, or someone other than the customer has removed or replaced a contact.
	LocksOut bool
}

// UserPrefix and a customer's id make the login under which that customer acts in self-care.
const UserPrefix = "customer "

// OnAccessChange has fn called in the transaction of every AccessChange. Call it while the features register.
func (s *Service) OnAccessChange(fn func(context.Context, store.Tx, AccessChange) error) {
	s.onAccess = append(s.onAccess, fn)
}

// NeedAllRegions refuses a user who lacks a region of the accounts that a customer's sign-in opens: the customer's
// own, and those of all units below. The fault names field.
func NeedAllRegions(ctx context.Context, tx store.Tx, user access.Principal, field, customer string) error {
	if !user.Limited() {
		return nil
	}
	units, err := WithUnits(ctx, tx, customer)
	if err != nil {
		return err
	}
	return needAllRegions(ctx, tx, user, field, customer, units)
}

// needAllRegions refuses a user who sees only a part of some units of a customer.
func needAllRegions(ctx context.Context, tx store.Tx, user access.Principal, field, customer string, units []string) error {
	if !user.Limited() {
		return nil
	}
	outside, err := corerows.PartlyOutside(ctx, tx, units, user.Regions)
	if outside {
		return fault.New(fault.Forbidden, field, customer, "the customer also has services outside your regions", askColleague)
	}
	return err
}

const askColleague = "ask a colleague who works in all of the customer's regions"

// ChangeAccess guards a change that another feature stores in tx. It checks the regions of the user in ctx, writes
// the audit row, and calls the functions of OnAccessChange. Changes of a profile pass the same guard when it is saved.
func (s *Service) ChangeAccess(ctx context.Context, tx store.Tx, customer string, kind AccessKind) error {
	p, err := s.profile(ctx, tx, "id", customer)
	if err != nil {
		return err
	}
	return s.guard(ctx, tx, "id", kind, editOf(p))
}

// guardEdit finds the changes of access in an edit that has just been stored.
func (s *Service) guardEdit(ctx context.Context, tx store.Tx, e edit) error {
	if e.unguarded {
		return nil
	}
	if e.Parent != e.before.Parent {
		if err := s.guard(ctx, tx, "parent", AccessParent, e); err != nil {
			return err
		}
	}
	field := "phones"
	if slices.Equal(e.Phones, e.before.Phones) {
		if field = "emails"; slices.Equal(e.Emails, e.before.Emails) {
			return nil
		}
	}
	if err := s.guard(ctx, tx, field, AccessContacts, e); err != nil {
		return err
	}
	if err := needSharers(ctx, tx, "phones", s.ByPhone, e.before.Phones, e.Phones); err != nil {
		return err
	}
	return needSharers(ctx, tx, "emails", s.ByEmail, e.before.Emails, e.Emails)
}

func (s *Service) guard(ctx context.Context, tx store.Tx, field string, kind AccessKind, e edit) error {
	user, _ := access.PrincipalFrom(ctx)
	if err := NeedAllRegions(ctx, tx, user, field, e.ID); err != nil {
		return err
	}
	after, err := json.Marshal(map[string]AccessKind{"change": kind})
	if err != nil {
		return err
	}
	if err := s.env.Core.Access.Record(ctx, tx, access.Audit{
		Operator: cmp.Or(user.Login, "system"), Action: AccessAction, Object: "customer/" + e.ID, Before: []byte("null"), After: after,
	}); err != nil {
		return err
	}
	removed := slices.Concat(without(e.before.Phones, e.Phones), without(e.before.Emails, e.Emails))
	change := AccessChange{
		Customer: e.ID, Kind: kind, Phones: toWarn(e.before.Phones, e.Phones), Emails: toWarn(e.before.Emails, e.Emails),
		LocksOut: kind == AccessReset || kind == AccessContacts && len(removed) > 0 && user.Login != UserPrefix+e.ID,
	}
	for _, fn := range s.onAccess {
		if err := fn(ctx, tx, change); err != nil {
			return err
		}
	}
	return nil
}

// needSharers checks the regions of the other customers who have a contact that was added or removed. A contact signs
// in only while one customer has it, so the change turns their sign-in off or on.
func needSharers(
	ctx context.Context, tx store.Tx, field string, holders func(context.Context, store.Tx, string) ([]string, error), before, after []string,
) error {
	user, _ := access.PrincipalFrom(ctx)
	if !user.Limited() {
		return nil
	}
	for _, contact := range slices.Concat(without(before, after), without(after, before)) {
		found, err := holders(ctx, tx, contact)
		for i := 0; err == nil && i < len(found); i++ {
			err = NeedAllRegions(ctx, tx, user, field, found[i])
		}
		if fault.Is(err, fault.Forbidden) { // that fault names the other customer
			return fault.New(fault.Forbidden, field, "", "a customer outside your regions has this contact too", askColleague)
		} else if err != nil {
			return err
		}
	}
	return nil
}

func without(list, others []string) []string {
	return slices.DeleteFunc(slices.Clone(list), func(x string) bool { return slices.Contains(others, x) })
}

func toWarn(before, after []string) []string {
	if len(before) == 0 {
		return nil
	}
	return append([]string{before[0]}, without(before[1:], after)...)
}
