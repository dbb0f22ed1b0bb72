package suite_test

import (
	"testing"
	"time"

	"github.com/pquerna/otp/totp"

	"meridian/central/office/testkit"
	"meridian/internal/web/webtest"
)

// An admin gives a new agent a link. The agent sets a password, adds a code, and loses the phone.
//
//meridian:deep
//meridian:norace
func TestBrowser(t *testing.T) {
	w := startSignIn(t)
	w.Post("/v1/users/admin/sign-in/password", map[string]string{"password": password}, nil)
	w.Post("/v1/users", `{"login":"omar","role":"agent","name":"<script>Omar"}`, nil)
	b := webtest.New(t, w.URL)
	signIn := func(login, password string) {
		b.Fill("Login", login)
		b.Fill("Password", password)
		b.Click("Sign in")
	}
	signOut := func() {
		b.Click("Sign out")
		b.See("You are signed out")
	}

	b.Open("/console/users/omar/sign-in")
	b.Check("sign-in")
	signIn("admin", "not the password")
	b.See("The login or password is wrong")
	b.Axe()
	signIn("admin", password)
	b.Click("Create a set-password link")
	b.Axe()
	b.Screenshot("user-link")
	link := b.Eval(`document.querySelector("pre").textContent`)
	signOut()

	b.Open(link)
	b.Check("set-password")
	b.Fill("New password", password)
	b.Fill("Repeat it", password)
	b.Click("Set password and sign in")
	b.See("Your password is set")
	b.Open("/console/profile/password")
	b.Check("password")
	b.Open("/console/profile")
	b.See("<script>Omar", "This browser")
	b.Check("profile")
	b.Click("Turn on two-step sign-in")
	b.Check("two-step")
	b.Wait(`document.querySelector("main img").naturalWidth > 0`)
	seed := b.Eval(`document.querySelector("pre").textContent`)
	fillCode := func() {
		code, err := totp.GenerateCode(seed, w.Env.Now())
		testkit.Must(t, err)
		b.Fill("Code", code)
		w.wait(30 * time.Second)
	}
	fillCode()
	b.Fill("Current password", password)
	b.Click("Turn on two-step sign-in")
	b.Click("Turn off two-step sign-in")
	b.Check("two-step-off")
	signOut()
	signIn("omar", password)
	b.Check("code")
	fillCode()
	b.Click("Sign in")
	signOut()

	b.Open("/console/users/omar/sign-in")
	signIn("admin", password)
	b.Check("user-sign-in")
	b.Tick("Turn off two-step sign-in", true)
	b.Click("Reset and sign out")
	b.See("signed out everywhere", "Two-step sign-in Off")
}
