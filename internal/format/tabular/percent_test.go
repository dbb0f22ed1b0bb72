package tabular

import "testing"

func TestPercentIsWhatAWorksheetShows(t *testing.T) {
	reader := &Reader{header: header{index: map[string]int{"tax": 0}}}
	for _, c := range [][3]string{{"0.23", "23%", "23%"}, {"0.075", "8%", "7.5%"}, {"1", "100%", "100%"}, {"0.5", "0.50", "0.5"}, {"8 %", "8 %", "8 %"}} {
		row := Row{reader: reader, cells: c[:1], shown: c[1:2]}
		if got := row.Percent("tax"); got != c[2] {
			t.Errorf("%s shown as %s gives %s", c[0], c[1], got)
		}
	}
}
