package smpp

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"meridian/internal/send"
	"meridian/internal/send/smpp/smpptest"
)

func config(s *smpptest.Server) Config {
	return Config{Server: s.Addr, SystemID: smpptest.SystemID, Password: smpptest.Password, From: "Nordlicht", DecimalReceipts: true}
}

func TestAgainstNetSMPP(t *testing.T) {
	s, receipts := smpptest.Start(t), make(chan Receipt, 100)
	cfg := config(s)
	cfg.KeepAlive = 50 * time.Millisecond
	c, err := Dial(t.Context(), cfg, func(_ context.Context, r Receipt) error {
		receipts <- r
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	for i, m := range []struct {
		end, text     string
		coding, parts int
	}{
		{"001", strings.ReplaceAll(gsmAlphabet, "\x1b", "") + gsmExtension, codingGSM, 1},
		{"002", strings.Repeat("a", 160), codingGSM, 1},
		{"003", strings.Repeat("a", 152) + "€" + strings.Repeat("b", 152), codingGSM, 3}, // the escape stays with its character
		{"004", strings.Repeat("ж", 70), codingUCS2, 1},
		{"005", strings.Repeat("ش", 66) + "😀" + strings.Repeat("ж", 10), codingUCS2, 2}, // and so does half of a surrogate pair
		{"010", "a receipt in decimal", codingGSM, 1},
		{"410", "a phone that is off", codingGSM, 1},
		{"429", strings.Repeat("throttled ", 20), codingGSM, 2},
	} {
		to := fmt.Sprintf("49151%d%s", i, m.end)
		id, err := c.Send(t.Context(), "+"+to, m.text)
		if err != nil {
			t.Fatal(to, err)
		}
		want := smpptest.Event{Kind: "sms", To: to, From: "Nordlicht", Text: m.text, Parts: m.parts, Coding: m.coding, TON: 1}
		if got := s.Wait(t, "sms", to); got != want || Parts(m.text) != m.parts {
			t.Errorf("got %+v, want %+v", got, want)
		}
		if r := <-receipts; r.ID != id || r.Delivered() != (m.end != "410") {
			t.Errorf("%s: receipt %+v for %s", to, r, id)
		}
	}
	for to, text := range map[string]string{"+49151404": "x", "49\x00": "x", "+49151001": strings.Repeat("ж", 671)} {
		if _, err := c.Send(t.Context(), to, text); !errors.Is(err, send.ErrRejected) {
			t.Errorf("%q: %v", to, err)
		}
	}
	s.Wait(t, "enquire_link")
	s.Wait(t, "enquire_link_resp")
	c.Close()
	s.Wait(t, "unbind")
}

func TestFailures(t *testing.T) {
	s := smpptest.Start(t)
	cfg := config(s)
	c, err := Dial(t.Context(), cfg, func(context.Context, Receipt) error { return errors.New("no database") })
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if _, err := c.Send(t.Context(), "+49151001", "x"); err != nil || s.Wait(t, "deliver_sm_resp").Status != statusTryLater {
		t.Errorf("a receipt that was not stored was acknowledged: %v", err)
	}
	if _, err := c.Send(t.Context(), "+49151500", "x"); !errors.Is(err, send.ErrUnconfirmed) || c.Err() == nil {
		t.Errorf("a lost response: %v", err)
	}
	if _, err := c.Send(t.Context(), "+49151001", "x"); err == nil || errors.Is(err, send.ErrUnconfirmed) {
		t.Errorf("an ended session: %v", err)
	}
	cfg.Password = "other"
	if _, err := Dial(t.Context(), cfg, nil); err == nil || !strings.Contains(err.Error(), "wrong password") {
		t.Errorf("a wrong password: %v", err)
	}
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	cfg.Server, cfg.Timeout = silent.Addr().String(), 50*time.Millisecond
	if _, err := Dial(t.Context(), cfg, nil); err == nil {
		t.Error("bound to a silent server")
	}
}

func FuzzPDU(f *testing.F) {
	const head = "\x00\x01\x014915\x00\x05\x00A\x00\x04\x00\x00\x00\x00\x00\x00\x00\x00"
	f.Add(pdu{deliverSM, 0, 1, []byte(head + "\x12id:0A stat:DELIVRD")}.encode())
	f.Add(pdu{deliverSM, 0, 1, []byte(head + "\x00\x00\x1e\x00\x03ab\x00\x04\x27\x00\x01\x05")}.encode())
	f.Add([]byte("HTTP/1.1 400 Bad Request\r\n"))
	f.Fuzz(func(t *testing.T, data []byte) {
		body := data
		if p, err := readPDU(bytes.NewReader(data)); err == nil {
			if body = p.body; !bytes.HasPrefix(data, p.encode()) {
				t.Errorf("%+v does not encode to its input", p)
			}
		}
		r, final, _, err := parseReceipt(body)
		if final && (err != nil || r.ID == "" || !utf8.ValidString(r.ID+r.State) || strings.Contains(r.ID+r.State, "\x00")) {
			t.Errorf("receipt %+v, %v", r, err)
		}
	})
}
