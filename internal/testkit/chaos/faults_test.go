package chaos

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// fault is one kind of harm. Two of the same group are never there at once, since
// one's healing would heal the other's. One of the group alone has no other beside it: it needs a region that commits.
type fault struct {
	name, group string
	do          func(w *world, rng *rand.Rand) (what string, heal func() error, err error)
	felt        func(w *world) (int64, error) // how much of it was felt so far; nil: it is done when do returns
}

const alone = "alone"

// faults are all kinds, in the order of their declaration.
func faults() []fault {
	link := relayed(func(w *world) *relay { return w.link })
	return []fault{
		{"kill the leader", "node", func(w *world, _ *rand.Rand) (string, func() error, error) { return w.killNode(w.aLeader()) }, nil},
		{"kill a follower", "node", func(w *world, rng *rand.Rand) (string, func() error, error) { return w.killNode(w.aFollower(rng)) }, nil},
		{"kill all nodes", "node", func(w *world, _ *rand.Rand) (string, func() error, error) { return w.killNodes() }, nil},
		{"kill a node in its snapshot", alone, func(w *world, rng *rand.Rand) (string, func() error, error) { return w.killInSnapshot(w.either(rng)) }, nil},
		{"kill a follower that is sent a snapshot", alone, func(w *world, rng *rand.Rand) (string, func() error, error) { return w.killWhileSent(w.aFollower(rng)) }, nil},
		{"stop the leader", "node", func(w *world, _ *rand.Rand) (string, func() error, error) { return w.freeze(w.aLeader()) }, frozen},
		{"stop a follower", "node", func(w *world, rng *rand.Rand) (string, func() error, error) { return w.freeze(w.aFollower(rng)) }, frozen},
		{"kill the centre", "centre", func(w *world, _ *rand.Rand) (string, func() error, error) { return w.killCentre() }, nil},
		{"kill the database", "centre", func(w *world, _ *rand.Rand) (string, func() error, error) { return w.killStore() }, nil},
		{"isolate the leader", "net", func(w *world, _ *rand.Rand) (string, func() error, error) { return w.isolate(w.aLeader()) }, dropped},
		{"deafen a node to one other", "net", func(w *world, rng *rand.Rand) (string, func() error, error) { return w.oneWay(rng) }, dropped},
		{"unplug a node", "net", func(w *world, rng *rand.Rand) (string, func() error, error) { return w.unplug(1 + rng.IntN(nodes)) }, unplugged},
		{"cut the centre off", "net", func(w *world, _ *rand.Rand) (string, func() error, error) { return w.cutCentre() }, dropped},
		{"a node's packets trickle", "net", func(w *world, rng *rand.Rand) (string, func() error, error) { return w.trickle(1 + rng.IntN(nodes)) }, shaped},
		{"the link is slow", "link", func(w *world, _ *rand.Rand) (string, func() error, error) { return w.slowLink() }, link},
		{"the link is a black hole", "link", func(w *world, _ *rand.Rand) (string, func() error, error) { return w.blackLink() }, link},
		{"RADIUS is lost, late and doubled", "radius", func(w *world, _ *rand.Rand) (string, func() error, error) { return w.badRADIUS() }, relayed(func(w *world) *relay { return w.radius })},
		{"fill a small disk", "space", func(w *world, _ *rand.Rand) (string, func() error, error) { return w.fill() }, nil},
		{"fsync fails", "disk", func(w *world, rng *rand.Rand) (string, func() error, error) { return w.badDisk(w.either(rng), "fail") }, controlled("disk")},
		{"fsync hangs", "disk", func(w *world, rng *rand.Rand) (string, func() error, error) { return w.badDisk(w.either(rng), "hang") }, controlled("disk")},
		{"a clock is ahead", "clock", func(w *world, rng *rand.Rand) (string, func() error, error) {
			return w.wrongClock(w.either(rng), 400*24*time.Hour)
		}, controlled("clock")},
		{"a clock is behind", "clock", func(w *world, rng *rand.Rand) (string, func() error, error) {
			return w.wrongClock(w.either(rng), -24*time.Hour)
		}, controlled("clock")},
	}
}

// aLeader is the node that leads, or the first when none does.
func (w *world) aLeader() int {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
	defer cancel()
	n, _ := w.leader(ctx)
	return max(n, 1)
}

func (w *world) aFollower(rng *rand.Rand) int {
	return (w.aLeader()+rng.IntN(nodes-1))%nodes + 1
}

// either is the leader half of the time.
func (w *world) either(rng *rand.Rand) int {
	if rng.IntN(2) == 0 {
		return w.aLeader()
	}
	return w.aFollower(rng)
}

func name(n int) string { return fmt.Sprintf("north-%d", n) }

func (w *world) proc(n int) *process {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.node[n]
}

func (w *world) killNode(n int) (string, func() error, error) {
	return name(n), func() error { return w.startNode(n) }, w.proc(n).kill()
}

// killNodes ends all nodes at one instant.
func (w *world) killNodes() (string, func() error, error) {
	var err error
	for n := 1; n <= nodes; n++ {
		w.proc(n).expected.Store(true)
		err = errors.Join(err, w.proc(n).signal(syscall.SIGKILL))
	}
	heal := func() error {
		var err error
		for n := 1; n <= nodes; n++ {
			<-w.proc(n).done
			err = errors.Join(err, w.startNode(n))
		}
		return err
	}
	return "all of them", heal, err
}

func (w *world) freeze(n int) (string, func() error, error) {
	p := w.proc(n)
	return name(n), func() error { return p.signal(syscall.SIGCONT) }, p.signal(syscall.SIGSTOP)
}

func (w *world) killCentre() (string, func() error, error) {
	return "centre", w.startCentre, w.centre.kill()
}

// killStore kills all processes of the database; the centre stays and has to find
// it again.
func (w *world) killStore() (string, func() error, error) {
	p := w.store
	p.expected.Store(true)
	err := p.signal(syscall.SIGUSR1)
	<-p.done
	return "database", w.startStore, err
}

// isolate parts a node from the other nodes and the centre; its NAS still reach it.
func (w *world) isolate(n int) (string, func() error, error) {
	rejoin, err := w.part(n)
	return name(n), func() error { return errors.Join(rejoin(), w.nodeM[n].hear(harness)) }, errors.Join(err, w.nodeM[n].deafen(harness))
}

// part parts a node from the other nodes.
func (w *world) part(n int) (rejoin func() error, err error) {
	each := func(do func(machine, string) error) (err error) {
		for o := 1; o <= nodes; o++ {
			if o != n {
				err = errors.Join(err, do(w.nodeM[n], nodeAddr(o)), do(w.nodeM[o], nodeAddr(n)))
			}
		}
		return err
	}
	return func() error { return each(machine.hear) }, each(machine.deafen)
}

// oneWay lets one node hear nothing from another, which hears it.
func (w *world) oneWay(rng *rand.Rand) (string, func() error, error) {
	from := 1 + rng.IntN(nodes)
	to := (from+rng.IntN(nodes-1))%nodes + 1
	return fmt.Sprintf("%s does not hear %s", name(to), name(from)), func() error { return w.nodeM[to].hear(nodeAddr(from)) }, w.nodeM[to].deafen(nodeAddr(from))
}

func (w *world) unplug(n int) (string, func() error, error) {
	return name(n), w.nodeM[n].plug, w.nodeM[n].unplug()
}

// cutCentre parts the centre from the line that all nodes use; its clients still
// reach it.
func (w *world) cutCentre() (string, func() error, error) {
	return "centre", func() error {
			var err error
			for n := 1; n <= nodes; n++ {
				err = errors.Join(err, w.nodeM[n].hear(harness))
			}
			return err
		}, func() error {
			var err error
			for n := 1; n <= nodes; n++ {
				err = errors.Join(err, w.nodeM[n].deafen(harness))
			}
			return err
		}()
}

func (w *world) trickle(n int) (string, func() error, error) {
	return name(n) + " sends at 1 Mbit/s", w.nodeM[n].fast, w.nodeM[n].slow("1mbit")
}

func (w *world) slowLink() (string, func() error, error) {
	w.link.delay.Store(int64(400 * time.Millisecond))
	return "400 ms each way", func() error { w.link.reset(); return nil }, nil
}

func (w *world) blackLink() (string, func() error, error) {
	w.link.black.Store(true)
	return "nothing passes", func() error { w.link.reset(); return nil }, nil
}

func (w *world) badRADIUS() (string, func() error, error) {
	w.radius.loss.Store(80)
	w.radius.twice.Store(80)
	w.radius.delay.Store(int64(30 * time.Millisecond))
	return "8 % lost, 8 % doubled, 30 to 60 ms late, each way", func() error { w.radius.reset(); return nil }, nil
}

// fill leaves less than the reserve, or nothing at all, on the small disk.
func (w *world) fill() (string, func() error, error) {
	file := filepath.Join(w.nodeDir(smallDisk), "filler")
	heal := func() error { return os.Remove(file) }
	f, err := os.Create(file)
	if err != nil {
		return "", heal, err
	}
	var free unix.Statfs_t
	if err := unix.Fstatfs(int(f.Fd()), &free); err != nil {
		return "", heal, errors.Join(err, f.Close())
	}
	most := int64(free.Bavail) * free.Bsize
	if err := unix.Fallocate(int(f.Fd()), 0, 0, most); err != nil && !errors.Is(err, syscall.ENOSPC) {
		return "", heal, errors.Join(err, f.Close())
	}
	if _, err := f.Seek(0, io.SeekEnd); err != nil {
		return "", heal, errors.Join(err, f.Close())
	}
	block := make([]byte, 64<<10)
	for { // what a snapshot gave free meanwhile
		if _, err = f.Write(block); err != nil {
			break
		}
	}
	if errors.Is(err, syscall.ENOSPC) {
		err = nil
	}
	return name(smallDisk) + " to the last octet", heal, errors.Join(err, f.Close())
}

// ask gives a node's control a line and returns its answer.
func (w *world) ask(n int, line string) (string, error) {
	c, err := net.DialTimeout("unix", w.socket(n), 2*time.Second)
	if err != nil {
		return "", err
	}
	defer c.Close()
	if err := c.SetDeadline(time.Now().Add(2 * time.Second)); err != nil {
		return "", err
	}
	if _, err := fmt.Fprintln(c, line); err != nil {
		return "", err
	}
	answer, err := bufio.NewReader(c).ReadString('\n')
	return strings.TrimSuffix(answer, "\n"), err
}

// tell gives a node's control an order.
func (w *world) tell(n int, order string) error {
	answer, err := w.ask(n, order)
	if err == nil && answer != "ok" {
		err = fmt.Errorf("%s: %s: %s", name(n), order, answer)
	}
	return err
}

// told gives an order now and another one at the healing. A process that was
// killed meanwhile forgot the first, and one that cannot answer is asked again.
func (w *world) told(n int, what, now, later string) (string, func() error, error) {
	heal := func() error {
		return w.eventually(20*time.Second, func(context.Context) error {
			if w.proc(n).ended() {
				return nil
			}
			return w.tell(n, later)
		})
	}
	return name(n) + what, heal, w.eventually(20*time.Second, func(context.Context) error { return w.tell(n, now) })
}

func (w *world) badDisk(n int, how string) (string, func() error, error) {
	return w.told(n, "", "disk "+how, "disk ok")
}

func (w *world) wrongClock(n int, by time.Duration) (string, func() error, error) {
	return w.told(n, fmt.Sprintf(" by %.0f h", by.Hours()), "clock "+by.String(), "clock 0s")
}
