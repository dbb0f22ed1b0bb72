package mail_test

import (
	"errors"
	"testing"

	"meridian/internal/send/mail"
	"meridian/internal/send/mail/mailtest"
)

func TestOnlyARefusalOfTheAddressBlamesIt(t *testing.T) {
	s := mailtest.Start(t)
	blames := func(command, reply string) bool {
		s.Reply(command, reply)
		defer s.Reply(command, "")
		err := mail.Send(t.Context(), config(s), mail.Message{To: []string{"spam@example.org"}, Text: "x"})
		return errors.Is(err, mail.ErrBadAddress)
	}
	for reply, want := range map[string]bool{
		"550 5.1.1 <spam@example.org>: User unknown in relay recipient table":   true,
		"550-5.2.1 the account\r\n550 5.2.1 is disabled":                        true,
		"556 5.1.10 Domain does not accept mail":                                true,
		"550 No such user":                                                      true,
		"450 4.1.1 User unknown":                                                false,
		"552 5.2.2 Over the limit":                                              false,
		"550 Mailbox is full":                                                   false,
		"550 5.2.1 The user is receiving mail at a rate that prevents delivery": false,
		"554 5.7.1 Relay access denied":                                         false,
		"550 5.1.1 Relaying denied":                                             false,
		"550 5.7.1 No such user":                                                false,
		"550 5.1.0 Sender address rejected: User unknown":                       false,
		"530 Authentication required":                                           false,
		"550 Unrouteable address":                                               false,
		"550 Requested action not taken: mailbox unavailable":                   false,
	} {
		if got := blames("RCPT", reply); got != want {
			t.Errorf("%q: got %t", reply, got)
		}
	}
	if blames("MAIL", "550 5.1.1 User unknown") || blames(".", "550 5.1.1 User unknown") {
		t.Error("a reply to another command than RCPT blames the address")
	}
}

func TestOnlyABounceOfTheAddressBlamesIt(t *testing.T) {
	for c, want := range map[[2]string]bool{
		{"5.1.1", ""}:                         true,
		{"5.0.0", "smtp; 550 user not found"}: true,
		{"5.5.0", "smtp; 550 5.5.0 Requested action not taken: mailbox unavailable"}:                 true,
		{"5.4.4", "X-Postfix; Name service error for name=example.org type=A: Host not found"}:       true,
		{"5.4.4", "X-Postfix; Name service error for name=relay.example.net type=A: Host not found"}: false,
		{"5.0.0", "smtp; 550 Administrative prohibition"}:                                            false,
		{"5.7.26", "smtp; 550 5.7.26 DMARC"}:                                                         false,
		{"5.0.0", "smtp; 550-5.1.1 The email account that you tried to reach does not exist"}:        true,
		{"5.0.0", "smtp; 550 5.7.1 No such user"}:                                                    false,
		{"5.0.0", "smtp; 554 delivery error: dd This user doesn't have a yahoo.com account"}:         true,
		{"5.4.1", "smtp; 550 5.4.1 Recipient address rejected: Access denied. AS(201806281)"}:        true,
		{"5.4.1", "smtp; 550 5.4.1 No answer from host"}:                                             false,
		{"5.4.4", "Name service error for name=example.org type=MX: Host not found, try again"}:      false,
		{"5.4.4", "Name service error for name=example.org type=A: Host found but no data record"}:   false,
		{"5.2.2", ""}:                       false,
		{"4.1.1", "smtp; 450 user unknown"}: false,
	} {
		if got := mail.BlamesAddress("Anna@example.org", c[0], c[1]); got != want {
			t.Errorf("%q: got %t", c, got)
		}
	}
}
