package regions

import (
	"context"
	"time"

	"meridian/central/base/store"
)

// SharedReport returns the newest heartbeat of a region that any server has stored, or the zero Report.
type SharedReport func(ctx context.Context, tx store.Tx, region string) (Report, error)

// ShareHeartbeats lets the service know of regions that are connected to other servers.
func (s *Service) ShareHeartbeats(read SharedReport) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.shared, s.sharedSince = read, s.Wall()
}

// HeardElsewhereTx returns a recent heartbeat of a region that another server has stored since this one last heard the
// region, or since it started.
func (s *Service) HeardElsewhereTx(ctx context.Context, tx store.Tx, region string) (Report, bool, error) {
	s.mu.Lock()
	read, started, own := s.shared, s.sharedSince, s.reports[region]
	s.mu.Unlock()
	if read == nil {
		return Report{}, false, nil
	}
	stored, err := read(ctx, tx, region)
	newer := stored.At.After(started) && stored.At.Sub(own.At) > time.Millisecond // the database rounds
	return stored, newer && s.Wall().Sub(stored.At) < heardLately, err
}
