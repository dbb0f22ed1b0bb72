package archtest

import (
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
)

// sequentialFile has lines of the form "spread: index index ..." and "keep: index ...".
const sequentialFile = "central/database/cockroach/sequential.txt"

var (
	indexMade    = regexp.MustCompile(`\bCREATE\s+(UNIQUE\s+)?INDEX\s+(?:IF\s+NOT\s+EXISTS\s+)?(\w+)\s+ON\s+\w+\s*\(([^)]*)\)`)
	indexDropped = regexp.MustCompile(`\bDROP\s+INDEX\s+(?:IF\s+EXISTS\s+)?(\w+)`)
	primaryKey   = regexp.MustCompile(`\bPRIMARY\s+KEY\s*\(([^)]*)\)|(\w+)\s+[A-Z][A-Z0-9]*\s+(?:NOT\s+NULL\s+)?PRIMARY\s+KEY`)

	// Columns are judged by their names. The source of a journal ends in its ledger's sequence number.
	fewValues = regexp.MustCompile(`^(region|home|epoch|node|kind|class|state|status|outcome|priority|channel|endpoint|operator|entity|series|projected)$`)
	rising    = regexp.MustCompile(`(^|_)(at|us|time|date|day|hour|month|seq|number|index|since|until|expires|seen)$|^source$`)
)

// sequential reports whether the new rows of a key go to one end, or to one end for each of a few values.
func sequential(columns string) bool {
	for column := range strings.SplitSeq(columns, ",") {
		if name, _, _ := strings.Cut(strings.TrimSpace(column), " "); !fewValues.MatchString(name) {
			return rising.MatchString(name)
		}
	}
	return false
}

// keys wants a decision for each index and primary key that is written at one end.
func (c *checker) keys(root string) error {
	type key struct {
		file   string
		unique bool
	}
	found := map[string]key{}
	for _, f := range c.sql { // in the order of their names
		if path.Base(path.Dir(f.path)) != "migrations" {
			continue
		}
		text := withoutNoise(string(f.text))
		if m := indexMade.FindStringSubmatch(text); m != nil && sequential(m[3]) {
			found[m[2]] = key{f.path, m[1] != ""}
		}
		table, m := created.FindStringSubmatch(text), primaryKey.FindStringSubmatch(text)
		if table != nil && m != nil && sequential(m[1]+m[2]) {
			found[table[2]+"_pkey"] = key{f.path, true}
		}
		if m := indexDropped.FindStringSubmatch(text); m != nil {
			delete(found, m[1])
		}
	}
	listed, err := readAccesses(root, sequentialFile)
	for _, a := range listed {
		decision, name := a.feature, a.table
		switch k, ok := found[name]; {
		case !ok:
			c.report(sequentialFile, "dialect", "%s is listed twice, or is no index that is written at one end: remove it", name)
		case decision != "keep" && (decision != "spread" || k.unique):
			c.report(sequentialFile, "dialect", "%s: write \"keep\", or \"spread\" for an index that is not unique", name)
		}
		delete(found, name)
	}
	for _, name := range slices.Sorted(maps.Keys(found)) {
		c.report(found[name].file, "dialect", "%s is written at one end, which is one node's work on CockroachDB: "+
			"begin it with a column that spreads, or list it in %s", name, sequentialFile)
	}
	return err
}
