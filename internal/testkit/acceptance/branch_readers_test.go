package acceptance

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"meridian/internal/takeover/mariadbtest"
	"meridian/internal/takeover/sample"
)

// answers sends logins, each "NAME PASSWORD MAC TEXT", and expects the text in the reply. An empty MAC is written as -.
func (x *takeover) answers(logins ...string) {
	x.t.Helper()
	for _, login := range logins {
		w := strings.Fields(login)
		eventually(x.t, patience, func() error {
			out := x.run(fmt.Sprintf(`echo 'User-Name="%s", User-Password="%s", Calling-Station-Id="%s", NAS-Port=1, Message-Authenticator=0x00' |
				radclient -x -r 1 -t 2 127.0.0.1:1812 auth %s 2>&1 || true`, w[0], w[1], w[2], branchNASSecret))
			if _, reply, _ := strings.Cut(out, "Received "); !strings.Contains(reply, w[3]) {
				return fmt.Errorf("%s: %s", login, out)
			}
			return nil
		})
	}
}

// takeOver moves the accounts of one of the readers' test files.
func (x *takeover) takeOver(old *mariadbtest.Server, system string) {
	x.t.Helper()
	source := old.Load(x.t, system, []byte(readFile(x.t, "../../takeover/extract/testdata", system+".sql")))
	cmd := exec.CommandContext(x.t.Context(), binary, "branch", "extract", "--system", system, "--from", source, "--name", system, "--currency", "EUR",
		"--zone", "Europe/Berlin", "--key-file", "abills.key", "--as-of", "2026-12-27T13:20:00Z", "--out", system+".zip")
	cmd.Dir = x.dir
	if out, err := cmd.CombinedOutput(); err != nil {
		x.t.Fatalf("extract: %v\n%s", err, out)
	}
	x.step(0, "create "+system+" --name "+system)
	x.step(0, "upload "+system+" "+system+".zip")
	x.step(0, "map "+system+" --grandfather")
	x.step(0, "check "+system)
	x.step(0, "dry-run "+system, ": clean")
	x.step(0, "wave "+system+" --count 100 --override 'A test'")
}

func TestDeepBranchKeepsTheSamePeopleOnline(t *testing.T) {
	t.Parallel()
	x, old := &takeover{host: newHost(t)}, mariadbtest.Start(t)
	x.up, x.env = x.serveNew("--sandbox --zone Europe/Berlin --start '2026-12-27 14:30'"), "export MERIDIAN_DIR=billing"
	x.run("echo " + branchNASSecret + " | meridian ctl nas create --id router --address 127.0.0.1 --vendor mikrotik")
	x.write("abills.key", sample.ABillSKey)
	for _, system := range []string{"daloradius", "abills", "phpnuxbill"} {
		x.takeOver(old, system)
	}
	expect := func(answer string, logins ...string) {
		t.Helper()
		for _, login := range logins {
			x.answers(login + " " + login + "-pw - " + answer)
		}
	}
	expect("Accept", "pass", "noplan", "prepaid", "postpaid", "markedpaid", "neverbilled", "tvanniv", "newline",
		"annual", "credit", "leaving", "hotspot", "saver", "taker")
	expect("Reject", "passover", "noplanover", "expired", "off", "tvunpaid", "holdup", "debtor", "future", "odd", "lapsed")
	x.answers("PIN1234 anything - Accept", "radius ppp-radius - Accept", "router@net ppp-router - Accept", "pairs pairs-pw - 20M/20M",
		"twolines twolines-pw 02-00-00-00-00-01 2M/20M", "twolines twolines-pw 02-00-00-00-00-02 3M/30M", "twolines twolines-pw 02-00-00-00-00-03 Reject")
	x.statementIs("postpaid", "0.00", "0.00")
	x.statementIs("future", "0.00", "600.00")

	x.run("meridian ctl deposit --login debtor --amount 600")
	expect("Accept", "debtor")
	x.statementIs("debtor", "600.00", "0.00") // the old debt, and no second fee for December

	x.run("meridian ctl clock advance --to 2027-01-16")
	expect("Accept", "future", "noplan", "annual")
	expect("Reject", "pass", "leaving", "credit", "debtor")
	x.statementIs("leaving", "0.00", "2000.00")
	x.statementIs("future", "500.00", "100.00")
	x.run("meridian verify --dir billing")
}
