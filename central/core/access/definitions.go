package access

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/internal/pure/money"
)

// MaxRoles bounds the roles of an installation.
const MaxRoles = 200

// Limits holds, by permission, the most that a user books on one account in a day without a second
// person, in the account's currency. A permission without an entry has no limit.
type Limits map[Permission]money.Amount

// LimitedPermissions lists the permissions that can have an amount limit.
func LimitedPermissions() []Permission {
	return []Permission{PaymentsTake, PaymentsReverse, BalancesAdjust, BooksClose, InvoicesCorrect}
}

func builtInLimits(role Role) Limits {
	const unit = 1_000_000
	return map[Role]Limits{
		Agent:    {PaymentsTake: 200 * unit},
		Cashier:  {PaymentsTake: 1_000 * unit},
		Marketer: {BalancesAdjust: 1_000 * unit},
		Finance: {PaymentsTake: 100_000 * unit, PaymentsReverse: 10_000 * unit, BalancesAdjust: 10_000 * unit,
			BooksClose: 10_000 * unit, InvoicesCorrect: 10_000 * unit},
	}[role]
}

// Fixed reports whether the role cannot be edited. Edges and earlier releases know these roles by name.
func (r Role) Fixed() bool { return r == Admin || r == Writer || r == ReadOnly }

// RoleDefinition is what a role allows.
type RoleDefinition struct {
	Name        Role
	Description string
	Permissions []Permission // in the order of AllPermissions
	Limits      Limits
	BuiltIn     bool
	Edited      bool // a built-in role differs from its defaults
}

// RoleEdit is the stored form of a custom role, or of a built-in role's difference from its defaults.
type RoleEdit struct {
	Name        Role         `json:"-"`
	Custom      bool         `json:"custom,omitempty"` // a later built-in role of this name adds nothing to it
	Description string       `json:"description,omitempty"`
	Granted     []Permission `json:"granted,omitempty"`
	Withheld    []Permission `json:"withheld,omitempty"`
	// Limits are in micro-units; noLimit lifts a default.
	Limits map[Permission]int64 `json:"limits,omitempty"`
}

const noLimit = -1

// StaffStore is what a Store adds to keep edited roles. Without it, roles have their defaults.
type StaffStore interface {
	// OperatorByID and OperatorByLogin return a user, or store.ErrNotFound.
	OperatorByID(ctx context.Context, id string) (Operator, error)
	OperatorByLogin(ctx context.Context, login string) (Operator, error)
	// RoleEdits lists all edits by name.
	RoleEdits(ctx context.Context) ([]RoleEdit, error)
	SaveRoleEdit(ctx context.Context, e RoleEdit) error
	DeleteRoleEdit(ctx context.Context, name Role) error
}

// Roles is all roles: the built-in ones, then the custom ones by name.
type Roles []RoleDefinition

// DefaultRoles returns the built-in roles without edits.
func DefaultRoles() Roles {
	var out Roles
	permissions := BuiltInRoles()
	for _, name := range []Role{Admin, Agent, Cashier, Finance, Marketer, NOC, Analyst, Security, Writer, ReadOnly} {
		out = append(out, RoleDefinition{Name: name, Permissions: ordered(permissions[name]), Limits: builtInLimits(name), BuiltIn: true})
	}
	return out
}

// ordered sorts permissions, and drops unknown ones and SignedIn, which everyone holds.
func ordered(list []Permission) []Permission {
	return slices.DeleteFunc(AllPermissions(), func(p Permission) bool { return p == SignedIn || !slices.Contains(list, p) })
}

func without(list, drop []Permission) []Permission {
	return slices.DeleteFunc(slices.Clone(list), func(p Permission) bool { return slices.Contains(drop, p) })
}

// Find returns a role.
func (r Roles) Find(name Role) (RoleDefinition, bool) {
	if i := slices.IndexFunc(r, func(d RoleDefinition) bool { return d.Name == name }); i >= 0 {
		return r[i], true
	}
	return RoleDefinition{Name: name}, false
}

// Names lists the roles' names.
func (r Roles) Names() []string {
	out := make([]string, len(r))
	for i := range r {
		out[i] = string(r[i].Name)
	}
	return out
}

// Principal gives a user the rights of their role. An unknown role has none.
func (r Roles) Principal(o Operator) Principal {
	d, _ := r.Find(o.Role)
	return Principal{
		Operator: o, Name: o.Profile.Name, Language: o.Profile.Language, Zone: o.Profile.Zone,
		Permissions: d.Permissions, Limits: d.Limits, Regions: o.Scope.Names(),
	}
}

// Apply returns a role with the edit made.
func (e RoleEdit) Apply(base RoleDefinition) RoleDefinition {
	if e.Custom {
		base = RoleDefinition{Name: e.Name}
	}
	d := RoleDefinition{Name: e.Name, Description: e.Description, BuiltIn: base.BuiltIn, Edited: base.BuiltIn, Limits: Limits{}}
	d.Permissions = ordered(without(slices.Concat(base.Permissions, e.Granted), e.Withheld))
	maps.Copy(d.Limits, base.Limits)
	for p, limit := range e.Limits {
		d.Limits[p] = money.Amount(limit)
	}
	maps.DeleteFunc(d.Limits, func(p Permission, limit money.Amount) bool {
		return limit == noLimit || !Bounds(p, d.Permissions)
	})
	return d
}

// EditOf returns the difference between base and want.
func EditOf(base, want RoleDefinition) RoleEdit {
	e := RoleEdit{
		Name: want.Name, Custom: !base.BuiltIn, Description: want.Description, Limits: map[Permission]int64{},
		Granted: without(ordered(want.Permissions), base.Permissions), Withheld: without(base.Permissions, want.Permissions),
	}
	for _, p := range LimitedPermissions() {
		if !Bounds(p, want.Permissions) {
			continue
		}
		limit, limited := want.Limits[p]
		usual, wasLimited := base.Limits[p]
		if limited && (!wasLimited || limit != usual) {
			e.Limits[p] = int64(limit)
		} else if !limited && wasLimited {
			e.Limits[p] = noLimit
		}
	}
	return e
}

// RolesTx reads all roles.
func (s *Service) RolesTx(ctx context.Context, tx store.Tx) (Roles, error) {
	roles := DefaultRoles()
	staff, ok := s.stores(tx).(StaffStore)
	if !ok {
		return roles, nil
	}
	edits, err := staff.RoleEdits(ctx)
	if err != nil {
		return nil, fmt.Errorf("read the roles: %w", err)
	}
	for _, e := range edits {
		switch i := slices.IndexFunc(roles, func(d RoleDefinition) bool { return d.Name == e.Name }); {
		case i < 0:
			roles = append(roles, e.Apply(RoleDefinition{}))
		case !e.Name.Fixed():
			roles[i] = e.Apply(roles[i])
		}
	}
	return roles, nil
}

var roleName = regexp.MustCompile(`^[a-z][a-z0-9-]{0,39}$`)

func (d RoleDefinition) check() error {
	var c fault.Collector
	c.Need(roleName.MatchString(string(d.Name)), "name", string(d.Name), "not a valid role name",
		"use 1 to 40 lower-case Latin letters, digits and hyphens, beginning with a letter")
	c.Need(plainText(d.Description, 200), "description", "", "not a valid description", "use one line of at most 200 characters")
	for _, p := range d.Permissions {
		c.Need(p.Known(), "permissions", string(p), "unknown permission", "choose from the list of permissions")
	}
	for _, p := range slices.Sorted(maps.Keys(d.Limits)) {
		c.Need(slices.Contains(LimitedPermissions(), p), "limits", string(p), "this permission cannot have a limit", "limit only permissions that move money")
		c.Need(d.Limits[p] >= 0, "limits."+string(p), d.Limits[p].String(), "a limit cannot be negative", "give 0 or more, or leave it out for no limit")
	}
	return c.Err()
}

// SaveRoleTx creates a role, or replaces its description, permissions and limits. If ctx has a
// Principal, it must hold all that the role allows, before and after.
func (s *Service) SaveRoleTx(ctx context.Context, tx store.Tx, want RoleDefinition) (before, after RoleDefinition, err error) {
	if err := want.check(); err != nil {
		return before, after, err
	}
	roles, err := s.RolesTx(ctx, tx)
	if err != nil {
		return before, after, err
	}
	before, exists := roles.Find(want.Name)
	if !exists && len(roles) >= MaxRoles {
		return before, after, fault.New(fault.Conflict, "name", string(want.Name),
			fmt.Sprintf("there are already %d roles", MaxRoles), "delete a role that nobody has")
	}
	base, _ := DefaultRoles().Find(want.Name)
	if exists && !before.BuiltIn {
		base = RoleDefinition{}
	}
	e := EditOf(base, want)
	if base.BuiltIn && e.Description == "" && len(e.Granted)+len(e.Withheld)+len(e.Limits) == 0 {
		return before, base, s.storeRole(ctx, tx, before, base, nil)
	}
	after = e.Apply(base)
	return before, after, s.storeRole(ctx, tx, before, after, &e)
}

// DeleteRoleTx deletes a custom role that no active user has, or resets a built-in role to its defaults.
func (s *Service) DeleteRoleTx(ctx context.Context, tx store.Tx, name Role) (before, after RoleDefinition, err error) {
	roles, err := s.RolesTx(ctx, tx)
	if err != nil {
		return before, after, err
	}
	before, exists := roles.Find(name)
	if !exists {
		return before, after, NoSuchRole(name)
	}
	all, err := s.stores(tx).Operators(ctx)
	if err != nil {
		return before, after, fmt.Errorf("list staff users: %w", err)
	}
	if i := slices.IndexFunc(all, func(o Operator) bool { return o.Role == name && !o.Revoked }); i >= 0 && !before.BuiltIn {
		return before, after, fault.New(fault.Conflict, "name", string(name), "the role is in use",
			"give its users another role first, beginning with "+all[i].Login)
	}
	after, _ = DefaultRoles().Find(name)
	return before, after, s.storeRole(ctx, tx, before, after, nil)
}

// NoSuchRole is the fault for an unknown role.
func NoSuchRole(name Role) error {
	return fault.Missing("name", string(name), "the role", "check the name in the list of roles")
}

// storeRole saves an edit, or deletes it if e is nil, and gives the role's users a new version.
func (s *Service) storeRole(ctx context.Context, tx store.Tx, before, after RoleDefinition, e *RoleEdit) (err error) {
	if after.Name.Fixed() {
		return fault.New(fault.Conflict, "name", string(after.Name), "this role cannot be edited", "create a role with the permissions that you want")
	}
	if by, ok := PrincipalFrom(ctx); ok {
		for _, d := range []RoleDefinition{before, after} {
			if err := by.MayManage(Roles{d}.Principal(Operator{Role: d.Name})); err != nil {
				return err
			}
		}
	}
	staff, ok := s.stores(tx).(StaffStore)
	switch {
	case !ok:
		err = errors.New("the store keeps no roles")
	case e == nil:
		err = staff.DeleteRoleEdit(ctx, after.Name)
	default:
		err = staff.SaveRoleEdit(ctx, *e)
	}
	if err == nil && s.onRoleChange != nil {
		err = s.onRoleChange(ctx, tx, after.Name, e)
	}
	if err != nil {
		return fmt.Errorf("store role %s: %w", after.Name, err)
	}
	users, err := s.stores(tx).Operators(ctx)
	if err != nil {
		return fmt.Errorf("list staff users: %w", err)
	}
	users = slices.DeleteFunc(users, func(o Operator) bool { return o.Role != after.Name })
	for i := range users {
		o := &users[i]
		o.Version++
		o.WasAdmin = o.WasAdmin || !o.Revoked && Roles{after}.Principal(*o).approvesEverything()
		if err := s.stores(tx).SaveOperator(ctx, *o); err != nil {
			return fmt.Errorf("store staff user %s: %w", o.Login, err)
		}
	}
	return s.notify(ctx, tx, users, "")
}
