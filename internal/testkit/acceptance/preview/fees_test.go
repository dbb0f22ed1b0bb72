package preview

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/accounts"
	"meridian/central/core/payments"
	"meridian/central/database/storetest"
	"meridian/central/office/billing/runs"
	"meridian/central/office/customers/care"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/testkit"
	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/why"
)

const feePlans = `
- {id: part, name: Part, ` + common + `, one_time: [{name: setup, price: 20}],
   recurring: [{name: fee, price: 29.90, every: month, anchor: calendar, proration: actual-days, cancel: unused}]}
- {id: less, name: Less, ` + common + `, recurring: [{name: fee, price: 9.99, every: month}],
   promotions: [{id: off, name: Off, kind: discount, percent: 15%}]}
- {id: daily, name: Daily, ` + common + `, recurring: [{name: fee, price: 1, every: day, anchor: calendar}],
   eligibility: {channels: [office, self-care]}}
- {id: half, name: Half, ` + common + `, recurring: [{name: fee, price: 31, every: month, anchor: calendar, proration: actual-days}],
   promotions: [{id: half, name: Half price, kind: discount, percent: 50%, periods: 3, part_period: extra}]}
- {id: metered, name: Metered, ` + common + `, usage: [{name: data, unit: bytes, rates: [{price: 1 per GB}]}]}
- {id: cinema, name: Cinema night, currency: EUR, valid_from: "2020-01-01T00:00:00Z", service: partner, overrun: owed,
   profile: {session_limit: 1, interim: 60s}, usage: [{name: tickets, unit: events, rates: [{price: 8.50}]}]}
`

// feeWorld is a centre and a region whose clocks start in the afternoon of a 27 December.
type feeWorld struct {
	*region
	clock   *atomic.Int64 // Unix seconds
	newYear time.Time
	entries []journal.Entry
}

func startFees(t *testing.T) *feeWorld {
	w := &feeWorld{clock: &atomic.Int64{}, newYear: time.Date(time.Now().Year()+3, time.January, 1, 0, 0, 0, 0, time.UTC)}
	w.clock.Store(w.newYear.Add(-105 * time.Hour).Unix())
	c := testkit.StartCentre(t, func(cfg *central.Config) { cfg.OfficeClock = w.now })
	w.region = &region{t: t, c: c, state: fsm.New(), ledger: storetest.NewEdge("north")}
	c.Post("/v1/offerings", feePlans, nil)
	policy := command.DefaultPolicy()
	policy.RenewalSpread = 0
	w.do(&command.Configure{Region: "north", Policy: policy, Level: command.Level})
	w.do(&command.OpenEpoch{Epoch: 1})
	w.do(&command.SetMode{Mode: command.Connected})
	w.tick(w.now())
	return w
}

func (w *feeWorld) now() time.Time { return time.Unix(w.clock.Load(), 0).UTC() }

// open creates a customer and an account that both have this id. With a limit the account is postpaid.
func (w *feeWorld) open(id, limit string) {
	w.must(w.c.Env.Core.Accounts.CreateCustomer(w.t.Context(), accounts.NewCustomer{ID: id, Kind: accounts.Individual, Name: id}))
	w.must(w.c.Env.Core.Accounts.OpenAccount(w.t.Context(), accounts.NewAccount{ID: id, Customer: id, Currency: "EUR"}))
	if limit != "" {
		w.c.Post("/v1/accounts/"+id+"/credit-limit", map[string]string{"amount": limit, "kind": "fixed"}, nil)
	}
}

func (w *feeWorld) pay(id string, amount money.Amount) {
	w.must(w.c.Env.Core.Payments.Deposit(w.t.Context(), payments.Deposit{Key: id, Account: id, Amount: amount, Currency: "EUR", Method: "bank"}))
}

func (w *feeWorld) subscribe(id, plan string) {
	w.must(w.c.Env.Core.Accounts.Subscribe(w.t.Context(), accounts.NewSubscription{ID: "line-" + id, Account: id,
		Home: "north", Login: id, Password: "password", Offering: plan}))
	w.feed("line-" + id)
	w.passTo(w.now().Add(time.Second))
}

// passTo moves both clocks, and gives the centre the region's ledger.
func (w *feeWorld) passTo(until time.Time) {
	first := uint64(len(w.ledger.Raw)) + 1
	for w.now().Before(until) {
		w.clock.Store(min(w.clock.Load()+3600, until.Unix()))
		w.tick(w.now())
		for _, raw := range w.state.TakeEntries() {
			w.ledger.AddRaw(raw.Raw)
			e, err := journal.DecodeEntry(raw.Raw)
			w.must(nil, err)
			w.entries = append(w.entries, e)
		}
		w.do(&command.Acked{Epoch: 1, Seq: w.state.Seq, Hash: w.state.Head})
	}
	if last := uint64(len(w.ledger.Raw)); first <= last {
		if _, refused, err := w.c.Env.Core.Regions.Ingest(w.t.Context(), "north", w.ledger.Batch(first, last)); err != nil || refused != nil {
			w.t.Fatal(refused, err)
		}
	}
}

func (w *feeWorld) overview(id string) (o status.Overview) {
	w.c.Get("/v1/customers/"+id+"/overview", &o)
	return o
}

func (w *feeWorld) body(path string) string {
	var raw json.RawMessage
	w.c.Get(path, &raw)
	return string(raw)
}

// invoice returns an account's only invoice: each line's quantity and amount, and the total.
func (w *feeWorld) invoice(account string) (text string) {
	var list api.List[struct{ ID string }]
	if w.c.Get("/v1/invoices?account="+account, &list); len(list.Items) != 1 {
		w.t.Fatalf("%s has the invoices %v", account, list.Items)
	}
	var v struct {
		Total string
		Lines []struct {
			Quantity     int
			Unit, Amount string
		}
	}
	w.c.Get("/v1/invoices/"+list.Items[0].ID, &v)
	for _, l := range v.Lines {
		text += strings.TrimSpace(fmt.Sprint(l.Quantity, " ", l.Unit)) + ": " + l.Amount + ", "
	}
	return text + v.Total
}

func (w *feeWorld) want(what string, got any, want string) {
	w.t.Helper()
	if text := fmt.Sprint(got); text != want {
		w.t.Errorf("%s: got %s, want %s", what, text, want)
	}
}

func (w *feeWorld) contains(text string, parts ...string) {
	w.t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			w.t.Errorf("%q is missing in %s", part, text)
		}
	}
}

// explained returns the amounts that 'why' recomputes for an account's fees and refunds.
func (w *feeWorld) explained(account string) (amounts []string) {
	for i := range w.entries {
		if e := &w.entries[i]; e.Account == account && e.Kind.Fee() {
			var a why.Answer
			if w.c.Get("/v1/entries/"+url.PathEscape(fmt.Sprintf("entry/north/1/%d", e.Seq))+"/why", &a); !a.Explained {
				w.t.Errorf("entry %d is not explained: %s", e.Seq, a.Reason)
			}
			amounts = append(amounts, a.Recomputed)
		}
	}
	return amounts
}

//meridian:deep
func TestAFeeIsTheSameFigureEverywhere(t *testing.T) {
	w := startFees(t)
	w.open("prepaid", "")
	var p care.Preview
	w.c.Get("/v1/customers/prepaid/service-preview?account=prepaid&offering=part", &p)
	w.want("the preview", []string{p.Lines[1].Amount, p.Total, p.ToPay}, "[4.82 24.82 24.82]")
	w.contains(strings.Join(p.Warnings, " "), "costs 24.82 EUR now: logins are refused until 24.82 EUR is paid")
	w.pay("prepaid", 24_820_000)
	w.subscribe("prepaid", "part")
	w.want("after that payment", w.state.FindLogin("prepaid", "nas", "").Reason, "")
	w.want("the balance", w.overview("prepaid").Accounts[0].Balance, "0.00")
	w.want("why", w.explained("prepaid"), "[20.00 4.82]")
	w.contains(w.body("/v1/accounts/prepaid/statement"), `"-4.82"`)

	for _, plan := range []string{"part", "less", "daily"} {
		w.open(plan, "100")
		w.subscribe(plan, plan)
	}
	w.c.Post("/v1/orders", map[string]string{"id": "leave", "subscription": "line-prepaid", "action": "terminate"}, nil)
	w.feed("leave")
	w.passTo(w.newYear.Add(24 * time.Hour))
	w.want("why, with the refund of four days", w.explained("prepaid"), "[20.00 4.82 3.86]")
	w.want("why, with a discount", w.explained("less"), "[9.99]")
	var run runs.Run
	w.c.Post("/v1/billing/runs", map[string]any{"until": w.newYear.Add(-time.Hour)}, &run)
	testkit.Eventually(t, "the run ends", func() bool {
		w.c.Get("/v1/billing/runs/"+run.ID, &run)
		return run.Finished()
	})
	w.want("29.90 for five days, and set-up", w.invoice("part"), "1: 20.00, 5 days: 4.82, 24.82")
	w.want("1.00 a day", w.invoice("daily"), "5 days: 5.00, 5.00")
	w.want("9.99 less 15 %", w.invoice("less"), "1: 8.49, 8.49")
	w.pay("less", 8_490_000)
	w.want("after the invoice is paid", w.overview("less").Accounts[0].Balance, "0.00")
}

//meridian:deep
func TestLessThanAMinorUnitIsNoDebt(t *testing.T) {
	w := startFees(t)
	for id, bytes := range map[string]uint64{"crumb": 1_500_000, "cent": 10_000_000} {
		w.open(id, "100")
		w.subscribe(id, "metered")
		w.do(&command.Accounting{NAS: "nas", SessionID: id, Login: id, Status: command.Stop, Event: w.now().Unix(), Seconds: 1, Out: bytes, Giga: true})
	}
	w.passTo(w.now().Add(time.Minute))
	w.want("the balance", w.overview("crumb").Accounts[0].Balance, "-0.0015")
	for sign, want := range map[string]string{"negative": "[{cent}]", "zero": "[{crumb}]", "positive": "[]"} {
		var list api.List[struct{ ID string }]
		w.c.Get("/v1/accounts?balance="+sign, &list)
		w.want(sign, list.Items, want)
	}
}

//meridian:deep
func TestAPlanChangeKeepsNetworkAccess(t *testing.T) {
	w := startFees(t)
	w.open("anna", "100")
	w.subscribe("anna", "part")
	change := map[string]string{"subscription": "line-anna", "action": "change_offering", "offering": "cinema"}
	w.contains(w.c.Do(http.MethodPost, "/v1/orders", "", change).Body, "is not network access", `"offering"`)
	w.contains(w.c.Do(http.MethodGet, "/v1/subscriptions/line-anna/order-preview?offering=cinema", "", nil).Body, "is not network access")
	w.contains(w.body("/v1/customers/anna/offers?account=anna"), "Cinema night")
	page := w.c.Page(w.c.User("clerk", access.Admin), "/console/customers/anna/change-plan?service=line-anna").Text()
	if w.contains(page, "Daily"); strings.Contains(page, "Cinema night") {
		t.Errorf("the cinema is offered as a plan change: %s", page)
	}
}

// The region does not respond to questions here, so the figures are the centre's estimate.
//
//meridian:deep
func TestTheForecastKnowsWhenAPromotionEnds(t *testing.T) {
	w := startFees(t)
	w.open("anna", "")
	w.pay("anna", 70*money.Micro)
	w.subscribe("anna", "half")
	april, clerk := w.newYear.AddDate(0, 3, 0), w.c.User("clerk", access.Admin)
	for months, want := range []string{"15.50", "15.50", "15.50", "31.00"} {
		w.passTo(w.newYear.AddDate(0, months, -1))
		o := w.overview("anna")
		w.want("the next fee", o.Services[0].NextFee, want)
		promotion := status.Promotion{Name: "Half price", Until: april, Price: "15.50", After: "31.00", Currency: "EUR"}
		promotion.LastDay = april.AddDate(0, 0, -1).Format(time.DateOnly)
		if months == 3 { // no discounted fee is still to come
			promotion.Price = ""
		}
		w.want("the promotion", o.Services[0].Promotions, fmt.Sprint([]status.Promotion{promotion}))
		balance, err := money.Parse(o.Accounts[0].Balance)
		w.must(nil, err)
		days, err := store.Read(t.Context(), w.c.Env.DB, "test", func(ctx context.Context, tx store.Tx) (*int, error) {
			return timeline.DaysLeft(ctx, tx, w.c.Env, []string{o.Services[0].ID}, balance)
		})
		w.must(nil, err)
		w.want("days left", *days, fmt.Sprint(int(april.Sub(w.now()).Hours()/24)))
		w.contains(w.c.Page(clerk, "/console/customers/anna").Text(), "Half price until")
	}
}
