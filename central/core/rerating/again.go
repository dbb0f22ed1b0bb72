package rerating

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// AgainTx computes a correction's price another time, from all that it was made of. E is
// the entry that it corrects, nil where nothing was used. The error, which wraps ErrRecord, says why
// that cannot be done.
func (s *Service) AgainTx(ctx context.Context, tx store.Tx, c *Correction, e *journal.Entry) (money.Amount, error) {
	if e == nil {
		from, err := journal.PeriodOf(c.Place.Region)
		if err != nil {
			return 0, fmt.Errorf("%w: it has no period", ErrRecord)
		}
		version := c.Version
		if len(c.Charged) > 0 {
			version = c.Charged[0].Version
		}
		e = nothing(c.Account, c.Subscription, c.Place.Region, c.Offering, version, from)
	}
	version := uint32(0)
	if least, ok := journal.ReadLeast(e.Detail); ok {
		version = least.Version
	} else if e.Kind == journal.KindUsage {
		version = e.Usage.OfferingVersion
	}
	if version == 0 {
		return 0, fmt.Errorf("%w: it arrived too late for its session", ErrRecord)
	}
	if version == c.Version { // it went on from what the version before had counted
		version = max(version, 2) - 1
	}
	made, err := s.Stores(tx).Of(ctx, c.Account, 0, c.At, MaxCorrections+1)
	if err != nil {
		return 0, fmt.Errorf("read corrections: %w", err)
	}
	x, list, err := s.at(ctx, tx, c, version, e.At, made)
	if err != nil {
		return 0, err
	}
	for i := range list {
		if list[i].Place == c.Place {
			return list[i].Price, nil
		}
	}
	return 0, fmt.Errorf("%w: %v", ErrRecord, slices.Sorted(maps.Keys(x.report.Skipped)))
}

// at finds what was to be corrected when a correction was made.
func (s *Service) at(ctx context.Context, tx store.Tx, c *Correction, version uint32, last int64, made []Correction) (*run, []Correction, error) {
	x, err := s.open(ctx, tx, Request{Offering: c.Offering, Version: version, Corrected: c.Version, Account: c.Account, To: max(c.At, last+1), Undercharge: Owe})
	if err != nil {
		return nil, nil, err
	}
	x.dry, x.again, x.now = true, true, time.UnixMicro(c.At)
	list, err := s.look(ctx, tx, x, c.Account, made)
	return x, list, err
}
