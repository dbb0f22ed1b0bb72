package bench

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// clockTicks are those of /proc/PID/stat in a second, on every Linux.
const clockTicks = 100

// Fields of proc(5)'s stat, counted from the one after the name in parentheses.
const (
	statParent = 1
	statUser   = 11 // user and system time, then both of the children that were reaped
	statReaped = 13
	statEnd    = 15
)

// processCPU is what a process has used so far, without its children.
func processCPU(pid int) (time.Duration, error) {
	stat, err := os.ReadFile(filepath.Join("/proc", strconv.Itoa(pid), "stat"))
	if err != nil {
		return 0, err
	}
	return parseStat(string(stat))
}

// familyCPU is what a process, its live children, and those that it has reaped
// have used so far.
func familyCPU(pid int) (time.Duration, error) {
	stat, err := os.ReadFile(filepath.Join("/proc", strconv.Itoa(pid), "stat"))
	if err != nil {
		return 0, fmt.Errorf("CPU of process %d: %w", pid, err)
	}
	sum, err := sumTicks(string(stat), statUser, statEnd)
	if err != nil {
		return 0, err
	}
	stats, err := filepath.Glob("/proc/[0-9]*/stat")
	if err != nil {
		return 0, err
	}
	for _, path := range stats {
		stat, err := os.ReadFile(path)
		if err != nil {
			continue // it ended meanwhile, and is counted by its parent
		}
		fields := statFields(string(stat))
		if len(fields) <= statParent || fields[statParent] != strconv.Itoa(pid) {
			continue
		}
		used, err := parseStat(string(stat))
		if err != nil {
			return 0, err
		}
		sum += used
	}
	return sum, nil
}

// stolen is the time for which the host of a virtual machine has given its processors to
// others although they had work, since it was started: the mean of them.
func stolen() (time.Duration, error) {
	stat, err := os.ReadFile("/proc/stat")
	if err != nil {
		return 0, err
	}
	return parseStolen(string(stat))
}

func parseStolen(stat string) (time.Duration, error) {
	const steal = 8 // field of the first line, which sums up those of each processor
	fields, cpus := strings.Fields(stat), strings.Count(stat, "\ncpu")
	if len(fields) <= steal || cpus == 0 {
		return 0, errors.New("/proc/stat has no processors' times")
	}
	ticks, err := strconv.ParseInt(fields[steal], 10, 64)
	return time.Duration(ticks) * (time.Second / clockTicks) / time.Duration(cpus), err
}

// theft measures which part of its time the machine does not get. A tail of latencies is the
// host's where that is more than a per cent or two.
type theft struct {
	began  time.Time
	before time.Duration
	err    error
}

func watchTheft() theft {
	before, err := stolen()
	return theft{time.Now(), before, err}
}

// percent is that part since the watch began.
func (t theft) percent() (float64, error) {
	now, err := stolen()
	return 100 * float64(now-t.before) / float64(time.Since(t.began)), errors.Join(t.err, err)
}

// stolenResult is the figure of some runs' theft.
func stolenResult(name string, percent []float64) Result {
	return newResult(name, "%", "of the processors' time went to other guests of the host meanwhile (steal)", percent)
}

// statFields are the fields after the second, a name in parentheses that may hold
// anything.
func statFields(stat string) []string {
	return strings.Fields(stat[strings.LastIndexByte(stat, ')')+1:])
}

// parseStat reads a process's own user and system time.
func parseStat(stat string) (time.Duration, error) { return sumTicks(stat, statUser, statReaped) }

func sumTicks(stat string, from, to int) (time.Duration, error) {
	fields := statFields(stat)
	if len(fields) < to {
		return 0, fmt.Errorf("process status %q has too few fields", stat)
	}
	var ticks int64
	for _, f := range fields[from:to] {
		n, err := strconv.ParseInt(f, 10, 64)
		if err != nil {
			return 0, fmt.Errorf("process status %q: %w", stat, err)
		}
		ticks += n
	}
	return time.Duration(ticks) * (time.Second / clockTicks), nil
}
