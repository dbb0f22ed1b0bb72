package central

import (
	"context"
	"time"

	"meridian/central/core/access/auditchain"
	"meridian/central/database/cockroach"
)

// startSealing seals the audit log until Close, if the server has the audit key. It must run
// before the purger, whose deletions the chain has to allow first.
func (s *Server) startSealing(ctx context.Context) {
	if s.auditKey == nil {
		return
	}
	chain := auditchain.Chain{Runner: s.db, Stores: s.db.AuditChain, Key: s.auditKey, CheckpointFile: s.cfg.AuditCheckpointFile}
	s.auditSealer = auditchain.NewSealer(chain, s.cfg.Retention.AuditLog, time.Now, s.log) //meridian:wallclock
	s.services.Recovery.OnRestore(s.auditSealer.Restored)
	s.db.OnNewPrimary(s.auditSealer.Restored)
	s.auditSealer.OnRollback(s.db.ReportRollback)
	s.watcher.Add(cockroach.AuditGrew(), s.auditSealer.Watched())
	s.auditSealer.Start(ctx)
	s.undo = append(s.undo, s.auditSealer.Close)
}
