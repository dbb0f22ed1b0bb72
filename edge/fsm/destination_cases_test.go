package fsm

import (
	"testing"
	"time"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// family is an offering's prices by destination.
type family struct {
	windows []tariff.Window
	rates   []tariff.Rate
	zones   []tariff.Destination
}

// The families of internal/pure/charging's rating cases that go by destination: the same
// prices, on weekdays that the region's clock comes to.
func destinationFamilies() map[string]family {
	week := tariff.Weekdays()[:5]
	flat := func(amount money.Amount, per int64) tariff.Price { return tariff.Price{Amount: amount, Per: per} }
	minute := func(zone, window string, fee, first, more money.Amount) tariff.Rate {
		return tariff.Rate{Zone: zone, Window: window, Fee: fee, Mode: tariff.Graduated,
			Tiers: []tariff.Tier{{UpTo: 60, Price: flat(first, 60), Step: 60}, {Price: flat(more, 60), Step: 1}}}
	}
	home := []tariff.Destination{{Zone: "home", Prefixes: []string{"0256", "0257", "0723", "+49"}}}
	return map[string]family{
		"evening": {[]tariff.Window{{Name: "day", Days: week, To: 18 * 3600}},
			[]tariff.Rate{{Zone: "home", Window: "day", Fee: eur, Price: flat(eur, 1), Next: 1}, {Zone: "home", Price: flat(eur/2, 1), Next: 1}}, home},
		"step60then1": {nil, []tariff.Rate{{Zone: "home", Price: flat(eur, 1), First: 60, Next: 1}}, home},
		"default10c":  {nil, []tariff.Rate{{Zone: "home", Price: flat(eur/10, 60), Next: 1}}, []tariff.Destination{{Zone: "home", Prefixes: []string{"49", "41", "43"}}}},
		"dy":          {nil, []tariff.Rate{{Zone: "home", Fee: 150_000, Price: flat(50_000, 60), Next: 1}}, home},
		"peak": {[]tariff.Window{{Name: "peak", Days: week, From: 8 * 3600, To: 19 * 3600}},
			[]tariff.Rate{minute("a", "peak", 400_000, 200_000, 100_000), minute("a", "", 200_000, 100_000, 50_000),
				minute("b", "peak", 800_000, 400_000, 200_000), minute("b", "", 200_000, 100_000, 50_000)},
			[]tariff.Destination{{Zone: "a", Prefixes: []string{"1002"}}, {Zone: "b", Prefixes: []string{"1003", "10"}}}},
	}
}

// The rating cases by destination come to the same sum by the core alone and by a region
// that is fed the table and the offering and hears of the call by start, report and
// stop. Sums are those of internal/pure/charging's cases, in millionths and rounded down.
func TestDestinationCasesAtTheEdge(t *testing.T) {
	t.Parallel()
	families := destinationFamilies()
	for _, c := range []struct {
		id, family, called, start string
		seconds                   int64
		want                      money.Amount
	}{
		{"R001", "evening", "0256", "2027-01-21T17:30:00Z", 3600, 2701 * eur},
		{"R004", "evening", "0256308200", "2027-01-21T17:30:00Z", 3600, 2701 * eur},
		{"R008", "evening", "0257308200", "2027-01-19T23:50:00Z", 2400, 2100 * eur},
		{"R010", "evening", "0723045326", "2027-01-20T22:50:00Z", 3621, 1810_500_000},
		{"R011", "evening", "0723", "2027-01-20T22:50:00Z", 110, 55 * eur},
		{"R013", "step60then1", "0256", "2027-01-18T14:50:00Z", 132, 132 * eur},
		{"half of a first minute", "step60then1", "+4930", "2027-01-18T14:50:00Z", 30, 60 * eur},
		{"R014", "default10c", "49", "2027-01-21T17:30:00Z", 180, 300_000},
		{"R022", "dy", "0723123113", "2027-01-18T13:29:27Z", 24, 170_000},
		{"R076", "peak", "1002", "2027-01-18T13:00:00Z", 20, 600_000},
		{"R077", "peak", "1002", "2027-01-18T13:00:00Z", 85, 641_666},
		{"R079", "peak", "1003", "2027-01-18T13:00:00Z", 70, 1_233_333},
		{"R080", "peak", "1003", "2027-01-18T13:00:00Z", 130, 1_433_333},
		{"R082", "peak", "1004", "2027-01-20T18:31:05Z", 90, 1_300_000},
		{"R086", "peak", "1004", "2027-01-20T19:00:00Z", 90, 325_000},
		{"R089", "peak", "1004", "2027-01-20T18:58:30Z", 180, 1_375_000},
		{"R091", "peak", "1002", "2027-01-20T07:58:00Z", 240, 550_000},
		{"R092", "peak", "1002", "2027-01-22T23:59:00Z", 120, 350_000},
		{"R095", "peak", "1002", "2027-01-20T10:00:00Z", 61, 601_666},
	} {
		at, err := time.Parse(time.RFC3339, c.start)
		if err != nil {
			t.Fatal(err)
		}
		f := families[c.family]
		table := &tariff.Table{ID: "world", Version: 1, Destinations: f.zones}
		o := voice()
		o.Windows = f.windows
		u := &o.Usage[0]
		u.Destinations, u.Rates = nil, f.rates
		u.Table, u.TableVersion, u.TableHash = table.ID, table.Version, table.Content()
		if err := o.Publishable(); err != nil {
			t.Fatalf("%s: %v", c.id, err)
		}
		if core := coreSum(t, o, table, c.called, at.Unix(), c.seconds); core != c.want {
			t.Errorf("%s: the core comes to %s, want %s", c.id, core, c.want)
		}
		r := newRegion(t, 10_000*eur, perMinute())
		r.feed(feed.KindTable, "world@1", table)
		r.feed(feed.KindOffering, "voice@1", o)
		r.feed(feed.KindOrder, "o", &feed.Order{ID: "o", Subscription: "sub", Action: feed.ActionChange, Offering: "voice"})
		r.tick(at.Unix() - r.now)
		r.call(command.Start, c.id, c.called, r.now, 0)
		r.tick(c.seconds / 2)
		r.call(command.Interim, c.id, c.called, at.Unix(), c.seconds/2)
		r.reloaded()
		r.tick(c.seconds - c.seconds/2)
		r.call(command.Stop, c.id, c.called, at.Unix(), c.seconds)
		r.ok(&command.CutAll{Limit: 10})
		if got := r.sum(journal.KindCharge) - r.sum(journal.KindRefund); got != c.want {
			t.Errorf("%s: the edge charges %s, want %s", c.id, got, c.want)
		}
		if got := r.available(); got != 10_000*eur-c.want {
			t.Errorf("%s: %s are left of 10000.00, want %s", c.id, got, 10_000*eur-c.want)
		}
	}
}

// coreSum rates a whole call at once.
func coreSum(t *testing.T, o *tariff.Offering, table *tariff.Table, called string, start, seconds int64) money.Amount {
	t.Helper()
	prefixes, err := rating.NewTable(table)
	if err != nil {
		t.Fatal(err)
	}
	plan, err := rating.Compile(o, rating.Env{Tables: map[string]*rating.Prefixes{o.Usage[0].TableKey(): prefixes}})
	if err != nil {
		t.Fatal(err)
	}
	zone, ok := plan.Zone(0, called)
	if !ok {
		t.Fatalf("%s is in no zone", called)
	}
	_, tally, err := plan.Rate(nil, rating.Context{Zone: zone, Start: start}, rating.Tally{}, rating.Use{Quantity: seconds, From: start, To: start + seconds})
	if err != nil {
		t.Fatal(err)
	}
	return tally.Charged
}
