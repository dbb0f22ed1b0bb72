package suite_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"meridian/central/core/access"
	"meridian/central/office/payments/books"
	"meridian/central/office/payments/vouchers"
	"meridian/central/office/testkit"
	"meridian/internal/pure/region/local"
)

type hotspotWorld struct {
	vouchersWorld
	issued int64
}

// used has the region report a card of batch 1, and waits until that is booked.
func (w hotspotWorld) used(kind local.Kind, position, issued int64, first time.Time, bytes int64) {
	data, err := json.Marshal(local.HotspotReport{
		HotspotCard: local.HotspotCard{Batch: 1, Position: position, Issued: issued},
		HotspotUse:  local.HotspotUse{First: first.Unix(), Bytes: bytes},
	})
	testkit.Must(w.T, err)
	a := local.Action{ID: w.Env.NewID(), Kind: kind, By: local.Customer, Data: string(data)}
	e := a.Entry()
	e.At = w.Env.Now().UnixMicro()
	w.Settle("north", e)
	w.Await("the action is booked", func() bool { return w.Number(`SELECT count(*) FROM region_actions WHERE booked = FALSE`) == 0 })
}

const hotspotPeriod = "?from=2031-03-01&through=2031-03-31"

// balances checks the trial balance, and that verify agrees with it.
func (w hotspotWorld) balances(want string) {
	w.T.Helper()
	var balance books.Report[books.TrialBalanceRow]
	w.Await("the books are up to date", func() bool {
		w.Get("/v1/books/trial-balance"+hotspotPeriod, &balance)
		return !balance.Behind
	})
	var got []string
	for _, row := range balance.Items {
		if row.ClosingDebit != "0.00" {
			got = append(got, row.Account+" "+row.ClosingDebit)
		} else if row.ClosingCredit != "0.00" {
			got = append(got, row.Account+" -"+row.ClosingCredit)
		}
	}
	w.Equal("the balances", strings.Join(got, ", "), want)
	if f, err := vouchers.VerifyCards(w.T.Context(), w.Env.DB); err != nil || !f.OK || f.Checked == 0 {
		w.T.Errorf("verify: %+v, %v", f, err)
	}
}

func (w hotspotWorld) setting(kind, key string) string {
	return strings.Join(w.Texts(`SELECT value FROM region_settings WHERE kind = $1 AND key = $2`, kind, key), "")
}

// Cards of 5.00 with 0.80 of tax go from the form to their expiry.
//
//meridian:deep
func TestHotspotCards(t *testing.T) {
	t.Parallel()
	start := time.Date(2031, time.March, 10, 12, 0, 0, 0, time.UTC)
	c := testkit.StartAt(t, start)
	w := hotspotWorld{vouchersWorld: vouchersWorld{World: c, finance: c.User("farid", access.Finance), anna: c.Subscriber("Anna", "anna", "north", "")}}
	w.Post("/v1/billing/tax/default", `{"country":"DE","percent":"19","code":"STD"}`, nil)
	w.Post("/v1/dealers", `{"code":"KIOSK","name":"Kiosk"}`, nil)
	codes := w.printCards()
	w.issued = w.Number(`SELECT issued FROM hotspot_batches WHERE batch = 1`)
	w.Contains(w.setting("hotspot_terms", "1"), `"seconds":86400`, `"bytes":1500000000`, `"devices":2`, `"down_bps":10000000`, `"up_bps":10000000`)
	w.Contains(w.setting("hotspot_codes", "1"), local.HotspotHash("north", codes[7]))
	w.Contains(w.Refused(http.StatusConflict, post, redeem, use(w.anna, codes[0])).Message, "hotspot card")
	w.sellCards()
	w.balances("asset/cash-desks 10.00, asset/payment-agents 15.00, liability/hotspot-cards -21.00, liability/tax-payable -4.00")

	w.used(local.HotspotStart, 1, w.issued, start, 0)
	w.used(local.HotspotTally, 1, w.issued, start, 300e6)
	w.used(local.HotspotStart, 1, w.issued, start.Add(-time.Minute), 0)
	w.used(local.HotspotStart, 2, w.issued-1, start, 0)
	w.Post("/v1/vouchers/1-0007/block", `{"reason":"stolen"}`, nil)
	w.used(local.HotspotStart, 7, w.issued, start, 0)
	w.Equal("the conflicts", w.Texts(`SELECT conflict FROM region_actions ORDER BY seq`),
		[]string{"", "", "hotspot_twice", "hotspot_unknown", "hotspot_blocked"})
	w.Contains(w.setting("hotspot_known", "1.0"), fmt.Sprintf(`"1":{"first":%d,"bytes":300000000}`, start.Unix()-60), `"blocked":true`)
	w.balances("asset/cash-desks 10.00, asset/payment-agents 15.00, asset/hotspot-unpaid 5.00, liability/hotspot-cards -16.80, liability/tax-payable -4.80, " +
		"income/hotspot -10.00, income/tax-included 1.60")
	w.Contains(w.Page(w.finance, "/console/vouchers/batches/1").Text(), "Used without a sale: 1", "Sold: 5 of 8", "KIOSK", "300")
	w.Contains(w.Page(w.finance, "/console/vouchers/serials/1-0001").Text(), "First use", "Block the voucher")
	w.Contains(w.Refused(http.StatusConflict, post, batches+"/1/returns", `{"first":1,"last":2}`).Message, "1-0001 has been used")
	w.Post(batches+"/1/sales", `{"first":7,"method":"bank"}`, nil)
	w.Post(batches+"/1/block", `{"reason":"closed"}`, nil)
	w.Contains(w.setting("hotspot_terms", "1"), `"blocked":true`)
	w.expireCards(start)
}

func (w hotspotWorld) printCards() []string {
	for field, terms := range map[string]vouchers.HotspotTerms{
		"hotspot.hours": {}, "hotspot.gigabytes": {Gigabytes: "-1"}, "hotspot.devices": {Hours: "1", Devices: 21},
		"hotspot.down_mbps": {Hours: "1", DownMbps: "fast"}, "hotspot.tax_code": {Hours: "1", TaxCode: "NONE"},
	} {
		in := vouchers.NewBatch{Name: "Wi-Fi", Amount: "5", Size: 1, Expires: w.day(1), Region: "north", Hotspot: &terms}
		w.Equal("the refused field", w.Refused(http.StatusBadRequest, post, batches, in).Field, field)
		in.Region = ""
		w.Refused(http.StatusBadRequest, post, batches, in)
	}
	const form = "/console/vouchers/new?kind=hotspot"
	fields := []string{"name", "Harbour Wi-Fi", "amount", "5", "currency", "eur", "size", "8", "expires", w.day(1), "region", "north"}
	w.Contains(w.SubmitPage(w.finance, form, append(fields, "_key", "none")...).Text(), "no limit", "Gigabytes")
	issue := w.SubmitPage(w.finance, form, append(fields, "_key", "new", "hotspot.hours", "24", "hotspot.gigabytes",
		"1.5", "hotspot.devices", "2", "hotspot.down_mbps", "10")...)
	file := w.SubmitPage(w.finance, redirect(w.T.(*testing.T), issue), "_key", "issue", "format", "csv").Body
	w.Contains(file, "gigabytes", "24,1.5,2,10")
	return codePattern.FindAllString(file, -1)
}

func (w hotspotWorld) sellCards() {
	const page, sales = "/console/vouchers/batches/1/", batches + "/1/sales"
	for range 2 {
		redirect(w.T.(*testing.T), w.SubmitPage(w.finance, page+"sales", "_key", "sale", "first", "1", "last", "2", "method", "cash"))
	}
	for body, field := range map[string]string{
		`{"first":9}`: "first", `{"first":4,"last":3}`: "last", `{"first":3,"dealer":"nobody"}`: "dealer", `{"first":3,"commission":"5"}`: "dealer",
		`{"first":3,"dealer":"kiosk","commission":"101"}`: "commission",
	} {
		w.Equal(body, w.Refused(http.StatusBadRequest, post, sales, body).Field, field)
	}
	w.Contains(w.Refused(http.StatusConflict, post, sales, `{"first":2,"last":3}`).Message, "1-0002 is already sold")
	w.Post(sales, `{"first":3,"last":6,"dealer":"kiosk","commission":"10"}`, nil)
	redirect(w.T.(*testing.T), w.SubmitPage(w.finance, page+"returns", "_key", "return", "first", "6"))
	w.Contains(w.Do(get, "/v1/dealers/KIOSK", "", nil).Body, `"accrued":"1.50"`)
}

func (w hotspotWorld) expireCards(start time.Time) {
	w.Pass(48 * time.Hour)
	w.Post(batches+"/1/returns", `{"first":5}`, nil) // before or after the expiry is booked
	w.Await("the cards expire", func() bool {
		return w.Number(`SELECT count(*) FROM hotspot_cards WHERE earned = 'hotspot_expiry'`) == 3
	})
	w.used(local.HotspotStart, 2, w.issued, start, 0) // the region was cut off
	w.balances("asset/cash 5.00, asset/cash-desks 10.00, asset/payment-agents 10.00, liability/tax-payable -4.00, " +
		"income/hotspot -15.00, income/hotspot-expired -10.00, income/tax-included 4.00")
	for path, parts := range map[string][]string{
		"/v1/books/tax":                          {`"rate":"19"`, `"net":"21.00","tax":"4.00"`},
		"/v1/books/branches":                     {`"region":"north","charged":"25.00","tax":"4.00"`, `"revenue":"21.00"`, `"received":"25.00"`},
		"/v1/reports/revenue":                    {`"revenue":"21.00"`, `"charged":"25.00"`},
		"/v1/reports/revenue-ledger":             {`"difference":"0.00"`, `"income":"21.00"`},
		"/v1/reports/payments":                   {`"channel":"hotspot"`, `"collected":"25.00"`},
		"/v1/reports/charged-invoiced-collected": {`"charged":"25.00"`, `"collected":"25.00"`},
	} {
		w.Contains(w.Do(get, path+hotspotPeriod, "", nil).Body, parts...)
	}
	w.Pass(9 * 24 * time.Hour)
	w.Await("the region forgets the batch", func() bool { return w.setting("hotspot_codes", "1")+w.setting("hotspot_known", "1.0") == "" })

	w.Exec(`UPDATE hotspot_cards SET earned = '' WHERE batch = 1 AND seq = 3`)
	if f, err := vouchers.VerifyCards(w.T.Context(), w.Env.DB); err != nil || f.OK {
		w.T.Errorf("verify misses a changed card: %+v, %v", f, err)
	}
}
