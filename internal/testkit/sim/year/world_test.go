package year

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/testkit"
	"meridian/internal/pure/money"
)

const cent = money.Amount(money.Micro / 100)

// catalog has the offerings whose prices never change.
const catalog = `
id: flat
name: Flat
currency: EUR
service: internet
recurring: [{name: line, price: 25.00, every: month, anchor: calendar, tax: STD}]
profile: {session_limit: 1, interim: 60s}
overrun: owed
---
id: fibre
name: Fibre
currency: EUR
service: internet
one_time: [{name: setup, price: 9.99, tax: STD}]
recurring: [{name: line, price: 19.99, every: month, anchor: calendar, proration: actual-days, cancel: unused, tax: STD}]
promotions: [{id: start, name: Start, kind: discount, percent: 15%, periods: 3, applies: [line]}]
profile: {session_limit: 1, interim: 60s}
overrun: owed
---
id: arrears
name: Pay later
currency: EUR
service: internet
zone: Europe/Berlin
recurring: [{name: rent, price: 17.35, every: month, anchor: calendar, due: arrears, proration: actual-days, tax: LOW}]
usage: [{name: data, unit: bytes, tax: STD, rates: [{price: 0.137 per GB}]}]
profile: {session_limit: 1, interim: 60s}
reservation: {quota: 3GB, ttl: 3600s}
overrun: owed
---
id: bundle
name: Bundle
currency: EUR
service: internet
recurring: [{name: line, price: 12.50, every: 30 days, proration: actual-days, cancel: unused, tax: STD}]
usage: [{name: data, unit: bytes, tax: STD, rates: [{price: 0.99 per GB}]}]
allowances: [{name: included, unit: money, amount: "3.00", priority: -1, every: 30 days}]
profile: {session_limit: 1, interim: 60s}
reservation: {quota: 3GB, ttl: 3600s}
overrun: absorbed
---
`

// metered has the offerings that are re-rated. PAYG and BUSINESS stand for their prices.
const metered = `
id: payg
name: By volume
currency: EUR
service: internet
usage: [{name: data, unit: bytes, tax: STD, rates: [{price: PAYG per GB}]}]
promotions: [{id: top-up, name: Top-up bonus, kind: top-up, bonus: [{from: "10.00", percent: 7%}]}]
profile: {session_limit: 1, interim: 60s}
reservation: {quota: 3GB, ttl: 3600s}
overrun: owed
offline_allowance: "2.00"
---
id: business
name: Business
currency: EUR
service: internet
recurring: [{name: rent, price: 49.90, every: month, anchor: calendar, proration: actual-days, cancel: unused, tax: LOW}]
usage: [{name: data, unit: bytes, tax: STD, rates: [{price: BUSINESS per GB}]}]
profile: {session_limit: 1, interim: 60s}
reservation: {quota: 3GB, ttl: 3600s}
overrun: owed
`

func meteredAt(payg, business string) string {
	return strings.NewReplacer("PAYG", payg, "BUSINESS", business).Replace(metered)
}

type fields = map[string]any

type world struct {
	*testkit.Centre
	t        *testing.T
	rng      *rand.Rand
	clock    atomic.Int64               // Unix microseconds
	onCommit atomic.Pointer[commitHook] // nil but while a run is being killed
	regions  []*region
	accounts []*account
	byID     map[string]*account
	payments []*payment
	cash     money.Amount   // received less returned
	badDebt  money.Amount   // written off
	seen     map[string]int // how often each thing has happened
}

type commitHook func(op string) error

func newWorld(t *testing.T, start time.Time) *world {
	t.Helper()
	w := &world{t: t, rng: rand.New(rand.NewPCG(*seed, 21)), byID: map[string]*account{}, seen: map[string]int{}} //nolint:gosec // it must repeat
	w.clock.Store(start.UnixMicro())
	w.Centre = testkit.StartCentre(t, func(cfg *central.Config) {
		cfg.OfficeClock, cfg.CoreClock, cfg.Feed.Lead = w.now, w.now, 1<<30
		cfg.Database.BeforeCommit = func(op string, _ int) error {
			if hook := w.onCommit.Load(); hook != nil {
				return (*hook)(op)
			}
			return nil
		}
	})
	w.Post("/v1/taxes", `{"code":"STD","percent":"20%"}`, nil)
	w.Post("/v1/taxes", `{"code":"LOW","percent":"9.975%"}`, nil)
	w.Post("/v1/offerings", catalog+meteredAt("1.37", "0.419"), nil)
	w.Post("/v1/billing/tax/net-prices", `{"offering":"business","net":true}`, nil)
	w.Post("/v1/entities", `{"id":"southern","name":"Southern Lines","regions":["south"]}`, nil)
	for i, name := range []string{"north", "south"} {
		w.Post("/v1/nas", fields{
			"id": "nas-" + name, "region": name, "address": fmt.Sprintf("127.0.2.%d", i+1), "vendor": "generic",
			"secret": "the secret of this NAS",
		}, nil)
		w.regions = append(w.regions, newRegion(w, name))
	}
	return w
}

// now moves by a microsecond at each reading, so that instants order what happened.
func (w *world) now() time.Time { return time.UnixMicro(w.clock.Add(1)).UTC() }

func (w *world) advance(to time.Time) {
	w.clock.Store(to.UnixMicro())
	for _, r := range w.regions {
		r.tick()
	}
}

func (w *world) wait(d time.Duration) { w.advance(w.now().Truncate(time.Second).Add(d)) }

func (w *world) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatalf("%s: %v", w.now().Format(time.DateTime), err)
	}
}

func (w *world) errorf(format string, args ...any) {
	w.t.Helper()
	w.t.Errorf("%s: %s", w.now().Format(time.DateTime), fmt.Sprintf(format, args...))
}

func (w *world) amount(text string) money.Amount {
	w.t.Helper()
	a, err := money.Parse(text)
	w.must(err)
	return a
}

func pick[T any](w *world, list []T) T { return list[w.rng.IntN(len(list))] }

// upTo returns whole cents, from one to most.
func (w *world) upTo(most money.Amount) money.Amount {
	return cent * money.Amount(1+w.rng.Int64N(max(int64(most/cent), 1)))
}

// try posts a request that the account's state may rule out, and counts it if it succeeds.
func (w *world) try(what, path string, body fields, out any) bool {
	w.t.Helper()
	got := w.Do(http.MethodPost, path, "", body)
	if got.Status == http.StatusConflict || strings.Contains(got.Body, "credit cannot be transferred") {
		return false
	}
	if got.Status != http.StatusOK && got.Status != http.StatusCreated {
		w.t.Fatalf("%s %v: status %d: %s", path, body, got.Status, got.Body)
	}
	if w.seen[what]++; out != nil {
		w.must(json.Unmarshal([]byte(got.Body), out))
	}
	return true
}

func read[T any](w *world, fn func(context.Context, store.Tx) (T, error)) T {
	w.t.Helper()
	out, err := store.Read(w.t.Context(), w.Env.DB, "test", fn)
	w.must(err)
	return out
}

func rows[T any](w *world, sql string, args ...any) []T {
	w.t.Helper()
	return read(w, func(ctx context.Context, tx store.Tx) ([]T, error) { return db.Rows[T](ctx, tx, "test", sql, args...) })
}

func (w *world) number(sql string, args ...any) int64 {
	w.t.Helper()
	return read(w, func(ctx context.Context, tx store.Tx) (int64, error) {
		return db.Value[int64](ctx, tx, "test", sql, args...)
	})
}

// exchange runs the connected regions' links until neither side has anything to say.
func (w *world) exchange() {
	for fed := true; fed; {
		for _, r := range w.regions {
			if r.offline.IsZero() {
				r.send()
			}
		}
		for n := 1; n > 0; {
			var err error
			n, err = w.Server.Services().Sequencer.Step(w.t.Context())
			w.must(err)
		}
		fed = false
		for _, r := range w.regions {
			fed = r.offline.IsZero() && r.receive() || fed
		}
		if fed {
			w.wait(time.Second)
		}
	}
}

// settle waits until the projections are current and no job is due, and the regions have heard what the jobs did.
func (w *world) settle() {
	w.t.Helper()
	for before := -1; before != w.progress(); w.exchange() {
		before = w.progress()
		testkit.Eventually(w.t, "the projections and jobs catch up", func() bool {
			work := rows[struct {
				Waiting int64
				NextJob *time.Time
			}](w, `SELECT (SELECT count(*) FROM epochs AS e WHERE e.seq > coalesce((SELECT c.seq FROM projection_cursors AS c WHERE c.region = e.region), 0))
				+ (SELECT count(*) FROM corrections WHERE projected < coalesce((SELECT max(generation) FROM projection_state), 1))
				+ (SELECT count(*) FROM jobs WHERE finished_at IS NULL AND state = 'running') AS waiting,
				(SELECT min(run_at) FROM jobs WHERE finished_at IS NULL) AS next_job`)[0]
			return work.Waiting == 0 && (work.NextJob == nil || work.NextJob.After(w.now()))
		})
	}
}

// progress counts the entries that the centre has taken.
func (w *world) progress() (n int) {
	for _, r := range w.regions {
		n += len(r.entries[:r.state.Acked])
	}
	return n
}
