package edge

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/ops/alarm"
	"meridian/replication/link"
)

// watched is an alarm and the look that finds its problem, nil when there is none.
type watched struct {
	alarm.Definition
	find func() error
}

// eventHold keeps an alarm about single events in view.
const eventHold = 5 * time.Minute

// watched lists what a node watches of itself. A look is short, takes its figures
// from the parts' Stats, and tells no secret and no subscriber. Each alarm has a
// page of its name in ops/runbooks.
func (n *Node) watched() []watched {
	return append([]watched{
		{alarm.Definition{Name: "no_leader", Severity: alarm.Critical,
			Means: "This node hears no leader. It acknowledges no accounting and accepts only flat-rate logins."}, n.noLeader},
		{alarm.Definition{Name: "region_isolated", Severity: alarm.Warning, Hold: 5 * time.Second,
			Means: "The region has no link to the centre. It works from its leases, and its backlog grows."}, n.isolated},
		{alarm.Definition{Name: "link_refused", Severity: alarm.Critical,
			Means: "The centre refuses this region's link. Nothing is settled until the cause is fixed."}, n.linkRefused},
		{alarm.Definition{Name: "ledger_diverged", Severity: alarm.Critical,
			Means: "This region's ledger differs from the centre's copy. Nothing is sent until the cause is fixed."}, n.ledgerDiverged},
		{alarm.Definition{Name: "peer_refused", Severity: alarm.Warning, Hold: eventHold,
			Means: "A process was refused because it belongs to another region or installation, runs an incompatible version, or has a revoked certificate."}, n.peerRefused},
		{alarm.Definition{Name: "node_sign_ins_failing", Severity: alarm.Warning, Hold: eventHold,
			Means: "Many wrong tokens or regional credentials were sent to this node. Valid ones still work."}, n.throttle.problem},
		{alarm.Definition{Name: "feed_blocked", Severity: alarm.Critical,
			Means: "This version cannot read a change from the centre, so later changes do not arrive."}, n.uplink.FeedBlocked},
		{alarm.Definition{Name: "backlog_high", Severity: alarm.Warning,
			Means: "The backlog of entries waiting for the centre is more than half full."}, func() error { return n.backlog(1, 2) }},
		{alarm.Definition{Name: "backlog_full", Severity: alarm.Critical,
			Means: "The backlog of entries waiting for the centre is full. New sessions that cost money are refused."}, func() error { return n.backlog(1, 1) }},
		{alarm.Definition{Name: "renewals_held", Severity: alarm.Critical,
			Means: "More renewals fell due than the hourly limit allows. None is charged until an admin raises the limit."}, n.renewalsHeld},
		{alarm.Definition{Name: "clock_jump", Severity: alarm.Critical,
			Means: "The clocks of a majority of nodes jumped forward. Region time is paused, so renewals and timeouts wait."}, n.clockJump},
		{alarm.Definition{Name: "time_stands", Severity: alarm.Critical,
			Means: "Region time has not advanced for a minute, so renewals, expiry and timeouts wait."}, n.timeStands},
		{alarm.Definition{Name: "clock_skew", Severity: alarm.Warning, Hold: 30 * time.Second,
			Means: "The clocks of the region's nodes differ by more than two seconds."}, n.clockSkew},
		{alarm.Definition{Name: "certificate_expiring", Severity: alarm.Warning,
			Means: "This node's certificate or its CA expires soon, or its renewal fails. The other nodes and the centre refuse an expired one."}, n.certificateExpiring},
		{alarm.Definition{Name: "api_certificate_expiring", Severity: alarm.Warning,
			Means: "This node's API or self-care certificate expires soon, or its new files are unusable."},
			func() error { return errors.Join(n.apiCert.Problem(), n.selfCareCert.Problem()) }},
		{alarm.Definition{Name: "queue_full", Severity: alarm.Critical, Hold: eventHold,
			Means: "The command queue overflowed, so some RADIUS requests got no response."}, n.queueFull},
		{alarm.Definition{Name: "diameter_port_closed", Severity: alarm.Critical,
			Means: "The region has a Diameter peer, but this node cannot open its Diameter port."}, func() error { return n.diameter.Problem() }},
		{alarm.Definition{Name: "kernel_drops", Severity: alarm.Warning, Hold: eventHold,
			Means: "The kernel dropped RADIUS packets before they were read."}, n.kernelDrops},
		{alarm.Definition{Name: "disconnects_failing", Severity: alarm.Warning, Hold: eventHold,
			Means: "CoA or Disconnect requests are failing or piling up. Sessions run past their limit, as overrun."}, n.disconnectsFailing},
		{alarm.Definition{Name: "disconnects_ignored", Severity: alarm.Warning,
			Means: "A NAS acknowledges Disconnect requests and keeps the sessions. They run past their limit, as overrun."}, n.disconnectsIgnored},
		{alarm.Definition{Name: "orders_high", Severity: alarm.Warning,
			Means: "The queue of scheduled orders is at least half full. When it is full, further ones are refused."}, n.ordersHigh},
		{alarm.Definition{Name: "heads_differ", Severity: alarm.Critical,
			Means: "The region's nodes have different ledgers or states: one is faulty or was tampered with. A node that differs from the majority stops serving."}, n.headsDiffer},
		{alarm.Definition{Name: "sessions_full", Severity: alarm.Critical,
			Means: "A session limit is reached. New sessions are acknowledged and recorded, but not charged."}, n.sessionsFull},
		{alarm.Definition{Name: "sessions_high", Severity: alarm.Warning,
			Means: "A session limit is more than 80% used. At the limit, new sessions are not charged."}, n.sessionsHigh},
		{alarm.Definition{Name: "pool_high", Severity: alarm.Warning,
			Means: "An address pool is nearly used up. When it is full, logins that need a new address are refused."}, n.poolHigh},
		{alarm.Definition{Name: "address_conflict", Severity: alarm.Warning,
			Means: "Two sessions reported the same pool address. The newer one is disconnected."}, n.addressConflict},
		{alarm.Definition{Name: "list_not_fetched", Severity: alarm.Critical,
			Means: "A router has stopped fetching its address list. Payments and blocks do not reach it."},
			n.early.of("list_not_fetched")},
		{alarm.Definition{Name: "usage_uncharged", Severity: alarm.Warning,
			Means: "Usage was acknowledged to a NAS but could not be charged, for example because the login is unknown."}, n.usageUncharged},
		{alarm.Definition{Name: "memory_full", Severity: alarm.Critical, Hold: 5 * time.Second,
			Means: "This node has used 90% of its memory limit. It answers no new logins; running sessions continue."}, n.lookAtMemory},
		{alarm.Definition{Name: "raft_log_differs", Severity: alarm.Critical,
			Means: "Entries in this node's Raft log differ from what the leader wrote."}, n.logDiffers},
		{alarm.Definition{Name: "version_unfit", Severity: alarm.Critical,
			Means: "This node's version does not support the region's log. It serves nothing until it runs a version that does."}, n.versionUnfit},
		{alarm.Definition{Name: "heads_missing", Severity: alarm.Warning, Hold: 5 * time.Second,
			Means: "A member's signed checkpoints are missing or cannot be stored, so tampering is harder to detect."}, n.headsMissing},
		{alarm.Definition{Name: "disk_low", Severity: alarm.Warning, Hold: 5 * time.Second,
			Means: "The data disk is low on space. This node gives up leadership, or accepts only flat-rate logins if it must lead."}, n.diskLow},
		{alarm.Definition{Name: "disk_failed", Severity: alarm.Critical, Hold: 5 * time.Second,
			Means: "The data disk is full, failing or hung. This node acknowledges nothing and does not lead."}, n.diskFailed},
		{alarm.Definition{Name: "snapshots_failing", Severity: alarm.Warning, Hold: eventHold,
			Means: "Snapshots cannot be written, so the Raft log keeps growing."}, n.snapshotsFailing},
		{alarm.Definition{Name: "disk_stuck", Severity: alarm.Warning, Hold: eventHold,
			Means: "Obsolete files cannot be deleted, so their disk space is not freed."}, n.diskStuck},
		{alarm.Definition{Name: "ledger_healed", Severity: alarm.Warning, Hold: eventHold,
			Means: "Damaged ledger entries or checkpoints on this node's disk were repaired from its log or from other nodes. The disk may be failing."}, n.ledgerHealed},
		{alarm.Definition{Name: "nas_silent", Severity: alarm.Critical,
			Means: "A NAS with open sessions has stopped sending requests. It is down or cut off, or its usage is not being charged."}, n.early.of("nas_silent")},
		{alarm.Definition{Name: "refusals_surging", Severity: alarm.Critical, Hold: time.Minute,
			Means: "Far more logins are rejected than in the hour before."}, n.early.of("refusals_surging")},
		{alarm.Definition{Name: "node_down", Severity: alarm.Warning,
			Means: "Another node of the region does not respond."}, n.early.of("node_down")},
		{alarm.Definition{Name: "packets_lost", Severity: alarm.Warning,
			Means: "Packets between this node and another are lost again and again, so requests are answered late."}, n.packetsLost},
		{alarm.Definition{Name: "disk_filling", Severity: alarm.Warning, Hold: eventHold,
			Means: "The data disk is nearly low on space, or is filling steadily and soon will be."}, n.diskFilling},
		{alarm.Definition{Name: "memory_growing", Severity: alarm.Warning, Hold: eventHold,
			Means: "Memory use is growing steadily towards the limit at which this node answers no new logins."}, n.early.of("memory_growing")},
		{alarm.Definition{Name: "latency_rising", Severity: alarm.Warning, Hold: eventHold,
			Means: "RADIUS replies are slow, or are getting steadily slower."}, n.early.of("latency_rising")},
		{alarm.Definition{Name: "alarms_undelivered", Severity: alarm.Warning,
			Means: "This node cannot deliver its alarms to a receiver. It keeps trying."}, n.notifier.Problem},
		{alarm.Definition{Name: "eap_crl_expiring", Severity: alarm.Warning,
			Means: "This node's revocation list for EAP-TLS is missing, unreadable or about to expire. Without a current one, it refuses certificates."}, func() error { return n.aaa.CRLProblem() }},
		{alarm.Definition{Name: "copies_lost", Severity: alarm.Warning, Hold: eventHold,
			Means: "A server that gets copies of the accounting is down or too slow, and has missed some. Charging is not affected."}, n.copiesLost},
		{alarm.Definition{Name: "cdr_errors", Severity: alarm.Warning,
			Means: "Records of CDR files are not charged until someone corrects them or their file."}, n.importer.Problem},
	}, n.flowAlarms()...)
}

func (n *Node) openAlarms() (err error) {
	n.watching = n.watched()
	definitions := make([]alarm.Definition, len(n.watching))
	for i, w := range n.watching {
		definitions[i] = w.Definition
	}
	n.alarms, err = alarm.New(time.Now, n.logger, definitions...)
	return err
}

// watch looks at everything watched at each tick.
func (n *Node) watch(ctx context.Context) {
	t := time.NewTicker(n.cfg.TickEach)
	defer t.Stop()
	for {
		for _, w := range n.watching {
			n.alarms.Set(w.Name, w.find())
		}
		select {
		case <-t.C:
		case <-ctx.Done():
			return
		}
	}
}

// noLeader is the problem that nobody leads. A node that was started just now has not waited
// for a leader yet.
func (n *Node) noLeader() error {
	if n.store.LeaderHeard().IsZero() && time.Since(n.started) < n.cfg.StaleAfter {
		return nil
	}
	return n.hasLeader(context.Background())
}

// isolated names the cause where it is known: on the leader, which holds the link.
func (n *Node) isolated() (err error) {
	cause := ""
	if l := n.link.State(); l.Cause != link.CauseNone && n.store.IsLeader() {
		cause = strings.TrimRight(" ("+l.Cause.String()+" "+l.Reason, " ") + ")"
	}
	n.store.View(func(s *fsm.State) {
		switch {
		case s.Mode != command.Isolated:
		case s.ModeSince == 0 && time.Since(n.started) < n.cfg.IsolatedAfter: // founded just now
		case s.ModeSince == 0:
			err = fmt.Errorf("the centre was never reached%s, %d entries are waiting for it", cause, s.Backlog())
		default:
			err = fmt.Errorf("isolated since %s%s, %d entries are waiting for the centre", time.UnixMicro(s.ModeSince).UTC().Format(time.RFC3339), cause, s.Backlog())
		}
	})
	return err
}

// linkRefused is about the leader's link: the others have none.
func (n *Node) linkRefused() error {
	if r := n.uplink.Refusal(); r != nil && n.store.IsLeader() {
		return r
	}
	return nil
}

// ledgerDiverged is about the leader's link, as linkRefused.
func (n *Node) ledgerDiverged() error {
	if l := n.link.State(); l.Cause == link.CauseDiverged && n.store.IsLeader() {
		return l.LastError
	}
	return nil
}

// peerRefused is about raft, forwarding and gossip together: the log names the
// peer and what does not fit.
func (n *Node) peerRefused() error {
	g := n.gossip.Stats()
	refused := n.store.Raft().Stats().PeersRefused + n.forward.Stats().Refused + g.Foreign + g.OtherCluster + g.OtherVersion
	if rose := n.rise.By("peers refused", refused); rose > 0 {
		return fmt.Errorf("refused %d times: the log names the peer and the mismatch", rose)
	}
	return nil
}

// backlog is a problem from a share of the bound on.
func (n *Node) backlog(share, of uint64) (err error) {
	n.store.View(func(s *fsm.State) {
		if p := s.PolicyInForce(); s.Configured && s.BacklogUse() >= int64(1000*share/of) {
			err = fmt.Errorf("%d entries (%d MiB) are waiting for the centre, the oldest for %s; the limits are %d entries, %d MiB and %s", s.Backlog(), s.BacklogBytes()>>20,
				time.Duration(s.BacklogAge())*time.Second, p.MaxBacklogEntries, p.MaxBacklogBytes>>20, time.Duration(p.MaxBacklogAge)*time.Second)
		}
	})
	return err
}

func (n *Node) renewalsHeld() (err error) {
	n.store.View(func(s *fsm.State) {
		if s.RenewalsHeld {
			err = fmt.Errorf("%d renewals were charged in an hour, and the limit is %d: check the time and the tariffs, then raise RenewalsPerHour (meridian ctl edge set-policy)", s.Renewals, s.RenewalsBound())
		}
	})
	return err
}

func (n *Node) clockJump() error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.jumped == 0 {
		return nil
	}
	return fmt.Errorf("the nodes' clocks are %s ahead of the expected time: correct them or, if they are right, confirm the time (meridian ctl edge confirm-time)", n.jumped.Round(time.Second))
}

// mostStill is how long region time may stand still, other than for clocks that jumped, before it is
// an alarm.
const mostStill = time.Minute

func (n *Node) timeStands() error {
	n.mu.Lock()
	defer n.mu.Unlock()
	still := time.Since(n.moved)
	if n.moved.IsZero() || n.jumped != 0 || still <= mostStill {
		return nil
	}
	return fmt.Errorf("region time has been paused for %s, and the clocks of %d other nodes are known: check in /status whether a majority responds, and whether the clocks were set back", still.Round(time.Second), len(n.skews))
}

// mostSkew is how far apart the nodes' clocks may be before it is an alarm;
// sessions are told apart by starts that are known to within 30 s.
const mostSkew = 2 * time.Second

func (n *Node) clockSkew() error {
	if skew := n.greatestSkew(); skew > mostSkew {
		return fmt.Errorf("another node's clock is %s from this one's: find the node in /status and check its time synchronisation", skew.Round(time.Millisecond))
	}
	return nil
}

func (n *Node) certificateExpiring() error {
	if err := n.chain.CAProblem(time.Now()); err != nil {
		return err
	}
	if n.chain.Due(time.Now(), n.certificateEnds()) {
		return fmt.Errorf("the certificate expires at %s: fix the renewal error that meridian up prints, or issue a new one and restart this node", n.certificateEnds().UTC().Format(time.RFC3339))
	}
	return n.cfg.Identity.RenewalError()
}

func (n *Node) queueFull() error {
	if rose := n.rise.By("busy", n.store.Stats().Busy); rose > 0 {
		return fmt.Errorf("%d commands refused", rose)
	}
	return nil
}

func (n *Node) kernelDrops() error {
	s := n.radius.Stats()
	if rose := n.rise.By("kernel drops", s.Auth.KernelDrops+s.Acct.KernelDrops); rose > 0 {
		return fmt.Errorf("%d packets dropped: raise net.core.rmem_max or add nodes", rose)
	}
	return nil
}

func (n *Node) disconnectsFailing() error {
	s := n.effects.Stats()
	failed, noTarget := n.rise.By("effects failed", s.Failed), n.rise.By("effects without target", s.NoTarget)
	var problems []error
	if failed > 0 {
		problems = append(problems, fmt.Errorf("%d requests were not answered by their NAS", failed))
	}
	if noTarget > 0 {
		problems = append(problems, fmt.Errorf("%d requests were for a NAS that is unknown or has no CoA address", noTarget))
	}
	if len(problems) > 0 {
		if nas := n.effects.TakeFailing(); len(nas) > 0 {
			problems = []error{fmt.Errorf("at %s: %w", strings.Join(nas, ", "), errors.Join(problems...))}
		}
	}
	var queued int
	n.store.View(func(s *fsm.State) { queued = s.EffectsQueued() })
	return errors.Join(append(problems, crowded(queued, fsm.MaxEffects, "requests are waiting for their NAS"))...)
}

func (n *Node) disconnectsIgnored() error {
	var sessions int
	var nas []string
	n.store.View(func(s *fsm.State) { sessions, nas = s.IgnoredDisconnects() })
	if sessions == 0 {
		return nil
	}
	return fmt.Errorf("%d sessions go on after an acknowledged Disconnect, at %.300s", sessions, strings.Join(nas, ", "))
}

func (n *Node) ordersHigh() error {
	var waiting int
	n.store.View(func(s *fsm.State) { waiting = s.OrdersWaiting() })
	return crowded(waiting, fsm.MaxWaiting, "orders are scheduled")
}

// crowded is a problem from half of the room on.
func crowded(n, most int, what string) error {
	if n < most/2 {
		return nil
	}
	return fmt.Errorf("%d %s, of at most %d", n, what, most)
}
