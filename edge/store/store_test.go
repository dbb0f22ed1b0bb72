package store

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/verify"
	"meridian/replication/forward"
	"meridian/replication/identity"
	"meridian/replication/memnet"
	"meridian/replication/raftnode"
)

// member is one node's store with its forward server.
type member struct {
	t     testing.TB
	id    string
	dir   string
	raft  string
	fwd   string
	joins bool // waits to be added by the leader
	store *Store
	pool  *forward.Pool
	srv   *forward.Server
	grpc  *grpc.Server
}

// virtual is a subtest in virtual time, which passes only while all of a region waits: its
// elections and pauses take none, and a machine that stands still costs no leader its place.
func virtual(t *testing.T, name string, do func(t *testing.T)) {
	t.Helper()
	t.Run(name, func(t *testing.T) { synctest.Test(t, do) })
}

// cluster is a region of real stores on a network in memory.
type cluster struct {
	t       testing.TB
	ca      *identity.CA
	net     *memnet.Network // so that all of it works in virtual time
	members []*member
	change  func(*Config)
}

func newCluster(t testing.TB, n int) *cluster {
	t.Helper()
	return newClusterOf(t, n, func(*Config) {})
}

func newClusterOf(t testing.TB, n int, change func(*Config)) *cluster {
	t.Helper()
	ca, err := identity.NewCA("test", time.Now(), time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	c := &cluster{t: t, ca: ca, net: memnet.New(), change: change}
	for i := range n {
		id := fmt.Sprintf("north-%d", i+1)
		c.members = append(c.members, &member{t: t, id: id, dir: t.TempDir(), raft: id + ":1", fwd: id + ":2"})
	}
	for _, m := range c.members {
		c.start(m)
	}
	t.Cleanup(func() {
		for _, m := range c.members {
			m.stop()
		}
	})
	return c
}

func (c *cluster) start(m *member) {
	c.t.Helper()
	if err := c.open(m); err != nil {
		c.t.Fatal(err)
	}
}

// open starts a member and returns the store's refusal.
func (c *cluster) open(m *member) error {
	c.t.Helper()
	bundle, err := c.ca.Issue(identity.Node("north", m.id), time.Now(), time.Hour)
	if err != nil {
		c.t.Fatal(err)
	}
	tlsConfig, err := bundle.TLS(identity.NodesOf("north"))
	if err != nil {
		c.t.Fatal(err)
	}
	logger := slog.New(slog.DiscardHandler)
	fc := forward.DefaultConfig()
	fc.Region, fc.TLS, fc.Logger, fc.Dial = "north", tlsConfig, logger, c.net.Dial
	if m.pool, err = forward.NewPool(fc); err != nil {
		c.t.Fatal(err)
	}
	cfg := DefaultConfig()
	cfg.Raft.NodeID, cfg.Raft.Region, cfg.Raft.Dir, cfg.Raft.Bind = m.id, "north", m.dir, m.raft
	cfg.Raft.Listen, cfg.Raft.Dial = c.net.Listen, c.net.Dial
	cfg.Raft.TLS, cfg.Raft.Logger, cfg.Ring, cfg.Logger = tlsConfig, logger, testRing(c.t), logger
	cfg.Found = !m.joins
	cfg.Raft.TrailingLogs, cfg.Raft.SegmentBytes, cfg.SegmentBytes = 10, 1<<18, 4096
	for _, p := range c.members {
		cfg.Peers = append(cfg.Peers, raftnode.Peer{ID: p.id, Addr: p.raft})
	}
	cfg.Others = func() (ids []string) {
		for _, p := range c.members {
			if p != m {
				ids = append(ids, p.id)
			}
		}
		return ids
	}
	cfg.Lending = func(lend func(forward.EntriesQuery) ([][]byte, error)) (func(), error) {
		srv, g := c.serve(m, fc, nobody{}, lend)
		return func() { srv.Close(); g.Stop() }, nil
	}
	c.change(&cfg)
	m.store, err = Open(cfg, m.pool, func(id string) (string, bool) {
		for _, p := range c.members {
			if p.id == id {
				return p.fwd, true
			}
		}
		return "", false
	})
	if err != nil {
		m.pool.Close()
		return err
	}
	m.srv, m.grpc = c.serve(m, fc, m.store, m.store.Lend)
	return nil
}

// serve answers the other members.
func (c *cluster) serve(m *member, fc forward.Config, p forward.Proposer, lend func(forward.EntriesQuery) ([][]byte, error)) (*forward.Server, *grpc.Server) {
	c.t.Helper()
	srv, err := forward.NewServer(fc, p, func() forward.Status { return forward.Status{Node: m.id} })
	if err != nil {
		c.t.Fatal(err)
	}
	srv.AnswerEntries(lend)
	g := grpc.NewServer(fc.GRPCOptions()...)
	srv.Register(g)
	lis, err := c.net.Listen(m.fwd)
	if err != nil {
		c.t.Fatal(err)
	}
	go g.Serve(lis)
	return srv, g
}

// nobody is the log of a member whose store is not open.
type nobody struct{}

func (nobody) ProposeBatch(_ context.Context, cmds [][]byte) []forward.Result {
	return forward.Same(len(cmds), forward.Result{Code: forward.CodeUnavailable})
}

func (m *member) stop() {
	if m.store == nil {
		return
	}
	if err := m.store.Close(); err != nil {
		m.t.Errorf("close %s: %v", m.id, err)
	}
	m.srv.Close()
	m.grpc.Stop()
	m.pool.Close()
	m.store = nil
}

func (c *cluster) leader() (lead *member) {
	c.t.Helper()
	eventually(c.t, "a leader", func() bool {
		for _, m := range c.members {
			if m.store != nil && m.store.IsLeader() {
				lead = m
			}
		}
		return lead != nil
	})
	return lead
}

// eventually polls a condition that other goroutines make true.
func eventually(t testing.TB, what string, ok func() bool) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); !ok(); <-time.After(5 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("not within a minute: %s", what)
		}
	}
}

// led has whoever leads do something, and repeats it until it is done: a busy machine changes
// leaders.
func (c *cluster) led(what string, do func(lead *member) error) {
	c.t.Helper()
	var err error
	defer func() {
		if err != nil {
			c.t.Logf("%s: %v", what, err)
		}
	}()
	eventually(c.t, what, func() bool { err = do(c.leader()); return err == nil })
}

// do has a command applied, and repeats it as long as its outcome is open.
func (m *member) do(c command.Command) {
	m.t.Helper()
	eventually(m.t, fmt.Sprintf("%s: %T is applied", m.id, c), func() bool {
		ctx, cancel := context.WithTimeout(m.t.Context(), 15*time.Second)
		defer cancel()
		r, err := m.store.Do(ctx, c)
		if err == nil && r.Code != command.OK && r.Code != command.Repeated {
			m.t.Fatalf("%s: %T: %+v", m.id, c, r)
		}
		return err == nil
	})
}

// found brings the region to where it serves subscribers u, u1, u2 … of one
// account.
func (m *member) found(more ...string) {
	m.t.Helper()
	m.do(&command.Configure{Region: "north", Policy: command.DefaultPolicy()})
	m.do(&command.OpenEpoch{Epoch: 1})
	m.do(&command.Tick{Clocks: []int64{time.Now().UnixMicro()}})
	offering := &tariff.Offering{ID: "o", Version: 1, Name: "o", Currency: "EUR", Service: "internet",
		Usage: tariff.PerUnit(tariff.Bytes, money.Micro, 1_000_000), Reservation: tariff.Reservation{Quota: 1000, TTLSeconds: 600},
		Profile: tariff.Profile{SessionLimit: 1, InterimSeconds: 60}, Overrun: tariff.Owed}
	rows := []feed.Row{}
	for i, e := range []struct {
		kind feed.Kind
		id   string
		body any
	}{
		{feed.KindOffering, "o@1", offering},
		{feed.KindSubscription, "s", &feed.Subscription{ID: "s", Account: "a", Login: "u", Offering: "o"}},
		{feed.KindLease, "b", &feed.Lease{Bucket: "b", Account: "a", Unit: "EUR", Epoch: 1, Granted: 1 << 50}},
	} {
		body, err := feed.Encode(e.body)
		if err != nil {
			m.t.Fatal(err)
		}
		rows = append(rows, feed.Row{Number: uint64(i + 1), Kind: e.kind, ID: e.id, Version: 1, Body: body})
	}
	for i, login := range more {
		body, err := feed.Encode(&feed.Subscription{ID: login, Account: "a", Login: login, Offering: "o"})
		if err != nil {
			m.t.Fatal(err)
		}
		rows = append(rows, feed.Row{Number: uint64(i + 4), Kind: feed.KindSubscription, ID: login, Version: 1, Body: body})
	}
	m.do(&command.Feed{Rows: rows})
}

func session(i int, status command.Status, octets uint64) *command.Accounting {
	return &command.Accounting{NAS: "nas", SessionID: fmt.Sprint("s", i), Login: "u", Status: status, Event: time.Now().Unix(), Seconds: 0, Out: octets, Giga: true}
}

// snapshot makes one. Its name has the millisecond: in virtual time two may begin in the same.
func (m *member) snapshot() {
	m.t.Helper()
	time.Sleep(time.Millisecond)
	if err := m.store.Snapshot(m.t.Context()); err != nil {
		m.t.Fatal(err)
	}
}

func (m *member) state(fn func(*fsm.State)) { m.store.View(fn) }

func (m *member) spent() (spent, seq uint64) {
	m.state(func(s *fsm.State) {
		if v := s.Account("a"); len(v) > 0 {
			spent = uint64(v[0].Spent)
		}
		seq = s.Seq
	})
	return spent, seq
}

func TestOneNodeKeepsEverythingOverARestartFromSnapshotAndLog(t *testing.T) {
	synctest.Test(t, oneNodeKeepsEverythingOverARestartFromSnapshotAndLog)
}

func oneNodeKeepsEverythingOverARestartFromSnapshotAndLog(t *testing.T) {
	c := newCluster(t, 1)
	m := c.leader()
	m.found()
	var wg sync.WaitGroup
	for i := range 200 {
		wg.Go(func() { m.do(session(i, command.Stop, 1000)) })
		if i == 100 {
			wg.Wait()
			m.snapshot()
		}
	}
	wg.Wait()
	spent, seq := m.spent()
	if spent != 200*1000 {
		t.Fatalf("spent %d", spent)
	}
	var hash [32]byte
	m.state(func(s *fsm.State) { hash = s.Hash() })
	m.stop()
	reports, err := OpenOffline([]string{m.dir}, testRing(t))
	if err != nil || len(reports) != 1 || reports[0].StateHash != hash || len(reports[0].Entries) != int(seq) {
		t.Fatalf("read offline: %v: %d reports", err, len(reports))
	}
	c.start(m)
	c.leader()
	m.do(&command.Audit{})
	if again, _ := m.spent(); again != spent {
		t.Fatalf("spent %d after the restart, %d before", again, spent)
	}
	m.state(func(s *fsm.State) {
		if s.Hash() != hash {
			t.Error("the state's hash is another after the restart")
		}
	})
	entries, head, err := m.store.Entries(0, [32]byte{}, 10_000, 1<<30)
	if err != nil || len(entries) != int(seq) {
		t.Fatalf("%d entries of %d: %v", len(entries), seq, err)
	}
	m.state(func(s *fsm.State) {
		if s.Head != head {
			t.Error("the segments' chain does not end at the state's head")
		}
	})
	m.do(&command.Acked{Epoch: 1, Seq: seq, Hash: head})
	for range 2 { // those that are retained need the entries
		m.snapshot()
	}
	if first, _ := m.store.live.Load().adapter.segments.bounds(); first < seq/2 {
		t.Fatalf("segments begin at %d although %d is acknowledged", first, seq)
	}
}

func TestThreeNodesAgreeForwardAndSurviveTheLeader(t *testing.T) {
	synctest.Test(t, threeNodesAgreeForwardAndSurviveTheLeader)
}

func threeNodesAgreeForwardAndSurviveTheLeader(t *testing.T) {
	c := newCluster(t, 3)
	lead := c.leader()
	lead.found()
	for i := range 30 {
		c.members[i%3].do(session(i, command.Stop, 10))
	}
	dead := c.leader()
	dead.stop()
	for i := 30; i < 60; i++ {
		packet := session(i, command.Stop, 10)
		for _, m := range c.members { // at two nodes
			if m.store != nil {
				m.do(packet)
			}
		}
	}
	c.start(dead)
	next := c.leader()
	var asked command.Meta
	c.led("an audit", func(lead *member) (err error) { asked, err = lead.store.Audit(t.Context()); return err })
	var reports []verify.EdgeReport
	for _, m := range c.members {
		eventually(t, m.id+" has the audit", func() bool {
			r, err := m.store.LastAudit()
			if err != nil || r.AskedBy != asked.Node || r.AskedAt != asked.At || r.Seq == 0 {
				return false
			}
			reports = append(reports, r)
			return true
		})
	}
	for _, r := range reports {
		if r.Index != reports[0].Index || r.StateHash != reports[0].StateHash || r.Head != reports[0].Head || len(r.Entries) != int(r.Seq) {
			t.Fatalf("replicas differ: %+v, %+v", r.Node, reports[0].Node)
		}
	}
	if spent, _ := next.spent(); spent != 600 {
		t.Fatalf("60 sessions of 10 octets cost %d", spent)
	}
}

func TestNoClearTextOnDisk(t *testing.T) { synctest.Test(t, noClearTextOnDisk) }

func noClearTextOnDisk(t *testing.T) {
	c := newCluster(t, 1)
	m := c.leader()
	m.found()
	a := session(1, command.Stop, 10)
	a.CallingStation = "pw-user000001"
	m.do(a)
	m.snapshot()
	m.stop()
	files := 0
	err := filepath.Walk(m.dir, func(path string, info os.FileInfo, err error) error {
		if err != nil || info.IsDir() {
			return err
		}
		files++
		b, err := os.ReadFile(path)
		if bytes.Contains(b, []byte("pw-user000001")) {
			t.Errorf("%s holds clear text", path)
		}
		return err
	})
	if err != nil || files < 4 {
		t.Fatalf("%d files: %v", files, err)
	}
}

func TestQueueLimitRefusesAtOnce(t *testing.T) {
	s := &Store{cfg: DefaultConfig(), queue: make(chan *pending, 1), ctx: t.Context()}
	s.Propose(&command.Audit{}, func(command.Result, error) { t.Error("the first was answered") })
	var got error
	s.Propose(&command.Audit{}, func(_ command.Result, err error) { got = err })
	if got != ErrBusy || s.Stats().Busy != 1 {
		t.Fatalf("got %v, %d counted", got, s.Stats().Busy)
	}
}

// BenchmarkAccounting commits interims on one node with many clients at once.
func BenchmarkAccounting(b *testing.B) {
	c := newCluster(b, 1)
	m := c.leader()
	const people = 10_000
	logins := make([]string, people)
	for i := range logins {
		logins[i] = fmt.Sprint("u", i)
	}
	m.found(logins...)
	b.ResetTimer()
	var wg sync.WaitGroup
	slots := make(chan struct{}, 4096)
	for i := range b.N {
		slots <- struct{}{}
		wg.Add(1)
		a := session(i%people, command.Interim, uint64(i))
		a.Login, a.Seconds = logins[i%people], int64(i/people)
		a.Event += a.Seconds
		m.store.Propose(a, func(_ command.Result, err error) {
			if err != nil {
				b.Error(err)
			}
			<-slots
			wg.Done()
		})
	}
	wg.Wait()
	b.ReportMetric(float64(m.store.Stats().Commands)/float64(m.store.Stats().Batches), "commands/batch")
}
