package tools

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"meridian/cmd/meridian/cli/exitcode"
)

func TestChurnEvaluate(t *testing.T) {
	table, file := "customerID,Contract,Churn\n", filepath.Join(t.TempDir(), "churn.csv")
	for i := range 30 {
		table += fmt.Sprintf("%d-A,%s\n", i, []string{"Monthly,Yes", "One year,No", "Two years,No"}[i%3])
	}
	if err := os.WriteFile(file, []byte(table), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		args     string
		code     int
		out, err string
	}{
		{"--label Churn", exitcode.Done, "AUC 1.0000", `"Contract" alone gives an AUC of 1.00`},
		{"--label churn --json", exitcode.Done, `"positives": 10`, ""},
		{"--label Churn --folds 20", exitcode.Failed, "", "use fewer folds"},
		{"--label Contract", exitcode.Failed, "", "pass --positive"},
		{"", exitcode.Usage, "", "--label is missing"},
	} {
		var out, errs bytes.Buffer
		code := run(append([]string{"churn", "evaluate", file}, strings.Fields(c.args)...), &out, &errs)
		if code != c.code || !strings.Contains(out.String(), c.out) || !strings.Contains(errs.String(), c.err) {
			t.Errorf("%+v: status %d:\n%s%s", c, code, &out, &errs)
		}
	}
}
