package suite_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/database/testdb"
	"meridian/central/office/testkit"
)

// behindProxy starts a centre whose statements can be counted.
func behindProxy(t *testing.T, changes ...func(*central.Config)) (c *testkit.World, database *testdb.Proxy) {
	c = testkit.Start(t, append(changes, func(cfg *central.Config) {
		database = testdb.NewProxy(t, cfg.StoreURL)
		cfg.StoreURL = database.URL()
	})...)
	return c, database
}

// transactionWith returns the statements of the last transaction that has a text, and its number of round trips.
// Preparing a statement does not count, because a connection does it once.
func transactionWith(trips []testdb.RoundTrip, text string) (statements []string, n int) {
	open := map[string][][]string{}
	for _, trip := range trips {
		if len(trip.Statements) == 0 {
			continue
		}
		if strings.HasPrefix(trip.Statements[0], "begin") {
			open[trip.Conn] = nil
		}
		open[trip.Conn] = append(open[trip.Conn], trip.Statements)
		all := slices.Concat(open[trip.Conn]...)
		if all[len(all)-1] == "commit" && strings.Contains(strings.Join(all, "\n"), text) {
			statements, n = all, len(open[trip.Conn])
		}
	}
	return statements, n
}

// On CockroachDB each round trip crosses the network. Raise these limits only for what cannot share one.
func TestStatementsOfAPayment(t *testing.T) {
	t.Parallel()
	const maxStatements, maxTrips = 22, 7 // with BEGIN and COMMIT, and the check of the token
	c, database := behindProxy(t)
	account := c.Subscriber("Ann", "ann", "north", "5.00").Account
	recorded := database.Record()
	c.Post("/v1/deposits", map[string]string{"account": account, "amount": "1.00", "method": "card", "channel": "gateway", "channel_payment_id": "1"}, nil)
	token, tokenTrips := transactionWith(recorded(), "FROM operators WHERE token_hash")
	payment, trips := transactionWith(recorded(), "INSERT INTO payments")
	all := slices.Concat(token, payment)
	t.Logf("%d statements in %d round trips", len(all), tokenTrips+trips)
	if len(token) == 0 || len(payment) == 0 || len(all) > maxStatements || tokenTrips+trips > maxTrips {
		t.Errorf("a payment may take %d statements in %d round trips:\n%s", maxStatements, maxTrips, strings.Join(all, "\n"))
	}
}

// The watcher's statements are the clock of this test. Any loop that polls by itself every few seconds adds statements
// to each window; give it a When.
//
//meridian:deep
func TestStatementsOfAnIdleCentre(t *testing.T) {
	t.Parallel()
	const window, maxOthers = 22, 2 // less than one transaction
	for name, change := range map[string]func(*central.Config){
		"production": func(*central.Config) {},
		"sandbox":    testkit.SandboxAt(t, time.Date(2027, time.March, 3, 10, 10, 0, 0, time.UTC)),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c, database := behindProxy(t, change)
			c.Post("/v1/customers", map[string]string{"name": "Ann", "kind": "individual"}, nil)
			recorded := database.Record()
			var others []string
			for deadline := time.Now().Add(2 * time.Minute); time.Now().Before(deadline); time.Sleep(100 * time.Millisecond) {
				var ticks int
				others = nil
				for _, trip := range slices.Backward(recorded()) {
					if strings.Contains(fmt.Sprint(trip.Statements), "current_setting('transaction_read_only')") {
						ticks++
					} else {
						others = append(others, trip.Statements...)
					}
					if ticks == window {
						break
					}
				}
				if ticks == window && len(others) <= maxOthers {
					return
				}
			}
			t.Errorf("during %d statements of the watcher, an idle centre also ran:\n%s", window, strings.Join(others, "\n"))
		})
	}
}
