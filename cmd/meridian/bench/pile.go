package bench

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"meridian/cmd/meridian/local/plant"
	"meridian/edge/command"
	"meridian/replication/forward"
	"meridian/replication/identity"
)

const (
	pileBatch   = 1000 // reports in one message to the leader
	pileEntries = 2    // of a report: its usage and its charge
	pileVolume  = 5000 // octets that a report adds
	// pileSessions go on all the time, and report by turns. So the region's state is what it
	// is after an outage of hours, in which the sessions that ended have been forgotten.
	pileSessions = benchSubscribers / 3
)

// pile has sessions report until so many entries wait for the centre. The reports take the
// way that a node takes to the region's leader, not that of packets: what is measured
// comes afterwards.
func (r *region) pile(ctx context.Context, entries uint64) error {
	bundle, err := identity.LoadBundle(r.plant.KeyFiles(r.plant.NodeID(1)))
	if err != nil {
		return err
	}
	fc := forward.DefaultConfig()
	fc.Region, fc.Party, fc.Logger = plant.Region, identity.Party{Cluster: plant.Cluster, Min: 1, Max: 1}, r.cfg.Logger
	if fc.TLS, err = bundle.TLS(identity.NodesOf(plant.Region)); err != nil {
		return err
	}
	pool, err := forward.NewPool(fc)
	if err != nil {
		return err
	}
	defer pool.Close()
	leader, err := r.plant.Leader(ctx)
	if err != nil {
		return err
	}
	if _, err := r.plant.Nodes[leader-1].SetPolicy(ctx, []byte(`{"CutAmount":1}`)); err != nil { // each report is cut into entries
		return fmt.Errorf("have usage cut at each report: %w", err)
	}
	says := r.cfg.counts("entries that wait for the centre")
	began := time.Now()
	for reports := 0; ; {
		waiting, err := r.backlog(ctx)
		if err != nil || waiting >= entries {
			return err
		}
		says(waiting, entries)
		for range min((entries-waiting)/pileEntries/pileBatch+1, 100) { // looking is cheap beside this
			batch := make([][]byte, pileBatch)
			for i := range batch {
				batch[i] = command.Encode(reportOf(reports, began))
				reports++
			}
			results, err := pool.Propose(ctx, r.plant.Forward(leader), batch) // one by one: reports stay in order
			for i := 0; i < len(results) && err == nil; i++ {
				err = results[i].Err()
			}
			if err != nil {
				return fmt.Errorf("%d reports: %w", pileBatch, err)
			}
		}
	}
}

// reportOf is the n-th report of all sessions, which began at one instant. They are of
// subscribers who pay by volume.
func reportOf(n int, began time.Time) *command.Accounting {
	now, session, volume := time.Now(), n%pileSessions, uint64(n/pileSessions+1)*pileVolume
	return &command.Accounting{
		Meta: command.Meta{At: now.UnixMicro(), Node: "bench"}, NAS: "bench", SessionID: strconv.Itoa(session), Login: plant.Person(3*session + 1).Login(),
		Status: command.Interim, Event: now.Unix(), Seconds: now.Unix() - began.Unix(), In: volume / 5, Out: volume / 5 * 4, Giga: true, FramedIP: "10.0.0.1",
	}
}
