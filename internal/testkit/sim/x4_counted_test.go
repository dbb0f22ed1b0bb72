package sim

import (
	"context"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"meridian/central/core/accounts"
	"meridian/edge/command"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// gigs is a price that falls over the day, at most 3.00 of it, for sessions beside each
// other.
func gigs() tariff.Offering {
	return tariff.Offering{
		ID: "gigs", Name: "Gigs", Currency: "EUR", ValidFrom: epochStart.Unix() - 1, Service: "internet",
		Usage: []tariff.Usage{{Name: "data", Unit: tariff.Bytes, Counted: tariff.ByPeriod, Every: &tariff.Period{Unit: tariff.Day, Count: 1}, Free: tariff.Free{Units: perGB / 2}, MinPeriod: 700_000, MaxPeriod: 9 * money.Micro,
			Rates: []tariff.Rate{{Fee: 10_000, Mode: tariff.Graduated, Tiers: []tariff.Tier{{UpTo: perGB, Price: tariff.Price{Amount: 2_000_003, Per: perGB}}, {Price: tariff.Price{Amount: 1_000_000, Per: perGB}}}}}}, {Name: "sms", Service: "sms", Unit: tariff.Events, Counted: tariff.ByPeriod, Every: &tariff.Period{Unit: tariff.Day, Count: 1}, Free: tariff.Free{Units: 3}, MinEvent: 150_000,
			Rates: []tariff.Rate{{Fee: 1000, Mode: tariff.Graduated, Tiers: []tariff.Tier{{UpTo: 8, Price: tariff.Price{Amount: 90_000, Per: 1}}, {Price: tariff.Price{Amount: 50_000, Per: 1}}}}}}, {Name: "turbo time", Service: "turbo", Unit: tariff.Seconds, Counted: tariff.ByPeriod, Every: &tariff.Period{Unit: tariff.Day, Count: 1}, MaxPeriod: money.Micro / 2,
			Rates: []tariff.Rate{{Price: tariff.Price{Amount: 70_000, Per: 900}, Next: 900}}}, {Name: "tickets", Service: "sms", Unit: tariff.Events, Counted: tariff.ByPeriod, Every: &tariff.Period{Unit: tariff.Day, Count: 1},
			Rates: []tariff.Rate{{Mode: tariff.Volume, Tiers: []tariff.Tier{{UpTo: 4, Price: tariff.Price{Amount: 100_001, Per: 1}}, {Flat: 5, Price: tariff.Price{Amount: 10_000, Per: 1}}}}}}, {Name: "seats", Service: "sms", Unit: tariff.Events, Counted: tariff.ByPeriod, Every: &tariff.Period{Unit: tariff.Day, Count: 1}, WeightScale: 1440, MaxPeriod: 3 * money.Micro,
			Rates: []tariff.Rate{{Mode: tariff.Graduated, Tiers: []tariff.Tier{{UpTo: 3, Price: tariff.Price{Amount: 400_001, Per: 1}}, {Flat: 7, Price: tariff.Price{Amount: 100_000, Per: 1}}}}}}, {Name: "card", Service: "sms", Unit: tariff.Money, MinEvent: 15_000,
			Rates: []tariff.Rate{{Fee: 10_000, Price: tariff.Price{Amount: 15, Per: 1000}}}}, {Name: "cheap data", Unit: tariff.Bytes, Rates: []tariff.Rate{{Price: tariff.Price{Amount: 300_007, Per: perGB}}}}},
		Allowances: []tariff.Allowance{{Name: "morning", Unit: tariff.Seconds, Amount: 200_000, Factor: tariff.Ratio{Num: 1, Den: 1000}, Priority: -2, Every: &tariff.Period{Unit: tariff.Day, Count: 1}, Anchor: tariff.Calendar, RatedBy: "cheap data", Filter: tariff.Filter{Usage: []string{"data"}}}, {Name: "boost", Unit: tariff.Seconds, Amount: 1800, Priority: -1, Every: &tariff.Period{Unit: tariff.Day, Count: 1}, Anchor: tariff.Calendar, CarryOverage: true},
			{Name: "opening gift", Unit: tariff.Money, Amount: 200_000, Priority: -1, Every: &tariff.Period{Unit: tariff.Day, Count: 1}, Anchor: tariff.Calendar, CarryOverage: true, Shared: &tariff.Shared{Pool: "gift", PerChild: 450_000}, Filter: tariff.Filter{Usage: []string{"data"}}}},
		Promotions: []tariff.Promotion{{ID: "opening", Name: "Opening", Kind: tariff.Discount, Percent: 98_765, Applies: []string{"data", "sms", "turbo time", "card"}, Until: epochStart.Unix() + 9*3600, Group: "one"},
			{ID: "years", Name: "Faithful", Kind: tariff.Loyalty, Applies: []string{"data"}, Tenure: []tariff.TenureTier{{Percent: 10_000}}, Group: "one"}},
		Services:    []string{"sms", "turbo"},
		Profiles:    []tariff.NamedProfile{{Name: "fast", Profile: tariff.Profile{UpBps: 90_000_000, DownBps: 90_000_000}}},
		Switches:    []tariff.Switch{{When: []tariff.Condition{{Kind: tariff.Turbo}}, Profile: "fast"}},
		Thresholds:  []tariff.Threshold{{Name: "much", On: "data", Metric: tariff.Used, Value: perGB, Recurring: true, Actions: []tariff.Action{{Do: tariff.Credit, Balance: tariff.MoneyBalance, Amount: 100_000}, {Do: tariff.UseProfile, Profile: "fast"}}}},
		Reservation: tariff.Reservation{Quota: perGB / 10, TTLSeconds: 3600},
		Profile:     tariff.Profile{SessionLimit: 3, InterimSeconds: 600, UpBps: 80_000_000, DownBps: 80_000_000}, Overrun: tariff.Owed,
	}
}

// X4 for what is counted by period: sessions beside each other, over midnights, of a
// region that is cut off meanwhile; the centre rates every record again from its bytes,
// each goes on where the one before it ended, and verify closes.
func TestX4CountedByPeriod(t *testing.T) {
	w := newCalmWorld(t)
	ctx := context.Background()
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	must(w.office.services.Catalog.Publish(ctx, []tariff.Offering{gigs()}))
	r, rng := w.regions[0], rand.New(rand.NewPCG(4, 6))
	type line struct {
		login, id string
		start     int64
		octets    uint64
	}
	var lines []*line
	for i := range 3 { // the third uses nothing
		id := fmt.Sprintf("g%d", i)
		must(w.office.services.Accounts.OpenAccount(ctx, accounts.NewAccount{ID: id, Customer: "cust", Currency: "EUR"}))
		must(w.office.services.Accounts.Subscribe(ctx, accounts.NewSubscription{ID: id, Account: id, Home: r.name, Login: id, Password: "a long password", Offering: "gigs"}))
		w.office.deposit(&subscriber{w: w, region: r, account: id, id: id, login: id}, 50*money.Micro)
		if i < 2 {
			lines = append(lines, &line{login: id}, &line{login: id})
		}
	}
	w.runUntil(w.now + 5*time.Second)
	report := func(l *line, status command.Status) {
		t.Helper()
		must(r.do(&command.Accounting{NAS: r.nas, SessionID: l.id, Login: l.login, Status: status, Event: w.unix(), Seconds: w.unix() - l.start, Out: l.octets, Giga: true, Cause: uint32(status) & 1}))
	}
	for n := range 200 {
		if n == 60 {
			r.cutTill, w.calm = w.now+20_000*time.Second, false // the centre cannot be reached
		}
		if n%40 == 30 { // versions in the middle of the count, one of them with a lower maximum
			next := gigs()
			next.ValidFrom, next.Usage[0].MaxPeriod = w.unix()+900, money.Amount(n%7)*money.Micro
			next.Usage[4].MaxPeriod = money.Amount(n%4) * money.Micro
			must(w.office.services.Catalog.Publish(ctx, []tariff.Offering{next}))
		}
		if n%5 == 0 { // and messages, each asked for twice
			sale := &command.Event{ID: fmt.Sprintf("sms-%d", n), Subscription: lines[n%4].login, Usage: "sms", Quantity: 1 + rng.Int64N(3), Event: w.unix()}
			switch {
			case n%20 == 10:
				sale.Usage, sale.Quantity = "tickets", 1+rng.Int64N(8)
			case n%10 == 0:
				sale.Usage, sale.Quantity = "turbo time", 60+rng.Int64N(3000)
			case n%15 == 0:
				sale.Usage, sale.Quantity, sale.Parts = "card", 1+rng.Int64N(2_000_000), true
			}
			if n%25 == 5 {
				sale.Subscription, sale.Usage, sale.Quantity = lines[0].login, "seats", 5-int64(n%3)*4 // 5 come, 1 comes, or 3 go
			}
			must(r.do(sale))
			if res, err := r.do(sale); err != nil || res.Code == command.OK {
				t.Fatalf("sold twice: %+v, %v", res, err)
			}
		}
		w.runUntil(w.now + time.Duration(60+rng.IntN(600))*time.Second)
		switch l := lines[rng.IntN(len(lines))]; {
		case l.id == "":
			*l = line{login: l.login, id: fmt.Sprintf("gig-%d", n), start: w.unix()}
			report(l, command.Start)
		case rng.IntN(6) == 0:
			report(l, command.Stop)
			l.id = ""
		default:
			l.octets += rng.Uint64N(perGB / 5)
			report(l, command.Interim)
		}
	}
	w.calm = true
	for _, l := range lines {
		if l.id != "" {
			report(l, command.Interim) // the sessions live while verify looks
		}
	}
	w.runUntil(w.now + 300*time.Second)
	if s := r.nodes[0].state; s.Backlog() != 0 {
		t.Fatalf("backlog %d", s.Backlog())
	}
	if _, err := w.audit.check(); err != nil {
		t.Error(err)
	}
	least, fired, gave, back, gift, lent, went := map[string]int64{}, 0, int64(0), int64(0), int64(0), map[journal.Kind]int64{}, int64(0)
	must(nil, w.eachEntry(func(e *journal.Entry, _ []byte) {
		if e.Kind == journal.KindUsage && len(e.Usage.Parts) > 0 {
			went += min(e.Usage.Parts[0].Uses[0].Quantity, 0)
		}
		if e.Unit == tariffSeconds {
			lent[e.Kind] += e.Amount
		}
		if e.Detail == "opening gift" && e.Kind == journal.KindBorrowed {
			gift += e.Amount
		}
		if e.Kind == journal.KindRefund {
			back += e.Amount
		}
		if e.Kind == journal.KindNotice {
			fired++
		} else if journal.ReadActed(e.Detail).Threshold == "much" {
			gave += e.Amount
		}
		if _, ok := journal.ReadLeast(e.Detail); ok {
			least[e.Subscription] += e.Amount
		}
	}))
	if least["g2"] != 700_000 {
		t.Errorf("to reach the minima of the first day was charged %v: want 0.70 of who used nothing", least)
	}
	if gift == 0 {
		t.Error("nothing was paid by the next day's gift")
	}
	if lent[journal.KindBorrowed] == 0 || lent[journal.KindRepaid] == 0 {
		t.Errorf("of turbo time %v: some was to be used ahead, and made up for", lent)
	}
	if went == 0 {
		t.Error("no seat was given back")
	}
	if back == 0 {
		t.Error("no ticket made those of the day before it cheaper")
	}
	if fired == 0 || gave != 100_000*int64(fired) {
		t.Errorf("the threshold was crossed %d times and gave %d", fired, gave)
	}
	if records, pieces := w.rateAgain(t, "gigs"); records < 50 || pieces < records {
		t.Errorf("%d records with %d slices: the run was to have more", records, pieces)
	}
}
