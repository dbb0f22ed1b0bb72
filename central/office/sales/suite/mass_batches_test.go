package suite_test

import (
	"cmp"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/office/sales/mass"
	"meridian/central/office/sales/mass/retire"
	"meridian/central/office/testkit"
	"meridian/internal/pure/journal"
)

// jobGate keeps a centre from starting jobs while it is closed.
type jobGate struct{ closed atomic.Bool }

func (g *jobGate) install(cfg *central.Config) {
	cfg.Database.BeforeCommit = func(op string, _ int) error {
		if op == "jobs.claim" && g.closed.Load() {
			return errors.New("the test holds the jobs")
		}
		return nil
	}
}

// crowd adds subscribers of the plan home, each with a deposit of 90.
func (w massWorld) crowd(size int) {
	for i := range size {
		w.Sell(testkit.Sale{Login: fmt.Sprint("line", i), Deposit: "90"})
	}
	w.Post(mass.Route+"/settings", body{"approval_above": mass.MaxRows}, nil)
}

func massReady(m mass.MassChange) bool { return m.State == mass.Ready }

func TestALargeSelectionIsStoredInFewRows(t *testing.T) {
	t.Parallel()
	var jobs jobGate
	w := massWorld{testkit.Start(t, jobs.install)}
	w.flatSubscriberOn("anna", "home")
	w.flatSubscriberOn("omar", "home")
	file := "customer\nanna\n" + strings.Repeat("nobody\n", 5999) + "omar\n"
	jobs.closed.Store(true)
	var m mass.MassChange
	w.Post(mass.Route, body{"action": "tag", "tag": "x", "reason": "x",
		"file": base64.StdEncoding.EncodeToString([]byte(file))}, &m)
	w.Want("13", w.Number(`SELECT count(*) FROM mass_keys`))
	w.Refused(http.StatusConflict, http.MethodPost, mass.Route+"/"+m.ID+"/start", body{})
	jobs.closed.Store(false)
	w.Want("map[ready:2 skipped:5999]", awaitMass(t, w.Client, m.ID, massReady).Rows)
	w.Want("0 3 6001", w.Number(`SELECT count(*) FROM mass_keys`),
		w.Number(`SELECT min(line) FROM mass_rows WHERE line > 0`), w.Number(`SELECT max(line) FROM mass_rows`))

	// A server of 0.4.0 stores a row for each key, and enqueues another kind of job.
	jobs.closed.Store(true)
	w.Post(mass.Route, body{"action": "tag", "tag": "x", "reason": "x", "list": "customers", "ids": []string{"anna"}}, &m)
	w.Exec(`DELETE FROM mass_keys`)
	w.Exec(`INSERT INTO mass_keys (mass_change, line, kind, value, target)
		VALUES ($1, 1, 'customers', 'anna', ''), ($1, 900, 'customers', 'omar', '')`, m.ID)
	w.Exec(`UPDATE jobs SET kind = 'mass.preview' WHERE id = $1`, m.Job)
	jobs.closed.Store(false)
	w.Want("map[ready:2]", awaitMass(t, w.Client, m.ID, massReady).Rows)
}

func TestWavesThatAreNotFilledYetKeepTheirServices(t *testing.T) {
	t.Parallel()
	var jobs jobGate
	w := massWorld{testkit.Start(t, jobs.install)}
	w.publishFlat("near", "21", "")
	w.crowd(9)
	terms := body{"plans": []string{"home"}, "targets": []string{"near"}}
	path := retire.Route + "/" + forecastPlans(t, w.Client, terms).ID
	jobs.closed.Store(true)
	var first, second, discarded mass.MassChange
	w.Post(path+"/waves", body{"services": 4}, &first)
	w.Post(path+"/waves", body{"services": 3}, &second)
	w.Post(path+"/waves", body{}, &discarded)
	w.Refused(http.StatusConflict, http.MethodPost, path+"/waves", body{})
	w.Want("0", w.Number(`SELECT count(*) FROM mass_rows`))
	w.Post(mass.Route+"/"+discarded.ID+"/cancel", body{}, nil)
	w.Exec(`UPDATE jobs SET run_at = $2 WHERE id = $1`, second.Job, w.Now().Add(time.Hour))
	w.Post(path, terms, nil)

	jobs.closed.Store(false)
	var f retire.ForecastReport
	w.Await("the new forecast", func() bool {
		w.Get(path, &f)
		return f.Ready
	})
	w.Want("map[in_wave:7 planned:2]", f.States)
	w.Pass(2 * time.Hour)
	w.Want("map[ready:4] map[ready:3]", awaitMass(t, w.Client, first.ID, massReady).Rows,
		awaitMass(t, w.Client, second.ID, massReady).Rows)
	w.Await("the selections are deleted", func() bool { return w.Number(`SELECT count(*) FROM mass_keys`) == 0 })
}

func TestAWithdrawalStopsEveryOrderBeforeItsJobReachesIt(t *testing.T) {
	t.Parallel()
	var jobs jobGate
	w := massWorld{testkit.Start(t, jobs.install)}
	w.publishFlat("near", "20", "")
	w.crowd(3)
	day := w.Now().AddDate(0, 0, 3).Format(time.DateOnly)
	m := w.preview(body{"action": "change_plan", "offering": "near", "list": "subscriptions", "all": true, "when": day})
	w.Want("map[scheduled:3]", w.run(m, massPlaced).Rows)
	own := w.Subscriber("Own", "own", "north", "90")
	w.Post("/v1/service-changes", body{"process": "plan_change", "subscription": own.Subscription, "offering": "near",
		"date": day}, nil)

	jobs.closed.Store(true)
	w.Post(mass.Route+"/"+m.ID+"/cancel", body{}, nil)
	w.Pass(4 * 24 * time.Hour)
	const sent = `SELECT subscription FROM orders WHERE action = 'change_offering'`
	w.Await("the later order of the customer", func() bool { return len(w.Texts(sent)) > 0 })
	jobs.closed.Store(false)
	m = awaitMass(t, w.Client, m.ID, func(m mass.MassChange) bool { return m.State == mass.Cancelled })
	w.Want("map[cancelled:3] ["+own.Subscription+"]", m.Rows, w.Texts(sent))
}

// twoMonths lets each service begin on 1 March, pay two fees, and have ten sessions in March.
func (w massWorld) twoMonths() {
	march := nextMarch()
	w.Exec(`UPDATE subscriptions SET created_at = $1`, march.UnixMicro()) // the core has the real clock
	w.SetClock(march.AddDate(0, 1, 9))
	var entries []journal.Entry
	for _, text := range w.Texts(`SELECT id || ' ' || account FROM subscriptions ORDER BY id`) {
		service, account, _ := strings.Cut(text, " ")
		fee := func(from time.Time) journal.Entry {
			return journal.Entry{Kind: journal.KindRecurring, At: from.Add(time.Minute).UnixMicro(), Account: account,
				Subscription: service, Bucket: account + "/cash", Unit: "EUR", Amount: testkit.Micro("20"),
				Quantity: from.AddDate(0, 1, 0).Unix() - from.Unix(), Offering: "home", Version: 1,
				Ref: fmt.Sprintf("%s/monthly fee/%d", service, from.Unix())}
		}
		entries = append(entries, fee(march))
		for day := range 10 {
			const bytes, seconds = 300_000_000, 600
			start := march.AddDate(0, 0, 15+day).Unix()
			entries = append(entries, journal.Entry{Kind: journal.KindUsage, At: (start + seconds) * 1e6, Cut: 1,
				Account: account, Subscription: service, Session: journal.SessionKey{NAS: "bng", ID: service, Start: start},
				Usage: &journal.UsageRecord{Number: 1, From: start, To: start + seconds, Seconds: seconds, OutOctets: bytes,
					CumulativeOut: bytes, CumulativeSeconds: seconds, Service: "internet", TerminateCause: 1,
					Offering: "home", OfferingVersion: 1}})
		}
		entries = append(entries, fee(march.AddDate(0, 1, 0)))
	}
	slices.SortStableFunc(entries, func(a, b journal.Entry) int { return cmp.Compare(a.At, b.At) })
	w.Settle("north", entries...)
}

func nextMarch() time.Time {
	return time.Date(time.Now().Year()+1, time.March, 1, 0, 0, 0, 0, time.UTC)
}
