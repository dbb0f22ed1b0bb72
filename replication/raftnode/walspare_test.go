package raftnode

import (
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	"golang.org/x/sys/unix"

	"meridian/replication/disk"
)

// TestSpareFile: the log's next file is there before it is needed, and what is written to
// it is found again; a spare that an earlier process left is not used.
func TestSpareFile(t *testing.T) {
	dir := t.TempDir()
	const size = 1 << 16
	spare := filepath.Join(dir, logDir, spareFile)
	open := func() *store {
		t.Helper()
		dc := disk.DefaultConfig()
		dc.Dir = dir
		layer, err := disk.New(dc)
		if err != nil {
			t.Fatal(err)
		}
		s, err := openStore(dir, EngineWAL, size, testRing(1), layer, discard(), &counters{})
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	s := open()
	next := uint64(1)
	add := func() {
		t.Helper()
		if err := s.StoreLog(&raft.Log{Index: next, Term: 1, Data: fmt.Appendf(make([]byte, 3000), "%d", next)}); err != nil {
			t.Fatal(err)
		}
		next++
	}
	for used := 0; used < 3; used++ {
		for !there(spare) { // it is asked for from a quarter of the file on
			add()
			time.Sleep(5 * time.Millisecond)
		}
		before, err := os.Stat(spare)
		if err != nil || before.Size() != size {
			t.Fatalf("spare of %d octets, %v", before.Size(), err)
		}
		for there(spare) {
			add()
		}
		names, err := filepath.Glob(filepath.Join(dir, logDir, "*.wal"))
		if err != nil {
			t.Fatal(err)
		}
		last, err := os.Stat(names[len(names)-1])
		if err != nil || !os.SameFile(before, last) {
			t.Errorf("the spare is not the log's newest file: %v", err)
		}
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(spare, make([]byte, size), 0o600); err != nil {
		t.Fatal(err)
	}
	s = open()
	if there(spare) {
		t.Error("a spare of before was kept")
	}
	for !there(spare) { // a file that was there is followed by one too
		add()
		time.Sleep(5 * time.Millisecond)
	}
	var l raft.Log
	for i := uint64(1); i < next; i++ {
		if err := s.GetLog(i, &l); err != nil || string(l.Data[3000:]) != fmt.Sprint(i) {
			t.Fatalf("entry %d: %v", i, err)
		}
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
}

// A file that is longer than others, as a crash may leave the log, does not leave a spare behind
// that is never written to its end.
func TestSpareOfAnotherSizeIsNotWaitedForForever(t *testing.T) {
	dir := t.TempDir()
	s := newSpare(dir, diskOf(t, dir, nil))
	defer s.close()
	const size = 4 * sparePiece
	s.want(2*size, size) // half of it is to be written
	for taken := false; !taken; taken = s.take("next", size) {
		if t.Context().Err() != nil {
			return
		}
		s.want(size, size)
		time.Sleep(time.Millisecond)
	}
}

// A file system that cannot reserve blocks gets a spare all the same: the zeros reserve them.
//
//meridian:deep
func TestSpareWithoutReservedBlocks(t *testing.T) {
	dir := t.TempDir()
	if err := unix.Mount("ramfs", dir, "ramfs", 0, ""); err != nil {
		t.Fatalf("mount a file system without fallocate: %v: run the tests as root, in a container with CAP_SYS_ADMIN", err)
	}
	defer func() {
		if err := unix.Unmount(dir, unix.MNT_DETACH); err != nil {
			t.Error(err)
		}
	}()
	layer := diskOf(t, dir, nil)
	s := newSpare(dir, layer)
	defer s.close()
	const size = 2 * sparePiece
	s.want(size, size)
	s.done.Wait()
	if !s.take("next", size) || layer.Stats().Tolerated != 0 {
		t.Errorf("there is none, %d errors", layer.Stats().Tolerated)
	}
}

// A spare that cannot be made is tried once for each file of the log, not at each write.
func TestSpareThatFailsIsNotTriedAtEachWrite(t *testing.T) {
	dir := t.TempDir()
	layer := diskOf(t, dir, func(disk.Op, string, func() error) error { return syscall.EDQUOT })
	s := newSpare(dir, layer)
	defer s.close()
	const size = 4 * sparePiece
	for file := uint64(1); file <= 2; file++ {
		for at := int64(size / 2); at < size; at += sparePiece / 8 {
			s.want(size, at)
			s.done.Wait()
		}
		if tried := layer.Stats().Tolerated; tried != file {
			t.Errorf("%d tries for %d files", tried, file)
		}
		s.take("next", size)
	}
}

// diskOf is a disk's layer with room for anything.
func diskOf(t *testing.T, dir string, hook disk.Hook) *disk.Layer {
	t.Helper()
	dc := disk.DefaultConfig()
	dc.Dir, dc.Hook = dir, hook
	dc.Room = func(string) (free, size uint64, err error) { return 1 << 40, 1 << 40, nil }
	layer, err := disk.New(dc)
	if err != nil {
		t.Fatal(err)
	}
	return layer
}

func there(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
