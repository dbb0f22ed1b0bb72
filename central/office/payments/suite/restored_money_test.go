package suite_test

import (
	"net/http"
	"path"
	"strings"
	"testing"
	"time"

	"meridian/central/core/access"
	"meridian/central/office/payments/gateways"
	"meridian/central/office/payments/vouchers"
	"meridian/central/office/platform/restored"
)

const (
	releaseRoute = restored.HoldsPath + "/release"
	cardCheck    = "/v1/recovery/card-check"
	onHold       = "on hold after a restore"
)

// The gateway and the vouchers' holders know of things that the restored database does not.
func TestNoMoneyMovesTwiceAfterARestore(t *testing.T) {
	t.Parallel()
	f := startCards(t)
	w := vouchersWorld{World: f.World, finance: f.User("farid", access.Finance), anna: f.Subscriber("Anna", "anna", "north", "50")}
	old := w.issue(vouchers.NewBatch{Name: "Ten", Amount: "10", Size: 3, Expires: w.day(9)})
	f.account("auto", "EUR")
	_, hosted := f.checkout("auto", body{"gateway": "stripe", "invoice": f.issue("auto", 10), "save_card": true})
	f.stripe(succeeded, intent("pi_first", hosted, 1000, "eur"))
	link, _ := f.checkout("auto", body{"gateway": "stripe", "amount": "5"})
	f.Await("the daily run is done", func() bool {
		return f.Number(`SELECT count(*) FROM jobs WHERE kind = 'cards.run' AND state = 'done'`) > 0
	})
	f.settle() // a poll that began before the restore would book what the check is to find
	f.Refused(http.StatusConflict, http.MethodPost, cardCheck, body{})

	f.Restored()
	f.issue("auto", 20)
	paid := f.issue("auto", 30)
	f.wantStatus(http.StatusServiceUnavailable, link, "pay=1")
	f.heldCards(path.Base(hosted), paid)
	f.wantStatus(http.StatusSeeOther, link, "pay=1")
	w.heldVouchers(old)

	payout := body{"account": w.anna.Account, "amount": "5", "reason": "Leaves"}
	for route, in := range map[string]body{
		"/v1/payouts":                            payout,
		"/v1/books/partner-payouts":              {"partner": "tv", "currency": "EUR", "month": "2020-01", "amount": "1", "reference": "r"},
		"/v1/dealers/D1/statements/2020-01/paid": {"reference": "r"},
	} {
		f.Contains(f.Do(http.MethodPost, route, route, in).Body, onHold)
	}
	f.Release("payouts", false)
	f.Post("/v1/payouts", payout, nil)
	f.Contains(f.Do(http.MethodGet, "/v1/audit?limit=500", "", nil).Body, "recovery/cards", "recovery/vouchers", "recovery/payouts", old[0].Serial)
}

// heldCards has two open invoices. The saved card has paid the second one after the backup.
func (f cardsWorld) heldCards(order, paid string) {
	f.Post("/v1/card-payment-runs", body{}, nil)
	refused := func(want string) {
		f.T.Helper()
		f.Contains(f.Refused(http.StatusConflict, http.MethodPost, releaseRoute, body{"kind": "cards"}).Message, want)
	}
	check := func(want string) (got gateways.CardCheck) {
		f.T.Helper()
		f.Post(cardCheck, body{}, nil)
		f.Await("the check is "+want, func() bool {
			f.Get(cardCheck, &got)
			return got.State == want
		})
		return got
	}
	refused("not been checked")
	f.api.with(func() { f.api.down = true })
	f.Contains(check("failed").Error, "gateway stripe", "gateway yookassa", "503")
	f.api.with(func() { f.api.down = false })
	refused("not been checked")

	lost, stranger := intent("pi_lost", "LOSTCHARGE", 3000, "eur"), intent("pi_link", "LOSTLINK", 700, "eur")
	lost["description"], stranger["customer"] = paid, "cus_2"
	for _, object := range []body{intent("pi_first", order, 1000, "eur"), lost, stranger} {
		f.api.event(f.Now(), succeeded, object)
	}
	f.api.event(f.Now(), "refund.created", reversal("re_lost", "pi_first", 100))
	for _, want := range []string{"2 1", "0 1"} {
		got := check("done")
		f.Want(want, got.Booked, got.Unbooked)
		f.want("auto", "-21.00 1.00 20.00")
	}
	f.Want("1", f.Waiting("cards"))
	refused("no account")
	f.Post("/v1/card-notices/dismiss", body{"gateway": "stripe", "payment": "pi_link", "kind": "paid", "id": "pi_link"}, nil)
	f.Release("cards", false)
	f.Await("the unpaid invoice is charged", func() bool { return f.balance("auto") == "-1.00" })
	f.api.with(func() { f.Want("1", len(f.api.charges)) })
}

func (w vouchersWorld) heldVouchers(old []vouchers.Card) {
	w.Contains(w.Refused(http.StatusConflict, http.MethodPost, redeem, use(w.anna, old[0].Code)).Message, onHold)
	w.Pass(time.Second)
	w.Post(redeem, use(w.anna, w.issue(vouchers.NewBatch{Name: "New", Amount: "1", Size: 2, Expires: w.day(9)})[0].Code), nil)
	w.Want("3", w.Waiting("vouchers"))

	const form = "/console/recovery/release/vouchers"
	admin := w.User("boss", access.Admin)
	w.Contains(w.SubmitPage(admin, form, "serials", old[0].Serial+" 99-1").Text(), "99-1")
	w.Want("3", w.Waiting("vouchers"))
	w.SubmitPage(admin, form, "serials", strings.Join([]string{old[0].Serial, old[1].Serial, old[0].Serial}, "\r\n"))
	w.Contains(w.Refused(http.StatusConflict, http.MethodPost, redeem, use(w.anna, old[1].Code)).Message, "blocked")
	w.Post(redeem, use(w.anna, old[2].Code), nil)
}
