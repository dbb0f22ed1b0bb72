package acceptance

import (
	"encoding/json"
	"fmt"
	"math"
	"strings"
	"testing"
)

// The benchmark itself fails if a search or a page shows the wrong customer.
func TestOfficeBenchReportsBothSizes(t *testing.T) {
	t.Parallel()
	bench := start(t, "bench", "office", "--json", "--customers", "200,1000", "--run-seconds", "1", "--network", network(141))
	if code := bench.wait(t, longPatience); code != 0 {
		t.Fatalf("the bench ended with status %d", code)
	}
	figures := map[string]float64{}
	for line := range strings.Lines(bench.output()) {
		var result struct {
			Name      string  `json:"name"`
			Value     float64 `json:"value"`
			Customers int     `json:"customers"`
		}
		if json.Unmarshal([]byte(line), &result) == nil { // other lines report progress
			figures[fmt.Sprint(result.Name, " ", result.Customers)] = result.Value
		}
	}
	ratio := func(name string) float64 { return figures[name+" 1000"] / figures[name+" 200"] }
	want := max(ratio("office/search_p95_ms"), ratio("office/customer_page_p95_ms"))
	if len(figures) != 5 || !(math.Abs(figures["office/growth 0"]-want) < 0.01) {
		t.Errorf("figures %v", figures)
	}
}
