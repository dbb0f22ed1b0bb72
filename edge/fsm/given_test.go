package fsm

import (
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/region/pool"
)

// datedReport is a request of the session "s", which began at start by its NAS's clock.
func datedReport(status command.Status, start, event int64) *command.Accounting {
	return &command.Accounting{NAS: "nas", SessionID: "s", Login: "u", Status: status, Event: event, Seconds: event - start,
		Details: command.Details{Present: true, Dated: true, HasDelay: true}}
}

func (r *region) lastRemarks() journal.Remarks {
	records := r.usageEntries()
	return records[len(records)-1].Remarks()
}

func TestRecordsHaveTheErrorOfTheClock(t *testing.T) {
	for _, c := range []struct {
		name  string
		login bool
		ahead []int64 // the date of each request minus its arrival; they arrive ten minutes apart
		want  journal.Clock
	}{
		{"right", true, []int64{0, 20, -20}, journal.Clock{}},
		{"fast", false, []int64{240, 241, 239}, journal.Clock{Least: 240, Most: 240}},
		{"fast, with a late Stop", true, []int64{240, 240, 100}, journal.Clock{Least: 240, Most: 240, Late: 140}},
		{"slow after a login", true, []int64{-240, -240}, journal.Clock{Least: -240, Most: -240}},
		{"slow twice", false, []int64{-240, -241}, journal.Clock{Least: -241, Most: -241}},
		{"slow or late", false, []int64{-240, -100}, journal.Clock{Least: -100, Unknown: true}},
		{"a late Start", false, []int64{-240, 0}, journal.Clock{}},
		{"a late Interim-Update", true, []int64{0, -240, 0}, journal.Clock{}},
		{"set forward", true, []int64{0, 240, 240}, journal.Clock{Most: 240}},
		{"set back", true, []int64{0, -240, -240}, journal.Clock{Least: -240}},
		{"so far off that the session is redated", true, []int64{3600, 3600}, journal.Clock{}},
	} {
		r := newRegion(t, 10*eur, perGigabyte())
		if c.login {
			r.login("s")
		}
		start := r.now + c.ahead[0]
		r.ok(datedReport(command.Start, start, start))
		for i, ahead := range c.ahead[1:] {
			r.tick(600)
			report := datedReport(command.Interim, start, r.now+ahead)
			if i == len(c.ahead)-2 {
				report.Status = command.Stop
			}
			r.ok(report)
			r.reloaded()
		}
		r.want(c.name, r.lastRemarks().Clock, c.want)
	}
}

func TestNATEventsAreDatedByTheTrueTime(t *testing.T) {
	for _, c := range []struct {
		name        string
		ahead, late int64
	}{
		{"right", 0, 0}, {"right and late", 0, 200}, {"fast", 240, 0}, {"fast and late", 240, 100},
		{"slow", -240, 0}, {"an hour slow and late", -3600, 100},
	} {
		r := newRegion(t, 10*eur, perGigabyte())
		r.login("s")
		start := r.now + c.ahead
		r.ok(datedReport(command.Start, start, start))
		r.tick(600)
		happened := r.now - c.late
		r.ok(datedReport(command.Stop, start, happened+c.ahead))
		r.ok(&command.PortBlocks{Blocks: journal.PortBlocks{NAS: "nas", Events: []journal.BlockEvent{{At: happened + c.ahead,
			Op: journal.BlockReleased, Public: "203.0.113.5", Private: "100.64.0.7", First: 2048, Last: 2559, SessionID: "s"}}}})
		blocks, err := r.entries[len(r.entries)-1].PortBlocks()
		if err != nil {
			t.Fatal(err)
		}
		r.want(c.name, blocks.Events[0].At, happened)
	}
}

func TestRecordsHaveWhatTheAcceptGave(t *testing.T) {
	const route, delegated = "203.0.113.32/29", "2001:db8:100::/56"
	for _, c := range []struct {
		name                    string
		address, prefix, routes string // that the NAS reports
		want                    []string
	}{
		{"nothing is reported", "", "", "", []string{route, "10.0.0.1/32", delegated}},
		{"only the address", "10.0.0.1", "", "", []string{route, delegated}},
		{"the NAS chooses its own", "192.0.2.9", "2001:db8:999::/56", "", []string{route}},
		{"a further route", "10.0.0.1", delegated, "198.51.100.0/24", []string{route, "198.51.100.0/24"}},
	} {
		r := newRegion(t, 10*eur, perGigabyte())
		r.setPool("main", pool.Pool{IPv4: []string{"10.0.0.1-10.0.0.9"}, Delegated: "2001:db8:100::/40"})
		r.putSetting(kindSubscription, "sub", `{"attributes":["Framed-Route += \"`+route+`\""]}`)
		r.login("s")
		start := r.now
		for _, status := range []command.Status{command.Start, command.Stop} {
			report := datedReport(status, start, r.now)
			report.FramedIP, report.Details.DelegatedPrefix, report.Details.Routes = c.address, c.prefix, c.routes
			r.ok(report)
			r.reloaded()
			r.tick(60)
		}
		remarks := r.lastRemarks()
		r.want(c.name, remarks.Networks(), c.want)
		r.want(c.name+": a change of address", remarks.Readdressed, false)
	}
}
