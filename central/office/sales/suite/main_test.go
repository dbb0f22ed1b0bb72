//meridian:norace

package suite_test

import (
	"testing"

	"meridian/central/office/testkit"
)

func TestMain(m *testing.M) { testkit.Main(m, testkit.Victims{"mass": killMass}) }

type body = testkit.Body

// visit returns a world on a running centre that calls the API with a token, and reports to t, which may be a subtest.
// Only the world that started the centre can set its clock.
func visit(t testing.TB, c *testkit.Centre, token string) *testkit.World {
	own := *c
	own.Client = testkit.NewClient(t, c.URL, token)
	return &testkit.World{Centre: &own, T: t}
}
