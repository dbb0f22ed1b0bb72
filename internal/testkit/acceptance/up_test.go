package acceptance

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
)

// children returns the processes that p started, by a word of their command line.
func children(t *testing.T, p *process) map[string]int {
	t.Helper()
	found := map[string]int{}
	statuses, _ := filepath.Glob("/proc/[0-9]*/status")
	for _, file := range statuses {
		status, _ := os.ReadFile(file) // a process may have ended
		if !strings.Contains(string(status), fmt.Sprintf("\nPPid:\t%d\n", p.cmd.Process.Pid)) {
			continue
		}
		command, _ := os.ReadFile(filepath.Join(filepath.Dir(file), "cmdline"))
		for part, word := range map[string]string{"centre": "\x00central\x00", "node": "\x00edge\x00", "database": "/postgres\x00"} {
			if strings.Contains(string(command), word) {
				found[part], _ = strconv.Atoi(filepath.Base(filepath.Dir(file)))
			}
		}
	}
	return found
}

// TestGettingStartedReachesAnInvoice types every command of the page.
func TestGettingStartedReachesAnInvoice(t *testing.T) {
	t.Parallel()
	h := newHost(t)
	blocks := shellBlocks(t, "docs/start/getting-started.md")
	up := h.serve(blocks[0])
	h.env = "export MERIDIAN_DIR=billing"
	for _, block := range blocks[1:] {
		h.run(block)
	}
	var list struct {
		Items []struct{ Date, Total, Open string }
	}
	if err := h.decode("meridian ctl invoice list", &list); err != nil || !strings.Contains(fmt.Sprint(list.Items), "{2027-02-01 0.50 0.00}") {
		t.Errorf("the invoices are %v: %v", list.Items, err)
	}
	sellSmallestPlan(h)
	integrate(h)
	up.stop(t, patience)
	h.run(shellBlocks(t, "docs/admin/languages.md")[0])
	h.serve("meridian up --dir billing")
	speakFrench(h)
}

// sellSmallestPlan publishes the reference's plan that leaves out every key with a default, and logs in with it.
func sellSmallestPlan(h *host) {
	_, plan, _ := strings.Cut(readFile(h.t, "../../..", "docs/reference/tariff-language.md"), "needs no more than this:\n\n```yaml\n")
	plan, _, _ = strings.Cut(plan, "```")
	h.write("home.yaml", plan)
	h.write("lena.csv", "name,login,password,offering,balance,paid until\nLena,lena,lena-password,home,20.00,2020-01-31\n")
	h.run("meridian ctl catalog publish home.yaml --urgent 'a test' && meridian ctl clock advance --by 1hour")
	h.run("meridian ctl import subscribers lena.csv")
	(&careDesk{host: h}).login("lena", "lena-password", "Access-Accept")
	h.statementIs("lena", "19.90", "0.10")
}

// TestGettingStarted types the page's commands for production, then kills each part, restarts
// the installation and grows it onto a second machine.
func TestGettingStarted(t *testing.T) {
	t.Parallel()
	plug := newLAN(t)
	h := plug(newHost(t), "192.0.2.1")
	blocks := shellBlocks(t, "docs/start/getting-started.md")
	production, _, _ := strings.Cut(blocks[0], " --sandbox")
	up := h.serve(production)
	h.env = "export MERIDIAN_DIR=billing"
	var printed string
	for _, block := range blocks[1 : len(blocks)-1] {
		printed += h.run(block)
	}
	h.refuses("meridian ctl clock advance --by 1day", "production installation")
	for _, want := range []string{"Received Access-Accept", "Received Access-Reject"} {
		if !strings.Contains(printed, want) {
			t.Errorf("the commands never printed %q:\n%s", want, printed)
		}
	}
	h.statementIs("anna", "0.50", "9.50")
	h.statementIs("omar", "2.50", "2.50") // the imported debt
	h.refuses("meridian up --dir billing", "already running")
	h.refuses("meridian up --dir second", "choose another address with --api")

	for _, part := range []string{"database", "centre", "node"} {
		old := children(t, up)[part]
		if old == 0 {
			t.Fatalf("no process runs the %s", part)
		}
		if err := syscall.Kill(old, syscall.SIGKILL); err != nil {
			t.Fatal(err)
		}
		eventually(t, patience, func() error {
			if now := children(t, up)[part]; now == 0 || now == old {
				return fmt.Errorf("the %s was not restarted", part)
			}
			return nil
		})
	}
	h.session("anna", "127.0.0.1", "s2")
	h.statementIs("anna", "0.60", "9.40")

	parts := children(t, up)
	up.stop(t, patience)
	for part, pid := range parts {
		if syscall.Kill(pid, 0) == nil {
			t.Errorf("the %s outlived meridian up", part)
		}
	}
	h.run("meridian verify --dir billing")
	h.refuses("meridian up --dir billing --sandbox", "cannot become a sandbox")

	h.serve("meridian up --dir billing --host 192.0.2.1 --api 0.0.0.0")
	second := plug(newHost(t), "192.0.2.2")
	second.write("invitation", h.run("meridian ctl region invite main"))
	second.serve("meridian join --dir node < invitation")
	h.run("echo my-radius-secret | meridian ctl nas create --id nas2 --address 192.0.2.1 --vendor generic")
	h.session("anna", "192.0.2.2", "s3")
	h.statementIs("anna", "0.70", "9.30")
	h.run("meridian verify --dir billing")
}

// session logs in at a node and reports a session of 10 MB.
func (h *host) session(login, node, id string) {
	h.t.Helper()
	for _, packet := range []struct{ attributes, to string }{
		{"User-Password=" + login + "-password", ":1812 auth"},
		{"Acct-Status-Type=Stop, Acct-Session-Time=60, Acct-Output-Octets=10000000", ":1813 acct"},
	} {
		eventually(h.t, patience, func() error {
			_, err := h.try(fmt.Sprintf("echo 'User-Name=%s, Acct-Session-Id=%s, NAS-Port=1, %s' | radclient -r 2 -t 1 %s%s my-radius-secret",
				login, id, packet.attributes, node, packet.to))
			return err
		})
	}
}

func TestReadmeNamesMakeTargetsThatExist(t *testing.T) {
	makefile := readFile(t, "../../../Makefile")
	named := regexp.MustCompile("(?m)(?:^|`)make ([a-z-]+)").FindAllStringSubmatch(readFile(t, "../../../README.md"), -1)
	if len(named) == 0 {
		t.Fatal("the README names no target")
	}
	for _, m := range named {
		if !strings.Contains(makefile, "\n"+m[1]+":") {
			t.Errorf("the Makefile has no target %s", m[1])
		}
	}
}
