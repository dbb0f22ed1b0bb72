package store

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"meridian/replication/disk"
	"meridian/replication/forward"
)

// leaderLowFor is how long a follower remembers that the leader refused a command for lack of space.
const leaderLowFor = 5 * time.Second

// ShortOfDisk returns why new commands cannot be counted on: this node's disk is low, full or
// failed, or the leader's is low. It is cheap enough to call for every login.
func (s *Store) ShortOfDisk() error {
	switch disk.Cause(s.cause.Load()) {
	case disk.Low, disk.Reserve, disk.Full, disk.Failed:
		return ErrDisk
	}
	if at := s.leaderLow.Load(); at != nil && time.Since(*at) < leaderLowFor {
		return ErrDiskLow
	}
	return nil
}

// noteRefusal remembers a result of the leader that says its disk is low.
func (s *Store) noteRefusal(r forward.Result) {
	if r.Code == forward.CodeBusy && strings.HasPrefix(r.Detail, ErrDiskLow.Error()) {
		s.leaderLow.Store(new(time.Now()))
	}
}

// replayInMemory applies the rest of the log to a stopped replica and writes nothing, so that logins
// are answered from all that the node has stored. The last entries may never have been committed.
// That does no harm, because the replica is discarded when the disk works again.
func (s *Store) replayInMemory(a *adapter) (err error) {
	log, err := s.lock.Offline(s.cfg.Ring)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, log.Close()) }()
	if err := log.Damage(); err != nil {
		return err
	}
	defer s.changed(true, true)
	var entries entryReader
	return log.Entries(max(a.applied, log.SnapshotIndex())+1, func(index, _ uint64, data []byte) error {
		commands, err := entries.read(data)
		if err := errors.Join(err, a.levels.allow(index, commands), s.diskCtx.Err()); err != nil {
			return fmt.Errorf("log entry %d: %w", index, err)
		}
		a.mu.Lock()
		defer a.mu.Unlock()
		for _, c := range commands {
			a.state.Apply(c)
		}
		a.state.TakeEntries() // the next replica makes them again
		return nil
	})
}
