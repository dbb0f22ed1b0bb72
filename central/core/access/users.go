package access

import (
	"context"
	"errors"
	"fmt"
	"net/mail"
	"reflect"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	feedrow "meridian/internal/pure/feed"
	"meridian/internal/pure/zones"
	"meridian/internal/web/lang"
)

// Profile is how a staff user is shown and addressed. Every field may be empty.
type Profile struct {
	Name     string `json:"Name"`
	Email    string `json:"Email"`
	Language string `json:"Language"` // one of lang.Codes
	Zone     string `json:"Zone"`     // IANA time zone
}

// RegionList is sorted region names, joined by commas so that an Operator stays comparable.
type RegionList string

// ListRegions makes a RegionList.
func ListRegions(names []string) RegionList {
	return RegionList(strings.Join(slices.Compact(slices.Sorted(slices.Values(names))), ","))
}

// Names returns the regions, or nil.
func (l RegionList) Names() []string {
	if l == "" {
		return nil
	}
	return strings.Split(string(l), ",")
}

// HasToken reports whether the user has an API token.
func (o Operator) HasToken() bool { return o.TokenHash != [32]byte{} }

// FullAdmin reports whether the user is an admin of all regions.
func (o Operator) FullAdmin() bool { return o.Role == Admin && o.Scope == "" }

// InFeed reports whether the regions get the user's token as a plain operator row, which knows only the fixed roles and
// no region limit. Any other token travels as a grant.
func (o Operator) InFeed() bool { return o.Role.Fixed() && o.Scope == "" && o.HasToken() }

// NewUser describes a staff user to be created.
type NewUser struct {
	Login     string
	Role      Role
	Regions   []string // empty: all. The caller checks that they exist.
	Profile   Profile
	TokenHash [32]byte // zero: no API token
}

// UserChange changes the fields that are not nil.
type UserChange struct {
	Role                        *Role
	Regions                     *[]string // the caller checks that they exist
	Name, Email, Language, Zone *string
	TokenHash                   *[32]byte // zero removes the token
	Disabled                    *bool     // enabling does not bring the revoked token back
}

// Watcher is called in the transaction that creates or changes users or their role, with the users
// as they now are and a higher Version. When a region is created, it is called with that region and
// all users; otherwise newRegion is empty. Disabled users are included.
type Watcher func(ctx context.Context, tx store.Tx, users []Principal, newRegion string) error

// Watch adds a Watcher. Call it before requests are served.
func (s *Service) Watch(w Watcher) { s.watchers = append(s.watchers, w) }

func (s *Service) notify(ctx context.Context, tx store.Tx, changed []Operator, newRegion string) error {
	if len(s.watchers) == 0 {
		return nil
	}
	roles, err := s.RolesTx(ctx, tx)
	if err != nil {
		return err
	}
	users := make([]Principal, len(changed))
	for i := range changed {
		users[i] = roles.Principal(changed[i])
	}
	for _, w := range s.watchers {
		if err := w(ctx, tx, users, newRegion); err != nil {
			return err
		}
	}
	return nil
}

// OnTakeOver adds a function that is called, in the transaction, when a disabled user's login is
// created again. It must forget what let the earlier holder in. Call it before requests are served.
func (s *Service) OnTakeOver(forget func(ctx context.Context, tx store.Tx, id string) error) {
	s.onTakeOver = append(s.onTakeOver, forget)
}

// OnNewEmail sets the function that is called, in the transaction, when a user's e-mail address
// changes. Call it before requests are served.
func (s *Service) OnNewEmail(fn func(ctx context.Context, tx store.Tx, id string) error) {
	s.onNewEmail = fn
}

// CreateUserTx creates a staff user. A disabled login is taken over without its profile and
// credentials, and stays the same person for dual approval: before is then that user. If ctx has a
// Principal, it must hold all that it grants.
func (s *Service) CreateUserTx(ctx context.Context, tx store.Tx, in NewUser) (before, after Operator, err error) {
	if in.Login == "" || len(in.Login) > 64 || strings.IndexFunc(in.Login, func(r rune) bool { return r <= ' ' || r > '~' }) >= 0 {
		return before, after, fault.Bad("login", in.Login, "not a valid login", "use 1 to 64 printable ASCII characters without spaces")
	}
	before, err = s.find(ctx, tx, "", in.Login)
	switch {
	case errors.Is(err, store.ErrNotFound):
		if err := s.refuseLookalike(ctx, tx, in.Login); err != nil {
			return before, after, err
		}
		after = Operator{ID: s.newID(), Login: in.Login, CreatedAt: s.now().UnixMicro()}
	case err != nil:
		return before, after, err
	case !before.Revoked:
		return Operator{}, after, fault.New(fault.Exists, "login", in.Login, "the login is taken",
			"choose another login, or revoke this one first and create it again with a new token and role")
	default:
		after = before
	}
	after.Role, after.Scope, after.TokenHash, after.Revoked = in.Role, ListRegions(in.Regions), in.TokenHash, false
	after.Waiting, after.WaitingIn = false, ""
	after.Profile = in.Profile // single sign-on finds a user by the e-mail address
	if after, err = s.save(ctx, tx, before, after, after.HasToken()); err != nil || before.ID == "" {
		return before, after, err
	}
	for _, forget := range s.onTakeOver {
		if err := forget(ctx, tx, after.ID); err != nil {
			return before, after, err
		}
	}
	return before, after, nil
}

// refuseLookalike refuses a new login that readers of the audit log would take for another user's, even a disabled one's.
func (s *Service) refuseLookalike(ctx context.Context, tx store.Tx, login string) error {
	all, err := s.stores(tx).Operators(ctx)
	for i := range all {
		if strings.EqualFold(all[i].Login, login) {
			return fault.New(fault.Exists, "login", login, "another user's login differs only in letter case", "choose another login")
		}
	}
	return err
}

// ChangeUserTx changes a staff user. An admin of all regions is always left. If ctx has a Principal,
// it must hold all that the user holds, before and after.
func (s *Service) ChangeUserTx(ctx context.Context, tx store.Tx, login string, c UserChange) (before, after Operator, err error) {
	if before, err = s.find(ctx, tx, "", login); errors.Is(err, store.ErrNotFound) {
		return before, after, NoSuchUser(login)
	} else if err != nil {
		return before, after, err
	}
	after = before
	set(&after.Role, c.Role)
	set(&after.Profile.Name, c.Name)
	set(&after.Profile.Email, c.Email)
	set(&after.Profile.Language, c.Language)
	set(&after.Profile.Zone, c.Zone)
	set(&after.Revoked, c.Disabled)
	if c.Regions != nil {
		after.Scope = ListRegions(*c.Regions)
	}
	if before.Revoked && !after.Revoked {
		after.TokenHash = [32]byte{}
	}
	set(&after.TokenHash, c.TokenHash)
	if after == before {
		return before, after, nil
	}
	after, err = s.save(ctx, tx, before, after, c.TokenHash != nil && after.HasToken())
	if err == nil && s.onNewEmail != nil && after.Profile.Email != before.Profile.Email {
		err = s.onNewEmail(ctx, tx, after.ID)
	}
	return before, after, err
}

// NoSuchUser is the fault for an unknown login.
func NoSuchUser(login string) error {
	return fault.Missing("login", login, "the staff user", "check the login in the list of users")
}

func set[T any](field, value *T) {
	if value != nil {
		*field = *value
	}
}

// save checks and stores a user, and informs the regions. before is zero for a new user.
func (s *Service) save(ctx context.Context, tx store.Tx, before, after Operator, newToken bool) (Operator, error) {
	roles, err := s.RolesTx(ctx, tx)
	if err != nil {
		return after, err
	}
	if err := s.check(ctx, tx, roles, before, after, newToken); err != nil {
		return after, err
	}
	after.Version++
	after.WasAdmin = after.WasAdmin || before.FullAdmin() || !after.FullAdmin() && roles.Principal(after).approvesEverything()
	return after, s.publish(ctx, tx, before, after)
}

// publish stores a user without a check, and informs the regions and the watchers.
func (s *Service) publish(ctx context.Context, tx store.Tx, before, after Operator) error {
	keep := s.stores(tx).SaveOperator
	if before.ID == "" {
		keep = s.stores(tx).InsertOperator
	}
	if err := keep(ctx, after); err != nil {
		return fmt.Errorf("store staff user %s: %w", after.Login, err)
	}
	row := after.row()
	if !after.InFeed() {
		row = before.row()
		row.Revoked = true
	}
	if (before.InFeed() || after.InFeed()) && (!before.InFeed() || !reflect.DeepEqual(row, before.row())) {
		if err := s.feed.Broadcast(ctx, tx, feedrow.KindOperator, after.ID, after.Version, row); err != nil {
			return err
		}
	}
	return s.notify(ctx, tx, []Operator{after}, "")
}

func (s *Service) check(ctx context.Context, tx store.Tx, roles Roles, before, after Operator, newToken bool) error {
	var c fault.Collector
	if _, known := roles.Find(after.Role); !known && (!after.Revoked || after.Role != before.Role) {
		c.Add(fault.Bad("role", string(after.Role), "unknown role", "use one of "+strings.Join(roles.Names(), ", ")))
	}
	after.Profile.check(&c)
	if err := c.Err(); err != nil {
		return err
	}
	if by, ok := PrincipalFrom(ctx); ok {
		if err := by.MayManage(roles.Principal(before)); before.ID != "" && err != nil {
			return err
		}
		if err := by.MayManage(roles.Principal(after)); err != nil {
			return err
		}
	}
	all, err := s.stores(tx).Operators(ctx)
	if err != nil {
		return fmt.Errorf("list staff users: %w", err)
	}
	if newToken && slices.ContainsFunc(all, func(o Operator) bool { return o.TokenHash == after.TokenHash }) {
		return fault.New(fault.Exists, "token", "", "this token belongs, or once belonged, to a staff user", "generate a new token")
	}
	return keepAnAdmin(all, before, after)
}

// keepAnAdmin refuses to disable or demote the last admin, or to remove the last admin token: a
// user without a token may have no password either.
func keepAnAdmin(all []Operator, before, after Operator) error {
	active := func(o Operator) bool { return o.FullAdmin() && !o.Revoked && !o.Waiting }
	withToken := func(o Operator) bool { return active(o) && o.HasToken() }
	last := func(is func(Operator) bool) bool {
		return is(before) && !is(after) && !slices.ContainsFunc(all, func(o Operator) bool { return o.ID != before.ID && is(o) })
	}
	switch {
	case last(active):
		return fault.New(fault.Conflict, "login", before.Login, "this is the only admin", "create another admin first")
	case last(withToken):
		return fault.New(fault.Conflict, "login", before.Login, "this is the only admin with an API token", "give another admin a token first")
	}
	return nil
}

func (p Profile) check(c *fault.Collector) {
	c.Need(plainText(p.Name, 100), "name", p.Name, "not a valid name", "use one line of at most 100 characters")
	if p.Email != "" {
		address, err := mail.ParseAddress(p.Email)
		c.Need(err == nil && address.Address == p.Email && len(p.Email) <= 254, "email", p.Email,
			"not a valid e-mail address", "write it like name@example.com")
	}
	c.Need(p.Language == "" || lang.Known(p.Language), "language", p.Language, "unknown language", lang.Remedy())
	if p.Zone != "" {
		_, err := zones.Load(zones.Latest, p.Zone)
		c.Need(err == nil, "zone", p.Zone, "unknown time zone", "use an IANA name, such as Europe/Berlin")
	}
}

func plainText(s string, most int) bool {
	return utf8.ValidString(s) && utf8.RuneCountInString(s) <= most && !strings.ContainsFunc(s, unicode.IsControl)
}

// find reads a user by id or, if that is empty, by login.
func (s *Service) find(ctx context.Context, tx store.Tx, id, login string) (Operator, error) {
	if staff, ok := s.stores(tx).(StaffStore); ok {
		if id != "" {
			return staff.OperatorByID(ctx, id)
		}
		return staff.OperatorByLogin(ctx, login)
	}
	all, err := s.stores(tx).Operators(ctx)
	if err != nil {
		return Operator{}, fmt.Errorf("list staff users: %w", err)
	}
	if i := slices.IndexFunc(all, func(o Operator) bool { return o.ID == id || id == "" && o.Login == login }); i >= 0 {
		return all[i], nil
	}
	return Operator{}, store.ErrNotFound
}

// PrincipalByIDTx loads a user with their present rights, or returns store.ErrNotFound. A disabled
// user is returned too, with Revoked set: the caller must not let them in.
func (s *Service) PrincipalByIDTx(ctx context.Context, tx store.Tx, id string) (Principal, error) {
	o, err := s.find(ctx, tx, id, "")
	if err != nil {
		return Principal{}, err
	}
	return s.principalTx(ctx, tx, o)
}

// PrincipalByLoginTx is PrincipalByIDTx for a login.
func (s *Service) PrincipalByLoginTx(ctx context.Context, tx store.Tx, login string) (Principal, error) {
	o, err := s.find(ctx, tx, "", login)
	if err != nil {
		return Principal{}, err
	}
	return s.principalTx(ctx, tx, o)
}

func (s *Service) principalTx(ctx context.Context, tx store.Tx, o Operator) (Principal, error) {
	roles, err := s.RolesTx(ctx, tx)
	return roles.Principal(o), err
}

// Principal gives an authenticated user their present rights.
func (s *Service) Principal(ctx context.Context, o Operator) (Principal, error) {
	if o.Role.Fixed() {
		return PrincipalOf(o), nil
	}
	return store.Read(ctx, s.runner, "access.principal", func(ctx context.Context, tx store.Tx) (Principal, error) {
		return s.principalTx(ctx, tx, o)
	})
}
