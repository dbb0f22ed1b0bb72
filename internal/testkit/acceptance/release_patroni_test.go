//go:build release

package acceptance

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"meridian/central/office/testkit"
)

// databaseMachine runs etcd, Patroni and PostgreSQL as the user postgres, with the shipped configuration.
type databaseMachine struct {
	t             *testing.T
	name, ip, dir string
	env           []string
	running       []*process
}

func postgresDir(t *testing.T) string {
	t.Helper()
	dir, err := os.MkdirTemp("", "meridian-database-") //nolint:usetesting // the user postgres cannot enter t.TempDir
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	mustRun(t, patience, "chown", "postgres", dir)
	return dir
}

func asPostgres(args ...string) []string {
	return append([]string{"--reuid", "postgres", "--regid", "postgres", "--clear-groups"}, args...)
}

func startPatroni(t *testing.T, net string) (machines []*databaseMachine) {
	t.Helper()
	var clients []string
	for n := 1; n <= 3; n++ {
		m := &databaseMachine{t: t, name: fmt.Sprint("db", n), ip: fmt.Sprint(net, ".2.", n), dir: postgresDir(t)}
		machines, clients = append(machines, m), append(clients, m.ip+":2379")
	}
	programs, _ := filepath.Glob("/usr/lib/postgresql/*/bin")
	certificates := t.TempDir()
	for _, m := range machines {
		mustRun(t, patience, "../../../deploy/patroni/certificates.sh", certificates, m.ip)
		mustRun(t, patience, "cp", "-r", filepath.Join(certificates, m.ip), m.dir+"/tls")
		config := strings.ReplaceAll(readFile(t, "../../../deploy/patroni/patroni.yml"), "/etc/patroni", m.dir)
		if err := os.WriteFile(m.dir+"/patroni.yml", []byte(config), 0o600); err != nil {
			t.Fatal(err)
		}
		mustRun(t, patience, "chown", "-R", "postgres", m.dir)
		m.env = append(m.etcdSettings(net),
			"PATRONI_NAME="+m.name, "PATRONI_ETCD3_HOSTS="+strings.Join(clients, ","),
			"PATRONI_RESTAPI_LISTEN="+m.ip+":8008", "PATRONI_RESTAPI_CONNECT_ADDRESS="+m.ip+":8008",
			"PATRONI_RESTAPI_USERNAME=patroni", "PATRONI_RESTAPI_PASSWORD=api",
			"PATRONI_POSTGRESQL_LISTEN="+m.ip+":5432", "PATRONI_POSTGRESQL_CONNECT_ADDRESS="+m.ip+":5432",
			"PATRONI_POSTGRESQL_DATA_DIR="+m.dir+"/data", "PATRONI_POSTGRESQL_PGPASS="+m.dir+"/pgpass",
			"PATRONI_POSTGRESQL_BIN_DIR="+programs[len(programs)-1],
			"PATRONI_SUPERUSER_PASSWORD=super", "PATRONI_REPLICATION_PASSWORD=replica", "PATRONI_ETCD3_PASSWORD=keys",
		)
		m.run("etcd")
	}
	machines[0].closeEtcd()
	for _, m := range machines {
		m.run("/usr/bin/patroni", "patroni.yml")
	}
	return machines
}

// closeEtcd sets the passwords with the shipped script, and checks who may write afterwards.
func (m *databaseMachine) closeEtcd() {
	tls := m.dir + "/tls"
	put := func(key string, flags ...string) error {
		args := append([]string{"--endpoints", "https://" + m.ip + ":2379", "--cacert", tls + "/ca.crt", "put", key, "x"}, flags...)
		return exec.CommandContext(m.t.Context(), "etcdctl", args...).Run()
	}
	cert, key := "--cert="+tls+"/machine.crt", "--key="+tls+"/machine.key"
	eventually(m.t, time.Minute, func() error { return put("/service/check", cert, key) })
	mustRun(m.t, patience, "sh", "-c", `printf 'admin\nkeys\n' | TLS_DIR=$0 ../../deploy/patroni/etcd-passwords.sh $1`, tls, m.ip)
	for _, c := range []struct {
		name, key string
		flags     []string
		allowed   bool
	}{
		{"Patroni", "/service/check", []string{cert, key, "--user=patroni:keys"}, true},
		{"root", "/other", []string{cert, key, "--user=root:admin"}, true},
		{"Patroni outside its keys", "/other", []string{cert, key, "--user=patroni:keys"}, false},
		{"without a password", "/service/check", []string{cert, key}, false},
		{"without a certificate", "/service/check", []string{"--user=patroni:keys"}, false},
	} {
		if err := put(c.key, c.flags...); (err == nil) != c.allowed {
			m.t.Errorf("%s: a write returns %v", c.name, err)
		}
	}
}

// etcdSettings returns the shipped etcd.env with the machine's name and directory, and with the test's addresses.
func (m *databaseMachine) etcdSettings(net string) (env []string) {
	own := strings.NewReplacer("192.0.2.21", m.ip, "=db1", "="+m.name, "/var/lib/etcd/meridian", "etcd", "/etc/etcd", m.dir)
	for line := range strings.SplitSeq(readFile(m.t, "../../../deploy/patroni/etcd.env"), "\n") {
		switch {
		case line == "", strings.HasPrefix(line, "#"):
		case strings.HasPrefix(line, "ETCD_INITIAL_CLUSTER="):
			env = append(env, strings.ReplaceAll(line, "192.0.2.2", net+".2."))
		default:
			env = append(env, own.Replace(line))
		}
	}
	// On one machine every member connects from 127.0.0.1, which its certificate does not name.
	return append(env, "ETCD_EXPERIMENTAL_PEER_SKIP_CLIENT_SAN_VERIFICATION=true")
}

func (m *databaseMachine) start() {
	m.run("etcd")
	m.run("/usr/bin/patroni", "patroni.yml")
}

func (m *databaseMachine) run(command ...string) {
	args := append(append([]string{"env", "-C", m.dir, "HOME=" + m.dir, "PATH=/usr/bin:/bin"}, m.env...), command...)
	m.running = append(m.running, startBuild(m.t, "setpriv", asPostgres(args...)...))
	m.t.Cleanup(m.kill) // runs before the wait for Patroni's output, which PostgreSQL holds open
}

// kill ends all of the machine's processes at once, as a power failure would.
func (m *databaseMachine) kill() {
	for _, p := range m.running {
		p.signal(syscall.SIGKILL)
	}
	const postgres = `pid=$(head -1 "$0/data/postmaster.pid") && kill -STOP $pid && kill -KILL $(cat /proc/$pid/task/$pid/children) $pid`
	if len(m.running) > 0 {
		_ = exec.Command("sh", "-c", postgres, m.dir).Run() //nolint:noctx // it also runs after the test; the server may be down
	}
	m.running = nil
}

func (m *databaseMachine) is(role string) bool {
	status, err := ask(m.t, http.MethodGet, "http://"+m.ip+":8008/"+role, "", "", nil)
	return err == nil && status == http.StatusOK
}

// settled waits for a primary, a synchronous standby and a third member, and returns the primary.
func settled(t *testing.T, machines []*databaseMachine) (primary *databaseMachine) {
	t.Helper()
	eventually(t, 3*time.Minute, func() error {
		roles := map[string]*databaseMachine{}
		for _, m := range machines {
			for _, role := range []string{"primary", "synchronous", "asynchronous"} {
				if m.is(role) {
					roles[role] = m
				}
			}
		}
		if primary = roles["primary"]; len(roles) < 3 {
			return fmt.Errorf("only %d roles are taken", len(roles))
		}
		return nil
	})
	return primary
}

func (m *databaseMachine) text(database, sql string) (out string) {
	m.t.Helper()
	conn, err := pgx.Connect(m.t.Context(), "postgresql://postgres:super@"+m.ip+":5432/"+database)
	if err != nil {
		m.t.Fatal(err)
	}
	defer func() { _ = conn.Close(m.t.Context()) }()
	if err := conn.QueryRow(m.t.Context(), sql).Scan(&out); err != nil && !errors.Is(err, pgx.ErrNoRows) {
		m.t.Fatalf("%s: %v", sql, err)
	}
	return out
}

// startBilling charges and invoices one account after another, and repeats each request until it is acknowledged.
func startBilling(t *testing.T, api *testkit.Client) (issued *atomic.Int64, stop func()) {
	var stopping atomic.Bool
	var wg sync.WaitGroup
	issued = new(atomic.Int64)
	insist := func(path, key, body string) bool {
		for t.Context().Err() == nil {
			got := api.Do(http.MethodPost, path, key, body)
			if got.Status == http.StatusCreated {
				return true
			}
			if got.Status != http.StatusServiceUnavailable && got.Status != http.StatusConflict { // the charge may not be projected yet
				t.Errorf("%s: %d %s", path, got.Status, got.Body)
				return false
			}
			time.Sleep(100 * time.Millisecond)
		}
		return false
	}
	wg.Go(func() {
		for n := 0; !stopping.Load(); n++ {
			id := fmt.Sprint("billed", n)
			if !insist("/v1/customers", id+"c", fmt.Sprintf(`{"id":%q,"kind":"individual","name":"Ann"}`, id)) ||
				!insist("/v1/accounts", id+"a", fmt.Sprintf(`{"id":%[1]q,"customer":%[1]q,"currency":"EUR"}`, id)) ||
				!insist("/v1/accounts/"+id+"/adjustments", id+"m", `{"kind":"manual_charge","amount":"11.00","reason":"visit"}`) ||
				!insist("/v1/accounts/"+id+"/invoices", id+"i", "{}") {
				return
			}
			issued.Add(1)
		}
	})
	stop = func() { stopping.Store(true); wg.Wait() }
	t.Cleanup(stop)
	return issued, stop
}

// TestReleasePatroni kills the primary's machine three times under payments, billing and accounting. Only the dead
// machine is started again.
func TestReleasePatroni(t *testing.T) {
	net, dir := network(120), t.TempDir()
	machines := startPatroni(t, net)
	primary := settled(t, machines)
	for line := range strings.Lines(readFile(t, "../../../docs/admin/high-availability.md")) {
		if strings.HasPrefix(line, "   CREATE ") {
			primary.text("postgres", line)
		}
	}
	store := fmt.Sprintf("postgresql://meridian:PASSWORD@%[1]s.2.1:5432,%[1]s.2.2:5432,%[1]s.2.3:5432/meridian", net)
	t.Log(mustRun(t, patience, binary, "doctor", "--store-url", store))
	mustRun(t, 5*time.Minute, binary, "demo", "--once", "--no-story", "--nodes", "1", "--dir", dir, "--network", net,
		"--subscribers", "100", "--store-url", store)
	servers, token := []string{net + ".0.1", net + ".0.2"}, readFile(t, dir, "keys", "admin.token")
	parts := []*process{
		startEdited(t, "central", dir, "centre.yaml"),
		startEdited(t, "central", dir, "centre.yaml", servers[0], servers[1], "audit.checkpoint", "audit2.checkpoint"),
		startEdited(t, "edge", dir, "north-1.yaml", servers[0]+":7100", servers[0]+":7000"),
	}
	parts[0].prints(t, "the centre serves", patience)
	witness := filepath.Join(dir, "witness.jsonl")
	load := start(t, "load", "--dir", dir, "--witness", witness, "--seconds", "0", "--sessions", "12")
	acks, cashiers := &ackCounter{path: witness}, startCashiers(t, servers, token)
	issued, stopBilling := startBilling(t, testkit.NewClient(t, "http://"+servers[0]+":8080", token))
	advance := func(payments, invoices int64, packets int) {
		payments, invoices, packets = cashiers.paid.Load()+payments, issued.Load()+invoices, acks.count(t)+packets
		eventually(t, 3*time.Minute, func() error {
			if cashiers.paid.Load() < payments || issued.Load() < invoices || acks.count(t) < packets {
				return errors.New("payments, billing or accounting do not advance")
			}
			return nil
		})
	}
	for range 3 {
		advance(40, 2, 50)
		primary.kill()
		killed := time.Now()
		advance(10, 0, 0)
		t.Logf("payments resumed %s after %s was killed", time.Since(killed).Round(time.Second/10), primary.name)
		primary.start()
		primary = settled(t, machines)
	}
	advance(40, 2, 50)
	cashiers.stop()
	stopBilling()
	load.stop(t, time.Minute)

	for sql, want := range map[string]int64{
		`SELECT count(*)::TEXT FROM payments WHERE method = 'failover'`:                  cashiers.paid.Load(),
		`SELECT count(DISTINCT reference)::TEXT FROM payments WHERE method = 'failover'`: cashiers.paid.Load(),
		`SELECT count(*)::TEXT FROM invoices WHERE account LIKE 'billed%'`:               issued.Load(),
		`SELECT count(DISTINCT number)::TEXT FROM invoices WHERE account LIKE 'billed%'`: issued.Load(),
		`SELECT count(*)::TEXT FROM restore_findings`:                                    0,
	} {
		if got := primary.text("meridian", sql); got != fmt.Sprint(want) {
			t.Errorf("%s: %s, want %d", sql, got, want)
		}
	}
	drainAndVerify(t, net, dir, witness, parts)
}
