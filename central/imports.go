package central

import (
	"fmt"

	"meridian/central/fault"
	"meridian/central/imports"
	"meridian/central/payments"
	"meridian/central/store"
)

// ImportBackend is a Backend that can import subscribers.
type ImportBackend interface {
	Imports(store.Tx) imports.Store
}

// Open opens what was sealed with one of the region's keys. It implements imports.Opener.
func (r Rings) Open(region string, sealed, additional []byte) ([]byte, error) {
	ring, err := r.of(region)
	if err != nil {
		return nil, err
	}
	plain, err := ring.Open(nil, sealed, additional)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", err, fault.New(fault.Conflict, "region", region,
			"this server's keys for the region cannot decrypt the stored password", "give the server the region's current key file"))
	}
	return plain, nil
}

// Open implements imports.Opener.
func (m *managedRings) Open(region string, sealed, additional []byte) ([]byte, error) {
	rings, err := m.with(region)
	if err != nil {
		return nil, err
	}
	return rings.Open(region, sealed, additional)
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
