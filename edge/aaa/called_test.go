package aaa

import "testing"

func TestCalledStationWithSeparators(t *testing.T) {
	for called, want := range map[string]string{
		"+49 30 123-456": "+4930123456", "0049 30 123456": "004930123456", "(202) 555-0100": "2025550100",
		`"Ann" <sip:+4930123@192.0.2.1>;tag=1`: "+4930123", "sip:030-123@host": "030123", "sip:%2B4930@host": "+4930",
		"00-11-22-33-44-55": "", "0011-2233-4455": "", "001122-334455": "", "0011.2233.4455": "", "00:11:22:33:44:55": "",
		"192.168.10.100": "", "100-200": "", "1/0/3": "",
	} {
		if got := number([]byte(called)); got != want {
			t.Errorf("%q: got %q, want %q", called, got, want)
		}
	}
}
