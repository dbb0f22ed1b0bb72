package central

import "meridian/central/core"

type (
	// Backend is a database: transactions, and each domain's Store within one.
	Backend = core.Backend
	// ImportBackend is a Backend that can import subscribers.
	ImportBackend = core.ImportBackend
	// RecoveryBackend is a Backend that can recover after it was restored from a backup.
	RecoveryBackend = core.RecoveryBackend
	// Rings are the regions' key rings by region. It implements accounts.Sealer.
	Rings = core.Rings
	// Services are the centre's domain services over one backend.
	Services = core.Services
	// Deps are what the services need besides the backend.
	Deps = core.Deps
)

// NewServices wires the services: the same for a server, a test and a simulation.
func NewServices(b Backend, d Deps) *Services { return core.NewServices(b, d) }
