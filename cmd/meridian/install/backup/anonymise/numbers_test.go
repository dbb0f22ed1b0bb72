package anonymise

import (
	"regexp"
	"testing"
)

func TestCalledNumbersKeepOnlyWhatPricesThem(t *testing.T) {
	n := numbers{"a fixed key"}
	for _, c := range []struct {
		name, called, want string
		stays              bool
	}{
		{name: "international", called: "+4930123456789", want: `^\+4930123\d{6}$`},
		{name: "local", called: "7654321", want: `^7654\d{3}$`},
		{name: "number in an address", called: "+447700900123@ims.example", want: `^\+447700\d{6}@ims\.example$`},
		{name: "name in an address", called: "zelda@example.org", want: `^user-[0-9a-f]{8}@example\.org$`},
		{name: "emergency", called: "112", want: `^112$`, stays: true},
		{name: "access point", called: "internet", want: `^internet$`, stays: true},
	} {
		got := n.replace(c.called)
		if !regexp.MustCompile(c.want).MatchString(got) || (got == c.called) != c.stays {
			t.Errorf("%s: %s became %s", c.name, c.called, got)
		}
	}
}
