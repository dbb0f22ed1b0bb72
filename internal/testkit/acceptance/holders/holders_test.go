package holders_test

import (
	"fmt"
	"math/rand/v2"
	"net/url"
	"slices"
	"testing"
	"time"

	"meridian/central/database/storetest"
	"meridian/central/office/network/iplookup"
	"meridian/central/office/testkit"
	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
)

func TestMain(m *testing.M) { testkit.Main(m, nil) }

// addressWorld is a region whose lines change addresses, with the true holder of each address in each minute.
type addressWorld struct {
	t       *testing.T
	dice    *rand.Rand
	region  *fsm.State
	lines   []*movingLine
	holders []map[string]string // by minute: the login, by address
	ledger  []journal.Entry
	late    []command.Accounting
}

type movingLine struct {
	testkit.Subscriber
	login   string
	last    command.Accounting // its SessionID is empty while it is offline
	address string
	changed bool // since its last report
}

const sharedAddresses = 7

func (w *addressWorld) apply(c command.Command) {
	w.region.Apply(c)
	for _, raw := range w.region.TakeEntries() {
		e, err := journal.DecodeEntry(raw.Raw)
		if err != nil {
			w.t.Fatal(err)
		}
		if e.Kind == journal.KindUsage {
			w.ledger = append(w.ledger, e)
		}
	}
}

func (w *addressWorld) freeAddress() string {
	for {
		address := fmt.Sprint("10.1.0.", w.dice.IntN(sharedAddresses))
		if !slices.ContainsFunc(w.lines, func(l *movingLine) bool { return l.address == address }) {
			return address
		}
	}
}

func (w *addressWorld) report(l *movingLine, status command.Status, now int64) {
	c := &l.last
	c.Status, c.Seconds, c.Event, c.FramedIP = status, c.Seconds+now-c.Event, now, l.address
	c.In, c.Out, l.changed = c.In+uint64(c.Seconds), c.Out+9*uint64(c.Seconds), false //nolint:gosec // positive
	w.apply(new(*c))
	if w.dice.IntN(8) == 0 {
		w.late = append(w.late, *c)
	}
}

// playMinute has the lines report and end at a full minute, and begin and change addresses 20 seconds later.
func (w *addressWorld) playMinute(now int64) {
	w.apply(&command.Tick{Clocks: []int64{now * 1e6}})
	for _, l := range w.lines {
		switch {
		case l.address == "":
		case w.dice.IntN(90) == 0:
			w.report(l, command.Stop, now)
			l.address = ""
		case now-l.last.Event >= 600:
			w.report(l, command.Interim, now)
		}
	}
	if len(w.late) > 2 { // a copy of an old request arrives
		w.apply(&w.late[0])
		w.late = w.late[1:]
	}
	holders := map[string]string{}
	for _, l := range w.lines {
		if l.address == "" && w.dice.IntN(10) == 0 {
			l.address = w.freeAddress()
			l.last = command.Accounting{NAS: "bng-1", SessionID: fmt.Sprint(l.login, now), Login: l.login, Event: now + 20,
				Details: command.Details{Present: true, Dated: true}}
			w.report(l, command.Start, now+20)
		} else if l.address != "" && !l.changed && w.dice.IntN(25) == 0 {
			l.address, l.changed = w.freeAddress(), true
		}
		holders[l.address] = l.login
	}
	w.holders = append(w.holders, holders)
}

// settle has the centre ingest a region's whole ledger up to an instant.
func settle(t *testing.T, c *testkit.Centre, region string, until time.Time, entries []journal.Entry) {
	edge := storetest.NewEdge(region)
	edge.Add(storetest.Epoch())
	edge.Add(entries...)
	edge.Add(journal.Entry{Kind: journal.KindWatermark, At: until.Add(time.Hour).UnixMicro(), Quantity: until.Unix()})
	_, refused, err := c.Env.Core.Regions.Ingest(t.Context(), region, edge.Batch(1, uint64(len(edge.Raw))))
	if err != nil || refused != nil {
		t.Fatalf("ingest: %v, %v", err, refused)
	}
}

func lookUp(c *testkit.Centre, address string, at time.Time) (out iplookup.Lookup) {
	c.Get("/v1/ip-lookup?"+url.Values{"ip": {address}, "at": {at.Format(time.RFC3339)}, "reason": {"a case"}}.Encode(), &out)
	return out
}

func TestTheLookupAgreesWithTheTrueHolders(t *testing.T) {
	t.Parallel()
	const minutes = 360
	c := testkit.StartCentre(t)
	start := time.Date(2026, time.March, 10, 20, 0, 0, 0, time.UTC)                 // it runs past midnight, when daily records close
	w := &addressWorld{t: t, dice: rand.New(rand.NewPCG(80, 1)), region: fsm.New()} //nolint:gosec // a test
	w.apply(&command.Configure{Region: "north", Policy: command.DefaultPolicy(), Level: command.Level})
	w.apply(&command.OpenEpoch{Epoch: 1})
	w.apply(&command.SetMode{Mode: command.Connected})
	var rows []feed.Row
	add := func(kind feed.Kind, id string, entity any) {
		body, err := feed.Encode(entity)
		if err != nil {
			t.Fatal(err)
		}
		rows = append(rows, feed.Row{Number: uint64(len(rows) + 1), Kind: kind, ID: id, Version: 1, Body: body})
	}
	plans := []string{"home", "metered"}
	for i, id := range plans {
		o := &tariff.Offering{ID: id, Version: 1, Name: id, Currency: "EUR", Service: "internet", Overrun: tariff.Owed,
			Profile: tariff.Profile{SessionLimit: 1, InterimSeconds: 600}}
		if i == 0 {
			o.Recurring = []tariff.Recurring{{Name: "fee", Every: tariff.Period{Unit: tariff.Month, Count: 1},
				Anchor: tariff.Calendar, Due: tariff.Advance, Proration: tariff.ActualDays, Cancel: tariff.PartCredit}}
		} else {
			o.Usage, o.Reservation = tariff.PerUnit(tariff.Bytes, 0, 1), tariff.Reservation{Quota: 1e6, TTLSeconds: 1800}
		}
		add(feed.KindOffering, feed.OfferingKey(id, 1), o)
	}
	for i, login := range []string{"anna", "boris", "cat", "dan"} {
		l := &movingLine{Subscriber: c.Subscriber(login, login, "north", "50.00"), login: login}
		add(feed.KindSubscription, l.Subscription,
			&feed.Subscription{ID: l.Subscription, Account: l.Account, Login: login, Offering: plans[i%2]})
		w.lines = append(w.lines, l)
	}
	w.apply(&command.Feed{Rows: rows})
	for minute := range int64(minutes) {
		w.playMinute(start.Unix() + 60*minute)
	}
	w.apply(&command.Tick{Clocks: []int64{(start.Unix() + 60*minutes) * 1e6}})
	for _, l := range w.lines {
		if l.address != "" {
			w.report(l, command.Stop, start.Unix()+60*minutes)
		}
	}
	end := start.AddDate(0, 0, 9)
	settle(t, c, "north", end, w.ledger)
	settle(t, c, "south", end, nil)
	testkit.Eventually(t, "the ledgers are projected", func() bool { return lookUp(c, "10.2.0.1", end.Add(-time.Hour)).Complete })

	answers := map[iplookup.Match]int{}
	for minute := 0; minute < minutes; minute += 5 {
		for n := range sharedAddresses {
			address := fmt.Sprint("10.1.0.", n)
			truth := w.holders[minute][address]
			out := lookUp(c, address, start.Add(time.Duration(60*minute+40)*time.Second))
			listed := truth == ""
			for _, h := range out.Holders {
				answers[h.Match]++
				if listed = listed || h.Login == truth; h.Match == iplookup.Confirmed && h.Login != truth {
					t.Errorf("minute %d, %s: %s is confirmed, but the holder was %q", minute, address, h.Login, truth)
				}
			}
			if !listed || !out.Complete {
				t.Errorf("minute %d, %s: %+v, but the holder was %q", minute, address, out, truth)
			}
		}
	}
	if answers[iplookup.Probable] < 20 || answers[iplookup.Confirmed] < answers[iplookup.Probable] {
		t.Errorf("the answers are %v", answers)
	}
}
