package signin

import (
	"cmp"
	"errors"
	"net/http"

	"meridian/central/base/fault"
	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/central/office/kit/throttle"
	"meridian/internal/web"
)

const textContext = web.Context("signin")

const (
	codePath        = console.SignInPath + "/code"
	providerPath    = console.SignInPath + "/oidc"
	callbackPath    = providerPath + "/callback"
	signOutPath     = "/console/sign-out"
	setPasswordPath = "/console/set-password" //nolint:gosec // an address
	profilePath     = "/console/profile"
	regionalPath    = profilePath + "/regional"
)

func (s *Service) pages() {
	s.env.Console.Session = s.session
	p := s.env.Console.Pages(textContext)
	for _, method := range []string{http.MethodGet, http.MethodPost} {
		p.Public(method, console.SignInPath, s.signInPage)
		p.Public(method, codePath, s.codePage)
		p.Public(method, setPasswordPath, s.setPasswordPage)
	}
	p.Public(http.MethodPost, signOutPath, s.signOutPage)
	if s.oidc != nil {
		p.Public(http.MethodGet, providerPath, s.providerPage)
		p.Public(http.MethodGet, callbackPath, s.callbackPage)
	}
	p.Form(profilePath, access.SignedIn, s.profilePage)
	p.Form(profilePath+"/password", access.SignedIn, s.passwordPage)
	p.Form(profilePath+"/two-step", access.SignedIn, s.twoStepPage)
	p.Form(profilePath+"/two-step/off", access.SignedIn, s.twoStepOffPage)
	p.Post(profilePath+"/sessions/{id}/end", access.SignedIn, endSessionPage)
	p.Get("/console/users/{login}/sign-in", access.StaffRead, s.userPage)
	p.Post("/console/users/{login}/sign-in", access.StaffManage, s.userPage)
	p.UserMenu(web.Action{Label: web.Mark("Profile"), Href: profilePath}, web.Action{Label: web.Mark("Sign out"), Href: signOutPath, Post: true})
}

// session is the console's hook.
func (s *Service) session(r *http.Request) (access.Principal, error) {
	user, err := s.resume(r.Context(), cookie(r, SessionCookie), !web.Background(r))
	if errors.Is(err, errNoTicket) {
		err = fault.New(fault.Unauthenticated, "", "", "nobody is signed in", "sign in")
	}
	return user, err
}

// check is Request.Check, with the throttle's waiting time in the user's language.
func check(r *console.Request, err error) bool {
	if wait, ok := errors.AsType[*throttle.Error](err); ok {
		r.Status = http.StatusTooManyRequests
		r.Form.Fail("", web.T(r, "Too many failed attempts. Try again in {minutes} min, or use a browser in which you have signed in before.", wait.Minutes()))
		return false
	}
	return r.Check(err)
}

// finish hands a grant to the browser, and sends it on.
func (s *Service) finish(r *console.Request, g grant, b browser, next, message string) error {
	s.setCookie(r, SessionCookie, g.token, 0)
	if g.needCode {
		return r.Redirect(web.URL(codePath, "next", safeNext(next)), message)
	}
	s.setCookie(r, deviceCookie, b.device, deviceLife)
	if g.user.Language != "" {
		web.SetLanguage(r.W, r.HTTP, g.user.Language)
	}
	return r.Redirect(cmp.Or(safeNext(next), console.HomePath), message)
}

func (s *Service) signInPage(r *console.Request) error {
	if r.Submitted() && r.Form.Require(r, "login", "password") {
		b := browserOf(r)
		g, err := s.signIn(r, r.Form.Get("login"), r.Form.Values.Get("password"), b)
		if check(r, err) {
			return s.finish(r, g, b, r.Query("next"), "")
		}
	}
	return s.renderSignIn(r, r.Query("next"))
}

func (s *Service) renderSignIn(r *console.Request, next string) error {
	next = safeNext(next)
	sso := web.Action{Label: web.T(r, "Sign in with your company account"), Href: web.URL(providerPath, "next", next), Hide: s.oidc == nil}
	return r.Render(web.T(r, "Sign in"), signInForm(r.Form, web.URL(console.SignInPath, "next", next), sso))
}

func (s *Service) codePage(r *console.Request) error {
	token, next := cookie(r.HTTP, SessionCookie), safeNext(r.Query("next"))
	_, _, err := s.peek(r, kindCode, token)
	if err == nil && r.Submitted() && r.Form.Require(r, "code") {
		var g grant
		b := browserOf(r)
		if g, err = s.enterCode(r, token, r.Form.Get("code"), b); err == nil {
			return s.finish(r, g, b, next, "")
		}
	}
	if errors.Is(err, errNoTicket) {
		return r.RedirectWith(web.URL(console.SignInPath, "next", next), web.Warn, web.T(r, "That took too long. Sign in again."))
	}
	check(r, err)
	r.Form.Set("code")
	return r.Render(web.T(r, "Two-step sign-in"), codeForm(r.Form))
}

// repeated reports whether the new password was typed the same twice.
func repeated(r *console.Request) bool {
	if r.Form.Values.Get("password") != r.Form.Values.Get("repeat") {
		r.Form.Fail("repeat", web.T(r, "The two passwords differ."))
	}
	return r.Form.Require(r, "password")
}

// setPasswordPage uses the link only when the form is submitted, so a mail scanner cannot spend it.
func (s *Service) setPasswordPage(r *console.Request) error {
	_, user, err := s.peek(r, kindLink, r.Query("token"))
	if err == nil && r.Submitted() && repeated(r) {
		var g grant
		b := browserOf(r)
		if g, err = s.useLink(r, r.Query("token"), r.Form.Values.Get("password"), b); err == nil {
			return s.finish(r, g, b, "", web.T(r, "Your password is set."))
		}
	}
	if errors.Is(err, errNoTicket) {
		r.Status = http.StatusNotFound
		return r.Render(web.T(r, "Set your password"),
			web.Notice(web.Bad, "", web.T(r, "This link has expired or was used already. Ask an admin for a new one.")),
			web.Button(web.Action{Label: web.T(r, "Sign in"), Href: console.SignInPath}))
	}
	check(r, err)
	r.Form.Set("login", user.Login)
	return r.Render(web.T(r, "Set your password"), setPasswordForm(r.Form))
}

func (s *Service) signOutPage(r *console.Request) error {
	s.setCookie(r, SessionCookie, "", 0)
	if err := s.signOut(r, cookie(r.HTTP, SessionCookie), browserOf(r)); err != nil {
		return err
	}
	return r.Redirect(console.SignInPath, web.T(r, "You are signed out."))
}

func (s *Service) providerPage(r *console.Request) error {
	f := newFlow(safeNext(r.Query("next")))
	address, err := s.providerURL(r, f, s.site(r)+callbackPath)
	if !check(r, err) {
		return s.renderSignIn(r, f.Next)
	}
	s.setCookie(r, flowCookie, f.encode(), flowLife)
	http.Redirect(r.W, r.HTTP, address, http.StatusSeeOther) //nolint:gosec // the configured provider
	return nil
}

func (s *Service) callbackPage(r *console.Request) error {
	f := decodeFlow(cookie(r.HTTP, flowCookie))
	if f.State == "" || !same(f.State, r.Query("state")) {
		return r.RedirectWith(console.SignInPath, web.Warn, web.T(r, "That took too long. Sign in again."))
	}
	s.setCookie(r, flowCookie, "", 0)
	if r.Query("code") == "" {
		return r.RedirectWith(web.URL(console.SignInPath, "next", safeNext(f.Next)), web.Warn, web.T(r, "Your company's sign-in was cancelled or refused."))
	}
	b := browserOf(r)
	g, err := s.signInByProvider(r, f, s.site(r)+callbackPath, r.Query("code"), b)
	if !check(r, err) {
		return s.renderSignIn(r, f.Next)
	}
	return s.finish(r, g, b, f.Next, "")
}
