//meridian:norace

package memstore_test

import (
	"testing"

	"meridian/central/store/storetest"
	"meridian/internal/centrecore"
	"meridian/internal/sim/memstore"
	"meridian/internal/verify"
)

func TestContract(t *testing.T) {
	storetest.Run(t, func(*testing.T) (centrecore.Backend, func() verify.CentreReader) {
		s := memstore.New()
		return s, s.Reader
	})
}

//meridian:deep
func TestContractWithFailingCommits(t *testing.T) {
	storetest.Run(t, func(*testing.T) (centrecore.Backend, func() verify.CentreReader) {
		s := memstore.NewFailingFirstCommits()
		return s, s.Reader
	})
}
