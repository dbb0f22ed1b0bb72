package command

import (
	"slices"

	"meridian/internal/pure/canon"
	"meridian/internal/pure/feed"
)

func (c *Feed) append(w *canon.Writer) {
	size := 0
	for i := range c.Rows {
		size += len(c.Rows[i].Kind) + len(c.Rows[i].ID) + len(c.Rows[i].Body) + 16 // about what its numbers take
	}
	w.B = slices.Grow(w.B, size)
	c.Meta.append(w)
	w.Uvarint(uint64(len(c.Rows)))
	newest := c.kind() == kindFeedNewest
	for _, row := range c.Rows {
		w.Uvarint(row.Number)
		if newest {
			w.Uvarint(row.Skipped)
		}
		w.String(string(row.Kind))
		w.String(row.ID)
		w.Uvarint(row.Version)
		w.Bytes(row.Body)
	}
}

// readFeed leaves the bodies where they are read from: they are decoded, and not kept.
func (d *Decoder) readFeed(r *canon.Reader, newest bool) *Feed {
	c := &Feed{Meta: readMeta(r)}
	n, first, kind := r.Count(5), len(d.rows), feed.Kind("")
	for d.rows = slices.Grow(d.rows, min(n, MaxBatch)); n > 0; n-- {
		row := feed.Row{Number: r.Uvarint()}
		if newest {
			row.Skipped = r.Uvarint()
		}
		if k := r.View(); string(k) != string(kind) { // rows of a kind come together
			kind = feed.Kind(k)
		}
		row.Kind, row.ID, row.Version, row.Body = kind, r.String(), r.Uvarint(), r.View()
		d.rows = append(d.rows, row)
	}
	if len(d.rows) > first {
		c.Rows = slices.Clip(d.rows[first:])
	}
	if newest && c.kind() != kindFeedNewest {
		r.Fail("no row of the feed leaves any out")
	}
	return c
}
