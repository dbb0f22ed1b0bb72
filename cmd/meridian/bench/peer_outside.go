package bench

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"time"

	"meridian/cmd/meridian/local/plant"
)

// outsidePart is the part of `bench peer` that FreeRADIUS's own client drives. It sends requests one by one, so a server
// wakes up for nearly each. The built-in generator sends bursts, which share that cost.
const outsidePart = "outside"

const (
	radclient         = "/usr/bin/radclient"
	outsideSockets    = 4
	outsideInFlight   = 32     // of each socket
	outsideLoginsPerS = 20_000 // for each of --run-seconds
	// outsideTurns is how often the servers take turns within a run, so that a neighbour's load falls on all alike.
	outsideTurns = 4
)

// outsideServer is a server, and what it has cost in each run.
type outsideServer struct {
	name, note string
	auth       netip.AddrPort
	used       func() (time.Duration, error)
	cpuUS      []float64
}

// outside compares a follower that records packets, a follower that does not, and FreeRADIUS.
func (c *contest) outside(ctx context.Context, dir string) error {
	leader, err := c.plant.Leader(ctx)
	if err != nil {
		return err
	}
	nodes := c.plant.State.Nodes
	recording, bare := leader%nodes+1, (leader+1)%nodes+1
	if err := c.restartNode(ctx, bare, "0s"); err != nil {
		return err
	}
	whole := (&region{plant: c.plant}).cpu
	servers := [...]*outsideServer{
		{name: "meridian", note: "three edge nodes", auth: c.plant.Auth(recording), used: whole},
		{name: "unrecorded", note: "three edge nodes, without the packet record", auth: c.plant.Auth(bare), used: whole},
		{name: "freeradius", note: "a users file", auth: netip.AddrPortFrom(c.peer.addr, peerAuthPort), used: c.peer.cpu},
	}
	files, err := c.writeLogins(dir)
	if err != nil {
		return err
	}
	c.cfg.say("a PAP login from radclient on %d sockets", outsideSockets)
	for run := range c.cfg.Runs + 1 {
		if err := c.outsideRun(ctx, servers[:], files, run == 0); err != nil {
			return err
		}
	}
	var ratios, shares []float64
	for run, cpu := range servers[0].cpuUS {
		ratios, shares = append(ratios, servers[2].cpuUS[run]/cpu), append(shares, 100*(cpu/servers[1].cpuUS[run]-1))
	}
	for _, s := range servers {
		note := "a PAP login from radclient on four sockets; " + s.note + "; " + machine()
		c.results = append(c.results, newResult("peer/outside_"+s.name+"_cpu_us", "us", note, s.cpuUS))
	}
	c.results = append(c.results,
		newResult("peer/outside_ratio", "ratio", "CPU of FreeRADIUS to that of three edge nodes", ratios),
		newResult("peer/outside_record_pct", "%", "what the packet record adds to the CPU of a login", shares))
	return c.restartNode(ctx, bare, "")
}

// restartNode starts a node again with another keep_packets, or with its own.
func (c *contest) restartNode(ctx context.Context, n int, keepPackets string) error {
	const variable = "MERIDIAN_EDGE_KEEP_PACKETS"
	err := c.plant.KillNode(n)
	if keepPackets != "" {
		err = errors.Join(err, os.Setenv(variable, keepPackets))
	}
	if err := errors.Join(err, c.plant.StartNode(n), os.Unsetenv(variable)); err != nil {
		return err
	}
	if _, err := c.plant.Leader(ctx); err != nil {
		return err
	}
	return c.plant.FeedApplied(ctx)
}

// writeLogins writes the requests of each socket. Their subscribers have a flat rate.
func (c *contest) writeLogins(dir string) (files []string, err error) {
	source := c.plant.NASCoA(1).Addr()
	for socket := range outsideSockets {
		var text strings.Builder
		for i := range outsideInFlight {
			who := plant.Person(3 * (socket*outsideInFlight + i + 1))
			fmt.Fprintf(&text, "Packet-Src-IP-Address = %v, NAS-IP-Address = %[1]v, Message-Authenticator = 0x00, ", source)
			fmt.Fprintf(&text, "User-Name = %q, User-Password = %q, ", who.Login(), who.Password())
			fmt.Fprintf(&text, "NAS-Port = %d, Calling-Station-Id = \"02:00:5e:00:%02x:%02x\"\n\n", who, socket, i)
		}
		files = append(files, filepath.Join(dir, fmt.Sprint("logins-", socket)))
		err = errors.Join(err, os.WriteFile(files[socket], []byte(text.String()), 0o600))
	}
	return files, err
}

func (c *contest) outsideRun(ctx context.Context, servers []*outsideServer, files []string, warmUp bool) error {
	const round = outsideSockets * outsideInFlight
	rounds := c.cfg.RunSeconds * outsideLoginsPerS / outsideTurns / round
	used := make([]time.Duration, len(servers))
	for turn := range outsideTurns {
		for k := range servers {
			i := k
			if turn%2 == 1 && k < 2 { // whoever follows FreeRADIUS finds the caches cold
				i = 1 - k
			}
			s := servers[i]
			before, err := s.used()
			if err == nil {
				err = sendLogins(ctx, s.auth, files, rounds)
			}
			after, cpuErr := s.used()
			if err := errors.Join(err, cpuErr); err != nil {
				return fmt.Errorf("radclient at %s: %w", s.name, err)
			}
			used[i] += after - before
		}
	}
	for i := 0; i < len(servers) && !warmUp; i++ {
		servers[i].cpuUS = append(servers[i].cpuUS, float64(used[i].Microseconds())/float64(outsideTurns*rounds*round))
	}
	return nil
}

// sendLogins runs one radclient for each file. radclient fails unless every login is accepted.
func sendLogins(ctx context.Context, to netip.AddrPort, files []string, rounds int) error {
	errs := make([]error, len(files))
	var wg sync.WaitGroup
	for i, file := range files {
		wg.Go(func() {
			//nolint:gosec // the benchmark's own arguments
			out, err := exec.CommandContext(ctx, radclient, "-q", "-s", "-p", strconv.Itoa(outsideInFlight), "-c", strconv.Itoa(rounds),
				"-f", file, to.String(), "auth", plant.Secret).CombinedOutput()
			if err != nil {
				errs[i] = fmt.Errorf("%w: %s", err, out)
			}
		})
	}
	wg.Wait()
	return errors.Join(errs...)
}
