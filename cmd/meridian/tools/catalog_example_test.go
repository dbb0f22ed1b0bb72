package tools

import (
	"bytes"
	"os"
	"strings"
	"testing"
)

// catalogRun runs a command line and returns its exit status and everything it printed.
func catalogRun(line string) (int, string) {
	var out, errs bytes.Buffer
	code := run(strings.Fields(line), &out, &errs)
	return code, out.String() + errs.String()
}

func saveExample(t *testing.T, args, file string) {
	t.Helper()
	code, text := catalogRun("catalog example " + args)
	if code != 0 {
		t.Fatalf("catalog example %s: exit %d: %s", args, code, text)
	}
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestEveryExampleIsValidInAnEmptyDirectory(t *testing.T) {
	t.Chdir(t.TempDir())
	_, list := catalogRun("catalog example")
	if !strings.HasPrefix(list, "starter ") || strings.Count(list, "\n") != 22 {
		t.Fatalf("want 22 examples, starter first:\n%s", list)
	}
	for line := range strings.Lines(list) {
		name := strings.Fields(line)[0]
		saveExample(t, name, "x.yaml")
		if code, out := catalogRun("catalog validate x.yaml"); code != 0 || !strings.Contains(out, name+" is valid\n") {
			t.Errorf("%s: exit %d: %s", name, code, out)
		}
	}
}

func TestExamplesRateTheirSampleUsage(t *testing.T) {
	t.Chdir(t.TempDir())
	for name, want := range map[string]string{"starter": "total bob: 12.00 EUR", "voice-destinations": "total: 1.4555 EUR"} {
		saveExample(t, name, "x.yaml")
		saveExample(t, name+" --usage", "x.csv")
		if code, out := catalogRun("rate --tariff x.yaml --usage x.csv"); code != 0 || !strings.Contains(out, want) {
			t.Errorf("%s: exit %d, want %q in:\n%s", name, code, want, out)
		}
	}
	for _, args := range []string{"nothing", "starter --table"} {
		if code, out := catalogRun("catalog example " + args); code != 2 || !strings.Contains(out, "list") {
			t.Errorf("%s: exit %d: %s", args, code, out)
		}
	}
}

func TestAnExampleInAnotherCurrency(t *testing.T) {
	const args = "starter --currency RUB"
	t.Chdir(t.TempDir())
	saveExample(t, args, "x.yaml")
	saveExample(t, "starter --usage", "x.csv")
	if code, out := catalogRun("rate --tariff x.yaml --usage x.csv"); code != 0 || !strings.Contains(out, "total bob: 12.00 RUB") {
		t.Errorf("exit %d: %s", code, out)
	}
	if code, out := catalogRun("catalog example starter --currency roubles"); code != 2 || !strings.Contains(out, "ISO 4217") {
		t.Errorf("exit %d: %s", code, out)
	}
}
