package main

import (
	"bufio"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/spf13/cobra"
)

// placeholder is a word in capitals that stands for a value which the user must supply.
var placeholder = regexp.MustCompile(`\s[A-Z][A-Z_/]{3,}(\s|$)`)

var callsServer = regexp.MustCompile(`meridian (ctl|catalog status)\b`)

// notRun lists the commands whose examples are only parsed, with their subcommands.
func notRun() []string {
	return []string{
		// They start servers or take minutes. The acceptance tests run them.
		"up", "init", "join", "demo", "central", "edge", "bench", "load", "verify", "backup", "restore",
		// They need a failure, a second node, an archive, an export directory or an enrolment listener that the demo does not have.
		"archive", "analytics export", "ctl region release", "ctl region release-suspense", "ctl region new-epoch", "ctl region rebuild",
		"ctl region take-release",
		"ctl region late", "ctl region invite", "ctl region nodes", "ctl region revoke-certificate", "certify", "ctl rerate",
		"ctl edge replace", "ctl edge transfer", "ctl edge prepare-stop", "ctl edge clear", "ctl recovery write-off",
		"ctl recovery release", "ctl recovery check-cards", "ctl recovery block-vouchers",
		"ctl recovery finish", "invite", "doctor",
	}
}

// The examples run as typed, in an empty directory, against the demo that the help names. So do the
// commands of docs/office/customers.md.
//
//meridian:deep
//meridian:norace
func TestExamplesRunAsTyped(t *testing.T) {
	bin, dir := t.TempDir(), t.TempDir()
	program := installProgram(t, bin)
	startDemo(t, program, dir)
	shell := func(line string, variables ...string) {
		sh := exec.CommandContext(t.Context(), "sh", "-ec", line)
		sh.Dir, sh.Env = dir, slices.Concat(withoutMeridianVariables(), variables, []string{"PATH=" + bin + ":" + os.Getenv("PATH")})
		if out, err := sh.CombinedOutput(); err != nil {
			t.Errorf("$ %s\n%v: %.600s", line, err, out[max(len(out)-600, 0):])
		}
	}
	shell("meridian catalog example starter | meridian ctl catalog publish -\n"+officeTasks(t), "MERIDIAN_DIR=.demo")
	ran := map[string]bool{}
	commands := visibleCommands(newRoot())[1:]
	// Key files are made before they are used, and a second region comes after the examples that rely on one.
	// The clock moves last.
	turn := map[string]int{"meridian keys new": -2, "meridian keys add": -1, "meridian ctl region create": 1, "meridian ctl clock advance": 2}
	slices.SortStableFunc(commands, func(a, b *cobra.Command) int { return turn[a.CommandPath()] - turn[b.CommandPath()] })
	for _, cmd := range commands {
		path := strings.TrimPrefix(cmd.CommandPath(), "meridian ")
		isGroup := cmd.HasSubCommands() && !cmd.HasAvailableLocalFlags() // it repeats its commands' examples
		if isGroup || slices.ContainsFunc(notRun(), func(p string) bool { return strings.HasPrefix(path+" ", p+" ") }) {
			continue
		}
		for _, line := range exampleLines(cmd) {
			switch {
			case ran[line] || placeholder.MatchString(line):
			case callsServer.MatchString(line) && !strings.Contains(line, "--dir .demo") || strings.Contains(line, "--url"):
				// It would reach whatever listens at that address on this machine.
				t.Errorf("%s: use --dir .demo, and no --url, in this example", line)
			default:
				ran[line] = true
				shell(line)
			}
		}
	}
	if len(ran) < 70 {
		t.Errorf("only %d examples were run", len(ran))
	}
}

// officeTasks returns the commands of docs/office/customers.md, without the one that chooses an installation.
func officeTasks(t *testing.T) string {
	t.Helper()
	page, err := os.ReadFile("../../docs/office/customers.md")
	if err != nil {
		t.Fatal(err)
	}
	lines := regexp.MustCompile(`(?m)^(echo '.*' \| )?meridian ctl .*$`).FindAllString(string(page), -1)
	if len(lines) < 20 {
		t.Fatalf("docs/office/customers.md has only %d commands", len(lines))
	}
	return strings.Join(lines, "\n")
}

func withoutMeridianVariables() []string {
	return slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "MERIDIAN_") })
}

// installProgram copies the test binary to dir/meridian. Under that name, TestMain runs the program.
func installProgram(t *testing.T, dir string) string {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	program := filepath.Join(dir, "meridian")
	if out, err := exec.CommandContext(t.Context(), "cp", self, program).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return program
}

// startDemo runs a one-node demo in dir/.demo until the test ends.
func startDemo(t *testing.T, program, dir string) {
	t.Helper()
	// The embedded database may run as another user, who must be able to reach its directory.
	for _, d := range []string{filepath.Dir(dir), dir} {
		if err := os.Chmod(d, 0o755); err != nil {
			t.Fatal(err)
		}
	}
	network := fmt.Sprint("127.", 232+rand.N(16)) // tests of another checkout may run at the same time
	demo := exec.CommandContext(t.Context(), program, "demo", "--no-story", "--no-showcase", "--sandbox", "--dir",
		".demo", "--nodes", "1", "--subscribers", "20", "--network", network)
	demo.Dir, demo.Env = dir, withoutMeridianVariables()
	demo.Cancel = func() error { return demo.Process.Signal(syscall.SIGTERM) }
	output, err := demo.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	demo.Stderr = demo.Stdout
	if err := demo.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = demo.Wait() }) // it reports the cancelled context
	var printed strings.Builder
	for lines := bufio.NewScanner(output); lines.Scan(); {
		if printed.WriteString(lines.Text() + "\n"); strings.Contains(lines.Text(), "Ctrl-C") {
			return
		}
	}
	t.Fatalf("the demo did not start:\n%s", &printed)
}
