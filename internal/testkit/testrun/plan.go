package main

import (
	"cmp"
	"fmt"
	"maps"
	"runtime"
	"slices"
	"strings"

	"meridian/internal/testkit/archtest"
)

// plan says which tests to run.
type plan struct {
	deep bool // the deep suite instead of the everyday one
	race bool
}

// group is one run of go test. The groups run in this order.
type group int

const (
	otherSuite group = iota
	// clusters are the packages that start the built program. They wait much, so they run beside the other groups.
	clusters
	raced
	plain
	// simulations only compute, and take the place of the clusters or of the other groups, whichever end first.
	simulations
)

func (pl plan) groupOf(p *testPackage, test string) group {
	switch {
	case p.isDeep(test) != pl.deep:
		return otherSuite
	case p.sim && pl.deep:
		return simulations
	case p.deep:
		return clusters
	case pl.race && !p.noRace && !p.tests[test].noRace:
		return raced
	}
	return plain
}

// groups returns the arguments of each run of go test, and which of them run at once.
func (pl plan) groups(packages []*testPackage) (work schedule, _ error) {
	// Large packages tend to take longest. They begin first, so that none is left alone at the end.
	largestFirst := func(a, b *testPackage) int { return cmp.Compare(b.size, a.size) }
	packages = slices.SortedStableFunc(slices.Values(packages), largestFirst)
	for g := clusters; g <= simulations; g++ {
		var members []*testPackage
		for _, p := range packages {
			belongs := func(test string) bool { return pl.groupOf(p, test) == g }
			if slices.ContainsFunc(p.names(), belongs) {
				members = append(members, p)
			}
		}
		if len(members) == 0 {
			continue
		}
		filter, err := pl.filter(g, members)
		if err != nil {
			return work, err
		}
		work.groups = append(work.groups, slices.Concat(pl.flags(g), []string{filter}, paths(members)))
		work.beside, work.fill = work.beside || g == clusters, g == simulations
	}
	return work, nil
}

func (pl plan) flags(g group) []string {
	flags := []string{"-vet=off", "-timeout=20m"}
	if pl.deep || g == clusters {
		// These tests start programs, whose source the test cache does not see.
		flags = []string{"-vet=off", "-timeout=90m", "-count=1"}
	}
	switch {
	case g == clusters:
		flags = append(flags, fmt.Sprint("-parallel=", atOnce()), "-p=1")
	case g == simulations: // one sandbox does not keep a CPU busy
		flags = append(flags, fmt.Sprint("-parallel=", 2*runtime.NumCPU()), "-p=2")
	case pl.deep:
		flags = append(flags, fmt.Sprint("-parallel=", atOnce()), "-p=2")
	default:
		flags = append(flags, fmt.Sprint("-p=", atOnce()))
	}
	if g == raced {
		flags = append(flags, "-race")
	}
	return flags
}

// filter returns the flag that selects a group's tests. go test has one pattern for all packages, so a name cannot be
// wanted in one and unwanted in another.
func (pl plan) filter(g group, members []*testPackage) (string, error) {
	wanted, unwanted := map[string]string{}, map[string]string{}
	for _, p := range members {
		for _, name := range p.names() {
			if pl.groupOf(p, name) == g {
				wanted[name] = p.path
			} else {
				unwanted[name] = p.path
			}
			if wanted[name] != "" && unwanted[name] != "" {
				return "", fmt.Errorf("%s is declared differently in %s and %s: rename one of them",
					name, wanted[name], unwanted[name])
			}
		}
	}
	// Examples cannot declare a suite, so the everyday one must not select by name.
	flag, names := "-skip", unwanted
	if pl.deep && (g == plain || g == raced) || !pl.deep && g == clusters {
		flag, names = "-run", wanted
	}
	return flag + "=^(" + strings.Join(slices.Sorted(maps.Keys(names)), "|") + ")$", nil
}

func paths(packages []*testPackage) (out []string) {
	for _, p := range packages {
		out = append(out, p.path)
	}
	return out
}

func (p *testPackage) names() []string { return slices.Sorted(maps.Keys(p.tests)) }

// required returns the tests that the run must pass: those that the packages declare for this suite, and the listed
// ones that do not belong to the other suite.
func (pl plan) required(packages []*testPackage, listed []testID) []testID {
	var ids []testID
	for _, p := range packages {
		for _, name := range p.names() {
			if p.isDeep(name) == pl.deep {
				ids = append(ids, testID{p.path, name})
			} else {
				listed = slices.DeleteFunc(listed, func(id testID) bool {
					return id.pkg == p.path && (id.test == name || strings.HasPrefix(id.test, name+"/"))
				})
			}
		}
	}
	ids = append(ids, listed...)
	slices.SortFunc(ids, byName)
	return slices.Compact(ids)
}

// inArea keeps the packages of one area of the office: its suite and its features.
func inArea(packages []*testPackage, name string) ([]*testPackage, error) {
	area := strings.ReplaceAll(name, "-", "")
	if !slices.Contains(archtest.Areas(), area) {
		return nil, fmt.Errorf("there is no area %q: choose one of %s", name, strings.Join(archtest.Areas(), ", "))
	}
	return slices.DeleteFunc(packages, func(p *testPackage) bool {
		return !strings.Contains(p.path, "/central/office/"+area+"/")
	}), nil
}
