package signin

import (
	"context"
	"errors"
	"slices"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/corerows"
	"meridian/central/office/kit/readtx"
	"meridian/internal/web"
)

// Status says how a user can sign in.
type Status struct {
	Login       string     `json:"login"`
	Disabled    bool       `json:"disabled"`
	Password    bool       `doc:"The user has a password."                                  json:"password"`
	TOTP        bool       `doc:"A code from an authenticator app is needed as well."       json:"totp"`
	OIDC        bool       `doc:"The user is linked to an account at the OIDC provider."    json:"oidc"`
	LinkExpires *time.Time `doc:"When the unused set-password link expires, if there is one." json:"link_expires_at,omitempty"`
	Sessions    []Session  `doc:"The live console sessions, most recently used first."      json:"sessions" nullable:"false"`
}

// Session is a signed-in browser.
type Session struct {
	ID        string    `json:"id"`
	From      string    `doc:"The address at sign-in."     json:"from"`
	UserAgent string    `doc:"As the browser gave it."     json:"user_agent"`
	StartedAt time.Time `json:"started_at"`
	SeenAt    time.Time `doc:"The last request, to a minute." json:"seen_at"`
}

// Preferences are the settings that users choose for themselves.
type Preferences struct {
	Language string `doc:"A language's code, such as en. Empty follows the browser."              json:"language"`
	Zone     string `doc:"An IANA time zone. Empty follows the installation." json:"zone"`
}

// Profile is the calling user.
type Profile struct {
	Status
	Preferences
	Name    string   `json:"name"`
	Role    string   `json:"role"`
	Regions []string `doc:"Empty for all regions." json:"regions" nullable:"false"`
}

// Link lets its holder set a user's password once.
type Link struct {
	Login     string    `json:"login"`
	Path      string    `doc:"The link without scheme and host. It is not stored, so a replayed response lacks it." json:"path,omitempty"`
	URL       string    `doc:"The whole link, if console.url is configured."                                        json:"url,omitempty"`
	ExpiresAt time.Time `json:"expires_at"`
}

type ofUser struct {
	Login string `json:"-" path:"login"`
}

type ofSession struct {
	ID string `json:"-" path:"id"`
}

// NewPassword is the request to set a user's password.
type NewPassword struct {
	ofUser
	Password string `doc:"12 to 128 characters." json:"password"`
}

// Reset is the request to reset a user's sign-in.
type Reset struct {
	ofUser
	Password bool `doc:"Remove the password."                                              flag:"remove-password" help:"also remove the password" json:"password,omitempty"`
	TOTP     bool `doc:"Turn two-step sign-in off."                                        help:"also turn two-step sign-in off, as after a lost phone" json:"totp,omitempty"`
	OIDC     bool `doc:"Unlink the provider's account. The next single sign-on links one." help:"also unlink the account at the single sign-on provider" json:"oidc,omitempty"`
}

type singleSignOnReset struct {
	Unlinked []string `doc:"The logins of the users who were linked." json:"unlinked" nullable:"false"`
}

func (s *Service) routes() {
	own := func(path, id, summary string) api.Op {
		return api.Op{Path: "/v1/profile" + path, ID: id, Summary: summary, Tag: "Sign-in", Permission: access.SignedIn, Scope: api.Shared}
	}
	readtx.Get(s.env, own("", "get-profile", "Get your own profile and sessions"), s.getProfile)
	api.Post(s.env.API, own("", "set-preferences", "Set your language and time zone"), s.setPreferences)
	api.Post(s.env.API, own("/sessions/{id}/end", "end-own-session", "End one of your console sessions"), s.endOwnSession)

	other := func(path, id, summary, description string, need access.Permission) api.Op {
		return api.Op{
			Path: "/v1/users/{login}/sign-in" + path, ID: id, Summary: summary, Description: description,
			Tag: "Sign-in", Permission: need, Scope: api.National,
		}
	}
	readtx.Get(s.env, other("", "get-sign-in", "Get how a user signs in", "", access.StaffRead), s.getStatus)
	api.Post(s.env.API, other("/link", "issue-sign-in-link", "Issue a set-password link",
		"The link works once, for 24 hours, and replaces an earlier one. The present password works until the link is used.", access.StaffManage), s.issueLink)
	api.Post(s.env.API, other("/password", "set-user-password", "Set a user's password",
		"Ends what the old password gave, as a reset does. Prefer a link, with which only the user learns the password.",
		access.StaffManage), s.setUserPassword)
	api.Post(s.env.API, other("/reset", "reset-sign-in", "Sign a user out everywhere, and remove credentials",
		"Always ends the user's sessions, link and regional credentials, and the links and access codes that they issued. "+
			"Removing the password also ends an API token that the user made for themselves.", access.StaffManage), s.resetSignIn)
	api.Post(s.env.API, api.Op{
		Path: "/v1/sign-in/oidc/reset", ID: "reset-single-sign-on", Summary: "Unlink all users from the single sign-on provider",
		Description: "Unlinks each linked user, and ends their sessions. Passwords, codes and API tokens are not affected.",
		Tag:         "Sign-in", Permission: access.StaffManage, Scope: api.National,
	}, s.resetSingleSignOn)
}

func (s *Service) status(ctx context.Context, tx store.Tx, user access.Principal) (Status, error) {
	c, err := loadCredentials(ctx, tx, user.ID)
	if err != nil {
		return Status{}, err
	}
	out := Status{Login: user.Login, Disabled: user.Revoked, Password: c.Password != "", TOTP: c.twoStep(), OIDC: c.OIDCSubject != "", Sessions: []Session{}}
	links, err := corerows.ListTickets(ctx, tx, user.ID, kindLink, s.env.Wall())
	if err != nil {
		return out, err
	}
	if len(links) > 0 {
		out.LinkExpires = new(links[0].ExpiresAt.UTC())
	}
	sessions, err := s.sessions(ctx, tx, user.ID)
	for _, t := range sessions {
		out.Sessions = append(out.Sessions, Session{ID: t.ID(), From: t.Origin, UserAgent: t.Agent, StartedAt: t.CreatedAt.UTC(), SeenAt: t.SeenAt.UTC()})
	}
	return out, err
}

func (s *Service) getProfile(ctx context.Context, tx store.Tx, c *api.Call, _ struct{}) (Profile, error) {
	user, err := s.env.Core.Access.PrincipalByIDTx(ctx, tx, c.User.ID)
	if err != nil {
		return Profile{}, err
	}
	status, err := s.status(ctx, tx, user)
	return Profile{Status: status, Preferences: Preferences{user.Language, user.Zone}, Name: user.Name, Role: string(user.Role),
		Regions: append([]string{}, user.Regions...)}, err
}

func (s *Service) setPreferences(ctx context.Context, tx store.Tx, c *api.Call, in Preferences) (Preferences, error) {
	before, _, err := s.env.Core.Access.ChangeUserTx(ctx, tx, c.User.Login, access.UserChange{Language: &in.Language, Zone: &in.Zone})
	c.Object, c.Before = objectOf(c.User.Login), Preferences{before.Profile.Language, before.Profile.Zone}
	return in, err
}

func (s *Service) endOwnSession(ctx context.Context, tx store.Tx, c *api.Call, in ofSession) (Status, error) {
	c.Object, c.After = objectOf(c.User.Login), map[string]string{"ended_session": in.ID}
	if err := s.endSession(ctx, tx, c.User.ID, in.ID); err != nil {
		return Status{}, err
	}
	return s.status(ctx, tx, c.User)
}

func (s *Service) user(ctx context.Context, tx store.Tx, login string) (access.Principal, error) {
	user, err := s.env.Core.Access.PrincipalByLoginTx(ctx, tx, login)
	if errors.Is(err, store.ErrNotFound) {
		err = access.NoSuchUser(login)
	}
	return user, err
}

func (s *Service) getStatus(ctx context.Context, tx store.Tx, _ *api.Call, in ofUser) (Status, error) {
	user, err := s.user(ctx, tx, in.Login)
	if err != nil {
		return Status{}, err
	}
	return s.status(ctx, tx, user)
}

// managed returns a user whose credentials the caller may replace, and so could sign in as.
func (s *Service) managed(ctx context.Context, tx store.Tx, c *api.Call, login string) (a account, err error) {
	if a.Principal, err = s.user(ctx, tx, login); err != nil {
		return a, err
	}
	if err := c.User.MayManage(a.Principal); err != nil {
		return a, err
	}
	c.Object = objectOf(login)
	a.credentials, err = loadCredentials(ctx, tx, a.ID)
	return a, err
}

func (s *Service) issueLink(ctx context.Context, tx store.Tx, c *api.Call, in ofUser) (Link, error) {
	a, err := s.managed(ctx, tx, c, in.Login)
	if err != nil {
		return Link{}, err
	}
	if a.Revoked {
		return Link{}, fault.New(fault.Conflict, "login", in.Login, "the user is disabled", "enable the user first")
	}
	if err := corerows.DeleteTickets(ctx, tx, a.ID, kindLink); err != nil {
		return Link{}, err
	}
	token, err := s.issue(ctx, tx, a.ID, kindLink, linkLife, browser{from: c.From})
	link := Link{Login: a.Login, ExpiresAt: s.env.Wall().Add(linkLife).UTC().Truncate(time.Second)}
	c.Stored = link
	link.Path = web.URL(setPasswordPath, "token", token)
	if base := s.env.Security.ConsoleURL; base != "" {
		link.URL = base + link.Path
	}
	return link, err
}

// summary is what the audit log shows of credentials.
func (c credentials) summary() map[string]bool {
	return map[string]bool{"password": c.Password != "", "totp": c.twoStep(), "oidc": c.OIDCSubject != ""}
}

func (s *Service) setUserPassword(ctx context.Context, tx store.Tx, c *api.Call, in NewPassword) (Status, error) {
	a, err := s.managed(ctx, tx, c, in.Login)
	if err != nil {
		return Status{}, err
	}
	c.Before = a.summary()
	hash, err := s.newHash(ctx, in.Password, a.Login)
	if err != nil {
		return Status{}, err
	}
	if err := s.endOwnToken(ctx, tx, c, a); err != nil {
		return Status{}, err
	}
	if err := s.replacePassword(ctx, tx, a, hash); err != nil {
		return Status{}, err
	}
	a.Password = hash
	c.After = a.summary()
	return s.status(ctx, tx, a.Principal)
}

func (s *Service) resetSignIn(ctx context.Context, tx store.Tx, c *api.Call, in Reset) (Status, error) {
	a, err := s.managed(ctx, tx, c, in.Login)
	if err != nil {
		return Status{}, err
	}
	c.Before = a.summary()
	if in.Password {
		if err := s.endOwnToken(ctx, tx, c, a); err != nil {
			return Status{}, err
		}
		a.Password = ""
	}
	if in.TOTP {
		a.TOTPSeed = nil
	}
	if in.OIDC {
		a.OIDCSubject = ""
	}
	c.After = a.summary()
	if err := s.env.Core.Access.ResetTx(ctx, tx, a.Principal); err != nil {
		return Status{}, err
	}
	if err := s.replaceCredentials(ctx, tx, a); err != nil {
		return Status{}, err
	}
	return s.status(ctx, tx, a.Principal)
}

// resetSingleSignOn serves a provider that has changed every subject, as Entra ID does for a new app registration.
// It changes nobody unless the caller may manage all linked users.
func (s *Service) resetSingleSignOn(
	ctx context.Context, tx store.Tx, c *api.Call, _ struct{},
) (singleSignOnReset, error) {
	out := singleSignOnReset{Unlinked: []string{}}
	linked, err := linkedUsers(ctx, tx)
	if err != nil {
		return out, err
	}
	for _, id := range linked {
		user, err := s.env.Core.Access.PrincipalByIDTx(ctx, tx, id)
		if err != nil {
			return out, err
		}
		a, err := s.managed(ctx, tx, c, user.Login)
		if err != nil {
			return out, err
		}
		a.OIDCSubject = ""
		if err := s.replaceCredentials(ctx, tx, a); err != nil {
			return out, err
		}
		out.Unlinked = append(out.Unlinked, a.Login)
	}
	slices.Sort(out.Unlinked)
	c.Object, c.After = "sign-in/oidc", out
	return out, nil
}
