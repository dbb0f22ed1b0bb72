package notify

import (
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/central/base/fault"
	"meridian/central/office/kit/events"
	"meridian/internal/web"
	"meridian/internal/web/lang"
)

func TestMessagesShowAmountsAsPagesDo(t *testing.T) {
	for currency, want := range map[string]string{"JPY": "1,235 JPY", "EUR": "1,234.50 EUR", "KWD": "1,234.500 KWD"} {
		f := &facts{Event: &events.Event{}}
		f.account.Currency, f.account.Balance = currency, "1234.5004"
		if got := f.values("en")["balance"]; got != want {
			t.Errorf("the balance is %q, want %q", got, want)
		}
	}
}

func TestDefaultsAreComplete(t *testing.T) {
	values := (&facts{Event: &events.Event{}}).values("en")
	for _, l := range web.Languages() {
		translated := func(name, text string) {
			if l.Code != lang.English && l.Find(messageContext+name, text, 0) == "" {
				t.Errorf("%s.po lacks msgctxt %q with msgid %q", l.Code, messageContext+name, text)
			}
		}
		for name, text := range defaults().Phrases {
			translated(name, text)
		}
		for _, topic := range topics {
			english := defaults().Topics[topic.name]
			translated(topic.name+" subject", english.Subject)
			translated(topic.name+" text", english.Text)
			var faults fault.Collector
			d := topic.standard(l.Code)
			if topic.checked(&faults, "text", d.Subject+d.Text+d.SMS, ""); faults.Err() != nil || d.Subject == "" || d.SMS == "" {
				t.Errorf("%s in %s: %+v: %v", topic.name, l.Code, d, faults.Err())
			}
			for name := range strings.FieldsSeq(topic.placeholders) {
				if _, ok := values[name]; !ok && topic.name[:8] != "invoice." && !slices.Contains(told, topic) {
					t.Errorf("%s offers {%s}, which has no value", topic.name, name)
				}
			}
		}
	}
}

func TestQuietHours(t *testing.T) {
	for _, c := range [][4]string{
		{"21:00", "09:00", "21:00", "2 09:00"}, {"21:00", "09:00", "08:59", "1 09:00"}, {"21:00", "09:00", "09:00", ""}, {"21:00", "09:00", "20:59", ""},
		{"13:00", "15:00", "14:00", "1 15:00"}, {"13:00", "15:00", "15:00", ""}, {"13:00", "15:00", "12:00", ""},
		{"22:00", "00:00", "23:00", "2 00:00"}, {"", "", "00:00", ""},
	} {
		now, _ := time.Parse(clock, c[2])
		got := ""
		if end, quiet := (&ChannelSettings{QuietFrom: c[0], QuietTo: c[1]}).quietUntil(now); quiet {
			got = end.Format("2 15:04")
		}
		if got != c[3] {
			t.Errorf("%v: quiet until %q", c, got)
		}
	}
}
