package sheet

import (
	"encoding/binary"
	"strings"
	"testing"
	"unicode/utf16"
)

// Files are read as people's programs save them, and mean the same.
func TestFilesAsPeopleSaveThem(t *testing.T) {
	t.Parallel()
	wide := func(mark string, order binary.AppendByteOrder, s string) string {
		b := []byte(mark)
		for _, u := range utf16.Encode([]rune(s)) {
			b = order.AppendUint16(b, u)
		}
		return string(b)
	}
	const table = "prefix,zone\n+49,Österreich\n0,home\n"
	for name, text := range map[string]string{
		"as it is":              table,
		"a mark":                "\ufeff" + table,
		"UTF-16":                wide("\xff\xfe", binary.LittleEndian, table),
		"UTF-16, big end first": wide("\xfe\xff", binary.BigEndian, table),
		"carriage returns":      strings.ReplaceAll(table, "\n", "\r"),
		"both":                  strings.ReplaceAll(table, "\n", "\r\n"),
		"semicolons":            strings.ReplaceAll(table, ",", ";"),
		"tabulators":            strings.ReplaceAll(table, ",", "\t"),
		"a separator's line":    "sep=;\n" + strings.ReplaceAll(table, ",", ";"),
		"capitals":              strings.Replace(table, "prefix,zone", "Prefix,ZONE", 1),
		"empty rows":            strings.ReplaceAll(table, "\n", "\n , \n"),
		"an empty column":       strings.ReplaceAll(table, "\n", ",\n"),
	} {
		list, faults := ReadPrefixes("z.csv", []byte(text), "")
		if len(faults) > 0 || len(list) != 2 || list[0].Zone != "Österreich" || list[0].Prefixes[0] != "+49" || list[1].Zone != "home" {
			t.Errorf("%s: got %+v, %v", name, list, faults)
		}
	}
	for name, text := range map[string]string{"a mark": "\ufeff" + everything, "UTF-16": wide("\xff\xfe", binary.LittleEndian, everything)} {
		if list, err := Read("f.yaml", []byte(text), beside()); err != nil || len(list) != 1 {
			t.Errorf("a sheet with %s: got %v", name, err)
		}
	}
}

// A sheet that is sent carries the prefix files that it names, in either form of YAML and
// in JSON, and means the same.
func TestInlinedPrefixes(t *testing.T) {
	t.Parallel()
	want, err := Read("all.yaml", []byte(everything), beside())
	if err != nil {
		t.Fatal(err)
	}
	for _, form := range []string{"prefixes_csv: zones.csv", `prefixes_csv: "zones.csv"`, "prefixes_csv: 'zones.csv' # a file"} {
		text, err := Inline([]byte(strings.Replace(everything, "prefixes_csv: zones.csv", form, 1)), beside())
		if err != nil {
			t.Fatal(err)
		}
		got, err := Read("request", text, nil)
		if err != nil || got[0].Hash() != want[0].Hash() {
			t.Errorf("%s: %v\n%s", form, err, text)
		}
	}
	if text, err := Inline([]byte(`{"usage": [{"prefixes_csv": "zones.csv", "unit": "seconds"}]}`), beside()); err != nil || !strings.Contains(string(text), `"prefixes_csv": "prefix,zone\n`) {
		t.Errorf("JSON: %v\n%s", err, text)
	}
	if _, err := Inline([]byte("prefixes_csv: nowhere.csv"), beside()); err == nil || !strings.Contains(err.Error(), "nowhere.csv") {
		t.Errorf("a file that is not there: %v", err)
	}
	wrong := strings.Replace(everything, "prefixes_csv: zones.csv", `prefixes_csv: "prefix,zone\nx,abroad\n"`, 1)
	if _, err := Read("request", []byte(wrong), nil); err == nil || !strings.Contains(err.Error(), "line 2: is not a prefix") {
		t.Errorf("a wrong line in it: %v", err)
	}
}

// JSON does not bring back what is not UTF-8, so the table would have another hash in the regions.
func TestZonesAreUTF8(t *testing.T) {
	for row, encoding := range map[string]string{"+49221,Köln,": "", "+49221,K\xf6ln,K\xf6ln": "latin1", "+49221,K\xf6ln,": "latin1"} {
		list, faults := ReadPrefixes("z.csv", []byte("prefix,zone,note\n"+row), encoding)
		if len(faults) > 0 || list[0].Zone != "Köln" {
			t.Errorf("%q: got %+v, %v", row, list, faults)
		}
	}
	_, faults := ReadPrefixes("z.csv", []byte("\ufeffprefix,zone\n+49221,K\xf6ln"), "")
	if len(faults) != 1 || faults[0].Line != 2 {
		t.Errorf("a wrong byte in a UTF-8 file: faults %v, want one on line 2", faults)
	}
}
