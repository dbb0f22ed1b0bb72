package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"path/filepath"
	"slices"
	"time"
)

// sitesPerS is the steady load between sites: the interim updates of 300 000 sessions that report every minute.
const sitesPerS = 5_000

// regionSites measures a region whose three nodes are 20 ms apart, and then 80 ms, by round trip.
func regionSites(ctx context.Context, cfg Config, dir string) (results []Result, err error) {
	for _, apart := range []time.Duration{20 * time.Millisecond, 80 * time.Millisecond} {
		cfg.roundTrip = apart
		more, err := regionApart(ctx, cfg, filepath.Join(dir, apart.String()))
		if err != nil {
			return nil, err
		}
		results = append(results, more...)
	}
	return results, nil
}

func regionApart(ctx context.Context, cfg Config, dir string) (_ []Result, err error) {
	r, err := openRegion(cfg, dir, 3, loadDimensions{Subscribers: throughputSubscribers, Sessions: throughputSubscribers}, true)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, r.close()) }()
	lead, err := r.leader(ctx)
	if err != nil {
		return nil, err
	}
	if _, err := lead.ask(request{Do: "fill"}); err != nil {
		return nil, err
	}
	follower := r.members[(slices.Index(r.members, lead)+1)%len(r.members)]
	length := float64(cfg.RunSeconds)
	var perS, leaderP50, leaderP99, followerP50, followerP99 []float64
	for range cfg.Runs {
		closed, err := lead.ask(request{Do: "closed", InFlight: 4 * throughputFlight, Seconds: length})
		if err != nil {
			return nil, err
		}
		near, err := lead.ask(request{Do: "open", PerS: sitesPerS, Seconds: length})
		if err != nil {
			return nil, err
		}
		far, err := follower.ask(request{Do: "open", PerS: sitesPerS, Seconds: length, After: near.Sent})
		if err != nil {
			return nil, err
		}
		if _, err := lead.ask(request{Do: "leads", After: far.Sent}); err != nil {
			return nil, err
		}
		perS = append(perS, closed.PerS)
		leaderP50, leaderP99 = append(leaderP50, near.P50MS), append(leaderP99, near.P99MS)
		followerP50, followerP99 = append(followerP50, far.P50MS), append(followerP99, far.P99MS)
	}
	name := fmt.Sprintf("region/sites_%s_", cfg.roundTrip)
	note := fmt.Sprintf("round trip of %s between all nodes; ", cfg.roundTrip) + speedNote()
	steady := fmt.Sprintf("open loop, %d/s; ", sitesPerS) + note
	return []Result{
		newResult(name+"commands_per_s", "1/s", fmt.Sprintf("closed loop, %d in flight; ", 4*throughputFlight)+note, perS),
		newResult(name+"leader_p50_ms", "ms", steady, leaderP50),
		newResult(name+"leader_p99_ms", "ms", steady, leaderP99),
		newResult(name+"follower_p50_ms", "ms", steady, followerP50),
		newResult(name+"follower_p99_ms", "ms", steady, followerP99),
	}, nil
}

// dialFar returns a dialer whose connections delay all data by half a round trip in each direction.
func dialFar(roundTrip time.Duration) func(context.Context, string) (net.Conn, error) {
	return func(ctx context.Context, addr string) (net.Conn, error) {
		far, err := new(net.Dialer).DialContext(ctx, "tcp", addr)
		if err != nil {
			return nil, err
		}
		near, line := net.Pipe()
		go delay(far, line, roundTrip/2)
		go delay(line, far, roundTrip/2)
		return near, nil
	}
}

// delay copies until either side ends, and then closes both.
func delay(to io.WriteCloser, from io.ReadCloser, by time.Duration) {
	type piece struct {
		due  time.Time
		data []byte
	}
	line := make(chan piece, 4096)
	go func() {
		defer close(line)
		for buf := make([]byte, 64<<10); ; {
			n, err := from.Read(buf)
			if err != nil {
				return
			}
			line <- piece{time.Now().Add(by), slices.Clone(buf[:n])}
		}
	}()
	for p := range line {
		time.Sleep(time.Until(p.due))
		if _, err := to.Write(p.data); err != nil {
			_ = from.Close() // ends the reader, which closes the line
		}
	}
	_, _ = to.Close(), from.Close() // the other direction may have closed them
}
