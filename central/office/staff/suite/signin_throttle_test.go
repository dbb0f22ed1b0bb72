package suite_test

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"meridian/central/office/testkit"
)

//meridian:deep
func TestStrangerCannotLockAUserOut(t *testing.T) {
	w := startSignIn(t)
	w.clerk("anna")
	second := testkit.Serve(t, w.Config)
	desk := w.visitor(home)
	desk.signIn("anna", password).isProfile()
	desk.post("/console/sign-out")

	// Parallel guesses from the user's own address, through two servers.
	var tried atomic.Int32
	var wg sync.WaitGroup
	for i := range 12 {
		wg.Go(func() {
			stranger := w.visitor(home)
			if i%2 == 0 {
				stranger.base = second.URL
			}
			if stranger.signIn("anna", "a wrong guess").Status == http.StatusUnauthorized {
				tried.Add(1)
			}
		})
	}
	if wg.Wait(); tried.Load() != 5 {
		t.Errorf("%d guesses were checked, want 5", tried.Load())
	}
	w.visitor(home).signIn("anna", password).is(429, signInPath, "Try again in 15 min")
	desk.signIn("anna", password).isProfile()

	// Many addresses: each gets fewer guesses, and a new one still gets in.
	for i := range 15 {
		w.visitor(fmt.Sprintf("198.51.100.%d", i)).signIn("anna", "a wrong guess").is(401, signInPath)
	}
	for i, status := range []int{401, 401, 429} {
		w.visitor(fmt.Sprintf("2001:db8::%d", i)).signIn("anna", "a wrong guess").is(status, signInPath)
	}
	w.visitor("203.0.113.1").signIn("anna", password).isProfile()

	// The device of one user is no key to another's login.
	w.clerk("omar")
	for range 5 {
		desk.signIn("omar", "a wrong guess").is(401, signInPath)
	}
	desk.signIn("omar", password).is(429, signInPath)

	w.wait(15 * time.Minute)
	w.visitor(home).signIn("anna", password).isProfile()
	if log := w.auditLog(); strings.Count(log, "sign-in throttled") < 3 || strings.Count(log, "sign-in failed") != 27 {
		t.Errorf("the audit log is %s", log)
	}
}
