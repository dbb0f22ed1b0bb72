package edge

import (
	"archive/zip"
	"bytes"
	"errors"
	goflag "flag"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/replication/identity"
	"meridian/replication/raftnode"
)

var recordDirectory = goflag.Bool("record-directory", false, "add a node's directory of this build to testdata")

// What each recorded directory has: so many sessions of a euro, the first of them in a snapshot and
// the others in the log alone, which all ended at recordedAt.
const (
	recordedSessions, inSnapshot = 30, 20
	recordedAt                   = 1_798_200_000 // Unix seconds
)

// A node goes on from the directory that an earlier build left: its log, snapshot, segments and book
// of heads, with the certificate that signed those. What is in testdata is never recorded anew.
func TestDirectoriesOfEarlierBuildsLoad(t *testing.T) {
	for _, engine := range []raftnode.Engine{raftnode.EngineWAL, raftnode.EngineBolt} {
		if *recordDirectory {
			record(t, engine, fmt.Sprintf("testdata/directory-%s-%s.zip", time.Now().Format(time.DateOnly), engine))
		}
		files, err := filepath.Glob(fmt.Sprintf("testdata/directory-*-%s.zip", engine))
		if err != nil || len(files) == 0 {
			t.Fatalf("no directory of %s is recorded: %v", engine, err)
		}
		for _, file := range files {
			t.Run(filepath.Base(file), func(t *testing.T) { goOnFrom(t, engine, file) })
		}
	}
}

// regionAt is a region of one node whose clock begins at an instant, in Unix seconds.
func regionAt(t *testing.T, engine raftnode.Engine, at int64) *region {
	r, by := bareRegion(t, 1), time.Until(time.Unix(at, 0))
	r.cfgs[0].RaftLog, r.cfgs[0].ClockOffset = engine, func() time.Duration { return by }
	return r
}

func euroSession(i int) *command.Accounting {
	return &command.Accounting{NAS: "nas", SessionID: fmt.Sprint("s", i), Login: "u", Status: command.Stop, Event: recordedAt, Out: 1000, Giga: true}
}

func record(t *testing.T, engine raftnode.Engine, file string) {
	if _, err := os.Stat(file); err == nil {
		t.Fatalf("%s is there, and is not recorded anew: give it another name first", file)
	}
	r, root := regionAt(t, engine, recordedAt), t.TempDir()
	const century = 100 * 365 * day
	ca, err := identity.NewCA("test", time.Unix(recordedAt, 0), century)
	if err != nil {
		t.Fatal(err)
	}
	cfg := &r.cfgs[0]
	if cfg.Identity, err = ca.Issue(identity.Node(cfg.Region, cfg.Node), time.Unix(recordedAt, 0), century); err != nil {
		t.Fatal(err)
	}
	cfg.Dir = filepath.Join(root, "data")
	r.begin()
	r.until("the region has this build's feature level", func() (risen bool) {
		r.leader().store.View(func(s *fsm.State) { risen = s.Level == command.Level })
		return risen
	})
	bring := r.feeder()
	bring(feed.KindOffering, "o@1", &tariff.Offering{ID: "o", Version: 1, Name: "o", Currency: "EUR", Service: "internet",
		Usage: tariff.PerUnit(tariff.Bytes, money.Micro, 1000), Reservation: tariff.Reservation{Quota: 1000, TTLSeconds: 600},
		Profile: tariff.Profile{SessionLimit: 1, InterimSeconds: 60}, Overrun: tariff.Owed})
	bring(feed.KindLease, "a/cash", &feed.Lease{Bucket: "a/cash", Account: "a", Unit: "EUR", Epoch: 1, Granted: 100 * money.Micro})
	bring(feed.KindSubscription, "sub", &feed.Subscription{ID: "sub", Account: "a", Login: "u", Offering: "o"})
	for i := range recordedSessions {
		if r.do(euroSession(i)); i+1 == inSnapshot {
			if err := r.leader().store.Snapshot(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
	}
	r.signedByAll(r.leader().store.Raft().CommitIndex())
	r.stop(0)
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	if err := errors.Join(cfg.Identity.Save(root, "node"), w.AddFS(os.DirFS(root)), w.Close(), os.WriteFile(file, b.Bytes(), 0o644)); err != nil {
		t.Fatal(err)
	}
}

func goOnFrom(t *testing.T, engine raftnode.Engine, file string) {
	const later = recordedAt + 60
	r, root := regionAt(t, engine, later), t.TempDir()
	files, err := zip.OpenReader(file)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(os.CopyFS(root, files), files.Close()); err != nil {
		t.Fatal(err)
	}
	cfg := &r.cfgs[0]
	if cfg.Identity, err = identity.LoadBundle(filepath.Join(root, "node.crt"), filepath.Join(root, "node.key"), filepath.Join(root, "ca.crt")); err != nil {
		t.Fatal(err)
	}
	cfg.Dir, cfg.Start = filepath.Join(root, "data"), Resume
	r.start(0)
	defer r.stop(0) // before its files go
	n := r.leader()
	oldest := n.heads.book.After(n.cfg.Node, 0, 1)
	if len(oldest) == 0 || oldest[0].At >= later*1e6 {
		t.Fatalf("the book of heads begins with %+v", oldest)
	}
	if err := errors.Join(n.heads.book.Damage(), n.heads.check(oldest[0].SignedHead)); err != nil {
		t.Errorf("the book of heads: %v", err)
	}
	r.until("it is ready", n.aaa.Ready)
	spent := func() (sum money.Amount, head journal.Hash, seq uint64) {
		n.store.View(func(s *fsm.State) { sum, head, seq = money.Amount(s.Report().Buckets[0].S), s.Head, s.Seq })
		return sum, head, seq
	}
	if sum, _, _ := spent(); sum != recordedSessions*money.Micro {
		t.Errorf("%s were spent by %d sessions", sum, recordedSessions)
	}
	for i := range recordedSessions + 1 { // one is new
		r.do(euroSession(i))
	}
	sum, head, seq := spent()
	if sum != (recordedSessions+1)*money.Micro {
		t.Errorf("%s are spent after all came again, and one more", sum)
	}
	if chained, err := n.store.HashAt(seq); err != nil || chained != head || n.store.Stats().Mended > 0 {
		t.Errorf("the segments do not lead to the ledger's head as they were: %v", err)
	}
}
