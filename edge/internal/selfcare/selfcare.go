// Package selfcare is the page that a node serves to subscribers, with or without the centre. It shows the balance and
// why the service has stopped, redeems a voucher, and gives emergency credit. See docs/network/outage-help.md.
package selfcare

import (
	"context"
	"crypto/rand"
	"errors"
	"log/slog"
	"net/http"
	"sync"
	"time"

	"github.com/a-h/templ"

	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/pure/region/local"
	"meridian/internal/web"
)

const textContext = web.Context("edge/selfcare")

// Config is what the page needs of its node.
type Config struct {
	Logger  *slog.Logger
	Guesses *Guesses

	// Proves reports whether a password is that of a login.
	Proves func(login, password string) (bool, error)
	// At returns the login that has an address. It is nil if addresses are not trusted.
	At func(address string) (login string, ok bool)
	// Standing returns what the subscriber with a login may see.
	Standing func(login string) (local.Standing, bool)
	// Act does an action for a subscriber, and completes it. A refusal is a local.Refusal.
	Act func(ctx context.Context, who *local.Standing, a *local.Action) error
}

type site struct {
	Config
	key     [32]byte   // signs the cookies, so a restart signs everybody out
	lookups sync.Mutex // one call of At at a time
}

// New returns the handler of the page. Every other path leads to it, as a walled garden needs.
func New(cfg Config) http.Handler {
	s := &site{Config: cfg}
	_, _ = rand.Read(s.key[:]) // it never fails
	mux := http.NewServeMux()
	mux.HandleFunc("GET /{$}", s.page)
	mux.HandleFunc("POST /{$}", s.page)
	mux.HandleFunc("POST /sign-out", func(w http.ResponseWriter, r *http.Request) {
		setCookie(w, r, "", -1)
		web.Redirect(w, r, "/", web.OK, "")
	})
	mux.Handle("/", http.RedirectHandler("/", http.StatusFound))
	return web.Site{Context: textContext}.Handler(mux)
}

func (s *site) render(w http.ResponseWriter, r *http.Request, status int, content templ.Component) {
	if err := web.Render(w, r, status, web.Bare(web.T(r.Context(), "Your internet service"), content)); err != nil {
		s.Logger.WarnContext(r.Context(), "the self-care page failed", "error", err)
		http.Error(w, web.T(r.Context(), "We cannot do this now. Check your balance, and try again in a minute."), http.StatusInternalServerError)
	}
}

func (s *site) page(w http.ResponseWriter, r *http.Request) {
	ctx, status := r.Context(), http.StatusOK
	web.OpenToAll(w, r)
	f, err := web.ReadForm(r)
	if err != nil {
		http.Error(w, web.FormProblem(ctx, err), http.StatusBadRequest)
		return
	}
	who, ok := s.signedIn(r)
	if !ok || f.Values.Has("login") || f.Get("do") == "connection" {
		s.signIn(w, r, f)
		return
	}
	var done string
	switch f.Get("do") {
	case "voucher":
		done, status = s.redeem(ctx, who, f)
	case "credit":
		done, status = s.borrow(ctx, who, f)
	}
	if done != "" {
		web.Redirect(w, r, "/", web.OK, done)
		return
	}
	s.render(w, r, status, homeView(who, f))
}

func (s *site) redeem(ctx context.Context, who *local.Standing, f *web.Form) (done string, status int) {
	a, guesser := local.Action{Kind: local.Voucher, Data: local.Digits(f.Get("code"))}, "code/"+who.Account
	if len(a.Data) != local.CodeDigits {
		f.Fail("code", web.T(ctx, "This page takes codes of 20 digits. A voucher with 16 digits works only in our main self-care."))
		return "", http.StatusBadRequest
	}
	if !s.Guesses.Try(guesser, codesOfAccount) {
		f.Fail("code", web.T(ctx, "There were too many attempts. Try again in 15 minutes."))
		return "", http.StatusTooManyRequests
	}
	err := s.Act(ctx, who, &a)
	if !errors.Is(err, local.VoucherUnknown) {
		s.Guesses.Right(guesser)
	}
	if err != nil {
		f.Fail("code", s.problem(ctx, err))
		return "", http.StatusConflict
	}
	return web.T(ctx, "The voucher of {amount} was redeemed.", amount(ctx, a.Amount, a.Currency)), http.StatusOK
}

// borrow takes the amount that the page offered, and no other.
func (s *site) borrow(ctx context.Context, who *local.Standing, f *web.Form) (done string, status int) {
	a := local.Action{Kind: local.EmergencyCredit, Amount: who.Offer}
	err := error(local.CreditOff)
	if who.Offer > 0 && f.Get("amount") == who.Offer.String() {
		err = s.Act(ctx, who, &a)
	}
	if err != nil {
		f.Fail("", s.problem(ctx, err))
		return "", http.StatusConflict
	}
	return web.T(ctx, "You have {amount} of emergency credit.", amount(ctx, a.Amount, a.Currency)), http.StatusOK
}

func (s *site) problem(ctx context.Context, err error) string {
	switch why, _ := errors.AsType[local.Refusal](err); why {
	case local.VoucherUnknown:
		return web.T(ctx, "This code is not valid here. Check the digits.")
	case local.VoucherGone:
		return web.T(ctx, "This voucher is already used, or is blocked.")
	case local.VoucherYours:
		return web.T(ctx, "This voucher has already been paid into your account.")
	case local.VoucherExpired:
		return web.T(ctx, "This voucher has expired.")
	case local.VoucherCurrency:
		return web.T(ctx, "This voucher is in another currency than your account.")
	case local.CreditOff, local.CreditDenied, local.CreditConnected, local.CreditNoUse, local.CreditTooSmall, local.AccountLimit, local.RegionLimit:
		return web.T(ctx, "This emergency credit is no longer available.")
	}
	s.Logger.WarnContext(ctx, "a subscriber's request failed", "error", err)
	return web.T(ctx, "We cannot do this now. Check your balance, and try again in a minute.")
}

func amount(ctx context.Context, a money.Amount, currency money.Currency) string {
	return web.Money(ctx, a.String(), string(currency))
}

func seconds(n int64) time.Duration { return time.Duration(n) * time.Second }

// cause says why the service is stopped or slowed.
func cause(ctx context.Context, who *local.Standing) string {
	switch who.Stopped {
	case feed.BlockedUnpaid:
		return web.T(ctx, "Your fee is not paid. Add at least {amount}.", amount(ctx, who.Short, who.Currency))
	case feed.BlockedNoMoney:
		return web.T(ctx, "Your balance is used up.")
	case feed.BlockedOverLimit:
		return web.T(ctx, "Your credit limit is used up.")
	case feed.BlockedAllowance:
		return web.T(ctx, "The allowance of your plan is used up.")
	case feed.BlockedSuspended, feed.BlockedOverdue:
		return web.T(ctx, "An invoice is overdue. Service returns once our billing office has received your payment.")
	case feed.BlockedPaused:
		return web.T(ctx, "Your service is paused.")
	}
	return web.T(ctx, "A payment will not change this. Please contact us.")
}
