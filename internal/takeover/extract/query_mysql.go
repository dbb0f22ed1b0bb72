package extract

import (
	"database/sql"
	"errors"
	"fmt"
	"regexp"
	"slices"
)

// MySQL and MariaDB change values without an error. These are the guards of the operator's own queries.

// wideCharset matches the character sets that do not contain ASCII.
var wideCharset = regexp.MustCompile(`^(ucs2|utf16|utf32)`)

// prepareMySQL keeps all warnings. A column that is declared latin1 often holds something else, so a query over such a
// table gets the stored bytes, and --encoding says what they are.
func (r *queryReader) prepareMySQL() {
	if !r.db.mysql {
		return
	}
	r.fail(r.db.scan("SET sql_notes = 0", 0, nil))
	_ = r.db.scan("SET max_error_count = 65535", 0, nil) // MySQL 8 allows it only to administrators, and keeps 1024
	var charsets []string
	for name, t := range r.db.tables {
		for column, c := range t.columns {
			if c.charset != "" && r.queriesName(name) && r.queriesName(column) {
				charsets = append(charsets, c.charset)
			}
		}
	}
	if !slices.Contains(charsets, "latin1") {
		return
	}
	if slices.ContainsFunc(charsets, wideCharset.MatchString) {
		r.fail(errors.New("the queries read both latin1 and UTF-16 or UTF-32 columns: convert the latter to utf8mb4 in a copy"))
	}
	r.fail(r.db.scan("SET character_set_results = binary", 0, nil))
}

// cutShort matches the warnings of a value that was truncated, or forced into a range.
var cutShort = regexp.MustCompile(`(?i)truncated|out of range|illegal value|overflow|was cut`)

// checkWarnings fails if the last query has changed a value.
func (db *database) checkWarnings() (changed error) {
	if !db.mysql {
		return nil
	}
	err := db.scan("SHOW WARNINGS", 3, func(cells []sql.NullString) bool {
		if level, text := cells[0].String, cells[2].String; level != "Note" && cutShort.MatchString(text) {
			changed = fmt.Errorf("the server has changed a value (%q): clean it in the query first, as with REPLACE", text)
		}
		return changed == nil
	})
	return errors.Join(changed, err)
}
