package suite_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/customers/warnings"
	"meridian/central/office/kit/events"
	"meridian/central/office/testkit"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// fibrePlan has places for its id, its price, its speed and a further line.
const fibrePlan = `
id: %s
name: Fibre
currency: EUR
service: internet
recurring: [{name: fee, price: %s, every: 30 days}]
usage: [{name: data, unit: bytes, counted: period, rates: [{price: 1.00 per GB}]}]
thresholds: [{name: heavy, on: data, metric: used, value: 10GB, recurring: true}]
profile: {session_limit: 1, interim: 60s, up: 20Mbit, down: %s}
reservation: {quota: 10MB, ttl: 180s}
overrun: owed
%s
`

// warningWorld has a clock that stands still.
type warningWorld struct {
	*testkit.World
	now time.Time
	seq int64
}

func (c *warningWorld) subscriber(login, offering, deposit string) testkit.Subscriber {
	return c.Sell(testkit.Sale{Login: login, Offering: offering, Deposit: deposit})
}

// settle appends an entry to the ledger of north. It bypasses ingestion, so that it moves no money.
func (c *warningWorld) settle(s testkit.Subscriber, age time.Duration, e journal.Entry) {
	c.T.Helper()
	c.seq++
	e.Region, e.Epoch, e.Seq, e.At, e.Account, e.Subscription = "north", 1, uint64(c.seq), c.now.Add(-age).UnixMicro(), s.Account, s.Subscription
	c.Tx(func(ctx context.Context, tx store.Tx) error {
		if _, err := db.Exec(ctx, tx, "test", `INSERT INTO ledger_entries (region, epoch, seq, raw, hash, kind,
			account, subscription, bucket, unit, amount, at_us, session, cut, ref, suspense)
			VALUES ('north', 1, $1, $2, '', $3, $4, $5, '', $6, $7, $8, '', 0, $9, FALSE)`, c.seq, e.Encode(),
			int16(e.Kind), e.Account, e.Subscription, string(e.Unit), e.Amount, e.At, e.Ref); err != nil {
			return err
		}
		_, err := db.Exec(ctx, tx, "test", `INSERT INTO epochs (region, epoch, prev_hash, seq, hash, raft_term,
			started_at) VALUES ('north', 1, $2, $1, $2, 1, 0)
			ON CONFLICT (region, epoch) DO UPDATE SET seq = excluded.seq`, c.seq, make([]byte, 32))
		return err
	})
}

func (c *warningWorld) await(what, condition string, args ...any) {
	c.T.Helper()
	c.Await(what, func() bool { return testkit.Value[bool](c.T, c.Env.DB, "SELECT "+condition, args...) })
}

// look saves the settings, which wakes the loop and starts a scan, and waits for both.
func (c *warningWorld) look() {
	c.T.Helper()
	c.Post("/v1/warnings/settings", warnings.WarningSettings{
		LowBalance: []warnings.LowBalance{{Currency: "EUR", Below: "5"}}, DaysAhead: 3, UsageThresholds: true,
		PriceChanges: true,
	}, nil)
	c.await("the ledger is read", `(SELECT coalesce(max(mark), 0) FROM warning_marks WHERE kind = 'cursor') = $1
		AND (SELECT count(*) FROM warning_marks WHERE kind = 'version') = (SELECT count(*) FROM offerings WHERE version > 1)
		AND NOT EXISTS (SELECT 1 FROM jobs WHERE kind LIKE 'warnings.%' AND state <> 'done')`, c.seq)
}

// want checks the number of a customer's events of a kind, and parts of the last one.
func (c *warningWorld) want(when string, s testkit.Subscriber, kind events.Kind, n int, parts ...string) {
	c.T.Helper()
	list, err := store.Read(c.T.Context(), c.Env.DB, "test", func(ctx context.Context, tx store.Tx) ([]events.Event, error) {
		return events.List(ctx, tx, events.Filter{Customer: s.Customer, Kinds: []events.Kind{kind}, Limit: 10})
	})
	if err != nil || len(list) != n {
		c.T.Errorf("%s: events %v, error %v; want %d of %s", when, list, err, n, kind)
		return
	}
	for _, part := range parts {
		if got := fmt.Sprint("amount:", list[0].Amount, " at:", list[0].At.Unix(), " ", list[0].Data); !strings.Contains(got, part) {
			c.T.Errorf("%s: %s lacks %s", when, got, part)
		}
	}
}

func TestWarnings(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	now := time.Now().Add(40 * day).Truncate(time.Second)
	c := &warningWorld{now: now, World: testkit.Start(t, func(cfg *central.Config) { cfg.OfficeClock = func() time.Time { return now } })}
	c.Post("/v1/offerings", fmt.Sprintf(fibrePlan, "fibre", "20.00", "100Mbit", ""), nil)
	c.Post("/v1/offerings", fmt.Sprintf(fibrePlan, "kept", "20.00", "100Mbit", "grandfathered: true"), nil)
	poor, rich, late, kept := c.subscriber("poor", "fibre", "3"), c.subscriber("rich", "fibre", "50"),
		c.subscriber("late", "fibre", "1"), c.subscriber("kept", "kept", "50")
	debit := func(amount int64) journal.Entry {
		return journal.Entry{Kind: journal.KindOrderDebit, Bucket: "money", Unit: "EUR", Amount: amount * int64(money.Micro)}
	}
	notice := journal.Entry{Kind: journal.KindNotice, Ref: "heavy", Detail: "data", Quantity: 10_000_000_001}

	c.settle(rich, 0, notice)
	c.look()
	c.want("while warnings were off", rich, warnings.UsageThreshold, 0)

	c.settle(late, 2*time.Hour, notice)
	c.settle(late, 2*time.Hour, debit(9))
	c.settle(rich, time.Minute, notice)
	c.settle(rich, time.Minute, debit(9))
	c.settle(poor, time.Minute, debit(9))
	c.look()
	at := fmt.Sprint("at:", now.Add(-time.Minute).Unix())
	c.want("a backlog", late, warnings.UsageThreshold, 0)
	c.want("a backlog", late, warnings.BalanceLow, 0)
	c.want("enough money", rich, warnings.BalanceLow, 0)
	c.want("a notice", rich, warnings.UsageThreshold, 1, at, "metric:used", "unit:bytes", "quantity:10000000001")
	c.want("a charge", poor, warnings.BalanceLow, 1, at, "amount:3.00", "threshold:5.00")

	c.settle(poor, 0, debit(9))
	c.look()
	c.want("a further charge", poor, warnings.BalanceLow, 1)
	c.Post("/v1/deposits", object{"account": poor.Account, "amount": "1", "method": "cash"}, nil)
	c.settle(poor, 0, debit(9))
	c.look()
	c.want("a payment that was spent", poor, warnings.BalanceLow, 2, "amount:4.00")

	for s, age := range map[testkit.Subscriber]time.Duration{poor: 28 * day, rich: 28 * day, late: 20 * day} {
		c.settle(s, age, journal.Entry{Kind: journal.KindRecurring, Bucket: "money", Unit: "EUR",
			Amount: 20 * int64(money.Micro), Offering: "fibre", Version: 1,
			Ref: fmt.Sprintf("%s/fee/%d", s.Subscription, now.Add(-age).Unix()), Quantity: int64(30 * day / time.Second)})
	}
	c.await("the fees are projected", `(SELECT count(*) FROM subscription_status WHERE paid_until IS NOT NULL) = 3`)
	c.look()
	c.look()
	c.want("two days before the fee", poor, warnings.BalanceShort, 1, "amount:16.00", "fee:20.00", "due:"+now.Add(2*day).UTC().Format(time.DateOnly))
	c.want("enough money", rich, warnings.BalanceShort, 0)
	c.want("ten days before the fee", late, warnings.BalanceShort, 0)

	from := func(days int) string { return "valid_from: " + now.UTC().AddDate(0, 0, days).Format(time.RFC3339) }
	c.Post("/v1/offerings", fmt.Sprintf(fibrePlan, "fibre", "20.00", "200Mbit", from(5)), nil)
	c.Post("/v1/offerings", fmt.Sprintf(fibrePlan, "fibre", "25.00", "200Mbit", from(10)), nil)
	c.Post("/v1/offerings", fmt.Sprintf(fibrePlan, "kept", "25.00", "100Mbit", from(10)), nil)
	c.look()
	c.want("a new speed, then a new price", rich, warnings.PriceChanged, 1, "amount:25.00", "old:20.00", "from:"+now.Add(10*day).UTC().Format(time.DateOnly))
	c.want("a grandfathered version", kept, warnings.PriceChanged, 0)

	warningPages(t, c.World, poor)
}

func warningPages(t *testing.T, c *testkit.World, warned testkit.Subscriber) {
	t.Helper()
	admin := c.User("ada", access.Admin)
	history := c.Page(admin, "/console/customers/"+warned.Customer+"/history").Text()
	c.Contains(history, "Low balance: 4.00", "16.00 EUR to pay", "New prices of Fibre")
	if p := c.SubmitPage(admin, "/console/warnings", "low_balance[0].currency", "EUR", "low_balance[0].below",
		"-1"); p.Status != http.StatusUnprocessableEntity {
		t.Errorf("a negative threshold: status %d", p.Status)
	}
	c.SubmitPage(admin, "/console/warnings", "low_balance[0].currency", "EUR", "low_balance[0].below", "7.50", "days_ahead", "5")
	var set warnings.WarningSettings
	if c.Get("/v1/warnings/settings", &set); fmt.Sprint(set) != "{[{EUR 7.50}] 5 false false <nil>}" {
		t.Errorf("the form saved %v", set)
	}
	if p := c.Page(admin, "/console/warnings"); !strings.Contains(p.Body, `value="7.50"`) {
		t.Errorf("the form lacks the threshold: %s", p.Text())
	}
}
