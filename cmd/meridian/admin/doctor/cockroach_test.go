package doctor

import (
	"errors"
	"fmt"
	"strings"
	"testing"
)

func TestFindingsOnCockroachDB(t *testing.T) {
	for _, c := range []struct {
		version string
		answers map[string]string
		want    string
	}{
		{"v26.2.1", map[string]string{readLicence: "secret-key", readReplicas: "3"}, "[ok ok ok]"},
		{"v25.4.0", map[string]string{readLicence: "", readReplicas: "1"}, "[ok problem problem]"},
		{"v24.3.9", nil, "[advice advice advice]"},
	} {
		findings := examineCockroach("CockroachDB CCL "+c.version+" (x86_64-pc-linux-gnu)", func(sql string) (string, error) {
			if answer, ok := c.answers[sql]; ok {
				return answer, nil
			}
			return "", errors.New("no privilege")
		})
		var levels []Level
		for _, f := range findings {
			levels = append(levels, f.Level)
		}
		if fmt.Sprint(levels) != c.want || strings.Contains(fmt.Sprint(findings), "secret-key") {
			t.Errorf("%s: got %+v, want %s without the key", c.version, findings, c.want)
		}
	}
}
