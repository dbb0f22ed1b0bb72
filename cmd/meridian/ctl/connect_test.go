package ctl

import (
	"bytes"
	"encoding/pem"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/config"
)

// runCtl runs `meridian ctl` and returns its exit status and all that it printed.
func runCtl(args ...string) (int, string) {
	var out bytes.Buffer
	status := run(append([]string{"ctl"}, args...), &out, &out)
	return status, out.String()
}

func saveFile(t *testing.T, path, text string) string {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func setClientVariables(t *testing.T, values map[string]string) {
	t.Helper()
	for _, name := range []string{config.EnvDir, config.EnvURL, config.EnvToken, config.EnvTokenFile} {
		t.Setenv(name, values[name])
	}
}

// echoing answers with its own name and the token that it got.
func echoing(name string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		token, ok := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer ")
		if !ok {
			w.WriteHeader(http.StatusUnauthorized)
		}
		fmt.Fprintf(w, `{"saw":%q}`, name+" "+token)
	}
}

func TestCtlFindsServerAndToken(t *testing.T) {
	centre, node, other := httptest.NewTLSServer(echoing("centre")), httptest.NewServer(echoing("node")), httptest.NewServer(echoing("other"))
	defer centre.Close()
	defer node.Close()
	defer other.Close()
	dir, joined := t.TempDir(), t.TempDir()
	saveFile(t, filepath.Join(dir, "client.json"), fmt.Sprintf(`{"url":%q,"edge_url":%q,"ca_file":"keys/ca.crt"}`, centre.URL, node.URL))
	saveFile(t, filepath.Join(dir, "keys", "ca.crt"), string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: centre.Certificate().Raw})))
	saveFile(t, filepath.Join(dir, "keys", "admin.token"), "admin\n")
	saveFile(t, filepath.Join(joined, "client.json"), fmt.Sprintf(`{"edge_url":%q}`, node.URL))
	file := saveFile(t, filepath.Join(t.TempDir(), "token"), "filed\n")
	type env = map[string]string
	for _, c := range []struct {
		env    env
		args   string
		status int
		want   string
	}{
		{nil, "region list --dir " + dir, 0, "centre admin"},
		{nil, "edge status --dir " + dir, 0, "node admin"},
		{nil, "region list --dir " + dir + " --url " + other.URL + " --token-file " + file, 0, "other filed"},
		{env{config.EnvDir: dir}, "region list", 0, "centre admin"},
		{env{config.EnvDir: dir, config.EnvToken: "mine"}, "region list", 0, "centre mine"},
		{env{config.EnvDir: dir, config.EnvURL: other.URL}, "edge status", 0, "node admin"},
		{env{config.EnvURL: other.URL, config.EnvTokenFile: file}, "region list", 0, "other filed"},
		{env{config.EnvURL: other.URL, config.EnvToken: "mine"}, "region list --token given", 0, "other given"},
		{env{config.EnvURL: other.URL, config.EnvToken: "mine"}, "region list --dir " + dir, 0, "centre admin"},
		{env{config.EnvToken: "mine"}, "edge status --dir " + joined, 0, "node mine"},
		{nil, "region list --dir " + joined, exitcode.Usage, "does not name the centre"},
		{nil, "region list --dir " + t.TempDir(), exitcode.Usage, "holds no installation"},
		{nil, "region list --url " + other.URL, exitcode.Failed, "--token-file, MERIDIAN_TOKEN_FILE or MERIDIAN_TOKEN"},
		{nil, "region list --token x --url " + centre.URL, exitcode.Unreachable, "certificate"},
	} {
		setClientVariables(t, c.env)
		if status, out := runCtl(strings.Fields(c.args)...); status != c.status || !strings.Contains(out, c.want) {
			t.Errorf("%v ctl %s: status %d, want %d and %q in %s", c.env, c.args, status, c.status, c.want, out)
		}
	}
}

// onTerminal runs `meridian ctl` with a pseudo-terminal as its standard output.
func onTerminal(t *testing.T, args ...string) string {
	t.Helper()
	master, err := os.OpenFile("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer master.Close()
	if err := unix.IoctlSetPointerInt(int(master.Fd()), unix.TIOCSPTLCK, 0); err != nil {
		t.Fatal(err)
	}
	n, err := unix.IoctlGetInt(int(master.Fd()), unix.TIOCGPTN)
	if err != nil {
		t.Fatal(err)
	}
	terminal, err := os.OpenFile(fmt.Sprint("/dev/pts/", n), os.O_RDWR|unix.O_NOCTTY, 0)
	if err != nil {
		t.Fatal(err)
	}
	run(append([]string{"ctl"}, args...), terminal, terminal)
	if err := terminal.Close(); err != nil {
		t.Fatal(err)
	}
	out, _ := io.ReadAll(master) // it ends with EIO once the terminal is closed
	return strings.ReplaceAll(string(out), "\r\n", "\n")
}

func TestCtlPrintsTablesOnATerminalAndJSONInAPipe(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/v1/installation" {
			fmt.Fprint(w, `{"zone":"Europe/Berlin"}`)
			return
		}
		fmt.Fprint(w, `{"nas":[{"id":"a\u001b[2J","at":"2026-07-01T10:00:00Z"}]}`)
	}))
	defer server.Close()
	setClientVariables(t, map[string]string{config.EnvURL: server.URL})
	const table = "ID        AT\n" + `a\x1b[2J  2026-07-01 12:00:00 CEST` + "\n"
	const asJSON = "{\n  \"nas\": [\n    {\n      \"id\": \"a\\u001b[2J\",\n      \"at\": \"2026-07-01T10:00:00Z\"\n    }\n  ]\n}\n"
	_, piped := runCtl("nas", "list")
	_, forced := runCtl("nas", "list", "--output", "table")
	for name, c := range map[string][2]string{
		"terminal": {onTerminal(t, "nas", "list"), table}, "terminal, --json": {onTerminal(t, "nas", "list", "--json"), asJSON},
		"pipe": {piped, asJSON}, "pipe, --output table": {forced, table},
	} {
		if c[0] != c[1] {
			t.Errorf("%s: got\n%swant\n%s", name, c[0], c[1])
		}
	}
}

// What the user leaves out is taken from the installation, and a login stands for an id.
func TestCtlAppliesInstallationDefaults(t *testing.T) {
	regions := `[{"name":"old","revoked":true},{"name":"main"}]`
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch query := r.URL.Query(); {
		case r.Method == http.MethodPost:
			_, _ = io.Copy(w, r.Body)
		case r.URL.Path == "/v1/installation":
			fmt.Fprint(w, `{"currency":"CLP","zone":"America/Santiago"}`)
		case r.URL.Path == "/v1/regions":
			fmt.Fprintf(w, `{"regions":%s}`, regions)
		case r.URL.Path == "/v1/subscriptions":
			fmt.Fprint(w, `{"items":[{"id":"s1","account":"a1","login":"ann"}]}`)
		case r.URL.Path == "/v1/customers":
			fmt.Fprint(w, map[string]string{"": `{"items":[1],"next":"c1"}`, "c1": `{"items":[2],"next":""}`}[query.Get("after")])
		case r.URL.Path == "/v1/usage":
			fmt.Fprintf(w, `{"usage":[{"subscription":%q}]}`, query.Get("region"))
		default:
			fmt.Fprintf(w, `{"asked":%q}`, r.URL.Path+" "+query.Get("from")+" "+query.Get("to"))
		}
	}))
	defer server.Close()
	setClientVariables(t, map[string]string{config.EnvURL: server.URL})
	check := func(args string, wantStatus int, want string) {
		t.Helper()
		status, out := runCtl(strings.Fields(args)...)
		if out = strings.Join(strings.Fields(out), " "); status != wantStatus || !strings.Contains(out, want) {
			t.Errorf("ctl %s: status %d, want %d and %s in %s", args, status, wantStatus, want, out)
		}
	}
	check("deposit --login ann --amount 5", 0, `"account": "a1", "amount": "5", "method": "desk" }`)
	check("deposit --login ann --amount 500,00", 0, `"amount": "500.00"`)
	check("deposit --login ann --amount 1,250", exitcode.Usage, "write it like 1250.50")
	check("account add --customer c --currency USD", 0, `"currency": "USD"`)
	check("order --login ann --action bar", 0, `"subscription": "s1"`)
	check("deposit --login= --amount 5", exitcode.Failed, "no subscription has the login")
	check("account statement --login ann --month 2026-09", 0, "/v1/accounts/a1/statement 2026-09-01T00:00:00-04:00 2026-10-01T00:00:00-03:00")
	check("overdue --account a1 --since 2026-09-06", 0, "2026-09-06T01:00:00-03:00") // this day has no midnight
	check("overdue --account a1 --since 6.9.2026", exitcode.Usage, "is not a time")
	check("customer list --all", 0, `"items": [ 1, 2 ], "next": ""`)
	check("usage export", 0, "main,")
	regions = `[{"name":"east"},{"name":"west"}]`
	check("usage export", exitcode.Usage, "(east, west): choose one with --region")
}

func TestServersIgnoreTheVariablesOfCtl(t *testing.T) {
	file := saveFile(t, filepath.Join(t.TempDir(), "config.yaml"), "cluster: acme\n")
	environ := []string{"MERIDIAN_DIR=d", "MERIDIAN_URL=u", "MERIDIAN_TOKEN=t", "MERIDIAN_TOKEN_FILE=f", "MERIDIAN_TYPO=x"}
	_, _, centreErr := config.LoadCentral(file, environ)
	_, _, edgeErr := config.LoadEdge(file, environ)
	for _, err := range []error{centreErr, edgeErr} {
		if text := fmt.Sprint(err); strings.Count(text, "environment: ") != 1 || !strings.Contains(text, "MERIDIAN_TYPO") {
			t.Errorf("only MERIDIAN_TYPO should be refused: %v", err)
		}
	}
}
