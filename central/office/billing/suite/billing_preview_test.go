package suite_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/billing/runs"
	"meridian/central/office/testkit"
	"meridian/internal/pure/journal"
)

// previewed reads a preview's list in pages of two.
func (w *billingWorld) previewed(run runs.Run, query string) (out []string) {
	for after := ""; ; {
		var page api.List[runs.PreviewAccount]
		w.Get("/v1/billing/runs/"+run.ID+"/accounts?limit=2&after="+after+query, &page)
		out = append(out, db.Column(page.Items, func(a runs.PreviewAccount) string {
			return strings.Join(strings.Fields(fmt.Sprintln(a.CustomerName, a.State, a.Net, a.Tax, a.Total, a.Previous)), " ")
		})...)
		if after = page.Next; after == "" {
			return out
		}
	}
}

func TestPreviewListsWhatTheRunIssues(t *testing.T) {
	t.Parallel()
	w := startBilling(t)
	anna, bob, odd, wrong := w.subscriber("anna"), w.subscriber("bob"), w.subscriber("odd"), w.subscriber("wrong")
	w.subscriber("idle")
	w.settle(usage(odd, "03-10 10:00", "6.00"))
	w.setClock("04-02 12:00")
	w.run("", "cycles")
	w.settle(fee(anna, "04-15", "12.00"), usage(anna, "04-16 10:00", "1.205"), usage(bob, "04-10 10:00", "60.00"), usage(odd, "04-10 10:00", "900.00"),
		usage(wrong, "04-10 10:00", "1.00"))
	w.Exec(`UPDATE daily_charges SET tax_code = 'NONE' WHERE account = $1`, wrong.Account)
	w.setClock("05-02 12:00")

	preview := w.run("", "cycles", "preview")
	want := []string{"odd held 750.00 150.00 900.00 6.00", "bob ready 50.00 10.00 60.00", "anna ready 11.00 2.20 13.20", "wrong failed"}
	if got := w.previewed(preview, "&sort=-total"); !slices.Equal(got, want) {
		t.Errorf("the preview lists %q", got)
	}
	if all, ready := w.previewed(preview, ""), w.previewed(preview, "&state=ready&sort=total"); len(all) != 4 ||
		!slices.Equal(ready, []string{want[2], want[1]}) {
		t.Errorf("the preview lists %q, and as ready %q", all, ready)
	}
	admin, page := w.User("boss", access.Admin), "/console/billing/runs/"+preview.ID
	for target, texts := range map[string][]string{
		page:                 {"73.20", "anna", "Ready to issue", "13.20", "Held for review", "900.00", "Could not be billed", "NONE"},
		page + "?export=csv": {fmt.Sprintf("Ready to issue,%[1]d-04-01,%[1]d-04-30,,11.00,2.20,13.20,EUR", year)},
	} {
		if body := w.Page(admin, target).Body; slices.ContainsFunc(texts, func(s string) bool { return !strings.Contains(body, s) }) {
			t.Errorf("%s lacks one of %q: %s", target, texts, body)
		}
	}

	run := w.run("", "cycles")
	if !slices.Equal(run.Totals, []runs.RunTotal{{Currency: "EUR", Amount: "73.20"}}) || !slices.Equal(run.Totals, preview.Totals) {
		t.Errorf("the run is %+v, and its preview %+v", run, preview)
	}
	w.wantTotals(anna.Account, "13.20")
	w.wantTotals(bob.Account, "60.00")
	w.Refused(http.StatusConflict, http.MethodGet, "/v1/billing/runs/"+run.ID+"/accounts", nil)

	// Nine other previews and a new one displace the first one's list.
	w.Exec(`INSERT INTO billing_runs (id, until, cycles, preview, scheduled, created_at, created_by)
		SELECT 'p' || n::TEXT, $1::TIMESTAMPTZ, true, true, false, $1::TIMESTAMPTZ, '' FROM generate_series(1, 9) AS n`, at("05-03"))
	w.setClock("05-04 12:00")
	if got := w.previewed(w.run("", "cycles", "preview"), "&sort=-total"); len(got) != 2 ||
		!slices.Contains(got, "odd held 6.00") || !slices.Contains(got, "wrong failed") {
		t.Errorf("the next preview lists %q", got)
	}
	if text := w.Page(admin, page).Text(); !strings.Contains(text, "no longer kept") || !strings.Contains(text, "73.20") {
		t.Errorf("the old preview shows %s", text)
	}
}

const translatedFibre = `
id: fibre
name: Fibre
names: {ru: Оптика, ar: ألياف}
currency: EUR
service: internet
one_time: [{name: setup fee, price: 5.00, tax: STD}]
recurring:
  - {name: line, names: {ru: линия, ar: الخط}, price: 12.00, every: month, anchor: calendar, tax: STD}
  - {name: subscription fee, price: 1.00, every: month, anchor: calendar, tax: STD}
  - {name: tv, price: 2.00, every: month, anchor: calendar, tax: STD}
usage: [{name: data, unit: bytes, tax: STD, rates: [{price: 1.00 per GB}]}]
profile: {session_limit: 1, interim: 60s, up: 10Mbit, down: 50Mbit}
reservation: {quota: 10MB, ttl: 180s}
overrun: owed
`

func TestLinesAreNamedInTheInvoicesLanguage(t *testing.T) {
	t.Parallel()
	w := startBilling(t)
	w.Post("/v1/offerings", translatedFibre, nil)
	named := func(component string) func(*journal.Entry) {
		return func(e *journal.Entry) { e.Ref, e.Version = strings.Replace(e.Ref, "/line/", "/"+component+"/", 1), 2 }
	}
	want := map[string]string{
		"en": "Fibre: Setup fee, Minimum charge: data, Line, Subscription fee, Tv, Data",
		"ru": "Оптика: Плата за подключение, Минимальная плата: трафик, Линия, Абонентская плата, Абонентская плата: tv, Трафик",
		"ar": "ألياف: رسم التركيب, الحد الأدنى للرسوم: البيانات, الخط, رسم الاشتراك, رسم الاشتراك: tv, البيانات",
	}
	accounts := map[string]testkit.Subscriber{}
	for language := range want {
		s := w.subscriber(language)
		accounts[language] = s
		w.Post(profileOf(s), `{"language":"`+language+`"}`, nil)
		w.settle(fee(s, "04-01", "12.00"), fee(s, "04-01", "1.00", named("subscription fee")), fee(s, "04-01", "2.00", named("tv")),
			fee(s, "04-01", "5.00", named("setup fee"), kind(journal.KindOneTime)), fee(s, "04-01", "3.00", named("data")), usage(s, "04-02 10:00", "1.00"))
	}
	w.setClock("05-02 12:00")
	w.run("", "cycles")
	w.Post("/v1/offerings", strings.ReplaceAll(translatedFibre, "ru: линия", "ru: канал"), nil) // issued invoices stay as they are
	for language, s := range accounts {
		v := w.documents(s.Account)[0]
		if got := v.Lines[0].Service + ": " +
			strings.Join(db.Column(v.Lines, func(l invoices.Line) string { return l.Description }),
				", "); got != want[language] {
			t.Errorf("%s: %s", language, got)
		}
	}
	ru := accounts["ru"]
	if html := w.Do(http.MethodGet, "/v1/invoices/"+w.documents(ru.Account)[0].ID+"/html", "", nil).
		Body; !strings.Contains(html, "Оптика") || !strings.Contains(html, "Линия") {
		t.Errorf("the form is %s", html)
	}
	w.settle(fee(ru, "04-01", "6.00", kind(journal.KindCredit), func(e *journal.Entry) { e.At = at("05-02 11:00").UnixMicro() }))
	w.Await("the refund has its note", func() bool { return len(w.documents(ru.Account)) == 2 })
	if l := w.documents(ru.Account)[1].Lines[0]; !strings.HasSuffix(l.Description, "дни: канал") {
		t.Errorf("the refund reads %q", l.Description)
	}
}
