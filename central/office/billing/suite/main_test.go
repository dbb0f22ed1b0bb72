//meridian:norace

package suite_test

import (
	"net/http"
	"testing"
	"time"

	"meridian/central/office/testkit"
	"meridian/internal/pure/money"
)

func TestMain(m *testing.M) { testkit.Main(m, testkit.Victims{"run": killedRun}) }

type body = testkit.Body

const (
	post = http.MethodPost
	day  = 24 * time.Hour
)

func amount(text string) money.Amount { return money.Amount(testkit.Micro(text)) }

// step runs a subtest on a shared world, which reports to the subtest meanwhile.
func step(t *testing.T, w *testkit.World, name string, run func(t *testing.T)) {
	t.Helper()
	client := w.Client
	defer func() { w.T, w.Client = t, client }()
	t.Run(name, func(t *testing.T) {
		w.T, w.Client = t, testkit.NewClient(t, w.URL, testkit.AdminToken)
		run(t)
	})
}
