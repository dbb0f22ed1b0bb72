package suite_test

import (
	"net/http"
	"path/filepath"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/office/insight/simulation"
	"meridian/central/office/testkit"
	"meridian/internal/process/clockfile"
)

const simulationPath = "/v1/clock/simulation"

func TestProductionInventsNothing(t *testing.T) {
	t.Parallel()
	w := testkit.Start(t)
	w.Refused(http.StatusConflict, http.MethodPost, simulationPath, map[string]any{"enabled": true})
}

func TestSimulationSettingsAreCheckedAndKept(t *testing.T) {
	t.Parallel()
	type object = map[string]any
	path := filepath.Join(t.TempDir(), "clock")
	testkit.Must(t, clockfile.Create(path, time.Now()))
	clock, err := clockfile.Open(path)
	testkit.Must(t, err)
	t.Cleanup(func() { testkit.Must(t, clock.Close()) })
	w := testkit.Start(t, func(c *central.Config) { c.Sandbox = clock })
	w.Post("/v1/customers", object{"id": "ann", "kind": "individual", "name": "Ann"}, nil)
	w.Post("/v1/accounts", object{"id": "ann", "customer": "ann", "currency": "EUR"}, nil)
	stored := func() (s simulation.Simulation) {
		w.Get(simulationPath, &s)
		return s
	}
	w.Equal("at first", stored().Enabled, false)

	w.Post(simulationPath, object{"enabled": true, "seed": 7, "habits": object{"ann": "never"}}, nil)
	w.Post(simulationPath, object{"late_percent": 40}, nil)
	for _, bad := range []object{{"never_percent": 61}, {"top_up": "0"}, {"sessions_per_month": 31},
		{"habits": object{"ann": "soon"}}, {"routers": []string{"nowhere"}}} {
		w.Refused(http.StatusBadRequest, http.MethodPost, simulationPath, bad)
	}
	w.Refused(http.StatusNotFound, http.MethodPost, simulationPath, object{"habits": object{"nobody": "late"}})
	s := stored()
	w.Want("true 7 40 5 map[ann:never]", s.Enabled, s.Seed, s.LatePercent, s.NeverPercent, s.Habits)

	w.Post(simulationPath, object{"habits": object{"ann": "auto"}}, nil)
	w.Equal("habits", len(stored().Habits), 0)
}
