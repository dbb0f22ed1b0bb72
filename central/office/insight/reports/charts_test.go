package reports

import (
	"math"
	"testing"

	"meridian/internal/web"
)

func TestAMonthWithoutARateIsAGapInItsLine(t *testing.T) {
	var s web.Series
	rate := ReportColumn{Name: "churn_rate", Type: percentKind}
	addPoint(t.Context(), &s, rate, row{})
	addPoint(t.Context(), &s, rate, row{"churn_rate": "0.00"})
	if !math.IsNaN(s.Values[0]) || s.Values[1] != 0 {
		t.Errorf("the points are %v, want a gap and 0", s.Values)
	}
}
