package smpp

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"meridian/internal/send"
	"meridian/internal/send/smpp/smpptest"
)

func bound(t *testing.T) (*Client, *smpptest.Server) {
	s := smpptest.Start(t)
	c, err := Dial(t.Context(), config(s), Handlers{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c, s
}

//meridian:deep
func TestARefusedNumberIsNotTheAccountsFault(t *testing.T) {
	c, _ := bound(t)
	want := func(status, number int, blame string) {
		t.Helper()
		_, err := c.Send(t.Context(), fmt.Sprintf("+9990000%04d%02d7", status, number), "x")
		got := "account"
		switch {
		case err == nil:
			got = "nobody"
		case errors.Is(err, send.ErrRejected):
			got = "number"
		case errors.Is(err, send.ErrDeferred):
			got = "message"
		}
		if got != blame {
			t.Errorf("status %#x for number %d blames %s, not %s: %v", status, number, got, blame, err)
		}
	}
	want(0x50, 0, "number")
	want(0x0A, 0, "account")
	for range 2 * refusedInARow {
		want(0x45, 0, "message")
	}
	for number := 2; number < refusedInARow; number++ {
		want(0x401, number, "message")
	}
	want(0x401, 20, "account")
	if _, err := c.Send(t.Context(), "+49151001", "x"); err != nil {
		t.Fatal(err)
	}
	want(0x401, 21, "message")
}

//meridian:deep
func TestAMessageHasAValidityPeriod(t *testing.T) {
	for _, c := range []struct {
		to    string
		valid time.Duration
		want  string
	}{
		{"+49151001", 26*time.Hour + 90*time.Second, "000001020130000R"},
		{"+49151001", 72 * time.Hour, ""},
		{"+49151462", time.Hour, ""}, // this SMSC refuses any
	} {
		client, s := bound(t)
		if _, err := client.SendWithin(t.Context(), c.to, "x", c.valid); err != nil {
			t.Fatal(err)
		}
		if got := s.Wait(t, "sms").Validity; got != c.want {
			t.Errorf("%s to %s is sent as %q, not %q", c.valid, c.to, got, c.want)
		}
	}
}
