package branches

import (
	"context"

	"meridian/central/base/fault"
	"meridian/central/base/store"
)

// checkSIMs blocks the accounts with a bad IMSI or MSISDN, since their devices could not attach.
func (l *loader) checkSIMs(ctx context.Context, tx store.Tx, units []unit) error {
	sims := l.Core.Imports.SIMs(tx)
	for i := range units {
		u := &units[i]
		for k, sub := range u.target.Subscriptions {
			var c fault.Collector
			old := &u.subscriptions[k]
			if err := sims.Check(ctx, &c, "", old.IMSI, old.MSISDN); err != nil {
				return err
			}
			for _, f := range fault.List(c.Err()) {
				u.note(Error, old.Origin, f.Field+": "+f.Message, f.Remedy)
			}
			sims.Add(sub.ID, old.IMSI, old.MSISDN)
		}
	}
	return nil
}

func (l *loader) writeSIMs(ctx context.Context, tx store.Tx, units []unit) error {
	sims := l.Core.Imports.SIMs(tx)
	for i := range units {
		for k, sub := range units[i].target.Subscriptions {
			sims.Add(sub.ID, units[i].subscriptions[k].IMSI, units[i].subscriptions[k].MSISDN)
		}
	}
	return sims.Write(ctx)
}
