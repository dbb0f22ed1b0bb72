package bench

import (
	"context"
	"time"

	entries "meridian/central/core/ledger"
	"meridian/internal/pure/journal"
	"meridian/replication/link"
)

// plainCopy is the reference for ingest. It stores the same batches, and neither checks nor settles them.
type plainCopy struct {
	write func(context.Context, []entries.Record) error
	spent time.Duration
	rows  int
}

// copy times the COPY and its commit alone: the entries are decoded beforehand.
func (c *plainCopy) copy(ctx context.Context, batches []link.Batch) error {
	for _, b := range batches {
		records, hash := make([]entries.Record, len(b.Entries)), journal.Hash(b.PrevHash)
		for i, raw := range b.Entries {
			e, err := journal.DecodeEntry(raw)
			if err != nil {
				return err
			}
			hash = journal.Chain(hash, raw)
			records[i] = entries.Record{Region: e.Region, Epoch: e.Epoch, Seq: e.Seq, Raw: raw, Hash: hash, Entry: &e}
		}
		began := time.Now()
		if err := c.write(ctx, records); err != nil {
			return err
		}
		c.spent += time.Since(began)
		c.rows += len(records)
	}
	return nil
}

// rate returns the entries per second since it was last called.
func (c *plainCopy) rate() float64 {
	perS := float64(c.rows) / c.spent.Seconds()
	c.rows, c.spent = 0, 0
	return perS
}
