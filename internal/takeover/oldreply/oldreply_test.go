//meridian:norace
package oldreply_test

import (
	"slices"
	"strings"
	"testing"

	"meridian/internal/takeover/oldreply"
)

func TestSpeedsBecomePlaceholders(t *testing.T) {
	for reply, want := range map[string]string{
		"Mikrotik-Rate-Limit = 3M/7M":                      `"{up_rate}/{down_rate}"`,
		"Mikrotik-Rate-Limit := 3M/7M 6M/10M 0/0 8/8 5":    `"{up_rate}/{down_rate} {up_rate 200%}/{down_rate 10/7} 0/0 8/8 5"`,
		"WISPr-Bandwidth-Max-Up = 3000000":                 `"{up}"`,
		"ChilliSpot-Bandwidth-Max-Down = 7000":             `"{down_kbit}"`,
		"Huawei-Output-Peak-Rate = 10500000":               `"{down 150%}"`,
		"Filter-Id = a{b}\nFilter-Id = c":                  `"a{{b}"; Filter-Id += "c"`,
		"Mikrotik-Rate-Limit = fast\nFilter-Id = %{Realm}": "",
	} {
		lines := strings.Join(oldreply.Lines(oldreply.Templates(reply, 7000, 3000)), "; ")
		if _, got, _ := strings.Cut(lines, " = "); got != want {
			t.Errorf("%s becomes %s, want %s", reply, got, want)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add("Mikrotik-Rate-Limit = \"1M/2M 3k 0\"\nA:1 += b=c\nAscend-Data-Rate = 5", int64(1000))
	f.Fuzz(func(t *testing.T, text string, kbps int64) {
		pairs := oldreply.Parse(text)
		if again := oldreply.Parse(oldreply.Format(pairs)); !slices.Equal(again, pairs) {
			t.Errorf("%q is read back as %q", pairs, again)
		}
		if templates := oldreply.Templates(text, kbps, kbps); len(templates) > len(pairs) {
			t.Errorf("%q gives %q", pairs, templates)
		}
	})
}
