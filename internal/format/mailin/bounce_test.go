package mailin_test

import (
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"meridian/internal/format/mailin"
)

const statusFields = `Reporting-MTA: dns; mx.example.net

Original-Recipient: rfc822;list@example.org
Final-Recipient: rfc822; anna@example.org
Action: failed
Status: 5.1.1
Diagnostic-Code: smtp; 550 5.1.1 The account
    does not exist

Final-Recipient: rfc822; late@example.org
Action: delayed
Status: 5.1.1

Final-Recipient: rfc822; expired@example.org
Action: failed
Status: 4.4.7


ACTION:Failed (bad address)
status:5.0.0 (permanent failure)
final-recipient:RFC822;<Omar@example.org>
`

func report(fields string) string {
	return "From: MAILER-DAEMON@example.net\nContent-Type: multipart/report; report-type=delivery-status; boundary=b\n\n" +
		"--b\n\nSorry.\n--b\nContent-Type: message/delivery-status\n\n" + fields + "\n--b--\n"
}

func TestABounceNamesItsPermanentFailures(t *testing.T) {
	want := []mailin.Failure{
		{Recipient: "anna@example.org", Status: "5.1.1", Diagnostic: "smtp; 550 5.1.1 The account does not exist"},
		{Recipient: "Omar@example.org", Status: "5.0.0"},
	}
	for _, end := range []string{"\n", "\r\n"} {
		raw := strings.ReplaceAll(report(statusFields), "\n", end)
		if got := mailin.Parse([]byte(raw), "").Failures; !slices.Equal(got, want) {
			t.Errorf("with %q: got %+v", end, got)
		}
	}
}

func FuzzDeliveryStatus(f *testing.F) {
	f.Add(statusFields)
	f.Fuzz(func(t *testing.T, fields string) {
		for _, got := range mailin.Parse([]byte(report(fields)), "").Failures {
			all := got.Recipient + got.Diagnostic
			clean := utf8.ValidString(all) && !strings.ContainsAny(all, "\x00\r\n")
			if !clean || strings.Count(got.Recipient, "@") != 1 || !strings.HasPrefix(got.Status, "5.") {
				t.Errorf("got %+v", got)
			}
		}
	})
}
