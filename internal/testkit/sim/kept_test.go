package sim

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"meridian/central/core/accounts"
	"meridian/central/core/rerating"
	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/why"
)

// buyer is the subscriber of a calm world, who has paid 5.00.
type buyer struct {
	*World
	t      *testing.T
	serial int
}

func newBuyer(t *testing.T, o tariff.Offering, level uint64) *buyer {
	b := &buyer{World: newCalmWorldAt(t, level), t: t}
	r, services := b.regions[0], b.office.services
	b.must(services.Catalog.Publish(t.Context(), []tariff.Offering{o}))
	b.must(services.Accounts.OpenAccount(t.Context(), accounts.NewAccount{ID: "d", Customer: "cust", Currency: "EUR"}))
	b.must(services.Accounts.Subscribe(t.Context(), accounts.NewSubscription{
		ID: "d", Account: "d", Home: r.name, Login: "d", Password: "a long password", Offering: o.ID,
	}))
	b.office.deposit(&subscriber{w: b.World, region: r, account: "d", id: "d", login: "d"}, 5*money.Micro)
	b.runUntil(b.now + 5*time.Second)
	return b
}

func (b *buyer) must(_ any, err error) {
	b.t.Helper()
	if err != nil {
		b.t.Fatal(err)
	}
}

func (b *buyer) does(c command.Command) {
	b.t.Helper()
	if res, err := b.regions[0].do(c); err != nil || res.Code != command.OK {
		b.t.Fatalf("%+v: %+v, %v", c, res, err)
	}
	b.runUntil(b.now + 5*time.Second)
}

// texts sends a message for each small letter, refunds that one for its capital, and rebuilds the region for a "!".
func (b *buyer) texts(script string) {
	b.t.Helper()
	for _, step := range script {
		c := &command.Credit{
			NAS: b.regions[0].nas, SessionID: string(step), Kind: command.CreditDebit,
			Identities: []command.Identity{{Kind: command.ByName, Value: "d"}}, Groups: []command.CreditGroup{{Service: "sms"}},
		}
		switch {
		case step == '!':
			b.rebuild()
			continue
		case step < 'a':
			c.Kind, c.Receipt = command.CreditRefund, string(step-'A'+'a')
		}
		b.does(c)
	}
}

// download is a session of so many bytes.
func (b *buyer) download(bytes uint64) {
	b.t.Helper()
	b.serial++
	c := command.Accounting{
		NAS: b.regions[0].nas, SessionID: fmt.Sprint("d-", b.serial), Login: "d", Status: command.Start, Event: b.unix(), Giga: true,
	}
	b.does(new(c))
	c.Status, c.Event, c.Seconds, c.Out = command.Stop, b.unix(), b.unix()-c.Event, bytes
	b.does(&c)
}

func (b *buyer) rebuild() {
	b.t.Helper()
	r := b.regions[0]
	b.runUntil(b.now + time.Minute)
	r.burns(r.lead())
	for until := b.now + time.Hour; r.lostDisks || r.releasing > 0 || r.lead().state.Backlog() > 0; {
		b.runUntil(b.now + time.Second)
		if b.now > until {
			b.t.Fatalf("the region does not serve: %s", b.describe())
		}
	}
	b.runUntil(b.now + 6*time.Minute) // events from before are not sold
}

// paid checks what the statement says was spent, that each entry is explained, and that the books hold.
func (b *buyer) paid(want money.Amount) {
	b.t.Helper()
	b.runUntil(b.now + time.Minute)
	s, err := b.office.services.Statement.Of(b.t.Context(), "d", 0, 0)
	b.must(nil, err)
	if got := 5*money.Micro - s.Closing + s.DebtClosing; got != want {
		b.t.Errorf("paid %s, want %s", got, want)
	}
	var sources []string
	b.must(nil, b.eachEntry(func(e *journal.Entry, _ []byte) {
		if e.Account == "d" && (e.Kind == journal.KindUsage || e.Kind == journal.KindGiven) {
			sources = append(sources, fmt.Sprintf("%s/%d/%d", e.Region, e.Epoch, e.Seq))
		}
	}))
	for _, source := range sources {
		if a, err := b.office.services.Explain.Of(b.t.Context(), source, why.English); err != nil || !a.Explained {
			b.t.Errorf("%s: %v, %s", source, err, a.Reason)
		}
	}
	b.holds(b.t)
}

func messages(free tariff.Free, price money.Amount) tariff.Offering {
	o := perDay(money.Micro)
	o.Services = []string{"sms"}
	o.Usage = append(o.Usage, tariff.Usage{
		Name: "sms", Service: "sms", Unit: tariff.Events, Counted: tariff.ByPeriod, Every: oneDay, Free: free,
		Rates: []tariff.Rate{{Price: tariff.Price{Amount: price, Per: 1}}},
	})
	o.Profile.SessionLimit = 1
	return o
}

// Two messages are free, and the others cost 0.10.
func TestARefundedMessageReturnsItsFreeUnit(t *testing.T) {
	for kind, free := range map[string]tariff.Free{"units": {Units: 2}, "events": {Events: 2}} {
		for _, c := range []struct {
			script string
			level  uint64
			paid   money.Amount
		}{
			{"aAbc", 0, 0},
			{"aAbcd", 0, 100_000},
			{"abcAde", 0, 200_000},
			{"abcCd", 0, 100_000},
			{"abA!cd", 0, 100_000},
			{"aAbc", command.LevelOneTime - 1, 100_000},
		} {
			t.Run(fmt.Sprintf("%s/%s/%d", kind, c.script, c.level), func(t *testing.T) {
				b := newBuyer(t, messages(free, 100_000), c.level)
				b.texts(c.script)
				b.paid(c.paid)
			})
		}
	}
}

// The wrong version has two free messages, and the others at 0.10.
func TestRerateFollowsRefundedMessages(t *testing.T) {
	for _, c := range []struct {
		name, script string
		free         int64
		price, paid  money.Amount
	}{
		{"a lower price", "abcAde", 2, 40_000, 80_000},
		{"the refunded one would have been free", "abcCde", 3, 100_000, 100_000},
		{"the refunded one would not have been free", "abBcd", 1, 100_000, 200_000},
	} {
		t.Run(c.name, func(t *testing.T) {
			b := newBuyer(t, messages(tariff.Free{Units: 2}, 100_000), 0)
			b.texts(c.script)
			right := messages(tariff.Free{Units: c.free}, c.price)
			right.ValidFrom = b.unix() + 900
			b.must(b.office.services.Catalog.Publish(t.Context(), []tariff.Offering{right}))
			b.runUntil(b.now + 20*time.Minute)
			if report := b.rerate(t, rerating.Request{Version: 1, Corrected: 2}); len(report.Skipped) > 0 {
				t.Errorf("skipped: %v", report.Skipped)
			}
			b.paid(c.paid)
		})
	}
}

// A gigabyte costs 1.00. One is a welcome gift, and a pack of another costs 0.50. The region is lost twice.
func TestARebuiltRegionKeepsOneTimeAllowances(t *testing.T) {
	o := with(perDay(money.Micro), bySession)
	o.Usage = append(o.Usage, tariff.Usage{
		Name: "pack", Unit: tariff.Events, Rates: []tariff.Rate{{Price: tariff.Price{Amount: 500_000, Per: 1}}},
	})
	o.Allowances = []tariff.Allowance{
		{Name: "welcome", Unit: tariff.Bytes, Amount: perGB, Priority: -2},
		{Name: "bought", Unit: tariff.Bytes, Amount: perGB, Priority: -1, SoldBy: "pack", ValidFor: &tariff.Period{Unit: tariff.Day, Count: 30}},
	}
	b := newBuyer(t, o, 0)
	b.does(&command.Event{ID: "p", Subscription: "d", Usage: "pack", Quantity: 1, Event: b.unix()})
	b.download(perGB * 3 / 10)
	b.rebuild()
	b.download(perGB)
	b.paid(500_000)
	b.rebuild()
	b.download(perGB) // of which 0.7 GB are left
	b.paid(800_000)
}

// A gigabyte costs 1.00. A pack of one costs 0.50, and 0.10 more as it is used. The next plan sells no pack.
func TestAKeptPackIsBookedAtItsOwnPrices(t *testing.T) {
	for name, counting := range map[string]func(*tariff.Usage){"by session": bySession, "by period": func(*tariff.Usage) {}} {
		t.Run(name, func(t *testing.T) {
			o, next := with(perDay(money.Micro), counting), with(perDay(money.Micro), counting)
			o.ID = "packs"
			o.Usage = append(o.Usage,
				tariff.Usage{Name: "pack", Unit: tariff.Events, Rates: []tariff.Rate{{Price: tariff.Price{Amount: 500_000, Per: 1}}}},
				tariff.Usage{Name: "pack price", Unit: tariff.Bytes, Rates: []tariff.Rate{{Price: tariff.Price{Amount: 100_000, Per: perGB}}}})
			o.Allowances = []tariff.Allowance{{
				Name: "bought", Unit: tariff.Bytes, Amount: perGB, Priority: -1, SoldBy: "pack", RatedBy: "pack price",
				Filter: tariff.Filter{Usage: []string{o.Usage[0].Name}},
			}}
			b := newBuyer(t, o, 0)
			b.must(b.office.services.Catalog.Publish(t.Context(), []tariff.Offering{next}))
			b.does(&command.Event{ID: "p", Subscription: "d", Usage: "pack", Quantity: 1, Event: b.unix()})
			b.must(b.office.services.Orders.Place(t.Context(), feed.Order{Subscription: "d", Action: feed.ActionChange, Offering: next.ID}))
			b.runUntil(b.now + time.Minute)
			b.download(perGB * 3 / 10)
			b.paid(500_000 + 30_000)
			b.rebuild()
			b.download(perGB)
			b.paid(500_000 + 100_000 + 300_000)

			next = with(perDay(money.Micro/2), counting)
			b.must(b.office.services.Catalog.Publish(t.Context(), []tariff.Offering{next}))
			b.runUntil(b.now + time.Minute)
			report := b.rerate(t, rerating.Request{Version: 1, Corrected: 2})
			if report.Records != 0 || !strings.Contains(fmt.Sprint(report.Skipped), "at its own prices") {
				t.Errorf("re-rating does not skip the records: %+v", report)
			}
		})
	}
}
