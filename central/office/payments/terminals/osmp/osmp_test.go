//meridian:norace

package osmp

import (
	"encoding/xml"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"testing"

	"meridian/internal/pure/money"
)

const sample = "18446744073709551616\t01.02.2027\t23:59:50\t100234\t500.00\n18446744073709551617\t01.02.2027\t23:59:58\t0100235\t0.50\nTotal: 2\t500.50\n"

func TestRegistry(t *testing.T) {
	const want = "{[{18446744073709551616 2027-02-01 100234 500.00} {18446744073709551617 2027-02-01 0100235 0.50}] 500.50}"
	joined := strings.Replace(strings.Replace(sample, "500.00\n", "500.00\nTotal: 1\t500.00\n", 1), "2\t500.50", "1\t0.50", 1)
	for _, text := range []string{sample, "\uFEFF" + sample, strings.ReplaceAll(sample, "\n", "\r"), strings.ReplaceAll(sample, "\n", "\r\n"), joined} {
		if r, err := ParseRegistry([]byte(text)); err != nil || fmt.Sprint(r) != want {
			t.Errorf("%q gives %v, %v", text, r, err)
		}
	}
	for _, c := range [][3]string{
		{"Total: 2\t500.50\n", "", "does not end with a Total"}, {"500.50", "500.51", "line 3: the Total line says"},
		{"Total: 2", "Total: 3", "says 3 payments"},
		{"551617", "551616", "line 2: payment 18446744073709551616 is listed twice"},
		{"01.02", "30.02", "line 1: the date"}, {"\t0.50", "\t-0.50", "line 2: the sum"},
		{"\t100234", ";100234", "five fields"}, {"100234", "1\x002", "the account"}, {"616", "6160", "txn_id"}, {sample, "", "does not end"},
	} {
		if _, err := ParseRegistry([]byte(strings.Replace(sample, c[0], c[1], 1))); err == nil || !strings.Contains(err.Error(), c[2]) {
			t.Errorf("%q for %q: %v, want %q", c[1], c[0], err, c[2])
		}
	}
	var many strings.Builder
	for i := range MaxRegistryLines + 1 {
		fmt.Fprintf(&many, "%d\t01.02.2027\t00:00:00\t1\t1\n", i)
	}
	for _, text := range []string{many.String(), strings.Repeat("\n", MaxRegistryBytes) + sample} {
		if _, err := ParseRegistry([]byte(text)); !errors.Is(err, ErrTooLarge) {
			t.Errorf("a file of %d bytes: %v", len(text), err)
		}
	}
}

func TestARegistryMayBeginWithAnEmailAddress(t *testing.T) {
	const address = "billing@example.net\r\n"
	for text, lines := range map[string]int{address + sample: 2, "\uFEFF" + address + "Total: 0 0.00": 0,
		address + sample + address + strings.ReplaceAll(sample, "1844", "1"): 4} {
		if r, err := ParseRegistry([]byte(text)); err != nil || len(r.Lines) != lines {
			t.Errorf("%q gives %v, %v", text, r, err)
		}
	}
	for _, text := range []string{address, sample + address, strings.Replace(sample, "Total", address+"Total", 1)} {
		if r, err := ParseRegistry([]byte(text)); err == nil {
			t.Errorf("%q gives %v", text, r)
		}
	}
}

func FuzzRegistry(f *testing.F) {
	f.Add([]byte(sample))
	f.Add([]byte("billing@example.net\n" + sample))
	f.Add([]byte("Total: 0 0.00\r007\t01.02.2027\t00:00:00\tanna\t9\rTotal:\t1\t9.00"))
	f.Fuzz(func(t *testing.T, data []byte) {
		r, err := ParseRegistry(data)
		if err != nil {
			return
		}
		var total money.Amount
		seen := map[string]bool{}
		for _, l := range r.Lines {
			if id, _ := TxnID(l.TxnID); id != l.TxnID || seen[id] || l.Sum <= 0 || !ValidAccount(l.Account) {
				t.Fatalf("accepted %+v", l)
			}
			total, seen[l.TxnID] = total+l.Sum, true
		}
		if total != r.Total || total < 0 {
			t.Fatalf("the lines add up to %s, and the total is %s", total, r.Total)
		}
	})
}

func FuzzRequest(f *testing.F) {
	f.Add("command=pay&txn_id=18446744073709551616&txn_date=20270201235950&account=100234&sum=500.00")
	f.Add("command=check&txn_id=<a>&account=%00")
	f.Fuzz(func(t *testing.T, query string) {
		form, _ := url.ParseQuery(query)
		r, out := ParseRequest(form)
		if out.Result == OK && r.Command == Pay && (r.TxnID == "" || r.Day == "" || !r.HasSum || r.Sum < 0) {
			t.Fatalf("accepted %+v", r)
		}
		var back Response
		if err := xml.Unmarshal(out.XML(form), &back); err != nil || back.Result != out.Result {
			t.Fatalf("%s: %v", out.XML(form), err)
		}
	})
}
