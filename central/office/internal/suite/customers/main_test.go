//meridian:norace

package customers_test

import (
	"testing"

	"meridian/central/office/internal/fixture"
)

func TestMain(m *testing.M) { fixture.Main(m, nil) }

type object = fixture.Body
