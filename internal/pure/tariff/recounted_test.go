package tariff

import (
	"fmt"
	"testing"
)

func TestRecounted(t *testing.T) {
	week, month := &Period{Unit: Week, Count: 1}, &Period{Unit: Month, Count: 1}
	before := Offering{Usage: []Usage{{Name: "data", Counted: ByPeriod, Every: week}, {Name: "calls", MinPeriod: 1}, {Name: "texts"}}}
	for _, c := range []struct {
		name string
		o    Offering
		want string
	}{
		{"the same", before, "[]"},
		{"a month, said or not", Offering{Usage: []Usage{{Name: "calls", MinPeriod: 5, Counted: ByPeriod, Every: month}}}, "[]"},
		{"counted by period from now on", Offering{Usage: []Usage{{Name: "texts", Counted: ByPeriod, Every: week}}}, "[]"},
		{"another name", Offering{Usage: []Usage{{Name: "data2", Counted: ByPeriod, Every: month}}}, "[]"},
		{"a week becomes a month", Offering{Usage: []Usage{{Name: "new"}, {Name: "data", Counted: ByPeriod}}}, "[{usage[1].every data}]"},
		{"another zone", Offering{Zone: "Asia/Tokyo", Usage: []Usage{{Name: "calls", MinPeriod: 1}}}, "[{usage[0].every calls}]"},
	} {
		if got := fmt.Sprint(c.o.Recounted(&before)); got != c.want {
			t.Errorf("%s: %s, want %s", c.name, got, c.want)
		}
	}
}
