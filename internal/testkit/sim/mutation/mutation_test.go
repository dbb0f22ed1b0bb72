//meridian:simulation

package mutation

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var (
	search = flag.Uint64("search", 0, "look for the first seed up to this one that finds each mutation, beside the recorded one")
	update = flag.Bool("update", false, "with -search: write the seeds that were found into table.go")
)

// atOnce is how many mutants run at a time.
const atOnce = 2

// Every mutation is found by the run of its recorded seed, and by what should
// find it.
func TestMutations(t *testing.T) {
	binary := build(t)
	slots := make(chan struct{}, atOnce)
	for _, m := range Table() {
		t.Run(m.Name, func(t *testing.T) {
			t.Parallel()
			slots <- struct{}{}
			defer func() { <-slots }()
			run(t, binary, &m)
		})
	}
}

func run(t *testing.T, binary string, m *Mutation) {
	first, last := m.Seed, m.Seed
	if *search > 0 {
		first, last = 1, *search
	}
	said, found := play(t, binary, m, first, last)
	if !found {
		t.Errorf("%s: no seed from %d to %d finds it by %q; look for one: go test ./internal/testkit/sim/mutation -run 'TestMutations/%s$' -search 500 -update\n%s",
			m.Breaks, first, last, m.Caught, m.Name, said)
		return
	}
	t.Log(strings.SplitN(said, "\n", 2)[0])
	if *update && *search > 0 {
		seed := regexp.MustCompile(`^seed (\d+): `).FindStringSubmatch(said)
		if seed == nil {
			t.Fatalf("no seed in %q", said)
		}
		record(t, m.Name, seed[1])
	}
}

// build compiles the simulator with all mutations in it, of which a run chooses one.
func build(t *testing.T) string {
	t.Helper()
	root, err := filepath.Abs("../../../..")
	if err != nil {
		t.Fatal(err)
	}
	files, err := Overlay(root, Table())
	if err != nil {
		t.Fatal(err)
	}
	binary := filepath.Join(t.TempDir(), "play")
	if err := Build(t.Context(), root, files, "./internal/testkit/sim/mutation/play", binary); err != nil {
		t.Fatal(err)
	}
	return binary
}

// play runs seeds with the mistake in, and tells what the first that fails by what should find it says.
func play(t *testing.T, binary string, m *Mutation, first, last uint64) (said string, found bool) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), binary, fmt.Sprint(first), fmt.Sprint(last), m.Caught, m.World)
	cmd.Env = append(os.Environ(), Variable+"="+m.Name)
	out, err := cmd.CombinedOutput()
	var exit *exec.ExitError
	if err != nil && (!errors.As(err, &exit) || exit.ExitCode() != 1) {
		t.Fatalf("%s: %v\n%s", binary, err, out)
	}
	return string(out[:min(len(out), 3000)]), err != nil
}

// record writes a seed into the table.
func record(t *testing.T, name, seed string) {
	tableLock <- struct{}{}
	defer func() { <-tableLock }()
	b, err := os.ReadFile("table.go")
	if err != nil {
		t.Fatal(err)
	}
	line := regexp.MustCompile(fmt.Sprintf(`(Name: %q,.* Seed: )\d+`, name))
	if !line.Match(b) {
		t.Fatalf("table.go has no line of %s with a seed", name)
	}
	b = line.ReplaceAll(b, []byte("${1}"+seed))
	if err := os.WriteFile("table.go", b, 0o600); err != nil {
		t.Fatal(err)
	}
}

var tableLock = make(chan struct{}, 1)

// An edit whose text is gone is refused by name: a mutation that changes nothing
// would prove nothing.
func TestAnEditThatDoesNotFitIsRefused(t *testing.T) {
	m := Mutation{Name: "stale", Edits: []Edit{{"go.mod", "no such text", ""}}}
	if _, err := m.Apply("../../../.."); err == nil || !strings.Contains(err.Error(), "mutation stale") {
		t.Fatalf("got %v", err)
	}
}

// Every edit fits the rules as they are now, and make soak comes to the seed that finds it; this
// takes no build.
//
//meridian:everyday
func TestEveryEditFits(t *testing.T) {
	if _, err := Overlay("../../../..", Table()); err != nil {
		t.Error(err)
	}
	for _, m := range Table() {
		if m.Seed < 1 || m.Seed > 500 {
			t.Errorf("%s is found by seed %d: make soak looks through 1 to 500", m.Name, m.Seed)
		}
	}
}
