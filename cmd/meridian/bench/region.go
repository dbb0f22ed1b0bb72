package bench

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"meridian/cmd/meridian/cli/exitcode"
	"meridian/replication/identity"
	"meridian/replication/seal"
)

const (
	benchRegion = "bench"
	dataKeys    = "data.keys"
	// MemberCommand is the hidden command that runs RunMember.
	MemberCommand = "bench-member"

	throughputSubscribers = 20_000
	throughputFlight      = 8192
	offeredPerS           = 50_000
	// warmCommands come before those that are measured. By then each member has collected its garbage once, and
	// uses its memory again, as a node in service does: to get it from the kernel is a tenth of a new process's work.
	warmCommands = 1_500_000
	snapshotPerS = 5_000 // commands a second while a snapshot is written
)

// regionParts are what `bench region` measures, in this order: three processes for
// speed, three whose leader is killed, one with a region of full size.
var regionParts = [...]struct {
	name    string
	measure func(ctx context.Context, cfg Config, dir string) ([]Result, error)
}{{"speed", regionSpeed}, {"steady", regionSteady}, {"failover", regionFailover}, {"size", regionSize}, {"tiered", regionTiered},
	{"sites", regionSites}}

// RegionParts lists the parts that can be measured alone.
func RegionParts() (names []string) {
	for _, p := range regionParts {
		names = append(names, p.name)
	}
	return names
}

// regionBench measures the replicated store.
func regionBench(ctx context.Context, cfg Config) (results []Result, err error) {
	dir, err := os.MkdirTemp("", "meridian-bench-")
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	for _, p := range regionParts {
		if cfg.Part != "" && cfg.Part != p.name {
			continue
		}
		more, err := p.measure(ctx, cfg, filepath.Join(dir, p.name))
		if err != nil {
			return nil, err
		}
		results = append(results, more...)
	}
	return results, nil
}

// regionSpeed measures how many commands go through, and how long one alone takes.
func regionSpeed(ctx context.Context, cfg Config, dir string) ([]Result, error) {
	var perS, single []float64
	err := underLoad(ctx, cfg, dir, func(_ *memberRegion, lead *memberProcess) error {
		closed, err := lead.ask(request{Do: "closed", InFlight: throughputFlight, Seconds: float64(cfg.RunSeconds)})
		if err != nil {
			return err
		}
		one, err := lead.ask(request{Do: "closed", InFlight: 1, Seconds: float64(cfg.RunSeconds)})
		perS, single = append(perS, closed.PerS), append(single, one.P50MS)
		return err
	})
	if err != nil {
		return nil, err
	}
	return []Result{
		newResult("region/commands_per_s", "1/s", fmt.Sprintf("closed loop, %d in flight; ", throughputFlight)+speedNote(), perS),
		newResult("region/single_p50_ms", "ms", "one in flight; "+speedNote(), single),
	}, nil
}

// regionSteady measures commands that come at a steady rate, and what they cost.
func regionSteady(ctx context.Context, cfg Config, dir string) ([]Result, error) {
	var p50, p99, cpu, batch, steal []float64
	err := underLoad(ctx, cfg, dir, func(r *memberRegion, lead *memberProcess) error {
		before, err := r.cpu()
		if err != nil {
			return err
		}
		theft := watchTheft()
		open, err := lead.ask(request{Do: "open", PerS: offeredPerS, Seconds: float64(cfg.RunSeconds)})
		if err != nil {
			return err
		}
		lost, err := theft.percent()
		if err != nil {
			return err
		}
		after, err := r.cpu()
		p50, p99, batch, steal = append(p50, open.P50MS), append(p99, open.P99MS), append(batch, open.Batch), append(steal, lost)
		cpu = append(cpu, 1e6*(after-before).Seconds()/float64(offeredPerS*cfg.RunSeconds))
		return err
	})
	if err != nil {
		return nil, err
	}
	note := fmt.Sprintf("open loop, %d/s offered at the leader; ", offeredPerS) + speedNote()
	return []Result{
		newResult("region/p99_ms_at_50k", "ms", note, p99), newResult("region/p50_ms_at_50k", "ms", note, p50),
		newResult("region/cpu_us_at_50k", "us", "CPU of a command, all processes and the load; "+note, cpu),
		newResult("region/batch_at_50k", "commands", "in a log entry; "+note, batch),
		stolenResult("region/stolen_pct_at_50k", steal),
	}, nil
}

func speedNote() string {
	return "interims charged by the real state machine, 3 processes, one disk, " + machine()
}

// underLoad runs a measurement of three members that are warm.
func underLoad(ctx context.Context, cfg Config, dir string, run func(*memberRegion, *memberProcess) error) error {
	return underLoadOf(ctx, cfg, dir, loadDimensions{Subscribers: throughputSubscribers, Sessions: throughputSubscribers}, run)
}

func underLoadOf(ctx context.Context, cfg Config, dir string, dim loadDimensions, run func(*memberRegion, *memberProcess) error) (err error) {
	r, err := openRegion(cfg, dir, 3, dim, false)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, r.close()) }()
	lead, err := r.leader(ctx)
	if err != nil {
		return err
	}
	if _, err := lead.ask(request{Do: "fill"}); err != nil {
		return err
	}
	for done := 0.0; done < warmCommands; {
		a, err := lead.ask(request{Do: "closed", InFlight: throughputFlight, Seconds: 1})
		if err != nil {
			return err
		}
		done += a.PerS
	}
	for range cfg.Runs {
		if err := run(r, lead); err != nil {
			return err
		}
	}
	return nil
}

func regionSize(ctx context.Context, cfg Config, dir string) (_ []Result, err error) {
	dim := loadDimensions{Subscribers: cfg.Subscribers, Sessions: cfg.Subscribers / 5}
	r, err := openRegion(cfg, dir, 1, dim, false)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, r.close()) }()
	m, err := r.leader(ctx)
	if err != nil {
		return nil, err
	}
	filled, err := m.ask(request{Do: "fill"})
	if err != nil {
		return nil, err
	}
	var memory, stall, hold, quiet, snapshot, restart, steal []float64
	for range cfg.Runs {
		before, err := m.ask(request{Do: "open", PerS: snapshotPerS, Seconds: float64(cfg.RunSeconds)})
		if err != nil {
			return nil, err
		}
		theft := watchTheft()
		snap, err := m.ask(request{Do: "snapshot", PerS: snapshotPerS})
		if err != nil {
			return nil, err
		}
		percent, err := theft.percent()
		if err != nil {
			return nil, err
		}
		took, err := r.restart(ctx, m)
		if err != nil {
			return nil, err
		}
		mem, err := m.ask(request{Do: "memory"})
		if err != nil {
			return nil, err
		}
		quiet, stall, hold, snapshot = append(quiet, before.GapMS), append(stall, snap.GapMS), append(hold, snap.Hold), append(snapshot, snap.TookS)
		restart, memory, steal = append(restart, took.Seconds()), append(memory, mem.MiB), append(steal, percent)
	}
	note := fmt.Sprintf("%d subscribers, 2 buckets each, %d sessions, one process, %s", dim.Subscribers, dim.Sessions, machine())
	return []Result{
		newResult("region/mem_mib_1m", "MiB", "resident after a restart; "+note, memory),
		newResult("region/snapshot_s", "s", fmt.Sprintf("with %d commands/s; ", snapshotPerS)+note, snapshot),
		newResult("region/snapshot_stall_ms", "ms", fmt.Sprintf("longest time without an answer meanwhile, %d commands/s; ", snapshotPerS)+note, stall),
		newResult("region/snapshot_hold_ms", "ms", "longest time that it kept commands from the state; "+note, hold),
		stolenResult("region/snapshot_stolen_pct", steal),
		newResult("region/quiet_stall_ms", "ms", "longest time without an answer, without a snapshot; "+note, quiet),
		newResult("region/restart_s", "s", "killed, started, first command acknowledged; "+note, restart),
		newResult("region/fill_s", "s", "feed and Starts through the log; "+note, []float64{filled.TookS}),
	}, nil
}

// memberRegion is a region of member processes.
type memberRegion struct {
	members []*memberProcess
}

// memberProcess is a member's process and the lines to and from it.
type memberProcess struct {
	spec memberSpec
	cmd  *exec.Cmd
	to   *json.Encoder
	from *json.Decoder
	end  func() error // closes its standard input
}

func openRegion(cfg Config, dir string, nodes int, dim loadDimensions, quiet bool) (_ *memberRegion, err error) {
	keys := filepath.Join(dir, "keys")
	if err := os.MkdirAll(keys, 0o700); err != nil {
		return nil, err
	}
	ca, err := identity.NewCA("meridian bench", time.Now(), 24*time.Hour)
	if err != nil {
		return nil, err
	}
	if _, err := seal.Generate(filepath.Join(keys, dataKeys)); err != nil {
		return nil, err
	}
	r := &memberRegion{}
	defer func() {
		if err != nil {
			err = errors.Join(err, r.close())
		}
	}()
	var peers []memberAddrs
	for n := range nodes {
		a := memberAddrs{Node: fmt.Sprint("bench-", n+1)}
		for i, addr := range []*string{&a.Raft, &a.Forward} {
			*addr = net.JoinHostPort(fmt.Sprintf("%s.9.%d", cfg.Network, n+1), fmt.Sprint(7100+i))
		}
		peers = append(peers, a)
	}
	for _, p := range peers {
		bundle, err := ca.Issue(identity.Node(benchRegion, p.Node), time.Now(), 24*time.Hour)
		if err != nil {
			return nil, err
		}
		if err := bundle.Save(keys, p.Node); err != nil {
			return nil, err
		}
		m := &memberProcess{spec: memberSpec{Node: p.Node, Dir: filepath.Join(dir, p.Node), Keys: keys, Found: true, Peers: peers, Load: dim, Quiet: quiet, RoundTrip: cfg.roundTrip}}
		if err := m.start(); err != nil {
			return nil, err
		}
		r.members = append(r.members, m)
	}
	return r, nil
}

func (m *memberProcess) start() error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	m.cmd = exec.Command(self, MemberCommand)
	m.cmd.Stderr = os.Stderr
	in, err := m.cmd.StdinPipe()
	if err != nil {
		return err
	}
	out, err := m.cmd.StdoutPipe()
	if err != nil {
		return err
	}
	if err := m.cmd.Start(); err != nil {
		return exitcode.Missing("start a member: %w", err)
	}
	m.to, m.from, m.end = json.NewEncoder(in), json.NewDecoder(bufio.NewReader(out)), in.Close
	if err := m.to.Encode(m.spec); err != nil {
		return err
	}
	var opened reply
	if err := m.from.Decode(&opened); err != nil {
		return fmt.Errorf("member %s did not open: %w", m.spec.Node, err)
	}
	m.spec.Found = false
	return nil
}

// kill ends the process as a crash would.
func (m *memberProcess) kill() error {
	if err := m.cmd.Process.Kill(); err != nil {
		return err
	}
	_ = m.cmd.Wait() // says that it was killed
	return nil
}

func (m *memberProcess) ask(q request) (reply, error) {
	var a reply
	if err := m.to.Encode(q); err != nil {
		return a, fmt.Errorf("%s at %s: %w", q.Do, m.spec.Node, err)
	}
	if err := m.from.Decode(&a); err != nil {
		return a, fmt.Errorf("%s at %s: %w", q.Do, m.spec.Node, err)
	}
	if a.Error != "" {
		return a, fmt.Errorf("%s at %s: %s", q.Do, m.spec.Node, a.Error)
	}
	return a, nil
}

// leader waits until a member leads.
func (r *memberRegion) leader(ctx context.Context) (*memberProcess, error) {
	for {
		for _, m := range r.members {
			a, err := m.ask(request{Do: "leads"})
			if err != nil {
				return nil, err
			}
			if a.OK {
				return m, nil
			}
		}
		select {
		case <-time.After(10 * time.Millisecond):
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// restart kills a region's only member and starts it; the result is how long it
// took until it served again.
func (r *memberRegion) restart(ctx context.Context, m *memberProcess) (time.Duration, error) {
	if err := m.kill(); err != nil {
		return 0, err
	}
	began := time.Now()
	if err := m.start(); err != nil {
		return 0, err
	}
	if _, err := r.leader(ctx); err != nil {
		return 0, err
	}
	_, err := m.ask(request{Do: "serves"})
	return time.Since(began), err
}

// cpu is what the members have used so far.
func (r *memberRegion) cpu() (sum time.Duration, err error) {
	for _, m := range r.members {
		used, err := processCPU(m.cmd.Process.Pid)
		if err != nil {
			return 0, fmt.Errorf("CPU of %s: %w", m.spec.Node, err)
		}
		sum += used
	}
	return sum, nil
}

func (r *memberRegion) close() error {
	var errs []error
	for _, m := range r.members {
		errs = append(errs, m.end(), m.cmd.Wait())
	}
	return errors.Join(errs...)
}
