//meridian:norace

package grafana

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var (
	metric = regexp.MustCompile(`meridian_[a-z_]+`)
	legend = regexp.MustCompile(`\{\{(\w+)\}\}`)
)

func read(t *testing.T, path string) []byte {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

// The reference page is generated from the metrics that the processes export.
//
//meridian:deep
func TestQueriesParseAndUseExportedMetrics(t *testing.T) {
	var dashboard struct {
		Panels []struct {
			Title   string
			Targets []struct{ Expr, LegendFormat string }
		}
	}
	text, reference := read(t, "meridian.json"), string(read(t, "../../docs/reference/metrics.md"))
	if err := json.Unmarshal(text, &dashboard); err != nil || len(dashboard.Panels) == 0 {
		t.Fatalf("the dashboard has %d panels: %v", len(dashboard.Panels), err)
	}
	labels := map[string]string{}
	for _, name := range metric.FindAllString(string(text), -1) {
		_, row, found := strings.Cut(reference, "| `"+strings.TrimSuffix(name, "_bucket")+"` |")
		if !found {
			t.Fatalf("nothing exports %s", name)
		}
		labels[name] = strings.SplitN(row, "|", 3)[1]
	}
	rules := "groups:\n- name: dashboard\n  rules:\n"
	for i, p := range dashboard.Panels {
		for k, q := range p.Targets {
			for _, m := range legend.FindAllStringSubmatch(q.LegendFormat, -1) {
				if name := metric.FindString(q.Expr); !strings.Contains(labels[name], m[1]) {
					t.Errorf("%s: %s has no label %s", p.Title, name, m[1])
				}
			}
			rules += fmt.Sprintf("  - record: panel_%d_%d\n    expr: %q\n", i, k, strings.ReplaceAll(q.Expr, "$__rate_interval", "5m"))
		}
	}
	file := filepath.Join(t.TempDir(), "rules.yml")
	if err := os.WriteFile(file, []byte(rules), 0o600); err != nil {
		t.Fatal(err)
	}
	if out, err := exec.CommandContext(t.Context(), "promtool", "check", "rules", file).CombinedOutput(); err != nil {
		t.Errorf("promtool, which ops/setup.sh installs: %v\n%s", err, out)
	}
}
