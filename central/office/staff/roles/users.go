package roles

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/kit/readtx"
)

// User is a member of staff, or a program with an API token.
type User struct {
	ID        string      `json:"id"`
	Login     string      `json:"login"`
	Name      string      `json:"name"`
	Email     string      `json:"email"`
	Language  string      `doc:"A language's code, such as en. Empty for the browser's." json:"language"`
	Zone      string      `doc:"IANA time zone. Empty for the installation's." json:"zone"`
	Role      access.Role `json:"role"`
	Regions   []string    `doc:"The only regions that the user may see. Empty for all." json:"regions" nullable:"false"`
	HasToken  bool        `json:"has_token"`
	Disabled  bool        `json:"disabled"`
	CreatedAt time.Time   `json:"created_at"`
}

func userOf(o access.Operator) User {
	return User{
		ID: o.ID, Login: o.Login, Name: o.Profile.Name, Email: o.Profile.Email, Language: o.Profile.Language, Zone: o.Profile.Zone,
		Role: o.Role, Regions: append([]string{}, o.Scope.Names()...), HasToken: o.HasToken() && !o.Revoked, Disabled: o.Revoked,
		CreatedAt: time.UnixMicro(o.CreatedAt).UTC(),
	}
}

// UserWithToken is a user whose API token was just made.
type UserWithToken struct {
	User
	Token string `doc:"The new API token. It is shown once: a replayed response lacks it." json:"token,omitempty"`
}

// Me is the caller and what they may do.
type Me struct {
	User
	Permissions []access.Permission `json:"permissions" nullable:"false"`
	Limits      map[string]string   `doc:"By permission, the most for one account in a day that needs no second person." json:"limits"`
}

type userQuery struct {
	api.Page
	Search string `doc:"Part of the login, name or e-mail address." json:"-" maxLength:"200" query:"q"`
	Role   string `json:"-" query:"role"`
	Region string `doc:"Users who may see this region." json:"-" query:"region"`
	Status string `enum:"active,disabled" json:"-" query:"status"`
}

type userPath struct {
	Login string `json:"-" path:"login"`
}

// NewUser is the request to create a staff user.
type NewUser struct {
	Login    string      `flag:",required" help:"the user's {name}, as the audit log will show it" json:"login" minLength:"1"`
	Role     access.Role `flag:",required" help:"{role}: admin, agent, cashier, finance, marketer, noc, analyst, security, operator, auditor, or one of your own" json:"role" minLength:"1"`
	Regions  []string    `doc:"Leave it out for all regions." help:"the only {regions} that the user may see, separated by commas (default: all)" json:"regions,omitempty"`
	Name     string      `json:"name,omitempty"`
	Email    string      `json:"email,omitempty"`
	Language string      `json:"language,omitempty"`
	Zone     string      `form:"-" json:"zone,omitempty"`
	NewToken bool        `doc:"Make an API token. A user of the console needs none." form:"-" json:"new_token,omitempty"`
	Token    string      `doc:"An API token of your own making: at least 20 random characters." form:"-" json:"token,omitempty"`

	ReuseLogin bool `doc:"Take over a disabled user's login, without their profile, password and token." form:"-" json:"reuse_login,omitempty"`
}

type userChange struct {
	Login    string       `json:"-" path:"login"`
	Role     *access.Role `json:"role,omitempty"`
	Regions  *[]string    `doc:"An empty list gives all regions." json:"regions,omitempty"`
	Name     *string      `json:"name,omitempty"`
	Email    *string      `json:"email,omitempty"`
	Language *string      `json:"language,omitempty"`
	Zone     *string      `form:"-" json:"zone,omitempty"`
}

func (s *service) userRoutes() {
	a, read, manage := s.env.API, access.StaffRead, access.StaffManage
	api.Get(a, op(access.SignedIn, api.Shared, "/v1/me", "get-me", "Get yourself, with your permissions and limits", ""), me)
	list := op(read, api.Filtered, "/v1/users", "list-users", "List staff users", "A user with a region limit sees the users who are limited to those regions.")
	list.Refs = api.Refs{"region": api.RegionRef}
	api.Get(a, list, s.listUsers)
	readtx.Get(s.env, op(read, api.Filtered, "/v1/users/{login}", "get-user", "Get a staff user", ""), s.getUser)
	api.Post(a, op(manage, api.Filtered, "/v1/users", "create-user", "Create a staff user", "Nobody can grant more than they hold."), s.createUser)
	api.Post(a, op(manage, api.Filtered, "/v1/users/{login}", "change-user", "Change a staff user", "Fields that are left out stay."), s.changeUser)
	api.Post(a, op(manage, api.Filtered, "/v1/users/{login}/disable", "disable-user", "Disable a staff user", "It ends their token and their sessions."),
		s.changeTo(access.UserChange{Disabled: new(true)}))
	api.Post(a, op(manage, api.Filtered, "/v1/users/{login}/enable", "enable-user", "Enable a staff user", "Their earlier token does not come back."),
		s.changeTo(access.UserChange{Disabled: new(false)}))
	api.Post(a, op(manage, api.Filtered, "/v1/users/{login}/token", "replace-token", "Make a new API token", "The earlier one stops working."), s.replaceToken)
	api.Post(a, op(manage, api.Filtered, "/v1/users/{login}/token/remove", "remove-token", "Remove a user's API token", ""),
		s.changeTo(access.UserChange{TokenHash: &[32]byte{}}))
}

func me(_ context.Context, c *api.Call, _ struct{}) (Me, error) {
	return Me{User: userOf(c.User.Operator), Permissions: append([]access.Permission{}, c.User.Permissions...), Limits: limitTexts(c.User.Limits)}, nil
}

// sees reports whether a user lies wholly within the viewer's regions.
func sees(viewer access.Principal, o access.Operator) bool {
	return !viewer.Limited() || o.Scope != "" && !slices.ContainsFunc(o.Scope.Names(), func(r string) bool { return !viewer.InRegion(r) })
}

func (q userQuery) matches(u User) bool {
	return u.Login > q.After &&
		strings.Contains(strings.ToLower(u.Login+"\n"+u.Name+"\n"+u.Email), strings.ToLower(q.Search)) &&
		(q.Role == "" || q.Role == string(u.Role)) &&
		(q.Region == "" || len(u.Regions) == 0 || slices.Contains(u.Regions, q.Region)) &&
		(q.Status == "" || (q.Status == "disabled") == u.Disabled)
}

func (s *service) listUsers(ctx context.Context, c *api.Call, in userQuery) (api.List[User], error) {
	all, err := s.access.Operators(ctx)
	var found []User
	for _, o := range all {
		if u := userOf(o); sees(c.User, o) && in.matches(u) {
			found = append(found, u)
		}
	}
	return api.ListOf(found, in.Limit, func(u User) string { return u.Login }), err
}

// find reads a user whom the caller may see.
func (s *service) find(ctx context.Context, tx store.Tx, c *api.Call, login string) (access.Principal, error) {
	p, err := s.access.PrincipalByLoginTx(ctx, tx, login)
	if errors.Is(err, store.ErrNotFound) || err == nil && !sees(c.User, p.Operator) {
		return access.Principal{}, access.NoSuchUser(login)
	}
	return p, err
}

func (s *service) getUser(ctx context.Context, tx store.Tx, c *api.Call, in userPath) (User, error) {
	p, err := s.find(ctx, tx, c, in.Login)
	return userOf(p.Operator), err
}

func newToken() string { return rand.Text() + rand.Text() }

func (s *service) createUser(ctx context.Context, tx store.Tx, c *api.Call, in NewUser) (out UserWithToken, err error) {
	if strings.Trim(in.Login, "./") == "" {
		return out, fault.Bad("login", in.Login, "not a valid login", "use letters and digits")
	}
	switch {
	case in.Token != "" && in.NewToken:
		return out, fault.Bad("token", "", "token and new_token exclude each other", "leave one of them out")
	case in.Token != "" && len(in.Token) < access.MinToken:
		return out, fault.Bad("token", "", "the token is too short", fmt.Sprintf("give at least %d random characters", access.MinToken))
	}
	// A new colleague must not become a disabled one by accident.
	if _, err := s.access.PrincipalByLoginTx(ctx, tx, in.Login); err == nil && !in.ReuseLogin {
		return out, fault.New(fault.Exists, "login", in.Login, "the login is taken", "choose another login, or enable the user who has it")
	} else if err != nil && !errors.Is(err, store.ErrNotFound) {
		return out, err
	}
	if err := s.env.API.CheckRegions(ctx, tx, "regions", in.Regions); err != nil {
		return out, err
	}
	user := access.NewUser{
		Login: in.Login, Role: in.Role, Regions: in.Regions,
		Profile: access.Profile{Name: in.Name, Email: in.Email, Language: in.Language, Zone: in.Zone},
	}
	if in.NewToken {
		out.Token = newToken()
	}
	if token := cmp.Or(in.Token, out.Token); token != "" {
		user.TokenHash = access.HashToken(token)
	}
	before, o, err := s.access.CreateUserTx(ctx, tx, user)
	if before.ID != "" {
		c.Before = userOf(before)
	}
	out.User = userOf(o)
	c.Object, c.Stored = "operator/"+o.ID, UserWithToken{User: out.User}
	return out, err
}

func (s *service) change(ctx context.Context, tx store.Tx, c *api.Call, login string, change access.UserChange) (User, error) {
	if _, err := s.find(ctx, tx, c, login); err != nil {
		return User{}, err
	}
	before, after, err := s.access.ChangeUserTx(ctx, tx, login, change)
	c.Object, c.Before = "operator/"+after.ID, userOf(before)
	return userOf(after), err
}

func (s *service) changeTo(change access.UserChange) api.Writer[userPath, User] {
	return func(ctx context.Context, tx store.Tx, c *api.Call, in userPath) (User, error) {
		return s.change(ctx, tx, c, in.Login, change)
	}
}

func (s *service) changeUser(ctx context.Context, tx store.Tx, c *api.Call, in userChange) (User, error) {
	if in.Regions != nil {
		if err := s.env.API.CheckRegions(ctx, tx, "regions", *in.Regions); err != nil {
			return User{}, err
		}
	}
	return s.change(ctx, tx, c, in.Login, access.UserChange{
		Role: in.Role, Regions: in.Regions, Name: in.Name, Email: in.Email, Language: in.Language, Zone: in.Zone,
	})
}

func (s *service) replaceToken(ctx context.Context, tx store.Tx, c *api.Call, in userPath) (UserWithToken, error) {
	token := newToken()
	u, err := s.change(ctx, tx, c, in.Login, access.UserChange{TokenHash: new(access.HashToken(token))})
	if err == nil && u.Disabled {
		err = fault.New(fault.Conflict, "login", in.Login, "the user is disabled", "enable the user first")
	}
	c.Stored = UserWithToken{User: u}
	return UserWithToken{User: u, Token: token}, err
}
