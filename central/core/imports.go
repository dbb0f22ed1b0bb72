package core

import (
	"meridian/central/base/store"
	"meridian/central/core/accounts/imports"
	"meridian/central/core/payments"
)

// ImportBackend is a Backend that can import subscribers.
type ImportBackend interface {
	Imports(store.Tx) imports.Store
}

// newImports builds the import service, or returns nil if the backend or the sealer cannot support it.
func newImports(b Backend, d Deps, s *Services, books payments.Books) *imports.Service {
	backend, stores := b.(ImportBackend)
	opener, opens := d.Sealer.(imports.Opener)
	if !stores || !opens {
		return nil
	}
	return imports.New(imports.Deps{Stores: backend.Imports, Payments: b.Payments, Accounts: s.Accounts, Books: books,
		Opener: opener, Now: d.Now, NewID: d.NewID})
}
