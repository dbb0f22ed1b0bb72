package gate_test

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"

	"meridian/central"
	"meridian/central/core/access"
	"meridian/central/office/testkit"
	"meridian/edge"
	"meridian/edge/command"
	"meridian/internal/testkit/loopback"
	"meridian/ops/alarm"
	"meridian/ops/metrics"
	"meridian/replication/forward"
	"meridian/replication/identity"
	"meridian/replication/seal"
)

func TestMain(m *testing.M) { testkit.Main(m, nil) }

const heldNotice = "Payments and service changes do not reach this region."

// A voter of 0.4.0 keeps its region at level 8, and then dies. The operator follows the runbook.
//
//meridian:deep
func TestARegionWithADeadOldVoterIsHeldUntilTheVoterIsRemoved(t *testing.T) {
	c := startCentre(t)
	c.Subscriber("Anna", "anna", "north", "100")
	admin := c.User("boss", access.Admin)
	page := func() string { return c.Page(admin, "/console/regions/north").Text() }
	configs := regionConfigs(t, c, 3)
	stopOld := serveOldVoter(t, configs[2])
	nodes := []*edge.Node{startNode(t, configs[0]), startNode(t, configs[1])}
	testkit.Eventually(t, "the region is founded", func() bool { return nodes[0].Status().Level == 8 })
	stopOld()

	testkit.Eventually(t, "the alarm", func() bool { return strings.Contains(heldAlarm(c).Detail, "north") })
	testkit.Eventually(t, "the ledger is taken", func() bool {
		return c.Number(`SELECT count(*) FROM ledger_entries WHERE region = 'north'`) > 0
	})
	c.Contains(page(), heldNotice)
	c.Equal("feed rows in the region", nodes[0].Status().FeedVersion, uint64(0))
	raise := c.Refused(409, "POST", "/v1/regions/raise-level", `{"region":"north","level":9}`)
	c.Contains(raise.Remedy, "remove a voter that is gone")

	streams := c.Server.Link().Stats().Streams
	leader := nodes[slices.IndexFunc(nodes, func(n *edge.Node) bool { return n.Status().Role == "leader" })]
	testkit.Must(t, leader.RemoveMember(t.Context(), configs[2].Node))
	testkit.Eventually(t, "the subscriber arrives", func() bool { return leader.Status().Live.Subscriptions == 1 })
	testkit.Eventually(t, "the alarm clears", func() bool { return !heldAlarm(c).Active })
	c.Equal("the level", leader.Status().Level, uint64(command.Level))
	c.Equal("streams", c.Server.Link().Stats().Streams, streams)
	c.Equal("the notice", strings.Contains(page(), heldNotice), false)
}

func TestANewRegionIsNotHeld(t *testing.T) {
	c := startCentre(t)
	c.Subscriber("Anna", "anna", "north", "100")
	node := startNode(t, regionConfigs(t, c, 1)[0])
	testkit.Eventually(t, "the subscriber arrives", func() bool {
		for _, s := range c.Server.Link().Sessions() {
			c.Equal("held", s.FeedHeld, false)
		}
		return node.Status().Live.Subscriptions == 1
	})
}

// startCentre gives the centre its certificate in files, so that it can check the nodes' signed checkpoints.
func startCentre(t *testing.T) *testkit.World {
	t.Helper()
	ca, err := identity.NewCA("test", time.Now(), time.Hour)
	testkit.Must(t, err)
	bundle, err := ca.Issue(identity.Centre(), time.Now(), time.Hour)
	testkit.Must(t, err)
	dir := t.TempDir()
	testkit.Must(t, bundle.Save(dir, "centre"))
	c := testkit.Start(t, func(cfg *central.Config) {
		cfg.LinkTLS, cfg.CertFile, cfg.KeyFile, cfg.CAFile = nil, dir+"/centre.crt", dir+"/centre.key", dir+"/ca.crt"
	})
	c.CA = ca
	return c
}

func heldAlarm(c *testkit.World) alarm.Alarm {
	all := c.Env.AlarmStates()
	return all[slices.IndexFunc(all, func(a alarm.Alarm) bool { return a.Name == "feed_held" })]
}

// regionConfigs configures the founders of the region north.
func regionConfigs(t *testing.T, c *testkit.World, size int) []edge.Config {
	t.Helper()
	ring, err := seal.LoadRing(c.Config.RegionKeys["north"])
	testkit.Must(t, err)
	configs, peers := make([]edge.Config, size), make([]edge.Peer, size)
	for i := range configs {
		n := edge.DefaultConfig()
		n.Cluster, n.Region, n.Node, n.Dir = c.Config.Cluster, "north", fmt.Sprint("north-", i+1), t.TempDir()
		n.RadiusAuth = netip.MustParseAddrPort(loopback.Free(t))
		n.RadiusAcct = netip.MustParseAddrPort(loopback.Free(t))
		n.HTTP, n.Raft, n.Forward, n.Gossip = loopback.Free(t), loopback.Free(t), loopback.Free(t), loopback.Free(t)
		n.Peers, n.Centre, n.Start = peers, []string{c.Server.LinkAddr()}, edge.Found
		n.DataRing, n.Ring, n.GossipKey = ring, ring, []byte(strings.Repeat("k", 32))
		n.TickEach, n.Logger = 100*time.Millisecond, slog.New(slog.DiscardHandler)
		n.Identity, err = c.CA.Issue(identity.Node(n.Region, n.Node), time.Now(), time.Hour)
		testkit.Must(t, err)
		n.Registry, err = metrics.NewRegistry()
		testkit.Must(t, err)
		configs[i], peers[i] = n, edge.Peer{ID: n.Node, Raft: n.Raft, Forward: n.Forward, Gossip: n.Gossip}
	}
	return configs
}

func startNode(t *testing.T, cfg edge.Config) *edge.Node {
	t.Helper()
	node, err := edge.New(cfg)
	testkit.Must(t, err)
	testkit.Must(t, node.Start(context.WithoutCancel(t.Context())))
	t.Cleanup(func() { testkit.Must(t, node.Close()) })
	return node
}

// oldVoter stands in for a node of 0.4.0. It only tells the other nodes its status.
type oldVoter struct{ name string }

func (oldVoter) ProposeBatch(_ context.Context, commands [][]byte) []forward.Result {
	return forward.Same(len(commands), forward.Result{Code: forward.CodeUnavailable})
}

func (v oldVoter) status() forward.Status {
	return forward.Status{Node: v.name, Clock: time.Now(), Level: 8, Members: []forward.Member{{Node: v.name, Voter: true}}}
}

func serveOldVoter(t *testing.T, node edge.Config) (stop func()) {
	t.Helper()
	tlsConfig, err := node.Identity.TLS(identity.NodesOf(node.Region))
	testkit.Must(t, err)
	cfg := forward.DefaultConfig()
	cfg.Region, cfg.TLS, cfg.Logger = node.Region, tlsConfig, node.Logger
	cfg.Party = identity.Party{Cluster: node.Cluster, Min: 1, Max: 1, Software: "0.4.0"}
	voter := oldVoter{node.Node}
	server, err := forward.NewServer(cfg, voter, voter.status)
	testkit.Must(t, err)
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", node.Forward)
	testkit.Must(t, err)
	transport := grpc.NewServer(cfg.GRPCOptions()...)
	server.Register(transport)
	go func() { _ = transport.Serve(listener) }() // ends with Stop
	t.Cleanup(func() {
		transport.Stop()
		testkit.Must(t, server.Close())
	})
	return transport.Stop
}
