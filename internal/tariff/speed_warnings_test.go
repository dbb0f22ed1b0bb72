package tariff_test

import (
	"fmt"
	"strings"
	"testing"

	"meridian/internal/tariff"
)

func TestWarningOfASpeedLeftOut(t *testing.T) {
	both := tariff.Profile{UpBps: 50e6, DownBps: 100e6}
	for _, c := range []struct {
		usual, night tariff.Profile
		want         string
	}{
		{both, tariff.Profile{DownBps: 20e6}, `upload is unlimited while "night" applies`},
		{both, tariff.Profile{UpBps: 20e6}, "download is unlimited"},
		{both, both, "<nil>"},
		{both, tariff.Profile{}, "<nil>"},
		{tariff.Profile{DownBps: 100e6}, tariff.Profile{DownBps: 20e6}, "<nil>"},
	} {
		o := tariff.Offering{Profile: c.usual, Profiles: []tariff.NamedProfile{{Name: "night", Profile: c.night}}}
		if got := fmt.Sprint(o.Warnings()); !strings.Contains(got, c.want) {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}
