package moneytest

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
)

var (
	onlyPairs   = flag.String("pairs", "", "run only the pairs whose names match this `regexp`, such as ^pause,handover/")
	allVariants = flag.Bool("all-variants", false, "run each pair with every plan, origin and kind of account")
	updateKnown = flag.Bool("update-known", false, "rewrite the known failures among the cases that run")
)

const knownFailuresFile = "testdata/known_failures.txt"

// knownFailuresLock guards that file against parallel tests.
var knownFailuresLock sync.Mutex

// TestPairs takes a line through ordered pairs of actions, and compares it with its previews, its twin and the prices
// of its days. Without flags it plays each two actions in one of their two orders.
func TestPairs(t *testing.T) {
	t.Parallel()
	wanted, err := regexp.Compile(*onlyPairs)
	if err != nil {
		t.Fatal("-pairs: ", err)
	}
	var pairs []*pair
	actions := lineActions()
	for m, first := range actions {
		for n, second := range actions {
			if otherOrder := m != n && (m < n) == ((m+n)%2 == 0); otherOrder && *onlyPairs == "" && !*allVariants {
				continue
			}
			for i, p := range variantsOf(first, second) {
				if (i == 0 || *allVariants) && wanted.MatchString(p.String()) {
					pairs = append(pairs, p)
				}
			}
		}
	}
	for _, p := range importedPairs() {
		if wanted.MatchString(p.String()) {
			pairs = append(pairs, p)
		}
	}
	if len(pairs) == 0 {
		t.Fatalf("no pair matches %s: add -all-variants, or shorten the name", wanted)
	}
	for some := range slices.Chunk(pairs, (len(actions)+1)*len(actions)) {
		t.Run(fmt.Sprint(len(some), " from ", some[0].actions[0].name), func(t *testing.T) {
			newPairTable(t, some).check("")
		})
	}
}

// check plays the pairs, and judges them under their names with a prefix.
func (t *pairTable) check(prefix string) {
	t.play()
	reports := map[string]string{}
	var twins int
	for _, p := range t.pairs {
		reports[prefix+p.String()] = p.report()
		twins += count(p.twin != nil)
	}
	t.t.Logf("%d pairs had %d twins", len(t.pairs), twins)
	wantOnlyKnownFailures(t.t, reports)
	t.verify()
	t.wantNoWrongFees()
}

// wantOnlyKnownFailures takes each case's report, which is empty if it has passed. A known failure must still fail, so
// that the list only shrinks.
func wantOnlyKnownFailures(t *testing.T, reports map[string]string) {
	knownFailuresLock.Lock()
	defer knownFailuresLock.Unlock()
	file, err := os.ReadFile(knownFailuresFile)
	if err != nil {
		t.Fatal(err)
	}
	known := map[string]bool{}
	for name := range strings.FieldsSeq(string(file)) {
		known[name] = true
	}
	for _, name := range slices.Sorted(maps.Keys(reports)) {
		report := reports[name]
		if *updateKnown {
			known[name] = report != ""
		}
		switch {
		case known[name] && report == "":
			t.Errorf("%s passes now: remove it from %s", name, knownFailuresFile)
		case known[name]:
			t.Logf("%s is known to fail: %s", name, report)
		case report != "":
			t.Errorf("%s fails: %s", name, report)
		}
	}
	if *updateKnown {
		writeKnownFailures(t, known)
	}
}

func writeKnownFailures(t *testing.T, known map[string]bool) {
	var file []byte
	for _, name := range slices.Sorted(maps.Keys(known)) {
		if known[name] {
			file = fmt.Appendln(file, name)
		}
	}
	if err := os.WriteFile(knownFailuresFile, file, 0o600); err != nil {
		t.Fatal(err)
	}
}
