package suite_test

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"meridian/central/core/access"
	"meridian/central/office/payments/books"
	"meridian/central/office/payments/vouchers"
	"meridian/central/office/testkit"
)

const (
	batches = "/v1/voucher-batches"
	redeem  = "/v1/vouchers/redeem"
	unknown = "0000-0000-0000-0000"
)

var codePattern = regexp.MustCompile(`\d{4}-\d{4}-\d{4}-\d{4}`)

type vouchersWorld struct {
	*testkit.World
	cashier, finance testkit.User
	anna, boris      testkit.Subscriber
}

func use(s testkit.Subscriber, code string) vouchers.Redemption {
	return vouchers.Redemption{Account: s.Account, Code: code}
}

func (w vouchersWorld) day(offset int) string {
	return w.Env.Now().UTC().AddDate(0, 0, offset).Format(time.DateOnly)
}

func (w vouchersWorld) issue(in vouchers.NewBatch) []vouchers.Card {
	var b vouchers.Batch
	var issued vouchers.IssuedBatch
	w.finance.Post(batches, in, &b)
	w.finance.Post(fmt.Sprint(batches, "/", b.Number, "/issue"), `{}`, &issued)
	return issued.Cards
}

// The steps build on each other, to share one centre.
func TestVouchers(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t)
	w := vouchersWorld{
		c, c.User("carla", access.Cashier), c.User("farid", access.Finance), c.Subscriber("Anna", "anna", "north", ""),
		c.Subscriber("Boris", "boris", "south", ""),
	}
	cards := w.issue(vouchers.NewBatch{Name: "Ten", Amount: "10", Size: 6, Expires: w.day(1)})
	w.refusals(t)
	w.singleUse(t, cards)
	w.pages(t)

	var balance books.Report[books.TrialBalanceRow]
	testkit.Eventually(t, "the books are up to date", func() bool {
		w.finance.Get("/v1/books/trial-balance?through="+w.Env.Now().UTC().AddDate(0, 0, 1).Format(time.DateOnly), &balance)
		return !balance.Behind
	})
	debits := map[string]string{}
	for _, row := range balance.Items {
		debits[row.Account] = row.ClosingDebit
	}
	if debits["liability/vouchers"] != "25.00" || len(debits) != 2 {
		t.Errorf("the books have the debits %v, want only 25.00 of vouchers", debits)
	}
	kept := w.Texts(`SELECT encode(code, 'escape') FROM vouchers`)
	text := strings.Join(kept, " ") + w.Do(get, "/v1/audit?limit=200", "", nil).Body
	if testkit.Contains(t, text, "/issue"); strings.Contains(strings.ReplaceAll(text, "-", ""), strings.ReplaceAll(cards[0].Code, "-", "")) {
		t.Error("a code is stored in clear")
	}

	w.guessing(t, cards[3].Code)
	w.Pass(48 * time.Hour)
	testkit.Contains(t, w.cashier.Refused(http.StatusConflict, post, redeem, use(w.anna, cards[4].Code)).Message, "expired")
}

func (w vouchersWorld) refusals(t *testing.T) {
	t.Helper()
	later := w.day(5)
	for field, in := range map[string]vouchers.NewBatch{
		"name":     {Name: " ", Amount: "1", Size: 1, Expires: later},
		"amount":   {Name: "x", Amount: "0.001", Size: 1, Expires: later},
		"currency": {Name: "x", Amount: "1", Currency: "euro", Size: 1, Expires: later},
		"size":     {Name: "x", Amount: "1", Size: 5001, Expires: later},
		"expires":  {Name: "x", Amount: "1", Size: 1, Expires: w.day(-1)},
	} {
		if got := w.finance.Refused(http.StatusBadRequest, post, batches, in); got.Field != field {
			t.Errorf("%s: %+v", field, got)
		}
	}
	w.cashier.Refused(http.StatusForbidden, post, batches+"/1/issue", `{}`)
	w.finance.Refused(http.StatusConflict, post, batches+"/1/issue", `{}`)
	w.finance.Refused(http.StatusNotFound, post, batches+"/99/block", `{"reason":"lost"}`)
	w.finance.Refused(http.StatusNotFound, get, "/v1/vouchers/1-x", nil)
	dollars := w.issue(vouchers.NewBatch{Name: "Dollars", Amount: "10", Currency: "USD", Size: 1, Expires: later})
	testkit.Contains(t, w.cashier.Refused(http.StatusConflict, post, redeem, use(w.anna, dollars[0].Code)).Message, "currency")
}

func (w vouchersWorld) singleUse(t *testing.T, cards []vouchers.Card) {
	t.Helper()
	for range 2 {
		testkit.Contains(t, w.cashier.Do(post, redeem, "twice",
			use(w.anna, strings.ReplaceAll(cards[0].Code, "-", " "))).Body,
			`"state":"redeemed"`, `"1-0001"`)
	}
	w.cashier.Refused(http.StatusConflict, post, redeem, use(w.anna, cards[0].Code))
	var wg sync.WaitGroup
	var won atomic.Int32
	for _, s := range []testkit.Subscriber{w.anna, w.boris, w.anna, w.boris} {
		wg.Go(func() {
			if got := w.cashier.Do(post, redeem, "", use(s, cards[1].Code)); got.Status == http.StatusCreated {
				won.Add(1)
			} else if got.Status != http.StatusConflict {
				t.Errorf("a simultaneous redemption: %+v", got)
			}
		})
	}
	if wg.Wait(); won.Load() != 1 {
		t.Errorf("one voucher was redeemed %d times", won.Load())
	}
	w.finance.Refused(http.StatusConflict, post, "/v1/vouchers/1-0001/block", `{"reason":"late"}`)
	page := redirect(t, w.Page(w.finance, "/console/vouchers?serial=1-3"))
	redirect(t, w.SubmitPage(w.finance, page, "_key", "block", "reason", "stolen"))
	testkit.Contains(t, w.Page(w.finance, page).Text(), "1-0003", "Blocked", "stolen")
	testkit.Contains(t, w.cashier.Refused(http.StatusConflict, post, redeem, use(w.anna, cards[2].Code)).Message, "blocked")
}

func (w vouchersWorld) pages(t *testing.T) {
	t.Helper()
	create := func(key string) string {
		return redirect(t, w.SubmitPage(w.finance, "/console/vouchers/new", "_key", key, "name", "=1+1", "amount", "5",
			"currency", "eur", "size", "22", "expires", w.day(5)))
	}
	issue := create("first")
	testkit.Contains(t, w.Page(w.finance, issue).Text(), "only once")
	file := w.SubmitPage(w.finance, issue, "_key", "issue", "format", "csv").Body
	codes := codePattern.FindAllString(file, -1)
	if testkit.Contains(t, file, "3-0022", "'=1+1"); len(codes) != 22 {
		t.Fatalf("the file has %d codes", len(codes))
	}
	again := w.SubmitPage(w.finance, issue, "_key", "issue", "format", "csv").Text()
	if testkit.Contains(t, again, "already issued"); strings.Contains(again, codes[0]) {
		t.Error("the codes were shown twice")
	}
	testkit.Contains(t, w.SubmitPage(w.finance, create("second"), "_key", "print", "format", "pdf").Body, "%PDF-", "%%EOF")

	customer := "/console/customers/" + w.anna.Customer
	testkit.Contains(t, w.Page(w.cashier, customer).Body, customer+"/voucher")
	testkit.Contains(t, w.SubmitPage(w.cashier, customer+"/voucher", "_key", "short", "account", w.anna.Account, "code", "123").Text(), "16 or 20 digits")
	for range 2 {
		redirect(t, w.SubmitPage(w.cashier, customer+"/voucher", "_key", "redeem", "account", w.anna.Account, "code", codes[0]))
	}
	batch := redirect(t, w.SubmitPage(w.finance, "/console/vouchers/batches/3/block", "_key", "block-batch", "reason", "lost in the post"))
	testkit.Contains(t, w.Page(w.finance, batch).Text(), "Redeemed", "lost in the post")
	testkit.Contains(t, w.cashier.Refused(http.StatusConflict, post, redeem, use(w.anna, codes[1])).Message, "blocked")
	testkit.Contains(t, w.Page(w.finance, "/console/vouchers?serial=none").Text(), "Dollars", "12-0034")
}

// guessing checks the limits of an account and of a user, which hold back a right code too until they end.
func (w vouchersWorld) guessing(t *testing.T, code string) {
	t.Helper()
	for i := range 4 {
		s := w.Subscriber("Guesser", fmt.Sprint("guesser", i), "north", "")
		for range 5 {
			w.cashier.Refused(http.StatusBadRequest, post, redeem, use(s, unknown))
		}
		w.finance.Refused(http.StatusTooManyRequests, post, redeem, use(s, code))
	}
	w.cashier.Refused(http.StatusTooManyRequests, post, redeem, use(w.anna, code))
	testkit.Contains(t, w.Do(get, "/v1/audit?limit=200", "", nil).Body, "voucher throttled")
	w.Pass(time.Hour)
	w.cashier.Post(redeem, use(w.anna, code), nil)
}
