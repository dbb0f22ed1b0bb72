//meridian:norace

package network_test

import (
	"testing"

	"meridian/central/office/internal/fixture"
)

func TestMain(m *testing.M) { fixture.Main(m, nil) }
