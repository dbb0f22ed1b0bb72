package acceptance

import (
	"archive/zip"
	"encoding/json"
	"fmt"
	"math"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"meridian/central/office/takeover/branches"
	"meridian/internal/takeover/mariadbtest"
	"meridian/internal/takeover/sample"
)

const (
	branchSize      = 500 // the second wave needs more than one batch
	branchNASSecret = "sample-branch-nas-secret"
)

// takeover is an installation that acquires the branch lake, whose ABillS runs on MariaDB.
type takeover struct {
	*host
	up           *process
	source, zone string
	extracted    time.Time
}

// step runs a command of ctl branch, and checks its exit status.
func (x *takeover) step(status int, command string, texts ...string) {
	x.t.Helper()
	out := x.run("meridian ctl branch -o table " + command + " 2>&1 && echo status 0 || echo status $?")
	x.t.Logf("$ meridian ctl branch %s\n%s", command, out)
	for _, text := range append(texts, fmt.Sprint("status ", status)) {
		if !strings.Contains(out, text) {
			x.t.Errorf("it did not print %q", text)
		}
	}
}

func (x *takeover) read(command string, out any) {
	x.t.Helper()
	if err := x.decode(command, out); err != nil {
		x.t.Fatal(err)
	}
}

func (x *takeover) sql(query string) string {
	x.t.Helper()
	x.write("query.sql", query)
	return strings.TrimSpace(x.run(`url=$(cat billing/keys/store.url); psql "${url:?}" -v ON_ERROR_STOP=1 -Atqf query.sql`))
}

// extract runs outside the installation's network, as it would at the branch.
func (x *takeover) extract() {
	x.t.Helper()
	time.Sleep(time.Until(x.extracted.Add(time.Second))) // extracts are dated to the second
	cmd := exec.CommandContext(x.t.Context(), binary, "branch", "extract", "--system", "abills", "--from", x.source, "--name", "Lake",
		"--currency", "EUR", "--zone", x.zone, "--encoding", "windows-1251", "--key-file", "abills.key", "--out", "lake.zip")
	cmd.Dir = x.dir
	if out, err := cmd.CombinedOutput(); err != nil {
		x.t.Fatalf("extract: %v\n%s", err, out)
	}
	x.extracted = time.Now()
	x.step(0, "upload lake lake.zip", "ctl branch map lake")
	x.run("rm lake.zip")
}

// uploadInParts uploads a package that is too large for one request.
func (x *takeover) uploadInParts() {
	var file strings.Builder
	archive := zip.NewWriter(&file)
	padding, _ := archive.CreateHeader(&zip.FileHeader{Name: "padding", Method: zip.Store})
	padding.Write(make([]byte, branches.MaxPart))
	head, _ := archive.Create("branch.csv")
	fmt.Fprint(head, "name,currency,time_zone,extracted_at\nLake,EUR,UTC,2020-01-01T00:00:00Z\n")
	archive.Close()
	x.write("large.zip", file.String())
	x.step(0, "upload lake large.zip", "ready", "2020-01-01")
}

// login uses the subscriber's old password, and the secret of the branch's own NAS.
func (x *takeover) login(n int, want string) {
	x.t.Helper()
	var o sample.Options
	eventually(x.t, patience, func() error {
		out := x.run(fmt.Sprintf("echo 'User-Name=%s, User-Password=%s, NAS-Port=1, Message-Authenticator=0x00' | "+
			"radclient -x -r 1 -t 1 127.0.0.1:1812 auth %s 2>&1 || true",
			o.Login(n), o.Password(n), branchNASSecret))
		if !strings.Contains(out, "Received "+want) {
			return fmt.Errorf("want %s: %s", want, out)
		}
		return nil
	})
}

// findDefects compares the findings with what was planted, and waives them.
func (x *takeover) findDefects(planted []sample.Defect) {
	x.step(1, "check lake --xlsx findings.xlsx", "Wrote findings.xlsx", "ctl branch waive lake")
	var found struct{ Items []branches.Finding }
	x.read("meridian ctl branch findings lake --all", &found)
	var keys []string
	for _, d := range planted {
		i := slices.IndexFunc(found.Items, func(f branches.Finding) bool {
			return f.Rule == d.Rule && (d.Account == "" || slices.Contains(f.Accounts, d.Account))
		})
		if i < 0 {
			x.t.Fatalf("%+v is not among %+v", d, found.Items)
		}
		keys = append(keys, found.Items[i].Key)
	}
	if len(planted) < 12 || len(found.Items) != len(planted) {
		x.t.Errorf("%d defects were planted, and these were found: %+v", len(planted), found.Items)
	}
	x.step(0, "waive lake --reason 'Deducted from the price' "+strings.Join(keys, " "), "ctl branch dry-run lake")
}

// killDuringWave holds the wave's last batch in the database, and kills the centre.
func (x *takeover) killDuringWave() {
	x.sql(fmt.Sprintf(`CREATE FUNCTION hold() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(600); RETURN NEW; END';
		CREATE TRIGGER hold BEFORE INSERT ON branch_accounts FOR EACH ROW WHEN (NEW.source_id = '%d') EXECUTE FUNCTION hold();`, branchSize))
	wave := x.start("meridian ctl branch wave lake --rest -o table")
	const held = ` FROM pg_stat_activity WHERE wait_event = 'PgSleep';`
	eventually(x.t, 3*patience, func() error {
		if x.sql(`SELECT count(*)`+held) == "0" {
			return fmt.Errorf("the wave has not reached its last batch: %s", wave.output())
		}
		return nil
	})
	centre := children(x.t, x.up)["centre"]
	if centre == 0 || syscall.Kill(centre, syscall.SIGKILL) != nil {
		x.t.Fatal("the centre could not be killed")
	}
	if x.sql(`SELECT count(*) FROM branch_accounts WHERE wave = 2`) == "0" {
		x.t.Fatal("nothing was loaded before the kill")
	}
	// The update saves the wait for the job's lease to end.
	x.sql(`SELECT pg_terminate_backend(pid)` + held + `DROP FUNCTION hold CASCADE; UPDATE jobs SET run_at = now()
		WHERE kind = 'branches.run' AND state = 'running';`)
	if status := wave.wait(x.t, 3*patience); status != 0 || !strings.Contains(wave.output(), "all accounts have moved") {
		x.t.Fatalf("status %d: %s", status, wave.output())
	}
	for _, table := range []string{"customers", "accounts", "branch_accounts"} {
		if got := x.sql(`SELECT count(*) FROM ` + table); got != strconv.Itoa(branchSize) {
			x.t.Errorf("there are %s %s, want %d", got, table, branchSize)
		}
	}
}

func TestDeepBranchIsTakenOverAndRolledBack(t *testing.T) {
	t.Parallel()
	x := &takeover{host: newHost(t), zone: "Europe/Moscow"}
	if time.Now().UTC().Hour() >= 18 { // no month may end during the test
		x.zone = "Asia/Tokyo"
	}
	x.up, x.env = x.serveNew(), "export MERIDIAN_DIR=billing"
	var planted struct{ Defects []sample.Defect }
	x.read(fmt.Sprintf("meridian branch sample --system abills --subscribers %d --zone %s --nas 127.0.0.1 --out lake.sql --json", branchSize, x.zone), &planted)
	old := mariadbtest.Start(t)
	x.source = old.Load(t, "lake", []byte(readFile(t, x.dir, "lake.sql")))
	x.write("abills.key", sample.ABillSKey)
	// Subscriber 1 pays up to a round balance in the old system.
	payUpTo := func(balance int) {
		old.Exec(t, "lake", fmt.Sprintf(`INSERT INTO payments (id, uid, bill_id, date, sum, last_deposit, method, aid)
			SELECT 9000000 + %[1]d, uid, id, UTC_TIMESTAMP(), %[1]d - deposit, deposit, 0, 1 FROM bills WHERE uid = 1`, balance))
		old.Exec(t, "lake", fmt.Sprintf("UPDATE bills SET deposit = %d WHERE uid = 1", balance))
	}
	payUpTo(100)

	x.step(0, "create lake --name 'Lakeside Net'", "ctl branch upload lake")
	x.uploadInParts()
	x.extract()
	x.step(0, "map lake", "--grandfather")
	x.step(1, "map lake --plan 1=missing", "missing")
	x.step(0, "map lake --grandfather", "ctl branch check lake")
	x.findDefects(planted.Defects)
	x.step(1, "dry-run lake", "access differences: 1") // one of the two logins with the same address loses it
	x.step(0, "waive lake address --reason 'Gets a pool address'")
	x.step(1, "wave lake --count 5", "parallel run")
	x.step(0, "settings lake --max-money 1")
	x.step(0, "parallel lake", ": go", "unexplained 1", "move a pilot group")
	x.step(0, "accounts lake --step parallel --cause cut_off", "on days with sessions") // it was online, and never paid
	x.step(0, "wave lake --name Pilot --count 5", ": reconciled", "equal 5")
	x.login(1, "Access-Accept")
	x.login(6, "Access-Reject")
	x.run("meridian verify --dir billing")
	x.statementIs("u000001", "0.00", "100.00")

	payUpTo(105) // at the old cash desk, after the cut-over
	x.extract()
	x.step(0, "map lake")
	x.step(0, "check lake") // the waivers hold
	x.killDuringWave()
	x.login(6, "Access-Accept")
	x.run("meridian ctl deposit --login u000001 --amount 7.77")
	x.run("meridian verify --dir billing")
	x.statementIs("u000001", "0.00", "112.77")

	x.step(0, "roll-back lake 1 --reason 'Wrong speeds'", "Wrote lake-wave-1.csv", "then upload a fresh extract")
	if export := readFile(t, x.dir, "lake-wave-1.csv"); strings.Count(export, ",7.77") != 1 || strings.Contains(export, ",5.00") {
		t.Errorf("the export should hold only the payment that the old system lacks:\n%s", export)
	}
	x.login(1, "Access-Reject")
	x.login(7, "Access-Accept")
	x.step(0, "status lake", "rolled back", fmt.Sprint(branchSize-5, " accounts have moved"))
	x.run("meridian verify --dir billing")
}

func TestDeepBranchBenchReportsItsFigures(t *testing.T) {
	t.Parallel()
	bench := start(t, "bench", "branch", "--json", "--accounts", "100,200", "--network", network(161))
	if code := bench.wait(t, longPatience); code != 0 {
		t.Fatalf("the bench ended with status %d", code)
	}
	figures := map[string]float64{}
	for line := range strings.Lines(bench.output()) {
		var result struct {
			Name      string
			Customers int
			Value     float64
		}
		if json.Unmarshal([]byte(line), &result) == nil { // other lines report progress
			figures[fmt.Sprint(result.Name, result.Customers)] = result.Value
		}
	}
	growth := figures["branch/subscribers_per_s100"] / figures["branch/subscribers_per_s200"]
	if !(math.Abs(figures["branch/growth0"]-growth) < 0.02*max(growth, 1)) || figures["branch/peak_mib200"] <= 0 {
		t.Errorf("figures %v", figures)
	}
}
