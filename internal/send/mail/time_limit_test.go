package mail_test

import (
	"context"
	"errors"
	"net"
	"strings"
	"testing"
	"time"

	"meridian/internal/send"
	"meridian/internal/send/mail"
	"meridian/internal/send/mail/mailtest"
)

func TestTheReplyToAMessageHasItsOwnTimeLimit(t *testing.T) {
	const short = time.Second
	m := mail.Message{To: []string{"anna@example.org"}, Text: "x"}
	for name, c := range map[string]struct {
		data   time.Duration
		answer func(release, cancel func())
		want   error
	}{
		"a late reply":     {time.Hour, func(release, _ func()) { release() }, nil},
		"a caller's limit": {time.Hour, func(_, cancel func()) { cancel() }, send.ErrUnconfirmed},
		"no reply":         {short, func(_, _ func()) {}, send.ErrUnconfirmed},
		"no limit of DATA": {0, func(_, _ func()) {}, send.ErrUnconfirmed},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := mailtest.Start(t)
			settings, release := config(s), s.HoldNext(t)
			settings.Timeout, settings.DataTimeout = short, c.data
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			defer time.AfterFunc(short*3/2, func() { c.answer(release, cancel) }).Stop()
			if err := mail.Send(ctx, settings, m); !errors.Is(err, c.want) || len(s.Messages()) != 1 {
				t.Errorf("got %v and %d messages, want %v and one", err, len(s.Messages()), c.want)
			}
		})
	}
}

func TestASilentServerGetsOnlyTheShortLimit(t *testing.T) {
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	c := mail.Config{Server: silent.Addr().String(), From: "a@example.net", Timeout: time.Second / 10, DataTimeout: time.Hour}
	err = mail.Send(t.Context(), c, mail.Message{To: []string{"anna@example.org"}})
	if kindOf(err) != "channel" || !strings.Contains(err.Error(), "deadline") && !strings.Contains(err.Error(), "timeout") {
		t.Errorf("got %v", err)
	}
}
