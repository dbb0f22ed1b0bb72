//meridian:norace

package retire

import (
	"testing"

	"meridian/central/office/sales/mass"
)

func TestDefaultWave(t *testing.T) {
	for _, c := range []struct {
		name          string
		earlierWaves  int
		planned, want int64
	}{
		{"a small retirement has no trial", 0, 150, 150},
		{"a trial has at least 200 services", 0, 900, 200},
		{"a trial has a tenth", 0, 5000, 500},
		{"the second wave has the rest", 1, 4500, 4500},
		{"no wave exceeds a mass change", 1, mass.MaxRows + 1, mass.MaxRows},
	} {
		f := ForecastReport{States: map[string]int64{Planned: c.planned}, Results: make([]WaveResult, c.earlierWaves)}
		if got := f.DefaultWave(); got != c.want {
			t.Errorf("%s: %d services, want %d", c.name, got, c.want)
		}
	}
}
