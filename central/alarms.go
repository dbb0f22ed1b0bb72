package central

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/cockroach"
	"meridian/central/database/dbwatch"
	"meridian/ops/alarm"
)

// watched is an alarm and the look that finds its problem, nil when there is none.
type watched struct {
	alarm.Definition
	find func(ctx context.Context) error
}

const (
	// eventHold keeps an alarm about single events in view.
	eventHold = 5 * time.Minute
	// watchEach is how often a server looks at itself, watchTimeout how long one
	// look may take.
	watchEach    = time.Second
	watchTimeout = 2 * time.Second
)

// watched lists what a server watches of itself. A look takes its figures from the
// parts' Stats, and tells no secret and no customer. What only all servers
// together know, such as a region that none of them hears, is an alert rule
// (ops/alerts). Each alarm has a page of its name in ops/runbooks.
func (s *Server) watched() []watched {
	return []watched{
		{alarm.Definition{Name: "database_unreachable", Severity: alarm.Critical,
			Means: "The database is unreachable. The API refuses requests and no entries are settled. Regions keep working."}, s.unreachable},
		{alarm.Definition{Name: "database_refuses_writes", Severity: alarm.Critical,
			Means: "The database is read-only or full, or its commits hang. The API refuses writes and no entries are settled. Regions keep working."}, s.refusesWrites},
		{alarm.Definition{Name: "feed_stalled", Severity: alarm.Critical, Hold: 10 * time.Second,
			Means: "The sequencer is failing, so changes do not reach the regions."}, s.feedStalled},
		{alarm.Definition{Name: "feed_held", Severity: alarm.Critical,
			Means: "A region's feature level is too low. Its ledger is settled, but no payment or change reaches it."},
			func(context.Context) error { return heldFeeds(s.link.Sessions(), time.Now()) }},
		{alarm.Definition{Name: "link_refusing", Severity: alarm.Critical, Hold: eventHold,
			Means: "A region's link was refused. Its entries are not settled until the cause is fixed."}, s.linkRefusing},
		{alarm.Definition{Name: "entries_suspended", Severity: alarm.Warning, Hold: eventHold,
			Means: "Ledger entries were posted to suspense and need review."}, s.entriesSuspended},
		{alarm.Definition{Name: "ledger_contradicted", Severity: alarm.Critical, Hold: eventHold,
			Means: "A region's signed checkpoint contradicts the centre's copy of its ledger. The region is on hold."}, s.ledgerContradicted},
		{alarm.Definition{Name: "region_key_missing", Severity: alarm.Warning, Hold: eventHold,
			Means: "An account is moving, and this server lacks a key of one of its regions. The old region's entries wait for a server that has it."}, s.regionKeyMissing},
		{alarm.Definition{Name: "data_key_wrong", Severity: alarm.Critical,
			Means: "This server's data key is not the database's. It refuses requests that need personal data or two-step sign-in."}, s.dataKeyWrong},
		{alarm.Definition{Name: "centre_certificate_expiring", Severity: alarm.Warning,
			Means: "The centre's certificate or its CA expires soon, or its renewal fails. With an expired one, no region can connect."}, s.certificateExpiring},
		{alarm.Definition{Name: "api_certificate_expiring", Severity: alarm.Warning,
			Means: "This server's API or self-care certificate expires soon, or its new files are unusable."}, func(context.Context) error { return s.certificateProblem() }},
		{alarm.Definition{Name: "database_login_expiring", Severity: alarm.Warning,
			Means: "A certificate or password for the database expires soon. The centre can then open no connection."},
			func(context.Context) error { return s.dbWatch.Expiring(time.Now()) }},
		{alarm.Definition{Name: "database_filling", Severity: alarm.Warning,
			Means: "The database's disk is filling up, or a replication slot is far behind."},
			func(context.Context) error { return s.dbWatch.Filling() }},
		{alarm.Definition{Name: "api_overload", Severity: alarm.Warning, Hold: eventHold,
			Means: "API requests were refused because too many were in progress."}, s.apiOverload},
	}
}

func (s *Server) openAlarms() (err error) {
	s.watching = s.watched()
	for _, w := range s.office.Env.Alarms() {
		s.watching = append(s.watching, watched{w.Definition, w.Look})
	}
	definitions := make([]alarm.Definition, len(s.watching))
	for i, w := range s.watching {
		definitions[i] = w.Definition
	}
	s.alarms, err = alarm.New(time.Now, s.log, definitions...)
	s.board.Store(s.alarms)
	return err
}

// alarmStates serves the office, whose loops start before the alarms are opened.
func (s *Server) alarmStates() []alarm.Alarm {
	if board := s.board.Load(); board != nil {
		return board.All()
	}
	return nil
}

// openDBWatch takes the first look at the database. startWatching repeats it.
func (s *Server) openDBWatch(ctx context.Context) (err error) {
	if s.dbWatch, err = dbwatch.New(s.cfg.StoreURL, s.cfg.StoreDir, s.log); err != nil {
		return err
	}
	s.dbWatch.Look(ctx)
	return nil
}

// startWatching looks at everything watched until Close.
func (s *Server) startWatching(ctx context.Context) {
	ctx, cancel := context.WithCancel(ctx)
	s.undo = append(s.undo, cancel)
	s.wg.Go(func() { s.watch(ctx) })
	s.wg.Go(func() { s.dbWatch.Run(ctx) })
}

func (s *Server) watch(ctx context.Context) {
	tick := make(chan struct{}, 1) // right after the alarms' probes
	s.watcher.Add(cockroach.Probe{Every: watchEach}, func() {
		select {
		case tick <- struct{}{}:
		default:
		}
	})
	for {
		for _, w := range s.watching {
			look, cancel := context.WithTimeout(ctx, watchTimeout)
			problem := w.find(look)
			cancel()
			if ctx.Err() != nil {
				return
			}
			s.alarms.Set(w.Name, problem)
		}
		select {
		case <-tick:
		case <-ctx.Done():
			return
		}
	}
}

func (s *Server) unreachable(ctx context.Context) error {
	if s.watcher.Well() {
		return nil
	}
	return s.db.Ping(ctx)
}

// refusesWrites is about a database that answers.
func (s *Server) refusesWrites(ctx context.Context) error {
	err := s.storeSpace()
	if !s.watcher.Well() {
		err = s.ready(ctx)
	}
	if store.CauseOf(err) != store.Down {
		return err
	}
	return nil
}

func (s *Server) feedStalled(context.Context) error {
	if rose := s.rise.By("feed", s.services.Sequencer.Stats().Failures.Load()); rose > 0 {
		return fmt.Errorf("%d rounds of the sequencer failed", rose)
	}
	return nil
}

func (s *Server) linkRefusing(context.Context) error {
	refusals := s.link.Stats().Refusals
	var said []string
	for _, code := range slices.Sorted(maps.Keys(refusals)) {
		if rose := s.rise.By("link "+code.String(), refusals[code]); rose > 0 {
			said = append(said, fmt.Sprintf("%s (%d times)", code, rose))
		}
	}
	if said == nil {
		return nil
	}
	return fmt.Errorf("refused: %s; the log names the region and the remedy", strings.Join(said, ", "))
}

func (s *Server) entriesSuspended(context.Context) error {
	if rose := s.rise.By("suspended", s.services.Regions.Stats().Suspended.Load()); rose > 0 {
		return fmt.Errorf("%d entries: see meridian ctl region reviews", rose)
	}
	return nil
}

func (s *Server) apiOverload(context.Context) error {
	if rose := s.rise.By("overload", s.api.Stats().Overload.Load()); rose > 0 {
		return fmt.Errorf("%d requests refused", rose)
	}
	return nil
}

func (s *Server) ledgerContradicted(context.Context) error {
	if rose := s.rise.By("contradicted", s.services.Regions.Stats().Contradicted.Load()); rose > 0 {
		return fmt.Errorf("%d signed checkpoints: the log names the region and the entry", rose)
	}
	return nil
}

func (s *Server) regionKeyMissing(context.Context) error {
	if rose := s.rise.By("region key", s.services.Regions.Stats().KeyMissing.Load()); rose > 0 {
		return fmt.Errorf("%d batches were not ingested: the log names the region and the key; add it to region_ring_files and restart this server", rose)
	}
	return nil
}

func (s *Server) certificateExpiring(context.Context) error {
	if err := s.chain.CAProblem(time.Now()); err != nil {
		return err
	}
	if !s.certificateEnds().IsZero() && s.chain.Due(time.Now(), s.certificateEnds()) {
		return fmt.Errorf("the certificate expires at %s: fix the renewal error that meridian up prints, or issue a new one and restart this server", s.certificateEnds().UTC().Format(time.RFC3339))
	}
	return s.identity.RenewalError()
}
