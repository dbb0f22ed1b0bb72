package imports

import (
	"context"

	"meridian/central/base/fault"
)

// SIMBatch gives subscriptions their IMSI and MSISDN. Either may be empty.
type SIMBatch interface {
	// Check reports numbers that are malformed or another's. subscription is "" for a new one.
	Check(ctx context.Context, c *fault.Collector, subscription, imsi, msisdn string) error
	// Add takes numbers that have passed Check.
	Add(subscription, imsi, msisdn string)
	// Write stores them, once their subscriptions exist.
	Write(ctx context.Context) error
}

func (b *batch) checkSIM(ctx context.Context, c *fault.Collector, r *Row) error {
	switch {
	case r.IMSI == "" && r.MSISDN == "":
		return nil
	case b.SIMs == nil:
		c.Add(refusal("imsi", "this server stores no IMSI or MSISDN", "leave them out"))
		return nil
	case b.records.sims == nil:
		b.records.sims = b.SIMs(b.tx)
	}
	return b.records.sims.Check(ctx, c, b.logins[r.Login].ID, r.IMSI, r.MSISDN)
}

// noteSIM remembers the numbers of an accepted or repeated row.
func (b *batch) noteSIM(r *Row) {
	if sub := b.logins[r.Login]; b.records.sims != nil && !sub.Terminated {
		b.records.sims.Add(sub.ID, r.IMSI, r.MSISDN)
	}
}
