//meridian:norace

package main

import (
	"bytes"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

func declared(t *testing.T, path, source string) (*testPackage, error) {
	t.Helper()
	name := filepath.Join(t.TempDir(), "a_test.go")
	if err := os.WriteFile(name, []byte(source), 0o600); err != nil {
		t.Fatal(err)
	}
	return readPackage(path, []string{name})
}

func examples(t *testing.T) (packages []*testPackage) {
	for _, c := range [][2]string{
		{"m/mixed", "package a\n\nfunc TestMain() {}\n\nfunc TestQuick() {}\n\n// It is slow.\n//\n//meridian:deep\nfunc TestSlow() {}\n" +
			"\n//meridian:deep\n//meridian:norace\nfunc TestHuge() {}\n"},
		{"m/pure", "//meridian:norace\n\npackage a\n\nfunc FuzzSum() {}\n"},
		{"m/sim", "//meridian:simulation\n\npackage a\n\nfunc TestQuick() {}\n\n//meridian:everyday\nfunc TestFew() {}\n"},
		{"m/long", "//meridian:deep\n\npackage a\n\nfunc TestQuick() {}\n"},
	} {
		p, err := declared(t, c[0], c[1])
		if err != nil {
			t.Fatal(err)
		}
		packages = append(packages, p)
	}
	return packages
}

func TestPlanPutsEachTestInOneSuite(t *testing.T) {
	listed := []testID{{"m/mixed", "TestSlow/part"}, {"m/gone", "TestGone"}}
	const everyday = "m/gone TestGone, m/mixed TestQuick, m/pure FuzzSum, m/sim TestFew"
	const deep = "m/gone TestGone, m/long TestQuick, m/mixed TestHuge, m/mixed TestSlow, m/mixed TestSlow/part, m/sim TestQuick"
	for _, c := range []struct {
		plan             plan
		groups, required string
	}{
		{plan{}, "-run=^(TestFew)$ m/sim; -skip=^(TestHuge|TestSlow)$ m/mixed m/pure", everyday},
		{plan{race: true}, "-run=^(TestFew)$ m/sim; -race -skip=^(TestHuge|TestSlow)$ m/mixed; -skip=^()$ m/pure", everyday},
		{plan{deep: true}, "-skip=^()$ m/long; -run=^(TestHuge|TestSlow)$ m/mixed; -skip=^(TestFew)$ m/sim", deep},
		{plan{deep: true, race: true},
			"-skip=^()$ m/long; -race -run=^(TestSlow)$ m/mixed; -run=^(TestHuge)$ m/mixed; -skip=^(TestFew)$ m/sim", deep},
	} {
		work, err := c.plan.groups(examples(t))
		if err != nil {
			t.Fatal(err)
		}
		var runs, required []string
		for _, group := range work.groups {
			_, rest, _ := strings.Cut(strings.Join(group, " "), " -p=")
			_, rest, _ = strings.Cut(rest, " ")
			runs = append(runs, rest)
		}
		for _, id := range c.plan.required(examples(t), append([]testID{}, listed...)) {
			required = append(required, id.String())
		}
		if got := strings.Join(runs, "; "); got != c.groups {
			t.Errorf("%+v runs %s, want %s", c.plan, got, c.groups)
		}
		if got := strings.Join(required, ", "); got != c.required {
			t.Errorf("%+v requires %s, want %s", c.plan, got, c.required)
		}
	}
}

func TestSimulationsBeginWhenEitherLaneHasEnded(t *testing.T) {
	work, err := plan{deep: true, race: true}.groups(examples(t))
	if err != nil {
		t.Fatal(err)
	}
	work.groups = [][]string{{"clusters"}, {"raced"}, {"plain"}, {"simulations"}}
	for clusters, want := range map[int]int{4: 4, 9: 5} {
		synctest.Test(t, func(t *testing.T) {
			minutes := map[string]int{"clusters": clusters, "raced": 2, "plain": 3, "simulations": 7}
			var mu sync.Mutex
			start, begun := time.Now(), map[string][]int{}
			work.each(func(group []string) {
				mu.Lock()
				begun[group[0]] = append(begun[group[0]], int(time.Since(start).Minutes()))
				mu.Unlock()
				time.Sleep(time.Duration(minutes[group[0]]) * time.Minute)
			})
			all := map[string][]int{"clusters": {0}, "raced": {0}, "plain": {2}, "simulations": {want}}
			if !reflect.DeepEqual(begun, all) {
				t.Errorf("the groups begin at %v, want %v", begun, all)
			}
		})
	}
}

func TestPlanRefusesWhatWouldLoseATest(t *testing.T) {
	for _, source := range []string{
		"package a\n\n//meridian:deep\n\nfunc TestA() {}\n",
		"package a\n\n//meridian:norace\nfunc TestA() {}\n",
		"package a\n\n//meridian:everyday\nfunc TestA() {}\n",
		"package a\n\n//meridian:depe\nfunc TestA() {}\n",
	} {
		if _, err := declared(t, "m/a", source); err == nil {
			t.Errorf("accepted %q", source)
		}
	}
	twin, _ := declared(t, "m/twin", "package a\n\nfunc TestSlow() {}\n")
	if _, err := (plan{}).groups(append(examples(t), twin)); err == nil || !strings.Contains(err.Error(), "rename") {
		t.Errorf("a name that is deep in one package only: %v", err)
	}
}

func TestArea(t *testing.T) {
	var packages []*testPackage
	for _, dir := range strings.Fields("selfcare/portal/pages selfcare/suite billing/suite payments/bank") {
		packages = append(packages, &testPackage{path: "m/central/office/" + dir})
	}
	got, err := inArea(packages, "self-care")
	if want := []string{"m/central/office/selfcare/portal/pages", "m/central/office/selfcare/suite"}; err != nil || !reflect.DeepEqual(paths(got), want) {
		t.Errorf("got %v, %v; want %v", paths(got), err, want)
	}
	var errs bytes.Buffer
	if code := run(t.Context(), strings.Fields("-suite everyday -area money"), &errs, &errs, false); code != exitUsage ||
		!strings.Contains(errs.String(), "billing, payments") {
		t.Errorf("an unknown area: exit %d, %s", code, &errs)
	}
}
