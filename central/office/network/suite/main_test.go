//meridian:norace

package suite_test

import (
	"testing"

	"meridian/central/office/testkit/fixture"
)

func TestMain(m *testing.M) { fixture.Main(m, nil) }
