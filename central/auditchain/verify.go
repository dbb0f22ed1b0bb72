package auditchain

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"meridian/central/store"
)

// Report is what Verify found, up to the first violation.
type Report struct {
	Checked    int64 // rows that match their link
	Unsealed   int64 // rows that have no link yet, and so are not protected
	Checkpoint int64 // the link that the checkpoint file names; zero without one

	BeforeRestores []string // checkpoint files that were set aside because a restore lost the rows that they name
}

// Verify checks the whole log at one instant. The error wraps ErrBroken and names the first
// violation, unless the log could not be read.
func (c Chain) Verify(ctx context.Context) (Report, error) {
	cp, err := c.readCheckpoint() // first, so that it is never ahead of the snapshot
	if err != nil {
		return Report{}, err
	}
	var r Report
	err = c.Runner.View(ctx, "auditchain.verify", func(ctx context.Context, tx store.Tx) (err error) {
		s := c.Stores(tx)
		r = Report{Checkpoint: cp.Seq, BeforeRestores: c.setAside()}
		if r.Unsealed, err = s.CountUnsealed(ctx); err != nil {
			return err
		}
		h, err := c.head(ctx, s)
		switch {
		case errors.Is(err, store.ErrNotFound) && r.Unsealed > 0:
			return broken("it has rows but no chain: the chain was deleted, or no server has run with audit_key_file yet")
		case errors.Is(err, store.ErrNotFound):
			h, err = Head{}, requireNoLinks(ctx, s)
		}
		if err != nil {
			return err
		}
		if err := c.walk(ctx, s, h, cp, &r); err != nil {
			return err
		}
		unlinked, err := s.Unlinked(ctx, 1)
		if len(unlinked) > 0 {
			return broken("row %.64q is marked as sealed but is not in the chain", unlinked[0])
		}
		return err
	})
	return r, err
}

// walk checks every link and its row, and that the chain passes through the checkpoint.
func (c Chain) walk(ctx context.Context, s Store, h Head, cp checkpoint, r *Report) error {
	at, anchored := h.Base, cp.expired(h) || cp.equal(h.Base)
	for after := int64(math.MinInt64); ; after = at.Seq {
		links, err := s.Links(ctx, after, batch)
		if err != nil {
			return err
		}
		if len(links) == 0 {
			break
		}
		rows, err := rowsByID(ctx, s, links)
		if err != nil {
			return err
		}
		for _, l := range links {
			if at, err = c.follow(at, l); err != nil {
				return err
			}
			anchored = anchored || cp.equal(at)
			switch row, kept := rows[l.RowID]; {
			case kept:
				if err := c.checkRow(ctx, s, l, row); err != nil {
					return err
				}
				r.Checked++
			case l.At >= h.ExpiredBefore:
				return broken("%s was deleted", rowName(l))
			}
		}
	}
	if !at.equal(h.Last) {
		return broken("the chain ends at link %d, but its head names link %d", at.Seq, h.Last.Seq)
	}
	if !anchored {
		return c.replaced(cp)
	}
	return nil
}

func rowName(l Link) string {
	return fmt.Sprintf("row %.64q of %s", l.RowID, time.UnixMicro(l.At).UTC().Format(time.RFC3339))
}
