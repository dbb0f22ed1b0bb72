package smpp

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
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

func into[T any](c chan T) func(context.Context, T) error {
	return func(_ context.Context, v T) error {
		c <- v
		return nil
	}
}

//meridian:deep
func TestAgainstNetSMPP(t *testing.T) {
	s, receipts := smpptest.Start(t), make(chan Receipt, 100)
	cfg := config(s)
	cfg.KeepAlive = 50 * time.Millisecond
	c, err := Dial(t.Context(), cfg, Handlers{Receipt: into(receipts)})
	if err != nil {
		t.Fatal(err)
	}
	for i, m := range []struct {
		end, text     string
		coding, parts int
	}{
		{"001", strings.ReplaceAll(gsmAlphabet, "\x1b", "") + gsmExtension, codingDefault, 1},
		{"002", strings.Repeat("a", 160), codingDefault, 1},
		{"003", strings.Repeat("a", 152) + "€" + strings.Repeat("b", 152), codingDefault, 3}, // the escape stays with its character
		{"004", strings.Repeat("ж", 70), codingUCS2, 1},
		{"005", strings.Repeat("ش", 66) + "😀" + strings.Repeat("ж", 10), codingUCS2, 2}, // and so does half of a surrogate pair
		{"010", "a receipt in decimal", codingDefault, 1},
		{"410", "a phone that is off", codingDefault, 1},
		{"429", strings.Repeat("throttled ", 20), codingDefault, 2},
	} {
		to := fmt.Sprintf("49151%d%s", i, m.end)
		id, err := c.Send(t.Context(), "+"+to, m.text)
		if err != nil {
			t.Fatal(to, err)
		}
		want := smpptest.Event{Kind: "sms", To: to, From: "Nordlicht", Text: m.text, Parts: m.parts, Coding: m.coding, TON: 1}
		if got := s.Wait(t, "sms", to); got != want {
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

//meridian:deep
func TestAlphabetOfTheSMSC(t *testing.T) {
	s := smpptest.Start(t)
	for i, m := range []struct {
		alphabet, text string
		coding, parts  int
		garbled        bool
	}{
		{GSM, "a@b_c $5", codingDefault, 1, true},
		{Latin1, "a@b_c $5 für", codingDefault, 1, false},
		{Latin1, strings.Repeat("[", 81), codingDefault, 2, false}, // each takes two septets on the air
		{Latin1, "5 €", codingUCS2, 1, false},
		{ASCII, "a@b_c $5", codingDefault, 1, false},
		{ASCII, "für", codingUCS2, 1, false},
		{UCS2, "a@b_c $5", codingUCS2, 1, false},
	} {
		cfg, to := config(s), fmt.Sprintf("49151%d001", i)
		cfg.SystemID, cfg.Alphabet = smpptest.Latin1SystemID, m.alphabet
		c, err := Dial(t.Context(), cfg, Handlers{})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := c.Send(t.Context(), to, m.text); err != nil {
			t.Fatal(err)
		}
		c.Close()
		if got := s.Wait(t, "sms", to); (got.Text != m.text) != m.garbled || got.Coding != m.coding || got.Parts != m.parts {
			t.Errorf("%+v arrived as %+v", m, got)
		}
	}
}

//meridian:deep
func TestDeliveriesComeLateTwiceAndOutOfOrder(t *testing.T) {
	s, receipts, replies := smpptest.Start(t), make(chan Receipt, 100), make(chan Reply, 100)
	texts := []string{"stop_it @ 5€", "СТОП", "id:1 stat:DELIVRD"}
	for _, text := range texts {
		s.Say(t, "49151001", text) // while nobody is bound
	}
	c, err := Dial(t.Context(), config(s), Handlers{into(receipts), into(replies)})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	got, want := map[any]int{}, map[any]int{}
	for _, text := range texts {
		want[Reply{"49151001", text}] = 2
	}
	for i, to := range []string{"+49151001", "+49151300", "+49151001"} {
		id, err := c.Send(t.Context(), to, "x")
		if err != nil {
			t.Fatal(err)
		}
		want[Receipt{id, "DELIVRD"}] = 1 + i%2
	}
	for range 10 {
		select {
		case r := <-receipts:
			got[r]++
		case r := <-replies:
			got[r]++
		case <-time.After(time.Minute):
			t.Fatalf("only %v came", got)
		}
	}
	if !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

//meridian:deep
func TestFailures(t *testing.T) {
	s := smpptest.Start(t)
	cfg := config(s)
	c, err := Dial(t.Context(), cfg, Handlers{Receipt: func(context.Context, Receipt) error { return errors.New("no database") }})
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
	if _, err := Dial(t.Context(), cfg, Handlers{}); err == nil || !strings.Contains(err.Error(), "wrong password") {
		t.Errorf("a wrong password: %v", err)
	}
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	cfg.Server, cfg.Timeout = silent.Addr().String(), 50*time.Millisecond
	if _, err := Dial(t.Context(), cfg, Handlers{}); err == nil {
		t.Error("bound to a silent server")
	}
}

func FuzzPDU(f *testing.F) {
	const head = "\x00\x01\x014915\x00\x05\x00A\x00\x04\x00\x00\x00\x00\x00\x00\x00\x00"
	f.Add(pdu{deliverSM, 0, 1, []byte(head + "\x12id:0A stat:DELIVRD")}.encode())
	f.Add(pdu{deliverSM, 0, 1, []byte(head + "\x00\x00\x1e\x00\x03ab\x00\x04\x27\x00\x01\x05")}.encode())
	long := strings.Replace(head, "\x04", "\x40", 1) + "\x0a\x05\x00\x03\x07\x02"
	for part, first := range map[string]bool{"\x01": true, "\x02": false} {
		d, _ := parseDelivery([]byte(long + part + "STOP"))
		if r, ok := d.reply(GSM); ok != first || ok && r.Text != "STOP" {
			f.Errorf("part %q of a long reply gives %q, %v", part, r, ok)
		}
		f.Add([]byte(long + part + "STOP"))
	}
	f.Add([]byte("HTTP/1.1 400 Bad Request\r\n"))
	f.Fuzz(func(t *testing.T, data []byte) {
		body := data
		if p, err := readPDU(bytes.NewReader(data)); err == nil {
			if body = p.body; !bytes.HasPrefix(data, p.encode()) {
				t.Errorf("%+v does not encode to its input", p)
			}
		}
		d, err := parseDelivery(body)
		if reply, _ := d.reply(GSM); !utf8.ValidString(reply.From + reply.Text) {
			t.Errorf("reply %q", reply)
		}
		r, final, _ := d.receipt()
		if final && (err != nil || r.ID == "" || !utf8.ValidString(r.ID+r.State) || strings.Contains(r.ID+r.State, "\x00")) {
			t.Errorf("receipt %+v, %v", r, err)
		}
	})
}
