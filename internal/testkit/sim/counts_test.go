package sim

import (
	"context"
	"fmt"
	"testing"
	"time"

	"meridian/central/core/accounts"
	"meridian/edge/command"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// A region is lost and founded anew in the middle of a day, of which 100 MB are free and
// which costs 1.00 at most. What was used of it before the centre had the last entries counts
// on; what was used after it is lost.
//
//	300 MB: 0.40 · 50 MB that nobody hears of · 100 MB: 0.20 · 1 GB: 0.40, up to the 1.00 · a message of two, the second is free
func TestNewEpochCountsOn(t *testing.T) {
	w := newCalmWorld(t)
	ctx := context.Background()
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	each := &tariff.Period{Unit: tariff.Day, Count: 1}
	must(w.office.services.Catalog.Publish(ctx, []tariff.Offering{{
		ID: "daily", Name: "Daily", Currency: "EUR", ValidFrom: epochStart.Unix() - 1, Service: "internet", Services: []string{"sms"},
		Usage: []tariff.Usage{
			{Name: "data", Unit: tariff.Bytes, Counted: tariff.ByPeriod, Every: each, Free: tariff.Free{Units: perGB / 10}, MaxPeriod: money.Micro,
				Rates: []tariff.Rate{{Price: tariff.Price{Amount: 2 * money.Micro, Per: perGB}}}},
			{Name: "sms", Service: "sms", Unit: tariff.Events, Counted: tariff.ByPeriod, Every: each, Free: tariff.Free{Units: 1}, Rates: []tariff.Rate{{Price: tariff.Price{Amount: 50_000, Per: 1}}}},
		},
		Thresholds:  []tariff.Threshold{{Name: "much", On: "data", Metric: tariff.Used, Value: perGB / 5}},
		Reservation: tariff.Reservation{Quota: perGB / 10, TTLSeconds: 3600},
		Profile:     tariff.Profile{SessionLimit: 1, InterimSeconds: 600}, Overrun: tariff.Owed,
	}}))
	r := w.regions[0]
	must(w.office.services.Accounts.OpenAccount(ctx, accounts.NewAccount{ID: "d", Customer: "cust", Currency: "EUR"}))
	must(w.office.services.Accounts.Subscribe(ctx, accounts.NewSubscription{ID: "d", Account: "d", Home: r.name, Login: "d", Password: "a long password", Offering: "daily"}))
	w.office.deposit(&subscriber{w: w, region: r, account: "d", id: "d", login: "d"}, 5*money.Micro)
	w.runUntil(w.now + 5*time.Second)
	use := func(octets uint64) {
		t.Helper()
		id := fmt.Sprintf("d-%d", w.unix())
		must(r.do(&command.Accounting{NAS: r.nas, SessionID: id, Login: "d", Status: command.Start, Event: w.unix(), Giga: true}))
		w.runUntil(w.now + time.Minute)
		must(r.do(&command.Accounting{NAS: r.nas, SessionID: id, Login: "d", Status: command.Stop, Event: w.unix(), Seconds: 60, Out: octets, Giga: true}))
	}
	sms := func(id string) {
		t.Helper()
		if res, err := r.do(&command.Event{ID: id, Subscription: "d", Usage: "sms", Quantity: 1, Event: w.unix()}); err != nil || res.Code != command.OK {
			t.Fatalf("%s: %+v, %v", id, res, err)
		}
	}
	charged := func(what string, want money.Amount) {
		t.Helper()
		w.runUntil(w.now + time.Minute)
		var sum int64
		notices := 0
		must(nil, w.eachEntry(func(e *journal.Entry, _ []byte) {
			if e.Account == "d" && e.Kind == journal.KindCharge {
				sum += e.Amount
			}
			if e.Kind == journal.KindNotice {
				notices++
			}
		}))
		if money.Amount(sum) != want || notices != 1 {
			t.Errorf("%s: charged %s, want %s; %d notices", what, money.Amount(sum), want, notices)
		}
	}
	use(perGB * 3 / 10)
	sms("free")
	charged("before", 400_000)
	r.cutTill, w.calm = w.now+time.Hour, false
	use(perGB / 20)
	r.burns(r.lead())
	r.cutTill, w.calm = 0, true
	for until := w.now + time.Hour; r.lostDisks || r.releasing > 0 || r.lead().state.Backlog() > 0; {
		if w.runUntil(w.now + time.Second); w.now > until {
			t.Fatalf("the region does not serve: %s", w.describe())
		}
	}
	w.runUntil(w.now + 6*time.Minute) // events from before are not sold
	use(perGB / 10)
	charged("in the new epoch", 600_000)
	use(perGB)
	charged("at the maximum", money.Micro)
	sms("paid")
	charged("with a message", money.Micro+50_000)
	if _, err := w.audit.check(); err != nil {
		t.Error(err)
	}
}
