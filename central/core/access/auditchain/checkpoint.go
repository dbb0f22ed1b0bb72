package auditchain

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"meridian/central/base/store"
)

// checkpoint is the newest link that a server has seen. The database alone cannot show that its
// chain was replaced by an earlier copy, or deleted and sealed again.
type checkpoint struct {
	Position
	Newest int64 `json:"newest_us"` // the latest time of any row up to Position
}

// readCheckpoint returns the zero value if there is no file.
func (c Chain) readCheckpoint() (checkpoint, error) {
	var cp checkpoint
	if c.CheckpointFile == "" {
		return cp, nil
	}
	data, err := os.ReadFile(c.CheckpointFile)
	if errors.Is(err, fs.ErrNotExist) {
		return cp, nil
	}
	if err == nil {
		err = json.Unmarshal(data, &cp)
	}
	if err != nil {
		return cp, fmt.Errorf("read the audit checkpoint %s: %w", c.CheckpointFile, err)
	}
	return cp, nil
}

// writeCheckpoint replaces the file. After a crash it holds this checkpoint or an earlier one.
func (c Chain) writeCheckpoint(cp checkpoint) error {
	f, err := os.CreateTemp(filepath.Dir(c.CheckpointFile), filepath.Base(c.CheckpointFile)+".*")
	if err != nil {
		return err
	}
	if err = errors.Join(json.NewEncoder(f).Encode(cp), f.Sync(), f.Close()); err == nil {
		err = os.Rename(f.Name(), c.CheckpointFile)
	}
	if err != nil {
		return errors.Join(err, os.Remove(f.Name()))
	}
	return nil
}

// expired reports whether all that the checkpoint vouches for has since been deleted lawfully.
func (cp checkpoint) expired(h Head) bool {
	return cp.Seq == 0 || (cp.Seq < h.Base.Seq && cp.Newest < h.ExpiredBefore)
}

func (c Chain) replaced(cp checkpoint) error {
	return broken("the chain no longer contains link %d, which %s recorded: it was rolled back or sealed again", cp.Seq, c.CheckpointFile)
}

// advanceCheckpoint moves the checkpoint along authentic links only. A chain that was replaced
// therefore never overwrites the evidence against it.
func (c Chain) advanceCheckpoint(ctx context.Context) (more bool, err error) {
	if c.CheckpointFile == "" {
		return false, nil
	}
	old, err := c.readCheckpoint()
	if err != nil {
		return false, err
	}
	cp, err := store.Read(ctx, c.Runner, "auditchain.checkpoint", func(ctx context.Context, tx store.Tx) (checkpoint, error) {
		s, cp := c.Stores(tx), old
		h, err := c.head(ctx, s)
		if err != nil || cp.equal(h.Last) {
			return cp, err
		}
		if cp.expired(h) {
			cp.Position = h.Base
		}
		links, err := s.Links(ctx, cp.Seq, batch)
		if err != nil {
			return cp, err
		}
		for _, l := range links {
			if cp.Position, err = c.follow(cp.Position, l); err != nil {
				err = fmt.Errorf("%w, or the chain was replaced", err)
				if l.Seq == old.Seq+1 && old.Seq > 0 {
					err = rolledBack{err, old}
				}
				return cp, err
			}
			cp.Newest = max(cp.Newest, l.At)
		}
		if more = len(links) == batch; !more && !cp.equal(h.Last) {
			return cp, rolledBack{c.replaced(old), old}
		}
		return cp, nil
	})
	if err != nil || cp.equal(old.Position) {
		return false, err
	}
	if err := c.writeCheckpoint(cp); err != nil {
		return false, fmt.Errorf("write the audit checkpoint: %w: set audit_checkpoint_file to a path that the server can write", err)
	}
	return more, nil
}
