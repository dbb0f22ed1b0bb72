package central

import (
	"context"
	"encoding/hex"
	"time"

	"meridian/central/core/feed"
	"meridian/central/database/cockroach"
	"meridian/central/office"
	"meridian/central/office/kit/console"
	"meridian/central/office/kit/feature"
	"meridian/central/upgrade"
)

// openOffice registers the office's features and starts their loops.
func (s *Server) openOffice(ctx context.Context) (err error) {
	replica := cockroach.Lagging(s.reports)
	if url := s.cfg.Analytics.ReplicaURL; url != "" {
		standby, err := s.db.OpenReplica(context.WithoutCancel(ctx), url)
		if err != nil {
			return err
		}
		replica, s.undo = standby, append(s.undo, standby.Close)
	}
	sv := s.services
	env := &feature.Env{
		DB: s.db, Watcher: s.watcher, Reports: s.reports, Installation: s.cfg.Installation, Now: s.cfg.OfficeClock,
		NewID: newID, Log: s.log, Metrics: s.cfg.Registry, API: s.api,
		DataKey: s.dataKey, Security: s.cfg.Security.WithDefaults(), Backups: s.cfg.Backups, Retention: s.cfg.Housekeeping, Outside: s.cfg.Outside,
		Replica: replica, Analytics: s.cfg.Analytics, Portal: s.cfg.Portal, CoreNow: s.coreClock(), AlarmStates: s.alarmStates,
		Workers: s.cfg.Workers, Server: s.rosterName(), Process: s.process,
		Core: feature.Core{
			Access: sv.Access, Accounts: sv.Accounts, Approvals: sv.Approvals, Catalog: sv.Catalog, Explain: sv.Explain, Imports: sv.Imports, Orders: sv.Orders,
			Payments: sv.Payments, Recovery: sv.Recovery, Regions: sv.Regions, Registry: sv.Registry,
			Statement: sv.Statement, Usage: sv.Usage, Changes: sv.Changes,
			Feed: feed.NewAppender(s.db.Feed, sv.Sequencer.Wake), Revenue: sv.Revenue,
		},
	}
	if env.Backups.AdminTokenHash, err = hex.DecodeString(s.cfg.BootstrapTokenHash); err != nil {
		return err
	}
	if env.Now == nil {
		env.Now = time.Now //meridian:wallclock
	}
	if s.cfg.Sandbox != nil {
		env.MakeSandbox(feature.Sandbox{Clock: s.cfg.Sandbox, Since: s.sandboxSince})
	}
	env.Console = console.New(console.Config{API: s.api, Zone: s.cfg.Installation.Zone, Timeout: s.cfg.RequestTimeout, Now: env.Now, Log: s.log})
	if s.office, err = office.Register(env); err != nil {
		return err
	}
	upgrade.Register(ctx, env, upgrade.Steps(s.office))
	s.undo = append(s.undo, env.Start(context.WithoutCancel(ctx)))
	return nil
}

// Office gives the office's features, after Start.
func (s *Server) Office() *office.Office { return s.office }
