package acceptance

import (
	"encoding/json"
	"strings"
	"testing"
)

// The benchmark itself fails if any list, page or report does, or if verify refuses the copied history.
func TestScaleBenchGrowsOnceAndTimesAgain(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	run := func(wantCode int, more ...string) map[string]float64 {
		t.Helper()
		bench := start(t, append([]string{"bench", "scale", "--json", "--runs", "1", "--regions", "3",
			"--dir", dir, "--network", network(171)}, more...)...)
		if code := bench.wait(t, longPatience); code != wantCode {
			t.Fatalf("the bench ended with status %d, want %d", code, wantCode)
		}
		figures := map[string]float64{}
		for line := range strings.Lines(bench.output()) {
			var result struct {
				Name  string  `json:"name"`
				Value float64 `json:"value"`
			}
			if json.Unmarshal([]byte(line), &result) == nil { // other lines report progress
				figures[result.Name] = result.Value
			}
		}
		return figures
	}
	grown, again := run(0, "--customers", "200", "--months", "2"), run(0)
	for _, name := range strings.Fields(`history_copy_ms import_us usage_us payments_statements plan_change_statements
		billing_per_s mass_preview_us mass_run_us verify_ms night/assurance.run checks_ms close_ms`) {
		if grown["scale/"+name] <= 0 || again["scale/"+name] != 0 {
			t.Errorf("%s is %v when growing, and %v afterwards", name, grown["scale/"+name], again["scale/"+name])
		}
	}
	for _, name := range strings.Fields(`list/v1/customers?status=unpaid list/v1/accounts?sort=-balance report/v1/reports/arpu?period=last_30_days
		page/console/ slowest_search_ms slowest_whole_months_ms slowest_running_month_ms dashboard_ms centre_peak_mib account_bytes`) {
		if grown["scale/"+name] <= 0 || again["scale/"+name] <= 0 {
			t.Errorf("%s was not measured both times", name)
		}
	}
	run(2, "--customers", "300")
}
