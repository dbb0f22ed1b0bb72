package tools

import (
	"bytes"
	"context"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"meridian/cmd/meridian/cli/exitcode"
)

// rateWith runs a command in testdata/files with the voice tariff that is there.
func rateWith(ctx context.Context, stdin io.Reader, stdout io.Writer, args string) (code int, stderr string) {
	var errs bytes.Buffer
	root := newRoot()
	root.SetArgs(strings.Fields(strings.ReplaceAll(args+" --tariff @voice.yaml --table world=@zones.csv", "@", "testdata/files/")))
	root.SetIn(stdin)
	root.SetOut(stdout)
	root.SetErr(&errs)
	err := root.ExecuteContext(ctx)
	if err != nil {
		errs.WriteString(err.Error())
	}
	return exitcode.Of(err), errs.String()
}

func TestRateReadsFilesAsPeopleSaveThem(t *testing.T) {
	const call = "subscription;usage;start;quantity;destination\n"
	wrong := filepath.Join(t.TempDir(), "wrong.csv")
	if err := os.WriteFile(wrong, []byte("subscription;balance;value\nanna;money;12 GB\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		args, stdin    string
		code           int
		stdout, stderr string // an empty stderr must be empty
	}{
		{"rate --usage @calls.csv", "", 0, "total anna: 0.06 EUR", ""},
		{"rate --usage @01-plus-lost.usage.csv", "", 0, "total anna: 0.12 EUR", "was read as +4930123456"},
		{"rate --usage @02-marks-and-digits.usage.csv", "", 1, "total anna: 0.30 EUR", `:7:1: destination: "abc" is not a phone number`},
		{"rate --usage @05-cp1251.usage.csv", "", 1, "", "the file is not utf-8 text: name the file's encoding with --encoding"},
		{"rate --usage @05-cp1251.usage.csv --encoding windows-1251", "", 0, "total Иванов: 0.06 EUR\ntotal Петров: 0.06 EUR", ""},
		{"rate --usage @05-cp1251.usage.csv --json --encoding windows-1251", "", 0, `"subscription":"Петров"`, ""},
		{"rate --usage @07-hash-row.usage.csv", "", 0, "total #1001: 0.06 EUR\ntotal #N/A: 0.06 EUR\ntotal anna: 0.06 EUR", "error value"},
		{"rate --usage @calls.csv --balances @08-nobody.balances.csv", "", 0, "total anna: 0.06 EUR",
			`08-nobody.balances.csv:2:1: subscription: warning: "Anna" has a balance but no usage: the usage has "anna"`},
		{"rate --usage @calls.csv --balances @09-decimal-comma.balances.csv", "", 0, "12.44 EUR left", ""},
		{"rate --usage @calls.csv --balances " + wrong, "", 1, "", "wrong.csv:2:1: value"},
		{"rate --usage @10-decimal-comma.usage.csv", "", 0, "total anna: 0.125 EUR", ""},
		{"rate --usage @11-excel-times.usage.csv", "", 0,
			strings.Repeat("2026-03-05T11:00:00+01:00 anna  calls 1m to national: 0.06 EUR (0.06 EUR from money)\n", 4),
			"Europe/Berlin"},
		{"rate --usage @11-excel-times.usage.csv --zone UTC", "", 0, "2026-03-05T12:00:00+01:00", ""},
		{"rate --usage @12-extra-column.usage.csv", "", 0, "total anna: 0.06 EUR", `warning: ignored columns "remarks"`},
		{"rate --usage -", call + "a;calls;05/03/2026 11:00Z;60;030123456\n", 1, "", "--date-order dmy"},
		{"rate --usage - --date-order mdy", call + "a;calls;05/03/2026 11:00Z;60;030123456\n", 0, "2026-05-03T13:00:00+02:00 a  calls 1m to national", ""},
		{"rate --usage -", call + "a;payments;2026-03-05T10:00:00Z;1,250\n", 1, "", "--decimal comma"},
		{"rate --usage -", call + "a;payments;2026-03-05T10:00:00Z;1.250\n", 0, "total a: 0.0125 EUR", "--decimal comma"},
		{"rate --usage - --decimal comma", call + "a;payments;2026-03-05T10:00:00Z;1.250 €\n", 0, "total a: 12.50 EUR", ""},
		{"rate --usage -", call + "a;calls;2026-03-05T10:00:00Z;1 мин;0012025550100\n", 0, "total a: 0.90 EUR", "matches no prefix"},
		{"rate --usage -", call + "a;calls;2026-03-05T10:00:00Z;60;\n", 0, "total a: 0.90 EUR", "destination: warning: is empty"},
		{"rate --usage -", "start;usage;quantity;destinaton\n", 1, "", "resembles destination"},
		{"rate --usage -", call + "a;Calls;2026-03-05T10:00:00Z;60;+4930123\n;CALLS;2026-03-05T10:00:00Z;60;+4930123\n",
			0, "total a: 0.06 EUR\ntotal: 0.06 EUR", "3:1: subscription: warning: is empty"},
		{"rate --usage - --decimal semicolon", "", 2, "", "use point"},
		{"rate --usage -",
			`{"usage": [{"usage": "payments", "start": "2026-03-05T10:00:00Z", "quantity": 100}], "balances": ` +
				`[{"balance": "money", "value": 0.25}]}`, 0, "overrun 0.75", ""},
		{"rate --usage -", "\ufeff[]\n[]", 1, "", "more text after the last bracket"},
		{"catalog simulate --against @voice.yaml --usage @11-excel-times.usage.csv --balances @09-decimal-comma.balances.csv",
			"", 0, "0.24 EUR", "Europe/Berlin"},
	} {
		var out bytes.Buffer
		code, errs := rateWith(t.Context(), strings.NewReader(c.stdin), &out, c.args)
		if code != c.code || !strings.Contains(out.String(), c.stdout) || !strings.Contains(errs, c.stderr) || c.stderr == "" && errs != "" {
			t.Errorf("%s < %q: exit %d\n%s%s", c.args, c.stdin, code, &out, errs)
		}
	}
}

// cancelOnWrite plays Ctrl-C at the first output.
type cancelOnWrite struct {
	cancel context.CancelFunc
	seen   bytes.Buffer
}

func (w *cancelOnWrite) Write(p []byte) (int, error) {
	w.cancel()
	return w.seen.Write(p)
}

func TestRatePrintsAsItGoesAndStopsWhenInterrupted(t *testing.T) {
	const rows = 20_000
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	out := &cancelOnWrite{cancel: cancel}
	usage := "usage,start,quantity\n" + strings.Repeat("payments,2026-03-05T10:00:00Z,1\n", rows)
	code, errs := rateWith(ctx, strings.NewReader(usage), out, "rate --usage -")
	if lines := strings.Count(out.seen.String(), "\n"); code != 1 || !strings.Contains(errs, "interrupted") ||
		lines > rows/10 || strings.Contains(out.seen.String(), "total") {
		t.Errorf("exit %d after %d lines: %s", code, lines, errs)
	}
}

func TestRateStopsWhileItWaitsForInput(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	in, feed := io.Pipe()
	defer in.Close()
	go func() {
		_, _ = io.WriteString(feed, "start\n")
		cancel()
	}()
	if code, errs := rateWith(ctx, in, io.Discard, "rate --usage -"); code != 1 || !strings.Contains(errs, "interrupted") {
		t.Errorf("exit %d: %s", code, errs)
	}
}
