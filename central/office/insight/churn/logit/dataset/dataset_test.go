//meridian:norace

package dataset

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"meridian/central/office/insight/churn/logit"
)

func TestColumnsAndLabels(t *testing.T) {
	for _, labels := range [][3]string{{"Yes", "No"}, {" True.", " False."}, {"1", "0"}, {"1", "-1"}, {"да", "нет"}, {"Gone", "Here", "gone"}} {
		file := "customerID,Line,Phone,Int'l Plan,TotalCharges,plan_id,Country,Note,Churn?\n"
		for i := range 60 {
			total := fmt.Sprint(i, ".5")
			if i == 1 {
				total = " "
			}
			file += fmt.Sprintf("%d-VHVEG,%d,382-%04d,%t,%s,%d,DE,x,%s\n", i, i, i, i%2 == 0, total, i%3, labels[min(i/20, 1)])
		}
		s, err := Read(t.Context(), "t.csv", strings.NewReader(file+"a,1,2,true,1,1,DE,x,\n"),
			Options{Label: "churn", Positive: labels[2], Ignore: []string{"note"}})
		if err != nil {
			t.Fatal(err)
		}
		got := fmt.Sprint(len(s.Labels), logit.Positives(s.Labels), s.Skipped, s.Groups[:1],
			s.Columns[0].Categories[:2], s.Columns[1].Numbers[:3], s.Columns[2].Categories[:2], s.Warnings)
		const want = "60 20 [{customerID identifier} {Line identifier} {Phone identifier} {Country constant}] [0-vhveg] [true false] [0.5 NaN 2.5] [0 1] " +
			"[t.csv: churn: rows without a label were left out: 1]"
		if got != want {
			t.Errorf("%q:\n got %s\nwant %s", labels, got, want)
		}
	}
}

func TestRefusals(t *testing.T) {
	for file, want := range map[string]string{
		"":                           "the file is empty",
		"a,left\n1,yes\n":            `no header has the column "churn"`,
		"a,churn\n1,yes\n2,maybe\n":  `t.csv:3: churn: "maybe" is neither yes nor no`,
		"a,churn\n1,no\n2,no\n":      "needs both outcomes",
		"a,churn\n1,no\n1,yes\n":     "no column can be an input",
		"a,churn\n1,no\n2,yes,3,4\n": "the row has 4 cells",

		strings.Repeat("a,", MaxColumns+1) + "churn\n": "more than 1000 columns",
	} {
		if _, err := Read(t.Context(), "t.csv", strings.NewReader(file), Options{Label: "churn"}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.40q: %v, want %s", file, err, want)
		}
	}
}

func FuzzRead(f *testing.F) {
	f.Add("a,b,churn\n1,x,yes\n2e9,x,no\n,y,True.\n-4.5,y,0\n")
	f.Fuzz(func(t *testing.T, file string) {
		s, err := Read(t.Context(), "t.csv", strings.NewReader(file), Options{Label: "churn"})
		if err != nil {
			return
		}
		if v, err := logit.CrossValidate(t.Context(), &s.Data, s.Groups, 2); err == nil && math.IsNaN(v.AUC+v.Lift+v.Calibration[0].Predicted) {
			t.Errorf("%+v", v)
		}
	})
}
