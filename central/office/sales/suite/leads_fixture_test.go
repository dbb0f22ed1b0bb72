package suite_test

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/base/store"
	"meridian/central/office/sales/dealers"
	"meridian/central/office/sales/leads"
	"meridian/central/office/testkit"
	"meridian/internal/web"
)

// leadsWorld is a centre on 10 January 2041 with the dealer SHOP.
type leadsWorld struct {
	*testkit.World
}

func startLeads(t *testing.T) *leadsWorld {
	w := &leadsWorld{testkit.StartAt(t, morningOf(time.January, 10), func(cfg *central.Config) {
		cfg.CoreClock, cfg.Outside.PublicURL = cfg.OfficeClock, "https://isp.example"
	})}
	w.Post("/v1/dealers", `{"code":"shop","name":"Corner Shop","rules":[{"fixed":"15","percent":"7.5","months":2},{"offering":"metered","fixed":"2"}]}`, nil)
	return w
}

func morningOf(month time.Month, day int) time.Time {
	return time.Date(2041, month, day, 6, 0, 0, 0, time.UTC)
}

func (w *leadsWorld) refuses(status int, field, path string, in any) {
	w.T.Helper()
	w.Equal("the refused field of "+path, w.Refused(status, http.MethodPost, path, in).Field, field)
}

// query joins the values of a statement with one column.
func (w *leadsWorld) query(sql string) string {
	w.T.Helper()
	return string(bytes.Join(testkit.Values[[]byte](w.T, w.Env.DB, sql), []byte(" ")))
}

func (w *leadsWorld) openForm() {
	w.Post("/v1/lead-settings", leads.Settings{FormEnabled: true, KeepDays: 30}, nil)
}

// apply sends the public form, and returns the page.
func (w *leadsWorld) apply(status int, fields ...string) string {
	w.T.Helper()
	response, err := http.PostForm(w.URL+dealers.FormPath, web.NewForm(fields...).Values)
	testkit.Must(w.T, err)
	defer response.Body.Close()
	page, _ := io.ReadAll(response.Body)
	w.Equal("the form's status", response.StatusCode, status)
	return string(page)
}

func (w *leadsWorld) account(id, currency string) {
	w.Post("/v1/customers", body{"id": id, "kind": "individual", "name": id}, nil)
	w.Post("/v1/accounts", body{"id": id, "customer": id, "currency": currency}, nil)
}

func (w *leadsWorld) pay(account, amount string) string {
	var p struct{ ID string }
	w.Post("/v1/deposits", body{"account": account, "amount": amount, "method": "bank"}, &p)
	return p.ID
}

// activate does what an order does, and reports the activation twice.
func (w *leadsWorld) activate(account, login, plan, code string) {
	var referrer string
	w.Tx(func(ctx context.Context, tx store.Tx) (err error) {
		referrer, err = dealers.Referrer(ctx, tx, code, account)
		return err
	})
	w.Post("/v1/subscriptions", body{
		"id": login, "account": account, "home": "north", "login": login, "password": "secret", "offering": plan,
		"referred_by": referrer,
	}, nil)
	for range 2 {
		w.Tx(func(ctx context.Context, tx store.Tx) error {
			return w.Server.Office().Dealers.Activated(ctx, tx, code, "order", login)
		})
	}
}

func (w *leadsWorld) statement(month string) (x dealers.Statement) {
	path := "/v1/dealers/SHOP/statements/" + month
	w.Await("the statement of "+month, func() bool { return w.Do(http.MethodGet, path, "", nil).Status == http.StatusOK })
	w.Get(path, &x)
	return x
}
