package chaos

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// A fault counts once it was felt: a packet was dropped, a sync refused, a wrong clock read.
// Each of these counts what all machines have felt of one kind so far.

func dropped(w *world) (int64, error) {
	return w.total("nft list chain inet chaos in", `counter packets (\d+)`)
}

func shaped(w *world) (int64, error) {
	return w.total("tc -s qdisc show dev eth0", `(?s)qdisc tbf.*?Sent \d+ bytes (\d+) pkt`)
}

func relayed(r func(*world) *relay) func(*world) (int64, error) {
	return func(w *world) (int64, error) { return r(w).felt.Load(), nil }
}

func controlled(what string) func(*world) (int64, error) {
	return func(w *world) (sum int64, err error) {
		for n := 1; n <= nodes; n++ {
			answer, failed := w.ask(n, "felt "+what)
			felt, wrong := strconv.ParseInt(answer, 10, 64)
			sum, err = sum+felt, errors.Join(err, failed, wrong)
		}
		return sum, err
	}
}

// frozen counts the nodes that the kernel has stopped.
func frozen(w *world) (sum int64, err error) {
	for n := 1; n <= nodes; n++ {
		stat, failed := os.ReadFile(fmt.Sprintf("/proc/%d/stat", w.proc(n).cmd.Process.Pid))
		if err = errors.Join(err, failed); strings.Contains(string(stat), ") T ") {
			sum++
		}
	}
	return sum, err
}

// unplugged counts the nodes whose cable is out.
func unplugged(w *world) (sum int64, err error) {
	for n := 1; n <= nodes; n++ {
		state, failed := exec.Command("ip", "-o", "link", "show", "v-"+w.nodeM[n].name).Output()
		if err = errors.Join(err, failed); strings.Contains(string(state), " state DOWN ") {
			sum++
		}
	}
	return sum, err
}

// total adds up a number that a command says on each node's machine.
func (w *world) total(command, number string) (sum int64, err error) {
	for n := 1; n <= nodes; n++ {
		out, failed := exec.Command("bash", "-euc", w.nodeM[n].within()+command).CombinedOutput()
		if failed != nil {
			return 0, fmt.Errorf("%s: %w: %s", command, failed, out)
		}
		if found := regexp.MustCompile(number).FindSubmatch(out); found != nil {
			felt, failed := strconv.ParseInt(string(found[1]), 10, 64)
			sum, err = sum+felt, errors.Join(err, failed)
		}
	}
	return sum, err
}

// inflict does a fault and waits until it is felt.
func (s *story) inflict(f fault) (heal func() error, err error) {
	var before int64
	if f.felt != nil {
		// A node that the last episode restarted may not listen yet.
		err = s.eventually(20*time.Second, func(context.Context) (err error) {
			before, err = f.felt(s.world)
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	what, heal, err := f.do(s.world, s.rng)
	if err == nil && f.felt != nil {
		err = s.eventually(20*time.Second, func(context.Context) error {
			now, err := f.felt(s.world)
			if err == nil && now <= before {
				err = errors.New("nothing has felt it")
			}
			return err
		})
	}
	if err == nil {
		s.log("%s: %s", f.name, what)
		s.done[f.name]++
	}
	return heal, err
}

// tally says how often each fault was done and felt.
func (s *story) tally() string {
	var out []string
	for _, f := range faults() {
		out = append(out, fmt.Sprintf("%s %d", f.name, s.done[f.name]))
	}
	return strings.Join(out, ", ")
}
