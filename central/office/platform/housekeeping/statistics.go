package housekeeping

import (
	"context"
	"sync/atomic"
	"time"

	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/loop"
)

// PostgreSQL looks at its tables about once a minute, and at one after the other. Until then it plans the queries that
// follow an import or a branch's wave for tables that are almost empty.
const (
	notableImport = 200 // services; fewer change no plan
	lookEvery     = 2 * time.Second
	// The regions' fees and the projections fill further tables after an import, so the looks go on, at longer intervals.
	lastLook = 512
	// How much a table must have grown, in percent. Each size of a running import would otherwise be analyzed.
	whileImporting, afterImport = 100, 10
)

// statistics refreshes the planner's statistics after the imports of this server.
type statistics struct {
	env      *feature.Env
	imported atomic.Int64 // services that no look has followed
	quiet    int          // ticks since the last import, or lastLook
}

func watchImports(env *feature.Env) {
	s := &statistics{env: env, quiet: lastLook}
	env.Core.Changes.Subscribe(s.count)
	loop.Start(env, loop.Loop{Name: "refresh statistics after imports", RealTime: true, Every: lookEvery, Step: s.tick})
}

func (s *statistics) count(_ context.Context, tx store.Tx, changes []observe.Change) error {
	var services int64
	for i := range changes {
		if changes[i].Imported && changes[i].Kind == observe.SubscriptionCreated {
			services++
		}
	}
	if services > 0 {
		tx.AfterCommit(func() { s.imported.Add(services) })
	}
	return nil
}

// tick reads the database only after an import.
func (s *statistics) tick(ctx context.Context) error {
	if n := s.imported.Load(); n >= notableImport {
		s.imported.Add(-n)
		s.quiet = 0
		return s.env.DB.RefreshStatistics(ctx, whileImporting)
	}
	if s.quiet == lastLook {
		return nil
	}
	s.quiet++
	if powerOfTwo := s.quiet&(s.quiet-1) == 0; !powerOfTwo {
		return nil
	}
	return s.env.DB.RefreshStatistics(ctx, afterImport)
}
