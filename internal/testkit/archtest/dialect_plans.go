package archtest

import (
	"go/ast"
	"regexp"
	"slices"
	"strings"
)

// cockroachOnlyFile has all SQL that PostgreSQL cannot run.
const cockroachOnlyFile = "central/database/cockroach/dialect.go"

var (
	subquery      = regexp.MustCompile(`(\bLATERAL\s*)?\(\s*(?:SELECT|WITH)\b`)
	limit         = regexp.MustCompile(`\b(?:LIMIT|FETCH\s+(?:FIRST|NEXT))\s+(\S+)`)
	dottedName    = regexp.MustCompile(`(\b(?:FROM|JOIN)\s+)?\b([a-z_]\w*)(\.\w+)?`)
	maxPlusOne    = regexp.MustCompile(`(?i)\bmax\([\w.]+\)(\s*,\s*0\s*\))?(::\w+)?\s*\+\s*1\b`)
	cockroachOnly = regexp.MustCompile(`\bAS\s+OF\s+SYSTEM\s+TIME\b|\bUSING\s+HASH\b|\bUPSERT\s+INTO\b|\bcrdb_internal`)

	// fewMatches are the conditions that match few rows for each outer row. With LIMIT 1, reading them all is cheap.
	fewMatches = regexp.MustCompile(`(?s)` + strings.Join([]string{
		`\bsubscriptions\b.*\b(s|own)\.account = \w+\.\w`, // the services of an account
		`\bofferings AS n WHERE n\.id = o\.id\b`,          // the versions of an offering
		`\bmoved\.account = \w+\.\w`,                      // the orders of an account
		`\bbilled\.account = \w+\.\w`,                     // the invoices of an account
		`\bbranch_entries\b.*\bh\.account = f\.account\b`, // an account's imported history
		`\bevents AS e\b.*\be\.id = '' \|\| `,             // one event, by its key
		`\bfeed_pending\b.*\bp\.entity >= e\.low AND `,    // the waiting versions of an entity
	}, "|"))
)

// slowSQL tells what of a text runs on both servers, but badly on CockroachDB.
func slowSQL(text string) (reasons []string) {
	text = withoutNoise(text)
	for _, m := range subquery.FindAllStringSubmatchIndex(text, -1) {
		whole, own := parenthesized(text[m[0]+strings.IndexByte(text[m[0]:], '('):])
		n, lateral := limit.FindStringSubmatch(own), m[2] >= 0
		if n != nil && (lateral || correlated(whole) && (n[1] != "1" || !fewMatches.MatchString(whole))) {
			reasons = append(reasons, "a LIMIT in a LATERAL join or a correlated subquery: CockroachDB reads every match before it applies the limit; "+
				"use db.PerKey, or join by a key")
		}
	}
	if maxPlusOne.MatchString(text) {
		reasons = append(reasons, "a number from max() + 1: concurrent transactions read the same one and restart; use corerows.NextNumber")
	}
	return reasons
}

// parenthesized returns what is inside the parenthesis that opens text, and the same without nested parentheses.
func parenthesized(text string) (whole, own string) {
	var outermost strings.Builder
	depth := 0
	for i, r := range text {
		switch {
		case r == '(':
			depth++
		case r == ')' && depth == 1:
			return text[1:i], outermost.String()
		case r == ')':
			depth--
			outermost.WriteByte('_')
		case depth == 1:
			outermost.WriteRune(r)
		}
	}
	return text[1:], outermost.String()
}

// correlated reports whether a subquery names a column of a table that it does not introduce. It misses an outer
// column that is written without its table.
func correlated(query string) bool {
	var qualifiers, bare []string
	for _, m := range dottedName.FindAllStringSubmatch(query, -1) {
		switch {
		case m[3] == "":
			bare = append(bare, m[2])
		case m[1] == "": // after FROM it is a schema
			qualifiers = append(qualifiers, m[2])
		}
	}
	return slices.ContainsFunc(qualifiers, func(q string) bool { return !slices.Contains(bare, q) })
}

// plans keeps the SQL that only CockroachDB runs in one file. slowSQL needs whole statements, so CheckExecuted applies it.
func (c *checker) plans(p *pkg) {
	if !matches("central/...", p.dir) {
		return
	}
	for _, f := range p.files {
		if f.test || f.generated || f.path == cockroachOnlyFile {
			continue
		}
		ast.Inspect(f.syntax, func(n ast.Node) bool {
			e, ok := n.(ast.Expr)
			if !ok {
				return true
			}
			text, found := literals(e)
			if cockroachOnly.MatchString(text) {
				c.report(c.where(n.Pos()), "dialect", "only CockroachDB runs this, so no test does: keep it in %s", cockroachOnlyFile)
			}
			return !found
		})
	}
}
