package auditchain

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"meridian/central/base/store"
)

// Report is what Verify found, up to the first violation.
type Report struct {
	Checked    int64 // rows that match their link
	Unsealed   int64 // rows that have no link yet, and so are not protected
	Checkpoint int64 // the link that the checkpoint file names; zero without one

	Last Position // the chain's newest link, from which VerifyAfter can continue

	BeforeRestores []string // checkpoint files that were set aside because a restore lost the rows that they name
}

// Verify checks the whole log at one instant. The error wraps ErrBroken and names the first
// violation, unless the log could not be read.
func (c Chain) Verify(ctx context.Context) (Report, error) { return c.VerifyAfter(ctx, Position{}) }

// VerifyAfter checks the links after one that an earlier check has reached, and their rows. It checks the whole log if
// from is the zero value, or has expired since.
func (c Chain) VerifyAfter(ctx context.Context, from Position) (Report, error) {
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
		r.Last = h.Last
		if from.Seq > 0 && from.Seq >= h.Base.Seq {
			return c.walk(ctx, s, h, from, cp, &r)
		}
		if err := c.walk(ctx, s, h, h.Base, cp, &r); err != nil {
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

// walk checks every link after a position and its row, and that the chain passes through the checkpoint.
func (c Chain) walk(ctx context.Context, s Store, h Head, at Position, cp checkpoint, r *Report) error {
	after, anchored := int64(math.MinInt64), cp.expired(h) || cp.equal(at)
	if at.Seq > h.Base.Seq { // the links up to it were checked before
		after, anchored = at.Seq, anchored || cp.Seq < at.Seq
	}
	for ; ; after = at.Seq {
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
