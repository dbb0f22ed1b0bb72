package store

import (
	"errors"
	"os"
	"path/filepath"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"meridian/replication/disk"
)

// The leader's directory is lost while no write fails. Another node leads, and the node resumes only from its own files.
func TestLeaderWithoutItsDirectory(t *testing.T) {
	for _, fault := range []struct {
		name, moved string
		emptyOne    bool // takes its place, like a mount point
		unreadable  bool
	}{
		{name: "it is moved away", moved: "."},
		{name: "its volume is detached", moved: ".", emptyOne: true},
		{name: "its log is moved away", moved: "log"},
		{name: "its free space cannot be read", unreadable: true},
	} {
		virtual(t, fault.name, func(t *testing.T) {
			var unreadable atomic.Value
			c := newClusterOf(t, 3, func(cfg *Config) {
				cfg.Disk.Room = func(dir string) (free, size uint64, err error) {
					if _, err = os.Stat(dir); unreadable.Load() == dir {
						err = syscall.EIO
					}
					return 1 << 40, 1 << 40, err
				}
			})
			sick, other := c.leader(), c.members[0]
			if other == sick {
				other = c.members[1]
			}
			sick.found()
			b := &tally{c: c}
			for range 5 {
				b.try(sick, 15*time.Second)
			}
			path, away := filepath.Join(sick.dir, fault.moved), filepath.Join(t.TempDir(), "away")
			var err error
			if fault.unreadable {
				unreadable.Store(sick.dir)
			} else if err = os.Rename(path, away); fault.emptyOne {
				err = errors.Join(err, os.Mkdir(path, 0o700))
			}
			if err != nil {
				t.Fatal(err)
			}
			eventually(t, "it stops leading", func() bool { return !sick.store.IsLeader() })
			eventually(t, "another acknowledges", func() bool { return b.try(other, 15*time.Second) })
			<-time.After(2 * probeMost)
			if sick.cause() != disk.Failed {
				t.Errorf("without its files, its disk is %s", sick.cause())
			}
			if unreadable.Store(""); !fault.unreadable {
				if err := syscall.Rename(away, path); err != nil { // which replaces only an empty directory
					t.Fatal(err)
				}
			}
			eventually(t, "the node resumes", func() bool { return sick.cause() == disk.None })
			b.settle()
		})
	}
}
