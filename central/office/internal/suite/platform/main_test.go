package platform_test

import (
	"testing"

	"meridian/central/office/internal/fixture"
)

func TestMain(m *testing.M) {
	fixture.Main(m, fixture.Victims{"projection": killProjection, "job": killJob})
}
