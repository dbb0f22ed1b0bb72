//meridian:norace

package cdr

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

const (
	asterisk = `"","ann","030123","from-internal","""Lee, Ann"" <100>","SIP/100-01","SIP/out-02","Dial","SIP/out/030123,60",` +
		`"2027-02-01 09:59:50","2027-02-01 10:00:00","2027-02-01 10:01:05",75,65,"ANSWERED","DOCUMENTATION"` + "\n"
	freeswitch = `"Ann","ann","030123","default","2027-02-01 09:59:50","2027-02-01 10:00:00","2027-02-01 10:01:05",` +
		`"75","65","NORMAL_CLEARING","u-1","u-2", "","PCMA","PCMA"` + "\n"
	stock = `"Ann","ann","030123","default","2027-02-01 09:59:50","2027-02-01 10:00:00","2027-02-01 10:01:05",` +
		`"75","65","NORMAL_CLEARING","u-1","","","PCMA","PCMA"` + "\n"
	template = `"Ann","ann","030123","2027-02-01 10:00:00","65"` + "\n"
	table    = "Calls of February\nWhen;Who;To;Length\n01.02.2027 10:00;ann;030 123;00:01:05\n"
	numbered = "250011234567890|20270201100000|0|5|5000000000\n"
	call     = "ann 030123 09:00:00 65 0 0"
)

func layouts(t testing.TB) map[string]*Layout {
	out := map[string]*Layout{}
	for sample, s := range map[string]Source{
		asterisk:   {Format: Asterisk, Only: []string{"from-internal"}},
		freeswitch: {Format: FreeSWITCH, From: "2027-02-01"},
		stock:      {Format: FreeSWITCH},
		template:   {Format: CSV, Columns: map[string]string{Subscriber: "2", Called: "3", Start: "4", Seconds: "5"}},
		table:      {Format: CSV, Columns: map[string]string{Start: "when", Subscriber: "who", Called: "to", Seconds: "length"}},
		numbered:   {Format: CSV, Separator: "pipe", Columns: map[string]string{Subscriber: "1", Start: "2", Seconds: "3", BytesUp: "4", BytesDown: "5"}},
	} {
		s.Zone = "Europe/Berlin"
		var p *Problem
		if out[sample], p = s.Layout(); p != nil {
			t.Fatal(p)
		}
	}
	return out
}

func TestRead(t *testing.T) {
	all := layouts(t)
	for _, c := range []struct{ sample, old, new, want string }{
		{asterisk, "", "\ufeff", call},
		{asterisk, "\n", `,"1801472390.1",""` + "\r\n\r\n", call},
		{asterisk, `""`, `"firm"`, "firm 030123 09:00:00 65 0 0"},
		{asterisk, "ANSWERED", "BUSY", "skipped"},
		{asterisk, ",65,", ",0,", "skipped"},
		{asterisk, "from-internal", "from-trunk", "skipped"},
		{asterisk, `"030123"`, `"s"`, "invalid called"},
		{asterisk, ",65,", ",-65,", "invalid seconds"},
		{asterisk, ",75,65,", ",650010,650000,", "invalid seconds"},
		{asterisk, "2027-02-01 10:00:00", "2027-10-31 02:30:00", "invalid start"},
		{asterisk, "", asterisk[:50] + "\n" + freeswitch, "malformed, malformed, " + call},
		{asterisk, "", "\x1f\x8b", "unreadable"},
		{asterisk, "\n", "\n" + strings.Repeat("x", MaxLine+1), call + ", unreadable"},
		{freeswitch, `"Ann"`, `"Ann "the boss"`, call},
		{asterisk, ",75,65,", ",65,75,", "malformed"},
		{asterisk, `"ANSWERED","DOCUMENTATION"`, `"DOCUMENTATION","ANSWERED"`, "malformed"},
		{asterisk, "ANSWERED", "NORMAL_CLEARING", "malformed"},
		{asterisk, ",75,65,", ",65,66,", "ann 030123 09:00:00 66 0 0"},
		{asterisk, "ANSWERED", "CONGESTION", "skipped"},
		{freeswitch, `"Ann"`, `"Cafe "Luna""`, call},
		{freeswitch, `"Ann"`, `"Ann""`, call},
		{stock, `"Ann"`, `""Luna", Ltd"`, call},
		{stock, `"Ann"`, `"""`, call},
		{stock, `"Ann"`, `"Cafe ""Luna"",""Sol"""`, call},
		{stock, `"default","2027-02-01 09:59:50","2027-02-01 10:00:00"`, `"2027-02-01 09:59:50","2027-02-01 10:00:00",""`, "malformed"},
		{stock, `"75","65"`, `"65","75"`, "malformed"},
		{template, `"Ann"`, `"Cafe "Luna""`, call},
		{template, `"Ann"`, `""Luna", Ltd"`, "malformed"},
		{template, `"65"`, `"6`, "malformed"},
		{freeswitch, `"Ann"`, `"Ann","bob"`, "malformed"},
		{freeswitch, `"2027-02-01 10:00:00","2027-02-01 10:01:05","75","65"`, `"","2027-02-01 10:01:05","75","0"`, "skipped"},
		{freeswitch, "2027-02-01 10:00:00", "2027-01-31 23:59:59", "skipped"},
		{table, "", "", call},
		{table, "01.02.2027", "01/02/2027", "invalid start"},
		{table, "00:01:05", "01:05", "invalid seconds"},
		{table, "030 123", "4,93012E+11", "invalid called"},
		{table, "Length", "Cost", "unreadable"},
		{numbered, "", "", "250011234567890  09:00:00 0 5 5000000000"},
		{numbered, "|5|", "|5 MB|", "invalid bytes_up"},
	} {
		var got []string
		l := all[c.sample]
		_, err := l.Read(t.Context(), "f", strings.NewReader(strings.Replace(c.sample, c.old, c.new, 1)), 0, func(row Row) error {
			switch r, p := l.Parse(row); {
			case p != nil:
				got = append(got, strings.TrimSpace(p.Code+" "+p.Field))
			case r == nil:
				got = append(got, "skipped")
			default:
				got = append(got, fmt.Sprintf("%s %s %s %d %d %d", r.Subscriber, r.Called, r.Start.UTC().Format(time.TimeOnly), r.Seconds, r.Up, r.Down))
			}
			return nil
		})
		if err != nil {
			got = append(got, "unreadable")
		}
		if strings.Join(got, ", ") != c.want {
			t.Errorf("%s with %.40q for %q: %q, %v; want %s", l.Format, c.new, c.old, got, err, c.want)
		}
	}
}

// Nodes of two versions must give a record the same id.
func TestSessionIDsNeverChange(t *testing.T) {
	plain := Record{Called: "+4930", Start: time.Unix(0, 0).UTC(), Seconds: 5}
	if got := (&Record{ID: "u-1"}).SessionID("s") + " " + plain.SessionID("s"); got != "cdr-5eea6156608d75e541bcc213 cdr-457e06de75702efd3ddda7c2" {
		t.Error(got)
	}
	if own, _ := (Halves{Into: "Local/2@a-02", OutOf: "Local/1@a-01"}).
		IDs(&plain, "s"); fmt.Sprint(own) != "[cdr-dc46e69125d37e70aa7f12c4 cdr-01d706d450893769e59d06de]" {
		t.Error(own)
	}
}

func FuzzRead(f *testing.F) {
	all := layouts(f)
	for sample := range all {
		f.Add(sample)
	}
	f.Fuzz(func(t *testing.T, file string) {
		for _, l := range all {
			last := 0
			l.Read(t.Context(), "f", strings.NewReader(file), 0, func(row Row) error {
				r, p := l.Parse(row)
				if row.Line <= last || p != nil && p.Remedy == "" ||
					r != nil && (r.Seconds < 0 || r.Seconds > MaxSeconds || max(r.Up, r.Down) > MaxBytes ||
						len(r.Subscriber) > MaxValue) {
					t.Errorf("after line %d: %+v gives %+v, %v", last, row, r, p)
				}
				last = row.Line
				return nil
			})
		}
	})
}

// Whatever its name, a caller's call is charged as it was made, or reported.
func FuzzCallerName(f *testing.F) {
	l := layouts(f)[stock]
	f.Add(`Cafe "Luna"`)
	f.Add(`",`)
	f.Add(`a","bob","0900`)
	f.Fuzz(func(t *testing.T, name string) {
		if strings.Contains(name, "\n") {
			return
		}
		l.Read(t.Context(), "f", strings.NewReader(strings.Replace(stock, "Ann", name, 1)), 0, func(row Row) error {
			if r, p := l.Parse(row); p == nil && (r == nil || r.Subscriber != "ann" || r.Called != "030123" || r.Seconds != 65) {
				t.Errorf("the name %q gives %+v", name, r)
			}
			return nil
		})
	})
}

func TestAnotherSeparatorIsNamed(t *testing.T) {
	var got string
	line := strings.NewReader(strings.Repeat("a;", 15) + "b")
	_, err := layouts(t)[asterisk].Read(t.Context(), "Master.csv", line, 0, func(r Row) error {
		got = r.Malformed
		return nil
	})
	if err != nil || !strings.HasSuffix(got, "separator to semicolon") {
		t.Errorf("%q, %v", got, err)
	}
}
