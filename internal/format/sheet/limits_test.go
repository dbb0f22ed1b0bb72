package sheet

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
	"testing/fstest"

	"meridian/internal/format/bounded/boundedtest"
)

func TestLimitsAreCheckedBeforeParsing(t *testing.T) {
	var keys strings.Builder
	for i := range 20_000 {
		fmt.Fprintf(&keys, "key%d: 1\n", i)
	}
	for want, text := range map[string]string{
		"limit of 8 MiB":                 strings.Repeat(" ", MaxFileBytes+1),
		"more than 500000 separators":    "[" + strings.Repeat("a,", maxSeparators) + "a]",
		":2001:1: a mapping has more":    keys.String(),
		"name is longer than 1024 bytes": strings.Repeat("k", 1025) + ": 1",
	} {
		if _, err := Read("f.yaml", []byte(text), nil); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want %q, got %.200v", want, err)
		}
	}
}

func TestSmallCatalogsThatExpandAreRefused(t *testing.T) {
	for _, c := range boundedtest.Catalogs() {
		t.Run(c.Name, func(t *testing.T) {
			if _, err := Read("f.yaml", []byte(c.Data), nil); err == nil || !strings.Contains(err.Error(), c.Limit) {
				t.Errorf("want %q, got %.300v", c.Limit, err)
			}
		})
	}
}

func TestKeysOfListItemsAreCountedSeparately(t *testing.T) {
	_, err := Read("f.yaml", []byte("x:\n"+strings.Repeat("- a: 1\n  b: {c: 1}\n", 2*maxKeys)), nil)
	if err == nil || strings.Contains(err.Error(), "a mapping has more") {
		t.Errorf("got %.300v", err)
	}
}

func TestInlineLeavesCommentsAndInlineTables(t *testing.T) {
	for _, text := range []string{"# prefixes_csv: old.csv\n", "prefixes_csv: |\n  prefix,zone\n  +1,a\n", `prefixes_csv: "prefix,zone\n+1,a"`} {
		if got, err := Inline([]byte(text), fstest.MapFS{}); err != nil || string(got) != text {
			t.Errorf("%q became %q, %v", text, got, err)
		}
	}
}

func TestAPrefixTableSurvivesItsCSV(t *testing.T) {
	want, faults := ReadPrefixes("z.csv", []byte("prefix;zone\n+1;\"US, \"\"east\"\"\"\n030;a|b\n+44;#1\n"), "")
	if len(faults) > 0 {
		t.Fatal(faults)
	}
	if got, faults := ReadPrefixes("z.csv", PrefixTable{Zones: want}.CSV(), ""); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, %v; want %+v", got, faults, want)
	}
}

func TestTextCopiedFromAPage(t *testing.T) {
	const offering = "id: a\nname: A\ncurrency: EUR\nservice: voice\noverrun: owed\nprofile: {session_limit: 1, interim: 60s}\n"
	list, err := Read("f.yaml", []byte(offering+"recurring: [{name: fee, price: ٥, every: 30\u00a0days}]"), nil)
	if err != nil || list[0].Recurring[0].Every.Count != 30 || list[0].Recurring[0].Price != 5_000_000 {
		t.Errorf("got %+v, %v", list, err)
	}
	for want, text := range map[string]string{
		"no-break spaces": strings.Replace(offering, ": ", ":\u00a0", 1),
		"remove the ```":  "```yaml\n" + offering + "```\n",
	} {
		if _, err := Read("f.yaml", []byte(text), nil); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want %q, got %v", want, err)
		}
	}
	zones, faults := ReadPrefixes("z.csv", []byte("prefix,zone\n+٩٦٦,منطقة ١\u200f\n"), "")
	if len(faults) > 0 || zones[0].Zone != "منطقة ١" || zones[0].Prefixes[0] != "+966" {
		t.Errorf("got %+v, %v", zones, faults)
	}
}
