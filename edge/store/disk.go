package store

import (
	"context"
	"errors"
	"fmt"
	"syscall"
	"time"

	"meridian/edge/command"
	"meridian/replication/disk"
	"meridian/replication/raftnode"
)

const (
	diskLookEach = 200 * time.Millisecond // how often the disk is looked at
	probeFirst   = 200 * time.Millisecond // first wait before the files are opened anew, doubled each time
	probeMost    = 5 * time.Second
	// logLooks is how often in a row the log has to be found damaged: a disk may give other than
	// it holds for a moment.
	logLooks = 4
	// slowFor is how long a node whose disk was stalled does not lead by choice.
	slowFor = 30 * time.Second
	// handoverEach bounds how often leadership is given up for the disk's sake: if
	// all disks are bad it must not go round.
	handoverEach    = time.Minute
	handoverTimeout = 2 * time.Second
)

// Disk is the state of the node's data disk and what it counted.
func (s *Store) Disk() (disk.State, disk.Stats) { return s.disk.State(), s.disk.Stats() }

// DiskFitToLead reports whether the disk would give this node no reason to give leadership up.
func (s *Store) DiskFitToLead() bool {
	return s.Damage() == nil && s.disk.State().Cause == disk.None && !s.disk.Slow(slowFor)
}

// refuses says why a command is not taken now. A failed disk takes nothing. On a
// leader whose disk is low only what moves the region's clock and mode, frees
// space or asks is taken; nodes that follow pass everything on, since what counts
// is the leader's disk and a majority's.
func (s *Store) refuses(c command.Command) error {
	if damage := s.Damage(); damage != nil {
		return fmt.Errorf("%w: %w", ErrDisk, damage)
	}
	switch cause := disk.Cause(s.cause.Load()); cause {
	case disk.Full, disk.Failed:
		return fmt.Errorf("%w: it is %s; %s", ErrDisk, cause, cause.Remedy())
	case disk.Low, disk.Reserve:
		if isNewWork(c) && s.IsLeader() {
			return fmt.Errorf("%w; %s", ErrDiskLow, cause.Remedy())
		}
	}
	return nil
}

func isNewWork(c command.Command) bool {
	switch c.(type) {
	case *command.Acked, *command.Tick, *command.SetMode, *command.Audit, *command.EffectsDone:
		return false
	}
	return true
}

// keepDisk follows the disk's state and opens the files anew after a failure.
func (s *Store) keepDisk() {
	ticker := time.NewTicker(diskLookEach)
	defer ticker.Stop()
	for {
		select {
		case <-s.disk.Failing():
			if s.reopen(); s.Damage() != nil {
				return
			}
		case <-ticker.C:
			s.lookAtDisk()
		case <-s.diskCtx.Done():
			return
		}
	}
}

// failIfUnusable makes a failure of the disk's layer of what no operation has met yet, and reports whether it did.
// Every failure thus ends in reopen, which gives up leadership and stops the member.
func (s *Store) failIfUnusable(now disk.State) bool {
	var err error
	switch {
	case now.Cause == disk.Failed, now.Cause == disk.Full:
		err = now.Err
	case now.Cause == disk.Reserve && s.CurrentAt().IsZero():
		// Raft applies the log only after it has appended to it, so the replica would stay at its last snapshot.
		err = fmt.Errorf("%w: %w", disk.ErrReserve, syscall.ENOSPC)
	default:
		err = s.lock.Lost()
	}
	return err != nil && s.disk.Do(disk.Write, s.cfg.Raft.Dir, func() error { return err }) != nil
}

// lookAtDisk notes the disk's cause, logs when it changes, and gives leadership up
// when another node can do better.
func (s *Store) lookAtDisk() {
	now := s.disk.State()
	if s.failIfUnusable(now) {
		return
	}
	if before := disk.Cause(s.cause.Swap(uint32(now.Cause))); before != now.Cause {
		s.cfg.Logger.Warn("disk", "state", now.Cause.String(), "before", before.String(), "free_bytes", now.FreeBytes,
			"error", now.Err, "remedy", now.Cause.Remedy())
	}
	low := now.Cause == disk.Low || now.Cause == disk.Reserve
	s.limitRetention(low)
	s.freeAcked(low, now.FreeBytes)
	if !s.IsLeader() || !low && !s.disk.Slow(slowFor) || !s.handed.IsZero() && time.Since(s.handed) < handoverEach {
		return
	}
	if peers, err := s.Raft().Peers(); err != nil || len(peers) < 2 {
		return
	}
	s.handed = time.Now()
	ctx, cancel := context.WithTimeout(s.diskCtx, handoverTimeout)
	defer cancel()
	err := s.Raft().TransferLeadership(ctx)
	s.cfg.Logger.Warn("this node gave leadership up for the sake of its disk", "state", now.Cause.String(), "error", err)
}

// reopen stops the member, waits until the disk takes writes, and starts it from
// what is on disk, as a restart of the process would: after a failed write or sync
// nothing that is open or in memory says what is stored. What was acknowledged is:
// the rest, the leader sends again. Damage is mended first; where it cannot be, as that of the
// log, the member stays stopped.
func (s *Store) reopen() {
	state := s.disk.State()
	s.cause.Store(uint32(state.Cause))
	s.cfg.Logger.Error("the disk failed: this node acknowledges nothing until it works", "state", state.Cause.String(),
		"free_bytes", state.FreeBytes, "error", state.Err, "remedy", state.Cause.Remedy())
	old := s.live.Load()
	if err := errors.Join(old.raft.Close(), old.adapter.segments.abandon()); err != nil {
		s.cfg.Logger.Warn("stop the member after the disk failed", "error", err)
	}
	s.shelve() // others may need what is here
	var hurt error
	if damage := old.adapter.damage.Load(); damage != nil {
		hurt = *damage
	} else if state.Cause == disk.Full && old.raft.CurrentAt().IsZero() {
		if err := s.replayInMemory(old.adapter); err != nil {
			s.cfg.Logger.Error("logins are answered without the newest part of the log", "error", err)
		}
	}
	var last string
	damaged := 0 // times in a row that the log was
	for wait := probeFirst; pause(s.diskCtx, wait) && s.Damage() == nil; wait = min(2*wait, probeMost) {
		err := s.lock.Lost() // from an empty directory the member would start without its votes and its log
		if err == nil {
			err = s.disk.Probe()
		}
		if err == nil && hurt != nil {
			if err = s.heal(s.diskCtx, hurt, 0); errors.Is(err, ErrDamaged) {
				s.damage.CompareAndSwap(nil, &err)
				return
			}
		}
		if err == nil {
			if err = s.start(); err == nil {
				return
			}
			hurt = nil
			if errors.Is(err, ErrDamaged) {
				hurt = err
			}
		}
		if damaged++; !errors.Is(err, raftnode.ErrLogDamaged) {
			damaged = 0
		}
		if damaged == logLooks {
			s.shelve().named.Store(&nothingMade)
			s.damage.CompareAndSwap(nil, &err)
			return
		}
		if err.Error() != last {
			last = err.Error()
			s.cfg.Logger.Error("the disk does not work yet", "error", err)
		}
	}
}

// start opens the files anew. When that fails the disk counts as failed as before.
func (s *Store) start() error {
	s.keysMu.Lock() // opening takes the key that seals from the disk
	defer s.keysMu.Unlock()
	failure := s.disk.Err()
	s.disk.Reset()
	r, err := s.openReplica()
	if err != nil {
		if s.disk.Err() == nil { // what was read is wrong: still no disk to go on with
			err = s.disk.Do(disk.Write, s.cfg.Raft.Dir, func() error { return err })
		}
		return err
	}
	s.serve(r)
	s.cause.Store(uint32(disk.None))
	s.changed(true, true)
	s.cfg.Logger.Info("the disk works again: the member goes on from what it holds", "failure", failure, "last_index", r.raft.LastIndex())
	return nil
}
