package sheet

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"regexp"
	"strings"
)

// prefixFile is where a sheet names a CSV file beside it.
var prefixFile = regexp.MustCompile(`(?m)^[ \t]*#.*$|(prefixes_csv"?\s*:[ \t]*)("[^"\n]*"|'[^'\n]*'|[^\s"',}\]#]+)`)

// Inline writes the prefix files that a sheet names into it, so that it can be sent to
// where there are no files. The error names a file that cannot be read.
func Inline(data []byte, beside fs.FS) ([]byte, error) {
	var fault error
	text := prefixFile.ReplaceAllStringFunc(string(plain(data)), func(found string) string {
		m := prefixFile.FindStringSubmatch(found)
		name := strings.Trim(m[2], `"'`)
		if name == "" || name[0] == '|' || strings.Contains(name, `\n`) { // a comment, or the table itself
			return found
		}
		table, err := plainTable(beside, name)
		if err != nil {
			if fault == nil {
				fault = fmt.Errorf("prefixes_csv %s: %w", name, err)
			}
			return found
		}
		quoted, err := json.Marshal(string(table)) // a JSON text is a YAML one
		if err != nil {
			return found
		}
		return m[1] + string(quoted)
	})
	return []byte(text), fault
}

// plainTable reads a prefix table of any format and returns it as plain CSV.
func plainTable(files fs.FS, name string) ([]byte, error) {
	data, err := readTable(files, name)
	if err != nil {
		return nil, err
	}
	zones, faults := ReadPrefixes(name, data, encodingOf(files))
	if len(faults) > 0 {
		return nil, faults
	}
	return PrefixTable{Zones: zones}.CSV(), nil
}
