package suite_test

import (
	"context"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"testing"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/central/office/testkit"
	"meridian/internal/web"
)

type numbersRequest struct {
	api.Page
	Count int `json:"-" query:"count"`
}

// withPages adds a form that takes a payment, and a list of numbers.
func withPages(c *testkit.World) console.Pages {
	pages := c.Env.Console.Pages("test")
	pages.Form("/console/test/pay/{account}", access.PaymentsTake, func(r *console.Request) error {
		if r.Submitted() &&
			r.Submit("/v1/deposits", map[string]string{
				"account": r.Param("account"), "amount": r.Form.Decimal("amount"), "currency": "EUR", "method": "desk",
			}, nil) {
			return r.Redirect("/console/", web.T(r, "Paid"))
		}
		return r.Render(web.T(r, "Paid"), r.Form.Input(web.Field{Name: "amount", Label: "Amount"}), r.Form.Post(""))
	})
	pages.Get("/console/test/write", access.SignedIn, func(r *console.Request) error { return r.Post("/v1/regions", map[string]string{"name": "west"}, nil) })
	pages.Get("/console/test/panic", access.SignedIn, func(*console.Request) error { panic("an internal detail") })

	api.Get(c.Env.API, api.Op{Path: "/v1/test/numbers", ID: "test-numbers", Permission: access.SignedIn, Scope: api.Shared},
		func(_ context.Context, _ *api.Call, in numbersRequest) (api.List[int], error) {
			after, _ := strconv.Atoi(in.After)
			var rows []int
			for n := after + 1; n <= min(in.Count, after+in.Limit+1); n++ {
				rows = append(rows, n)
			}
			return api.ListOf(rows, in.Limit, strconv.Itoa), nil
		})
	pages.Get("/console/test/numbers", access.SignedIn, func(r *console.Request) error {
		return console.List[int]{Title: "Numbers", Path: "/v1/test/numbers", Personal: true, Filters: []web.Field{{Name: "count", Label: "Count"}},
			Columns: []web.Column[int]{{Title: "Name", Cell: func(n int) web.Cell { return web.Text(fmt.Sprint("=1+", n)) }}},
		}.Serve(r)
	})
	return pages
}

func expectPage(t *testing.T, page testkit.Page, status int, texts ...string) {
	t.Helper()
	for _, text := range append(texts, "") {
		if page.Status != status || !strings.Contains(page.Text(), text) {
			t.Errorf("want status %d and %q, got %d: %s", status, text, page.Status, page.Text())
			return
		}
	}
}

func TestConsole(t *testing.T) {
	c := testkit.Start(t)
	pages := withPages(c)
	anna := c.Subscriber("Anna", "anna", "north", "")
	pay := "/console/test/pay/" + anna.Account
	admin, cashier := c.User("boss", access.Admin), c.User("cashier", access.Cashier)
	audited := func(action string) int {
		return strings.Count(c.Do("GET", "/v1/audit", "", nil).Body, `"action":"`+action+`"`)
	}

	t.Run("a stranger is sent to sign in", func(t *testing.T) {
		for path, want := range map[string]string{
			"/": "/console/sign-in", "/console/test/numbers?count=1": "/console/sign-in?next=%2Fconsole%2Ftest%2Fnumbers%3Fcount%3D1",
		} {
			response, err := (&http.Client{Transport: &http.Transport{DisableKeepAlives: true}}).Get(c.URL + path)
			testkit.Must(t, err)
			response.Body.Close()
			if got := response.Request.URL.RequestURI(); got != want {
				t.Errorf("%s led to %s", path, got)
			}
		}
	})

	t.Run("a page needs a permission", func(t *testing.T) {
		expectPage(t, c.Page(c.User("noc", access.NOC), pay), 403, "payments:take")
		defer func() {
			if recover() == nil {
				t.Error("a page without a permission was registered")
			}
		}()
		pages.Get("/console/test/open", "", nil)
	})

	t.Run("a form that is submitted twice has one effect", func(t *testing.T) {
		expectPage(t, c.SubmitPage(cashier, pay, "_key", "k", "amount", "ten"), 422, "Correct the marked fields")
		expectPage(t, c.SubmitPage(cashier, pay, "_key", "k", "amount", "10,50"), 303)
		expectPage(t, c.SubmitPage(cashier, pay, "_key", "k", "amount", "10,50"), 303)
		changed := c.SubmitPage(cashier, pay, "_key", "k", "amount", "11")
		expectPage(t, changed, 409, "already submitted")
		if n := audited("POST /v1/deposits"); n != 1 || strings.Contains(changed.Body, `value="k"`) {
			t.Errorf("%d deposits; the form must get a new key: %s", n, changed.Body)
		}
	})

	t.Run("an amount above the limit is sent for approval", func(t *testing.T) {
		limited := cashier
		limited.Principal.Limits = access.Limits{access.PaymentsTake: 1}
		page := c.SubmitPage(limited, pay, "amount", "10")
		if cookie := page.Header.Get("Set-Cookie"); page.Status != 303 || !strings.Contains(cookie, "=warn.") {
			t.Errorf("status %d, cookie %s: %s", page.Status, cookie, page.Text())
		}
	})

	t.Run("errors become pages", func(t *testing.T) {
		expectPage(t, c.Page(admin, "/console/nowhere"), 404, "There is no page at this address.")
		expectPage(t, c.Page(admin, "/console/test/write"), 400) // opening a link changes nothing
		page := c.Page(admin, "/console/test/panic")
		if expectPage(t, page, 500, "Something went wrong."); strings.Contains(page.Body, "internal detail") {
			t.Error("the page shows the panic")
		}
	})

	t.Run("the profile's language yields to the switch", func(t *testing.T) {
		russian := cashier
		russian.Principal.Language = "ru"
		expectPage(t, c.Page(russian, pay), 200, "Оплачено", "Кассир")
		expectPage(t, c.Page(russian, pay+"?lang=en"), 200, "Paid", "Cashier")
	})

	t.Run("a list pages and exports", func(t *testing.T) {
		expectPage(t, c.Page(admin, "/console/test/numbers?count=60"), 200, "=1+50 Next page", "CSV")
		expectPage(t, c.Page(admin, "/console/test/numbers?count=60&after=50"), 200, "=1+60 First page")
		expectPage(t, c.Page(admin, "/console/test/numbers?count=0"), 200, "Nothing matches these filters.")
		expectPage(t, c.Page(admin, "/console/test/numbers?count=x"), 400, "Clear filters")
		expectPage(t, c.Page(cashier, "/console/test/numbers?count=1&export=csv"), 403, "customers:export")
		expectPage(t, c.Page(admin, "/console/test/numbers?count=20001&export=csv"), 413, "at most 20,000 rows")
		if file := c.Page(admin, "/console/test/numbers?count=2500&export=csv").Body; strings.Count(file, "\n'=1+") != 2500 || audited("export") != 1 {
			t.Errorf("%d exports are audited; the file begins %.80q", audited("export"), file)
		}
		expectPage(t, c.Page(admin, "/console/test/numbers?count=19000&export=csv"), 429) // above the day's limit
	})
}
