package suite_test

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/ledger"
	"meridian/central/office/sales/advisor"
	"meridian/central/office/testkit"
	"meridian/internal/pure/journal"
)

type advisorWorld struct {
	*testkit.World
	metered, promo testkit.Subscriber
}

// startAdvisor has two subscribers join on 22 December and use 2 GB each evening. It is then 31 January, so a
// year's term has 365 days.
func startAdvisor(t *testing.T) *advisorWorld {
	var days atomic.Int64
	now := func() time.Time { return time.Date(2040, time.December, 22+int(days.Load()), 6, 0, 0, 0, time.UTC) }
	w := &advisorWorld{World: testkit.Start(t, func(cfg *central.Config) { cfg.OfficeClock, cfg.CoreClock = now, now })}
	plans, err := os.ReadFile("testdata/advisor_plans.yaml")
	testkit.Must(t, err)
	var free struct{ Proposal struct{ ID string } } // a price of zero needs approval
	w.User("mona", access.Marketer).Post("/v1/offerings", string(plans), &free)
	w.Post("/v1/proposals/decide", map[string]string{"id": free.Proposal.ID, "outcome": "approved"}, nil)
	w.Post("/v1/billing/tax/rates", `{"entity":"default","percent":"20"}`, nil)
	w.Post("/v1/billing/tax/net-prices", `{"offering":"net","net":true}`, nil)
	var records []ledger.Record
	for plan, s := range map[string]*testkit.Subscriber{"metered": &w.metered, "promo": &w.promo} {
		*s = w.Sell(testkit.Sale{Name: "Mona", Login: plan, Offering: plan})
		for day := range 40 {
			end := now().AddDate(0, 0, day).Add(16 * time.Hour)
			e := &journal.Entry{Region: "north", Epoch: 1, Seq: uint64(len(records)) + 1, At: end.UnixMicro(),
				Kind: journal.KindUsage, Account: s.Account, Subscription: s.Subscription, Cut: 1,
				Usage: &journal.UsageRecord{
					Number: 1, From: end.Unix() - 7200, To: end.Unix(), Seconds: 7200, OutOctets: 2e9, Offering: plan,
					OfferingVersion: 1,
				}}
			records = append(records, ledger.Record{Region: e.Region, Epoch: e.Epoch, Seq: e.Seq, Raw: e.Encode(), Entry: e})
		}
	}
	for month := range 2 { // the promotion's subscriber has paid until 22 February
		from, s := now().AddDate(0, month, 0), w.promo
		e := &journal.Entry{Region: "north", Epoch: 1, Seq: uint64(len(records)) + 1, At: from.UnixMicro(),
			Kind: journal.KindRecurring, Account: s.Account, Subscription: s.Subscription, Offering: "promo", Version: 1,
			Ref: fmt.Sprint(s.Subscription, "/monthly fee/", from.Unix()), Quantity: 31 * 86400,
			Bucket: s.Account + "/cash", Unit: "EUR", Amount: 12_500_000, Detail: "price 25.00; Half price (half) -12.50"}
		records = append(records, ledger.Record{Region: e.Region, Epoch: e.Epoch, Seq: e.Seq, Raw: e.Encode(), Entry: e})
	}
	w.Tx(func(ctx context.Context, tx store.Tx) error { return w.Env.DB.Ledger(tx).AppendEntries(ctx, records) })
	days.Store(40)
	return w
}

// describe writes each option as one-off + recurring + usage - discount + tax = total.
func describe(a *advisor.Advice) map[string]string {
	out := map[string]string{}
	for _, o := range a.Options {
		out["order"] += o.Offering + " "
	}
	if a.Current != nil {
		a.Options = append(a.Options, *a.Current)
	}
	for _, o := range a.Options {
		text := fmt.Sprintf("%s+%s+%s-%s+%s=%s", o.OneTime, o.Recurring, o.Usage, o.Discount, o.Tax, o.Total)
		if o.Saving != "" {
			text += " saves " + o.Saving
		}
		if o.Slowed {
			text += " slowed"
		}
		out[o.Offering] = strings.ReplaceAll(text, ".00", "")
	}
	for _, u := range a.Unfit {
		out[u.Offering] = u.Reasons[0].Code
	}
	return out
}

// The expected figures are worked out from testdata/advisor_plans.yaml, without the rating code.
//
//meridian:deep
func TestAdvice(t *testing.T) {
	w := startAdvisor(t)
	for needs, want := range map[string]map[string]string{
		`"traffic_gb":100`: {
			"order":   "annual thirty home net promo bundle hourly night credit metered ",
			"thirty":  "0+219+0-0+0=219",          // 18 × 365/30
			"home":    "0+240+0-0+0=240",          // its tax is included
			"net":     "0+228+0-0+45.60=273.60",   // 12 × 19 in arrears, and 20 %
			"promo":   "30+300+0-37.50+0=292.50",  // 3 × 12.50 off
			"bundle":  "0+120+240-0+0=360 slowed", // 12 × 40 GB × 0.50
			"hourly":  "0+0+438-0+0=438",          // 8760 h × 0.05
			"night":   "0+0+900-0+0=900",          // a quarter of the day is free
			"credit":  "0+120+840-0+0=960",        // 12 × (100 − 30)
			"metered": "0+0+1200-0+0=1200", "capped": "runs_out", "firms": "not_sold", "tv": "",
		},
		`"traffic_gb":40,"months":3,"hours":4,"kind":"company"`: {
			"annual": "0+200+0-0+0=200",     // nothing is refunded
			"hourly": "0+0+17.80-0+0=17.80", // 89 days × 4 h × 0.05
			"night":  "0+0+120-0+0=120", "capped": "0+15+0-0+0=15", "bundle": "0+30+0-0+0=30", "firms": "0+3+0-0+0=3",
		},
		`"months":1,"start":"2041-02-15"`:       {"home": "0+19.03+0-0+0=19.03"}, // 20 × (14/28 + 14/31)
		`"traffic_gb":200,"users":3,"months":1`: {"home": "0+60+0-0+0=60", "promo": "30+25+0-12.50+0=42.50", "bundle": "0+30+10-0+0=40 slowed"},
		`"extras":["tv"],"speed_mbps":100`:      {"order": "promo home ", "home": "0+300+0-0+0=300", "annual": "extra", "metered": "speed"},
		`"subscription":"` + w.metered.Subscription + `"`: {
			"metered": "0+0+730-0+0=730", "home": "0+240+0-0+0=240 saves 490", "night": "0+0+730-0+0=730 saves 0", "net": "postpaid_only", "capped": "runs_out",
			"bundle": "0+120+7-0+0=127 saves 603 slowed", // 2 GB too many in seven months
			"hourly": "0+0+36.50-0+0=36.50 saves 693.50",
			"promo":  "30+300+0-37.50+0=292.50 saves 437.50",
		},
		`"subscription":"` + w.metered.Subscription + `","traffic_gb":10`: {"metered": "0+0+120-0+0=120", "home": "0+240+0-0+0=240 saves -120"},
		// The setup fee is paid, and half price lasts until 22 March: 12.50 × (21/31 + 1).
		`"subscription":"` + w.promo.Subscription + `","users":2`: {"promo": "0+300+0-20.97+0=279.03", "home": "users"},
		// The paid period runs to 22 February: 25 × 21/31 + 20 × (7/28 + 11).
		`"subscription":"` + w.promo.Subscription + `"`: {"home": "0+241.94+0-8.47+0=233.47 saves 45.56"},
	} {
		var a advisor.Advice
		w.Post(advisor.Route, "{"+needs+"}", &a)
		got := describe(&a)
		for plan := range want {
			if got[plan] != want[plan] {
				t.Errorf("%s: %s is %q, want %q (unfit: %v)", needs, plan, got[plan], want[plan], a.Unfit)
			}
		}
	}
	for field, value := range map[string]string{"months": "37", "users": "-1", "start": `"2041-01-31"`, "currency": `"eu"`, "traffic_gb": "100001"} {
		if got := w.Refused(http.StatusBadRequest, http.MethodPost, advisor.Route, fmt.Sprintf(`{%q:%s}`, field, value)); got.Field != field {
			t.Errorf("%s: %+v", field, got)
		}
	}
	w.User("sam", access.Agent, "south").Refused(http.StatusForbidden, http.MethodPost, advisor.Route, advisor.Needs{Subscription: w.promo.Subscription})
}

//meridian:deep
func TestBrowserAdvisor(t *testing.T) {
	w := startAdvisor(t)
	b := w.Browser(access.Agent)
	b.Open("/console/advisor")
	b.Fill("Term in months", "many")
	b.Tick("tv", true)
	b.Click("Compare")
	b.See("Enter a whole number up to 36.")
	b.Fill("Term in months", "24")
	b.Click("Compare")
	b.See("592.50", "With Television", "Not available with tv")
	b.Axe()
	b.Fill("Main service", "tv")
	b.Click("Compare")
	b.See("requires offering home")
	b.Open("/console/customers/" + w.metered.Customer + "/advisor")
	b.See("last 28 days: about 60 GB", "Current plan", "490.00")
	b.Check("advisor")
}
