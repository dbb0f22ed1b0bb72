package auditchain

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// beforeRestore and a link's number end the name of a checkpoint file that was set aside.
const beforeRestore = ".before-restore-"

// Restored reports that a region has just shown this server that the database was restored from a backup. If the chain
// no longer has the checkpoint's link, the next round sets the checkpoint aside and starts a new one. Nothing that is
// only in the database can cause that, and Verify reports the file for as long as it is there.
func (s *Sealer) Restored() { s.restored.Store(true) }

func (s *Sealer) advanceCheckpoint(ctx context.Context) (more bool, err error) {
	restored := s.restored.Swap(false)
	more, err = s.chain.advanceCheckpoint(ctx)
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
