//meridian:norace

package preview

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
	"testing"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/accounts"
	"meridian/central/core/payments"
	"meridian/central/database/db"
	"meridian/central/database/storetest"
	"meridian/central/office/customers/offerings"
	"meridian/central/office/testkit"
	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

func TestMain(m *testing.M) { testkit.Main(m, nil) }

const common = `currency: EUR, valid_from: "2020-01-01T00:00:00Z", service: internet, profile: {session_limit: 1, interim: 60s},
   reservation: {quota: 10MB, ttl: 600s}, overrun: owed`

const plans = `
- {id: calendar, name: Calendar, ` + common + `,
   one_time: [{name: setup, price: 5}],
   recurring: [{name: fee, price: 20, every: month, anchor: calendar, proration: actual-days}],
   usage: [{name: data, unit: bytes, rates: [{price: 2 per GB}]}],
   allowances: [{name: included, unit: bytes, amount: 5GB, every: month, anchor: calendar}],
   promotions: [{id: half, name: Half, kind: discount, percent: 50%, periods: 2, applies: [fee]}]}
- {id: rolling, name: Rolling, ` + common + `,
   recurring: [{name: fee, price: 15, every: 30 days}],
   usage: [{name: data, unit: bytes, rates: [{price: 1 per GB}]}],
   allowances: [{name: included, unit: bytes, amount: 6GB, every: 30 days}]}
- {id: pool, name: Pool, ` + common + `,
   usage: [{name: data, unit: bytes, rates: [{price: 3 per GB}]}],
   allowances: [{name: shared, unit: bytes, amount: 8GB, every: month, anchor: calendar, shared: {pool: family}}]}
- {id: flat, name: Flat, ` + common + `, recurring: [{name: fee, price: 30, every: month}]}
`

// line is a subscription, and what happened on it last month.
type line struct {
	id, account, plan string
	joins             int // days after the start of last month
	deposit           money.Amount
	idle              bool

	bytes   int64
	charged money.Amount
}

// region runs the edge's state machine on the centre's feed.
type region struct {
	t      *testing.T
	c      *testkit.Centre
	state  *fsm.State
	ledger *storetest.Edge
	fed    uint64
}

func (r *region) must(_ any, err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r *region) do(c command.Command) {
	r.t.Helper()
	if res := r.state.Apply(c); res.Code != command.OK {
		r.t.Fatalf("%T: code %d, %s", c, res.Code, res.Reason)
	}
}

func (r *region) tick(at time.Time) { r.do(&command.Tick{Clocks: []int64{at.UnixMicro()}}) }

// feed applies the centre's rows up to one that has this text in its id.
func (r *region) feed(id string) {
	testkit.Eventually(r.t, "the feed has "+id, func() (found bool) {
		rows, err := r.c.Server.Services().Sequencer.Rows(r.t.Context(), "north", r.fed, 1000)
		r.must(nil, err)
		for _, row := range rows {
			r.fed, found = row.Number, found || strings.Contains(row.ID, id)
		}
		if len(rows) > 0 {
			r.do(&command.Feed{Rows: rows})
		}
		return found
	})
}

func (r *region) join(l *line, at time.Time) {
	ctx, core := r.t.Context(), r.c.Env.Core
	if l.account == l.id {
		r.must(core.Accounts.OpenAccount(ctx, accounts.NewAccount{ID: l.id, Customer: "c", Currency: "EUR"}))
		r.must(core.Payments.Deposit(ctx, payments.Deposit{Key: l.id, Account: l.id, Amount: l.deposit * money.Micro, Currency: "EUR", Method: "bank"}))
	}
	r.must(core.Accounts.Subscribe(ctx, accounts.NewSubscription{
		ID: l.id, Account: l.account, Home: "north", Login: l.id, Password: "password", Offering: l.plan,
	}))
	r.must(store.Run(ctx, r.c.Env.DB, "backdate", func(ctx context.Context, tx store.Tx) (int64, error) {
		return db.Exec(ctx, tx, "backdate", `UPDATE subscriptions SET created_at = $2 WHERE id = $1`, l.id, at.UnixMicro())
	}))
	r.feed(l.id)
}

// live runs the lines until the end of last month, each with one session a day, and sends the ledger to the centre.
func live(t *testing.T, c *testkit.Centre, lines []*line) {
	now := time.Now().UTC()
	until := time.Date(now.Year(), now.Month(), 1, 0, 0, 0, 0, time.UTC)
	from, rng := until.AddDate(0, -1, 0), rand.New(rand.NewPCG(1, 2))
	r := &region{t: t, c: c, state: fsm.New(), ledger: storetest.NewEdge("north")}
	r.must(c.Env.Core.Accounts.CreateCustomer(t.Context(), accounts.NewCustomer{ID: "c", Kind: accounts.Individual, Name: "Secret Name"}))
	r.do(&command.Configure{Region: "north", Policy: command.DefaultPolicy(), Level: command.Level})
	r.do(&command.OpenEpoch{Epoch: 1})
	r.do(&command.SetMode{Mode: command.Connected})
	byID := map[string]*line{}
	for day := -70; from.AddDate(0, 0, day).Before(until); day++ {
		for hour := range 24 {
			at := from.AddDate(0, 0, day).Add(time.Duration(hour) * time.Hour)
			r.tick(at)
			for _, l := range lines {
				if hour == 9 && l.joins == day {
					r.join(l, at)
					byID[l.id] = l
				}
				if hour == 18 && l.joins <= day && !l.idle {
					bytes := rng.Int64N(600) * 1_000_000
					r.do(&command.Accounting{
						NAS: "nas", SessionID: fmt.Sprint(l.id, day), Login: l.id, Status: command.Stop,
						Event: at.Unix(), Seconds: 600, Out: uint64(bytes), Giga: true,
					})
					if day >= 0 {
						l.bytes += bytes
					}
				}
			}
		}
		for _, raw := range r.state.TakeEntries() {
			r.ledger.AddRaw(raw.Raw)
			e, err := journal.DecodeEntry(raw.Raw)
			r.must(nil, err)
			if paid := e.Kind == journal.KindCharge || e.Kind == journal.KindRecurring || e.Kind == journal.KindOneTime; paid && e.Unit == "EUR" && day >= 0 {
				byID[e.Subscription].charged += money.Amount(e.Amount)
			}
		}
		r.do(&command.Acked{Epoch: 1, Seq: r.state.Seq, Hash: r.state.Head})
	}
	for first, last := uint64(1), uint64(len(r.ledger.Raw)); first <= last; first += 1000 {
		if _, refused, err := c.Env.Core.Regions.Ingest(t.Context(), "north", r.ledger.Batch(first, min(first+999, last))); err != nil || refused != nil {
			t.Fatalf("batch from %d: %v %v", first, refused, err)
		}
	}
}

//meridian:deep
func TestPreviewOnARegionsLedger(t *testing.T) {
	c := testkit.StartCentre(t)
	c.Post("/v1/offerings", plans, nil)
	var lines []*line
	for _, plan := range []string{"calendar", "rolling", "flat"} {
		for i, joins := range []int{-70, -41, -12, 9} {
			id := fmt.Sprintf("line-%s-%d", plan, i)
			lines = append(lines, &line{id: id, account: id, plan: plan, joins: joins, deposit: 500, idle: i == 1 && plan == "calendar"})
		}
	}
	for _, family := range []string{"line-a", "line-b"} {
		lines = append(lines, &line{id: family, account: family, plan: "pool", joins: -50, deposit: 500},
			&line{id: family + "-child", account: family, plan: "pool", joins: -20})
	}
	debtor := &line{id: "line-debtor", account: "line-debtor", plan: "rolling", joins: -70, deposit: 16, idle: true}
	live(t, c, append(lines[:len(lines):len(lines)], debtor))
	mona := c.User("mona", access.Marketer)
	preview := func(user testkit.User, in offerings.PreviewRequest) (out offerings.Preview) {
		user.Post("/v1/catalog/preview", in, &out)
		return out
	}
	unchanged := func(plan string) offerings.PreviewRequest {
		var published offerings.Published
		mona.Get("/v1/offerings/"+plan, &published)
		return offerings.PreviewRequest{Plan: plan, Content: offerings.Content{YAML: published.YAML, BasedOn: plan, NewVersion: true}}
	}

	for _, plan := range []string{"calendar", "rolling", "pool", "flat"} {
		// The draft has no fee and costs 4.00 for each GB, which is 4 000 millionths for each MB.
		var charged, byVolume money.Amount
		more := 0
		for _, l := range lines {
			if cost := money.Amount(l.bytes / 1_000_000 * 4000); l.plan == plan {
				if charged, byVolume = charged+l.charged, byVolume+cost; cost > l.charged {
					more++
				}
			}
		}
		got := preview(mona, unchanged(plan))
		if want := charged.String(); charged == 0 || got.Charged != want || got.Replayed != want || got.Draft != want ||
			got.Same != 4 || got.Compared != 4 || got.MonthSoFar {
			t.Errorf("%s unchanged: the region charged %s, and the preview is %+v", plan, want, got)
		}
		if want := map[string]int{"rolling": 1}[plan]; got.NotReproduced != want || got.Subscribers != int64(4+want) {
			t.Errorf("%s: want %d debtors left out: %+v", plan, want, got)
		}
		form := &offerings.Form{ID: "volume", Name: "Volume", Currency: "EUR", UsagePrice: "4", UsageName: "traffic"}
		got = preview(mona, offerings.PreviewRequest{Plan: plan, Content: offerings.Content{Form: form}})
		inBands := 0
		for _, band := range got.Distribution {
			inBands += band.Subscribers
		}
		if got.Draft != byVolume.String() || got.Charged != charged.String() || got.PayMore != more || got.PayLess != 4-more || inBands != 4 {
			t.Errorf("%s by volume: want %s with %d paying more: %+v", plan, byVolume, more, got)
		}
	}

	t.Run("a higher fee", func(t *testing.T) {
		in := unchanged("flat")
		in.YAML = strings.Replace(in.YAML, "30.00", "33.00", 1)
		if got := preview(mona, in); got.Charged != "120.00" || got.Draft != "132.00" || got.Change != "+12.00" || got.Average != "+3.00" || got.PayMore != 4 {
			t.Errorf("four fees of 33.00 instead of 30.00: %+v", got)
		}
	})
	t.Run("another unit", func(t *testing.T) {
		in := offerings.PreviewRequest{Plan: "pool",
			Content: offerings.Content{YAML: `{id: time, name: Time, usage: [{name: online, unit: seconds, rates: [{price: 0.01 per minute}]}], ` +
				strings.Replace(common, "10MB", "5m", 1) + "}"}}
		got := preview(mona, in)
		if days := got.Until.Sub(got.From) / (24 * time.Hour); got.Draft != money.Amount(4*days*100_000).String() {
			t.Errorf("four lines with ten minutes on each of %d days: %+v", days, got)
		}
	})
	t.Run("the sample is bounded", func(t *testing.T) {
		in := unchanged("flat")
		if in.Sample = 2; preview(mona, in).Compared != 2 {
			t.Errorf("a sample of two: %+v", preview(mona, in))
		}
		in.Sample = 2001
		mona.Refused(http.StatusBadRequest, http.MethodPost, "/v1/catalog/preview", in)
	})
	t.Run("a region limit holds", func(t *testing.T) {
		south, north := preview(c.User("sam", access.Marketer, "south"), unchanged("flat")),
			preview(c.User("nina", access.Marketer, "north"), unchanged("flat"))
		if south.Subscribers != 0 || south.Compared != 0 || south.Charged != "0.00" || !south.MonthSoFar || north.Compared != 4 {
			t.Errorf("south: %+v\nnorth: %+v", south, north)
		}
	})
	t.Run("nobody is named", func(t *testing.T) {
		if got := mona.Do(http.MethodPost, "/v1/catalog/preview", "", unchanged("calendar")); got.Status != http.StatusOK ||
			strings.Contains(got.Body, "line-") || strings.Contains(got.Body, "Secret") {
			t.Errorf("%+v", got)
		}
	})
}
