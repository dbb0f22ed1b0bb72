package gateways

import (
	"testing"
)

func TestAReceiptsPhoneIsInE164(t *testing.T) {
	for stored, want := range map[string]string{
		"89161234567": "+79161234567", "79161234567": "+79161234567", "9161234567": "+79161234567",
		"+4930123456": "+4930123456", "123456": "", "": "",
	} {
		if got := receiptPhone(stored); got != want {
			t.Errorf("%q is sent as %q, want %q", stored, got, want)
		}
	}
}
