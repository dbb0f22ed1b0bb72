package central

import "meridian/internal/centrecore"

type (
	// Backend is a database: transactions, and each domain's Store within one.
	Backend = centrecore.Backend
	// ImportBackend is a Backend that can import subscribers.
	ImportBackend = centrecore.ImportBackend
	// RecoveryBackend is a Backend that can recover after it was restored from a backup.
	RecoveryBackend = centrecore.RecoveryBackend
	// Rings are the regions' key rings by region. It implements accounts.Sealer.
	Rings = centrecore.Rings
	// Services are the centre's domain services over one backend.
	Services = centrecore.Services
	// Deps are what the services need besides the backend.
	Deps = centrecore.Deps
)

// NewServices wires the services: the same for a server, a test and a simulation.
func NewServices(b Backend, d Deps) *Services { return centrecore.NewServices(b, d) }
