package acceptance

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"syscall"
	"testing"

	"meridian/central/database/embedded"
	"meridian/central/office/testkit"
)

// replicatedCentre is a centre without regions, on a primary and a synchronous standby.
type replicatedCentre struct {
	*testkit.Client
	t                *testing.T
	dir              string
	primary, standby *embedded.Store
	up               *process
}

func startReplicatedCentre(t *testing.T, n int) *replicatedCentre {
	t.Helper()
	c, ip := &replicatedCentre{t: t, dir: t.TempDir()}, network(n)+".7.1"
	c.primary, c.standby = replicatedDatabase(t)
	both, _ := url.Parse(c.primary.URL())
	both.Host = fmt.Sprintf("127.0.0.1:%d,127.0.0.1:%d", c.primary.Port(), c.standby.Port())
	mustRun(t, patience, binary, "init", "--dir", c.dir, "--host", ip, "--api", ip, "--store-url", both.String())
	c.start("MERIDIAN_CENTRAL_REQUEST_TIMEOUT=30s")
	c.Client = testkit.NewClient(t, "http://"+ip+":8080", readFile(t, c.dir, "keys", "admin.token"))
	for _, id := range []string{"a", "b"} {
		c.Post("/v1/customers", map[string]string{"id": id, "kind": "individual", "name": id}, nil)
		c.Post("/v1/accounts", map[string]string{"id": id, "customer": id, "currency": "EUR"}, nil)
		c.Post("/v1/accounts/"+id+"/adjustments", `{"kind":"manual_charge","amount":"11.00","reason":"visit"}`, nil)
	}
	return c
}

func (c *replicatedCentre) start(variable string) {
	c.up = startBuild(c.t, "env", variable, binary, "up", "--dir", c.dir)
	up := c.up
	c.t.Cleanup(func() { // a plain kill would leave the centre running
		up.signal(syscall.SIGTERM)
		up.wait(c.t, patience)
	})
	c.up.prints(c.t, "Meridian is ready", patience)
}

// receive connects the standby to the primary, or cuts it off.
func (c *replicatedCentre) receive(on bool) {
	source, want := "", int64(0)
	if on {
		source, want = c.primary.URL(), 1
	}
	queryOne[string](c.t, c.standby, `ALTER SYSTEM SET primary_conninfo = '`+source+`'`)
	queryOne[bool](c.t, c.standby, `SELECT pg_reload_conf()`)
	eventually(c.t, patience, func() error {
		if got := queryOne[int64](c.t, c.primary, `SELECT count(*) FROM pg_stat_replication`); got != want {
			return fmt.Errorf("%d standbys are connected", got)
		}
		return nil
	})
}

// await repeats a request until its response has a status and contains a text.
func (c *replicatedCentre) await(method, path, key string, body any, status int, text string) testkit.Response {
	c.t.Helper()
	var got testkit.Response
	eventually(c.t, patience, func() error {
		if got = c.Do(method, path, key, body); got.Status != status || !strings.Contains(got.Body, text) {
			return fmt.Errorf("%s %s: %d %.300s, want %d and %q", method, path, got.Status, got.Body, status, text)
		}
		return nil
	})
	return got
}

func TestARepeatWaitsForTheSynchronousStandby(t *testing.T) {
	t.Parallel()
	const payment = `{"account":"a","amount":"77.00","method":"bank"}`
	c := startReplicatedCentre(t, 114)
	c.up.stop(t, patience)
	c.start("MERIDIAN_CENTRAL_REQUEST_TIMEOUT=2s")
	c.receive(false)
	c.await(http.MethodGet, "/readyz", "", nil, http.StatusServiceUnavailable, "stalled") // although nobody has written
	c.await(http.MethodGet, "/metrics", "", nil, http.StatusOK, `alarm="database_refuses_writes",severity="critical"} 1`)
	for visible := false; !visible; { // the last turn is a repeat of a payment that only the primary has
		visible = queryOne[bool](t, c.primary, `SELECT EXISTS (SELECT 1 FROM payments WHERE amount = 77000000)`)
		if got := c.Do(http.MethodPost, "/v1/deposits", "k1", payment); got.Status != http.StatusServiceUnavailable {
			t.Fatalf("without its standby, the centre responded with %d %s", got.Status, got.Body)
		}
	}
	c.receive(true)
	c.await(http.MethodPost, "/v1/deposits", "k1", payment, http.StatusCreated, "77.00")
	c.await(http.MethodGet, "/readyz", "", nil, http.StatusOK, "ready")
	if n := queryOne[int64](t, c.primary, `SELECT count(*) FROM payments WHERE amount = 77000000`); n != 1 {
		t.Errorf("the payment is booked %d times", n)
	}
}

func TestALossyFailoverReusesNoInvoiceNumber(t *testing.T) {
	t.Parallel()
	for n, evidence := range []string{`"kind":"failover"`, `"subject":"audit link`} {
		restarted := n == 1 // and so has only its audit checkpoint to go by
		t.Run(fmt.Sprint("restarted=", restarted), func(t *testing.T) {
			t.Parallel()
			c := startReplicatedCentre(t, 115+n)
			queryOne[string](t, c.primary, `ALTER SYSTEM SET synchronous_standby_names = ''`)
			queryOne[bool](t, c.primary, `SELECT pg_reload_conf()`)
			c.receive(false)
			c.await(http.MethodPost, "/v1/accounts/a/invoices", "a", "{}", http.StatusCreated, `000001"`)
			if restarted {
				c.up.stop(t, patience)
			}
			if err := c.primary.Kill(); err != nil {
				t.Fatal(err)
			}
			queryOne[bool](t, c.standby, `SELECT pg_promote()`)
			if restarted {
				c.start("MERIDIAN_CENTRAL_REQUEST_TIMEOUT=30s")
			}
			c.await(http.MethodPost, "/v1/accounts/b/invoices", "b", "{}", http.StatusConflict, "restore")
			c.await(http.MethodGet, "/v1/recovery/findings", "", nil, http.StatusOK, evidence)
			c.await(http.MethodGet, "/metrics", "", nil, http.StatusOK, `alarm="held_after_restore",severity="critical"} 1`)
			eventually(t, patience, func() error { // a second piece of evidence may stop the series again
				finish := start(t, "ctl", "recovery", "finish", "--dir", c.dir, "--last", "default/invoice=1", "--no-other-documents")
				finish.wait(t, patience)
				if got := c.Do(http.MethodPost, "/v1/accounts/b/invoices", "b", "{}"); !strings.Contains(got.Body, `000002"`) {
					return fmt.Errorf("after %s, the invoice is %s", finish.output(), got.Body)
				}
				return nil
			})
			c.await(http.MethodGet, "/metrics", "", nil, http.StatusOK, `alarm="held_after_restore",severity="critical"} 0`)
		})
	}
}
