package suite_test

import (
	"testing"

	"meridian/central/office/testkit/fixture"
)

func TestMain(m *testing.M) {
	fixture.Main(m, fixture.Victims{"projection": killProjection, "job": killJob})
}
