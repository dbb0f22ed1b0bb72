package sim

import (
	"flag"
	"fmt"
	"maps"
	"runtime"
	"slices"
	"sync"
	"testing"
)

var (
	seed  = flag.Uint64("seed", 0, "run this seed only")
	seeds = flag.Uint64("seeds", 0, "how many seeds each test of many seeds runs; 0: as many as it is to in make test")
	after = flag.Uint64("after", 0, "the seed after which they begin")
)

// TestSeed runs one seed: go test ./internal/testkit/sim -run 'TestSeed$' -seed N
func TestSeed(t *testing.T) {
	s, err := Run(Default(max(*seed, 1)))
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%+v", s)
}

// progressEach is how many seeds a long run goes through between two lines.
const progressEach = 100

// TestSeeds runs the world with every fault that a region outlives by itself.
func TestSeeds(t *testing.T) {
	if total, enough := many(t, Default, 120, "TestSeed"); enough && total.lacks() {
		t.Errorf("the seeds do not reach what they should: %+v", total)
	}
}

// many runs many seeds of a world, usually so many, and stops after three that fail. one is
// the test that runs a single one. enough says that the total shows whether they reach what
// they should.
func many(t *testing.T, world func(uint64) Config, usually uint64, one string) (total Summary, enough bool) {
	t.Helper()
	most := usually
	if *seeds != 0 {
		most = *seeds
	}
	var (
		mu     sync.Mutex
		failed = map[uint64]error{}
		next   uint64
		wait   sync.WaitGroup
	)
	for range runtime.GOMAXPROCS(0) {
		wait.Go(func() {
			mu.Lock()
			defer mu.Unlock()
			for next < most && len(failed) < 3 {
				next++
				n := *after + next
				mu.Unlock()
				s, err := Run(world(n))
				mu.Lock()
				if err != nil {
					failed[n] = err
				}
				total.add(s)
				if n%progressEach == 0 {
					t.Logf("seed %d of %d to %d, %d failed", n, *after+1, *after+most, len(failed))
				}
			}
		})
	}
	wait.Wait()
	for _, n := range slices.Sorted(maps.Keys(failed)) {
		t.Errorf("%v\nrun it again: go test ./internal/testkit/sim -run '%s$' -seed %d", failed[n], one, n)
	}
	t.Logf("%+v", total)
	return total, len(failed) == 0 && most >= usually
}

// The same seed gives the same run.
func TestRunIsDeterministic(t *testing.T) {
	a, errA := Run(Default(7))
	b, errB := Run(Default(7))
	if fmt.Sprint(a, errA) != fmt.Sprint(b, errB) {
		t.Fatalf("first %+v %v, then %+v %v", a, errA, b, errB)
	}
}

// Where reports arrive and NAS are reached, overrun stays within its stated bound, whatever
// else breaks: the link, the centre, a clock; and whatever comes twice.
func TestOverrunBound(t *testing.T) {
	t.Parallel()
	if total, enough := many(t, Isolation, 30, "TestIsolation"); enough && (total.Overrun == 0 || total.Cuts == 0 || total.Lent == 0) {
		t.Errorf("the bound was not tried, or not without the centre: %+v", total)
	}
}

// TestIsolation runs one seed of that world.
func TestIsolation(t *testing.T) {
	s, err := Run(Isolation(max(*seed, 1)))
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%+v", s)
}

// lacks tells whether something that the faults are for never happened.
func (s *Summary) lacks() bool {
	return slices.Contains([]int{
		s.OneWay, s.DiskErrors, s.Orders, s.Returned, s.Lent, s.Repaid,
		s.Checks, s.Crashes, s.Cuts, s.Partitions, s.Jumps, s.Installs, s.StaleLogins, s.Late, s.Alone, s.Quarantine, s.Given, s.Closings, s.Adjusted, int(s.Overrun), int(s.Charged),
	}, 0)
}
