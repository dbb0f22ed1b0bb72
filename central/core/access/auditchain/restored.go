package auditchain

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// beforeRestore and a link's number end the name of a checkpoint file that was set aside.
const beforeRestore = ".before-restore-"

// Restored reports that this server has just seen a failover, or a region that shows a restore. If the chain no longer
// has the checkpoint's link, the next round sets the checkpoint aside and starts a new one. No change of the database's
// rows can cause that, and Verify reports the file for as long as it is there.
func (s *Sealer) Restored() { s.restored.Store(true) }

// OnRollback has report called when the chain no longer has the checkpoint's link. Call it before Start.
func (s *Sealer) OnRollback(report func(ctx context.Context, subject, detail string) error) {
	s.rollback = report
}

// rolledBack is the error of a chain that does not pass through a checkpoint.
type rolledBack struct {
	error
	checkpoint checkpoint
}

func (r rolledBack) Unwrap() error { return r.error }

// reportRollback reports each lost checkpoint once.
func (s *Sealer) reportRollback(ctx context.Context, found error) error {
	r, ok := errors.AsType[rolledBack](found)
	if !ok || s.rollback == nil || r.checkpoint.equal(s.lost) {
		return nil
	}
	err := s.rollback(ctx, fmt.Sprintf("audit link %d %.4x", r.checkpoint.Seq, r.checkpoint.MAC),
		"The audit log has lost its rows up to "+time.UnixMicro(r.checkpoint.Newest).UTC().Format(time.RFC3339)+
			", so the database went back in time. Enter again what was done after the last row that it still has.")
	if err == nil {
		s.lost = r.checkpoint.Position
	}
	return err
}

func (s *Sealer) advanceCheckpoint(ctx context.Context) (more bool, err error) {
	restored := s.restored.Swap(false)
	more, err = s.chain.advanceCheckpoint(ctx)
	if failed := s.reportRollback(ctx, err); failed != nil {
		err = failed
	}
	if !restored || err == nil {
		return more, err
	}
	if !errors.Is(err, ErrBroken) {
		s.restored.Store(true)
		return more, err
	}
	old, err := s.chain.readCheckpoint()
	if err != nil || old.Seq == 0 {
		return false, err
	}
	kept := fmt.Sprint(s.chain.CheckpointFile, beforeRestore, old.Seq)
	if err := os.Rename(s.chain.CheckpointFile, kept); err != nil {
		return false, fmt.Errorf("set the audit checkpoint aside: %w", err)
	}
	s.log.Error("the restore of the database has lost rows of the audit log; the old checkpoint is kept", "file", kept)
	return true, nil
}

// setAside lists the checkpoint files from before restores.
func (c Chain) setAside() (files []string) {
	if c.CheckpointFile == "" {
		return nil
	}
	dir, name := filepath.Split(c.CheckpointFile)
	all, _ := os.ReadDir(filepath.Clean(dir)) // without the directory there are none
	for _, f := range all {
		if strings.HasPrefix(f.Name(), name+beforeRestore) {
			files = append(files, dir+f.Name())
		}
	}
	return files
}
