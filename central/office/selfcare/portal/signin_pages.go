package portal

import (
	"crypto/rand"
	"net/http"
	"path"
	"strings"
	"time"

	"meridian/central/base/fault"
	"meridian/internal/web"
)

func (p *Portal) accountPages() {
	pages := p.Pages(textContext)
	for _, method := range []string{http.MethodGet, http.MethodPost} {
		pages.Public(method, SignInPath, signInPage)
		pages.Public(method, codePath, codePage)
	}
	pages.Post(signOutPath, Always, signOutPage)
	pages.Get(HomePath, Always, homePage)
	pages.Get(morePath, Always, morePage)
	pages.Form(passwordPath, Always, passwordPage)
	pages.Nav(
		Entry{Label: web.Mark("Home"), Path: HomePath, Icon: iconHome},
		Entry{Label: web.Mark("More"), Path: morePath, Order: 99, Icon: iconMore},
		Entry{Label: web.Mark("Sign-in password"), Path: passwordPath, Order: 299},
	)
	p.mux.HandleFunc("GET "+stylePath, serveStyle)
	p.mux.HandleFunc("GET "+logoPath, p.serveLogo)
	p.mux.Handle(HomePath, pages.handler(Page{Capability: Always}, func(r *Request) error {
		return fault.New(fault.NotFound, "", "", web.T(r, "There is no page at this address."), "")
	}))
}

// next returns the page that was asked for before sign-in.
func (r *Request) next() string {
	if next := r.Query("next"); web.IsLocal(next) && strings.HasPrefix(path.Clean(next), HomePath) {
		return next
	}
	return HomePath
}

// signIn submits the form with a password or a code, and sets the cookie.
func (r *Request) signIn(in signInRequest) bool {
	in.Login, in.Remember, in.Device = r.Form.Get("login"), r.Form.Checked("remember"), r.device()
	var s Session
	if !r.Submit(APIPath+"sign-in", in, &s) {
		return false
	}
	var life time.Duration
	if in.Remember {
		life = rememberedLife
	}
	SetCookie(r.W, r.HTTP, s.Token, life)
	setCookie(r.W, r.HTTP, DeviceCookie, s.Device, deviceLife)
	return true
}

// device returns the browser's token. It ignores a damaged cookie, which the routes would refuse.
func (r *Request) device() string {
	if token := cookie(r.HTTP, DeviceCookie); len(token) == len(rand.Text()) {
		return token
	}
	return ""
}

func signInPage(r *Request) error {
	if r.Submitted() && r.Form.Require(r, "login", "password") && r.signIn(signInRequest{Password: r.Form.Values.Get("password")}) {
		return r.Redirect(r.next(), "")
	}
	return r.Render(web.T(r, "Sign in"), signInView(r.Form, r.Query("next")))
}

// codePage asks for the login, and then for the code.
func codePage(r *Request) error {
	f := r.Form
	if r.Submitted() && f.Require(r, "login") {
		switch f.Get("do") {
		case "have":
			f.Set("stage", "have")
		case "enter":
			if f.Require(r, "code") && r.signIn(signInRequest{Code: f.Get("code")}) {
				if f.Get("stage") == "have" { // without a password, they would need support again
					return r.Redirect(passwordPath, "")
				}
				return r.Redirect(r.next(), "")
			}
		default:
			if r.Submit(APIPath+"sign-in/code", loginRequest{f.Get("login"), r.device()}, nil) {
				f.Set("stage", "sent")
			}
		}
	}
	return r.Render(web.T(r, "Sign in with a code"), codeView(f, r.Query("next")))
}

func signOutPage(r *Request) error {
	if err := r.Post(APIPath+"sign-out", nil, nil); err != nil {
		return err
	}
	if SetCookie(r.W, r.HTTP, "", 0); r.Viewing {
		return r.Redirect(web.Path("/console/customers", r.Customer, "self-care"), "")
	}
	return r.Redirect(SignInPath, web.T(r, "You have signed out."))
}

func passwordPage(r *Request) error {
	var me Me
	if err := r.Get(APIPath+"me", &me); err != nil {
		return err
	}
	in := passwordRequest{r.Form.Values.Get("current"), r.Form.Values.Get("password")}
	if in.Password != r.Form.Values.Get("repeat") {
		r.Form.Fail("repeat", web.T(r, "The two passwords differ."))
	}
	if r.Submitted() && r.Submit(APIPath+"password", in, nil) {
		return r.Redirect(HomePath, web.T(r, "The password is saved. Your other devices are signed out."))
	}
	return r.Render(web.T(r, "Sign-in password"), passwordView(r.Form, me))
}
