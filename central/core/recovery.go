package core

import (
	"meridian/central/base/store"
	"meridian/central/core/feed"
	"meridian/central/core/ledger"
	"meridian/central/core/regions/recovery"
)

// RecoveryBackend is a Backend that can recover after it was restored from a backup.
type RecoveryBackend interface {
	Recovery(store.Tx) recovery.Store
}

// newRecovery builds the recovery service, or returns nil if the backend cannot support it.
func newRecovery(b Backend, d Deps, s *Services, books *ledger.Books, changes *feed.Appender) *recovery.Service {
	backend, ok := b.(RecoveryBackend)
	if !ok {
		return nil
	}
	return recovery.New(s.Regions, recovery.Deps{
		Runner: b, Stores: backend.Recovery, Tables: b, Access: s.Access, Accounts: s.Accounts, Budgets: s.Budgets,
		Books: books, Changes: changes, Observers: s.Changes, Wake: s.Sequencer.Wake, Now: d.Now, NewID: d.NewID,
		Log: d.Log,
	})
}
