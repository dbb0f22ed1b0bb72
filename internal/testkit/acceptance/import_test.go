package acceptance

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/text/encoding/charmap"
)

// importedPassword begins every password of the imported file, so that a leak can be searched for.
const importedPassword = "imported-secret-"

// importSite is a running demo and a subscriber file of 1 003 rows.
type importSite struct {
	t                      *testing.T
	net, dir, file, centre string
	token                  string
	printed                strings.Builder // by all imports
}

// save writes the file as a Russian Excel does. The last row has the given offering.
func (s *importSite) save(offering string) {
	var b strings.Builder
	b.WriteString("Абоненты\r\nФИО;Логин;Пароль;Тариф;Баланс;account_id;Примечание\r\n")
	fmt.Fprintf(&b, "Иванов Иван;ivanov;%sпароль;prepaid-volume;1 012,50;ivanov;\r\n", importedPassword)
	fmt.Fprintf(&b, "Петров Пётр;petrov;%s2;prepaid-volume;-3,20;petrov;должник\r\n", importedPassword)
	for i := range 1000 {
		fmt.Fprintf(&b, "Абонент %d;bulk%d;%s%d;prepaid-volume;1,00;;\r\n", i, i, importedPassword, i)
	}
	fmt.Fprintf(&b, "Сидоров;sidorov;%s3;%s;5;;\r\n", importedPassword, offering)
	data, err := charmap.Windows1251.NewEncoder().String(b.String())
	if err == nil {
		err = os.WriteFile(s.file, []byte(data), 0o600)
	}
	if err != nil {
		s.t.Fatal(err)
	}
}

// run imports the file, and checks the exit status and the summary.
func (s *importSite) run(status int, want string, flags ...string) {
	s.t.Helper()
	cmd := exec.CommandContext(s.t.Context(), binary, append([]string{"ctl", "import", "subscribers", s.file, "--dir", s.dir,
		"--encoding", "windows-1251"}, flags...)...)
	var stdout, stderr bytes.Buffer
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	err := cmd.Run()
	fmt.Fprint(&s.printed, &stdout, &stderr)
	if cmd.ProcessState.ExitCode() != status || !json.Valid(stdout.Bytes()) || !strings.Contains(stderr.String(), want) {
		s.t.Fatalf("import %v: %v, want status %d and %q\n%s%s", flags, err, status, want, &stdout, &stderr)
	}
}

// runUntilKilled kills an import after the centre has committed its second batch, before the response arrives.
func (s *importSite) runUntilKilled() {
	ctx, kill := context.WithCancel(s.t.Context())
	defer kill()
	ended := make(chan struct{})
	var batches atomic.Int32
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: strings.TrimPrefix(s.centre, "http://")})
	proxy.ModifyResponse = func(r *http.Response) error {
		if r.StatusCode == http.StatusCreated && batches.Add(1) == 2 {
			kill()
			<-ended
		}
		return nil
	}
	server := httptest.NewServer(proxy)
	defer server.Close()
	out, err := exec.CommandContext(ctx, binary, "ctl", "import", "subscribers", s.file, "--dir", s.dir,
		"--encoding", "windows-1251", "--url", server.URL).CombinedOutput()
	close(ended)
	if err == nil || batches.Load() != 2 {
		s.t.Fatalf("the import was not killed in its second batch: %v\n%s", err, out)
	}
}

func (s *importSite) login(user, password, want string) {
	s.t.Helper()
	eventually(s.t, time.Minute, func() error {
		out, _ := radclient(s.t, s.net+".1.1:1812", "auth", secret, fmt.Sprintf("User-Name = %q", user),
			fmt.Sprintf("User-Password = %q", importedPassword+password), "Message-Authenticator = 0x00")
		if !strings.Contains(out, want) {
			return fmt.Errorf("login of %s, want %q: %s", user, want, out)
		}
		return nil
	})
}

// shows checks that the response to a GET contains each of the texts.
func (s *importSite) shows(path string, texts ...string) {
	s.t.Helper()
	var body json.RawMessage
	status, err := ask(s.t, http.MethodGet, s.centre+path, s.token, "", &body)
	for _, text := range texts {
		if err != nil || !strings.Contains(string(body), text) {
			s.t.Errorf("GET %s: %d, %v, want %s in %s", path, status, err, text, body)
		}
	}
}

// noPasswordIsKept searches the output, the logs, the audit log and the stored responses.
func (s *importSite) noPasswordIsKept() {
	const query = `SELECT convert_from(body, 'UTF8') FROM idempotency UNION ALL SELECT object || before || after FROM audit_log`
	stored, err := exec.CommandContext(s.t.Context(), "psql", readFile(s.t, s.dir, "keys", "store.url"), "-Atc", query).CombinedOutput()
	if err != nil || !bytes.Contains(stored, []byte("unknown offering")) {
		s.t.Fatalf("read the stored responses: %v: %.500s", err, stored)
	}
	for where, text := range map[string]string{
		"the command's output": s.printed.String(), "the database": string(stored),
		"the centre's log": readFile(s.t, s.dir, "logs", "centre.log"), "the node's log": readFile(s.t, s.dir, "logs", "north-1.log"),
	} {
		if strings.Contains(text, importedPassword) {
			s.t.Errorf("%s has a password", where)
		}
	}
}

func TestImportedSubscribersLogIn(t *testing.T) {
	t.Parallel()
	s := &importSite{t: t, net: network(108), dir: t.TempDir(), file: filepath.Join(t.TempDir(), "subscribers.csv")}
	demo := start(t, "demo", "--no-story", "--no-showcase", "--dir", s.dir, "--network", s.net, "--subscribers", "20", "--nodes", "1")
	eventually(t, 2*time.Minute, func() error {
		if !strings.Contains(demo.output(), "goes on running") {
			return fmt.Errorf("the demo is not ready: %s", demo.output())
		}
		return nil
	})
	s.centre, s.token = "http://"+s.net+".0.1:8080", readFile(t, s.dir, "keys", "admin.token")

	s.save("gold")
	s.run(1, "1003 rows: 1002 can be imported, 0 already there, 1 refused\nopening balances: 2012.50 EUR in credit, 3.20 EUR in debt", "--dry-run")
	s.runUntilKilled()
	s.run(1, "1003 rows: 202 imported, 800 already there, 1 refused")
	if want := `subscribers.csv:1005: offering: "gold"`; !strings.Contains(s.printed.String(), want) {
		t.Errorf("no %q in %s", want, &s.printed)
	}
	s.save("prepaid-volume")
	s.run(0, "1003 rows: 1 imported, 1002 already there, 0 refused\nopening balances: 5.00 EUR in credit")

	s.login("ivanov", "пароль", "Received Access-Accept")
	s.login("sidorov", "3", "Received Access-Accept")
	s.login("petrov", "2", "top up")
	s.shows("/v1/accounts/ivanov/statement", `"kind":"opening_balance"`, `"closing":"1012.50"`)
	s.shows("/v1/accounts/petrov", `"opening_balance":"-3.20"`, `"opening_debt_unpaid":"3.20"`)
	const payment = `{"account":"petrov","amount":"5.00","currency":"EUR","method":"desk"}`
	if status, err := ask(t, http.MethodPost, s.centre+"/v1/deposits", s.token, payment, nil); status != http.StatusCreated {
		t.Fatalf("deposit: %d, %v", status, err)
	}
	s.login("petrov", "2", "Received Access-Accept")
	s.shows("/v1/accounts/petrov", `"opening_debt_unpaid":"0.00"`)
	s.shows("/v1/accounts/petrov/statement", `"kind":"opening_debt"`, `"closing":"1.80"`)

	for _, path := range []string{"/v1/imports/subscribers", "/v1/imports/subscribers/check"} {
		if status, err := ask(t, http.MethodPost, s.centre+path, "", `{"rows":[{}]}`, nil); status != http.StatusUnauthorized {
			t.Errorf("POST %s without a token: %d, %v", path, status, err)
		}
	}
	s.noPasswordIsKept()
	findings(t, 0, "--dir", s.dir)
	demo.stop(t, 30*time.Second)
}

func TestImportBenchReportsItsFigures(t *testing.T) {
	t.Parallel()
	bench := start(t, "bench", "import", "--json", "--rows", "1000", "--runs", "1", "--network", network(109))
	if code := bench.wait(t, 5*time.Minute); code != 0 {
		t.Fatalf("the bench ended with status %d", code)
	}
	figures := map[string]float64{}
	for line := range strings.Lines(bench.output()) {
		var result struct {
			Name  string  `json:"name"`
			Value float64 `json:"value"`
		}
		if json.Unmarshal([]byte(line), &result) == nil { // other lines report progress
			figures[result.Name] = result.Value
		}
	}
	ratio := figures["import/rows_per_s"] / figures["import/bare_rows_per_s"]
	if got, ok := figures["import/vs_bare"]; !ok || !(math.Abs(got-ratio) < 0.01) || figures["import/peak_rss_mib"] <= 0 {
		t.Errorf("figures %v", figures)
	}
}
