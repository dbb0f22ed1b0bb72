//meridian:norace

package memstore_test

import (
	"testing"

	"meridian/central/core"
	"meridian/central/database/storetest"
	"meridian/internal/pure/verify"
	"meridian/internal/testkit/sim/memstore"
)

func TestContract(t *testing.T) {
	storetest.Run(t, func(*testing.T) (core.Backend, func() verify.CentreReader) {
		s := memstore.New()
		return s, s.Reader
	})
}

//meridian:deep
func TestContractWithFailingCommits(t *testing.T) {
	storetest.Run(t, func(*testing.T) (core.Backend, func() verify.CentreReader) {
		s := memstore.NewFailingFirstCommits()
		return s, s.Reader
	})
}
