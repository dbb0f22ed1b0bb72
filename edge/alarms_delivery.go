package edge

import (
	"cmp"
	"context"
	"net/http"
	"slices"

	"meridian/edge/fsm"
	"meridian/edge/settings"
	"meridian/internal/setting/alerting"
	"meridian/internal/setting/alerting/notifier"
	"meridian/internal/setting/fleet"
	"meridian/ops/alarm"
)

// messageTicks is the least time between two messages to one receiver.
const messageTicks = 10

// monitors are the parts of a node that look ahead and deliver its alarms.
type monitors struct {
	early    earlyProblems
	fleet    fleetWatch
	notifier *notifier.Notifier
}

func (n *Node) startMonitors(ctx context.Context) {
	n.flows.Start(ctx)
	n.wg.Go(func() { n.watch(ctx) })
	n.wg.Go(func() { n.watchAhead(ctx) })
	n.wg.Go(func() { n.watchFleet(ctx) })
	n.wg.Go(func() { n.followRevocations(ctx) })
	n.wg.Go(func() { n.watchPacketLoss(ctx) })
	if n.cfg.Site == fleet.CentreSite {
		n.wg.Go(func() { n.preferOwnSites(ctx) })
	}
	if n.cfg.Sandbox == nil { // a sandbox's receivers may be production's
		n.wg.Go(func() { n.deliverAlarms(ctx) })
	}
}

// ofRegion reports whether every node raises the alarm alike, so that the leader speaks for all.
func ofRegion(a alarm.Alarm) bool {
	return slices.Contains([]string{"region_isolated", "backlog_high", "backlog_full", "renewals_held", "orders_high", "sessions_full",
		"sessions_high", "pool_high", "usage_uncharged", "nas_silent", "refusals_surging", "node_down", "disconnects_ignored", "flows_silent",
		"address_conflict", "list_not_fetched"}, a.Name)
}

func (n *Node) ownAlarms() []alarm.Alarm {
	if n.store.IsLeader() {
		return n.alarms.All()
	}
	return slices.DeleteFunc(n.alarms.All(), ofRegion)
}

func (n *Node) newNotifier() *notifier.Notifier {
	return &notifier.Notifier{Region: n.cfg.Region, Node: n.cfg.Node, Ring: n.cfg.Ring, Started: n.started, Gap: messageTicks * n.cfg.TickEach,
		Lists: []string{"nas_silent", "node_down"}}
}

func (n *Node) deliverAlarms(ctx context.Context) {
	defer n.notifier.Wait()
	receivers := settings.NewCache[alerting.Receiver](alerting.KindReceiver)
	for ; ctx.Err() == nil; n.pause(ctx, n.cfg.TickEach) {
		n.store.View(func(s *fsm.State) { receivers.Refresh(s) })
		n.notifier.Look(ctx, receivers.All(), n.ownAlarms())
	}
}

func (n *Node) ownReport() *alerting.NodeReport {
	out := n.notifier.Report(n.alarms.Active())
	out.CDR = n.importer.Status().Sources
	return &out
}

func (n *Node) regionReport(ctx context.Context) alerting.RegionReport {
	nodes, missing := n.regionTraffic(ctx, trafficQuery{Report: true})
	out := alerting.RegionReport{MissingNodes: missing}
	for _, node := range nodes {
		if node.Report != nil {
			out.Nodes = append(out.Nodes, *node.Report)
		}
	}
	slices.SortFunc(out.Nodes, func(a, b alerting.NodeReport) int { return cmp.Compare(a.Node, b.Node) })
	return out
}

func (n *Node) getAlarms(w http.ResponseWriter, r *http.Request) {
	n.answer(w, n.regionReport(r.Context()))
}

// answerReport responds to alerting.Query.
func (n *Node) answerReport() []byte {
	all := n.regionReport(context.Background())
	return fitLink(len(all.Nodes), func(nodes int) any {
		out := alerting.RegionReport{Nodes: all.Nodes[:nodes], MissingNodes: slices.Clone(all.MissingNodes)}
		for _, left := range all.Nodes[nodes:] {
			out.MissingNodes = append(out.MissingNodes, left.Node)
		}
		return out
	})
}
