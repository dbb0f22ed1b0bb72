package config

import "testing"

// Without a setting the alarm memory_full has a limit all the same: what the machine, or
// the cgroup, gives the process, and less than all of it.
func TestMemoryHasALimitByDefault(t *testing.T) {
	dir := keys(t)
	load := func(more string) uint64 {
		t.Helper()
		cfg, _, err := LoadEdge(write(t, dir, "edge.yaml", goodEdge+more), nil)
		if err != nil {
			t.Fatal(err)
		}
		return cfg.MemoryLimit
	}
	if n := load(""); n < 16<<20 || n > 1<<46 {
		t.Errorf("the limit is %d octets without a setting", n)
	}
	if n := load("memory_limit_mib: 2048\n"); n != 2<<30 {
		t.Errorf("the limit is %d octets, 2 GiB are set", n)
	}
}
