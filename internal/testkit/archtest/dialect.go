package archtest

import (
	"go/ast"
	"go/token"
	"regexp"
	"strconv"
	"strings"
)

// dialectRule is SQL that PostgreSQL takes as it is meant and CockroachDB does not.
type dialectRule struct {
	bad    *regexp.Regexp
	reason string
}

// dialect is checked on statements without their comments and constants.
func dialect() []dialectRule {
	var out []dialectRule
	for _, r := range [][2]string{
		{`\bINDEX\b[^;]*\bON\s+\w+\s*\([^)]*\(`, "an index on an expression: CockroachDB sorts by none and knows none in ON CONFLICT; add a column GENERATED ALWAYS AS (…) STORED and index that"},
		{`\bADD\s+COLUMN\b[^,]*\b(UNIQUE|CHECK|REFERENCES|PRIMARY\s+KEY)\b`, "a new column with a constraint: CockroachDB may refuse it where a schema is locked, as by default from v26.1 on; add an index after it, or check in Go"},
		{`\$\d+\s*[-+*%]|[-+*%]\s*\$\d+([^\d:]|$)|\$\d+\s*[<>=]+\s*''|''\s*[<>=]+\s*\$\d+([^\d:]|$)`, "a placeholder beside a constant or in a sum: CockroachDB has to guess its type; cast it"},
		{`\b(unnest|ANY)\s*\(\s*\$\d+\s*[,)]`, "an array without its type: cast it"},
		{`/`, "a division: INT8 / INT8 is a DECIMAL on CockroachDB, and each server rounds quotients in its own way; divide in Go"},
		{`\b(INT|INTEGER|BIGINT|SMALLINT|SERIAL|BIGSERIAL)\b`, "INT2, INT4 and INT8 are the same on both servers; INTEGER and SERIAL are not"},
		{`\b(ADVISORY|COLLATE|DEFERRABLE|TRUNCATE|LISTEN|NOTIFY|TABLESAMPLE|MERGE\s+INTO|LOCK\s+TABLE|WITH\s+TIES|GROUPING\s+SETS|CURRENT\s+OF|PARTITION\s+OF)\b|(?i:pg_(try_)?advisory)|` +
			`\bCREATE\s+(OR\s+REPLACE\s+)?(TYPE|DOMAIN|TRIGGER|FUNCTION|PROCEDURE|EXTENSION|SEQUENCE|TEMP|UNLOGGED)\b`, "CockroachDB does not have this, or has it otherwise"},
	} {
		out = append(out, dialectRule{regexp.MustCompile(r[0]), r[1]})
	}
	return out
}

var (
	sqlWord     = regexp.MustCompile(`\b(SELECT|FROM|WHERE|VALUES|SET|CREATE|ALTER)\s`)
	sqlNoise    = regexp.MustCompile(`--[^\n]*|'[^']*'`)
	placeholder = regexp.MustCompile(`(\$\d+)(::\w+(\[\])?)?`)
	writes      = regexp.MustCompile(`\b(?:INSERT\s+INTO|DELETE\s+FROM|UPDATE)\s+(\w+)\s+(?:AS\s|SET\s|USING\s|WHERE\s|SELECT\s|VALUES\s|\()`)
	made        = regexp.MustCompile(`\b(?:CREATE\s+TABLE|INDEX|ADD\s+COLUMN)\s+(\w+)`)
)

// withoutNoise removes the comments of a statement and empties its string constants.
func withoutNoise(text string) string {
	return sqlNoise.ReplaceAllStringFunc(text, func(s string) string {
		if s[0] == '-' {
			return ""
		}
		return "''"
	})
}

// foreignSQL tells what of a text CockroachDB would not take as PostgreSQL does.
func foreignSQL(text string) (reasons []string) {
	if !sqlWord.MatchString(text) {
		return nil
	}
	text = withoutNoise(text)
	for _, r := range dialect() {
		if r.bad.MatchString(text) {
			reasons = append(reasons, r.reason)
		}
	}
	for _, one := range strings.Split(text, ";") {
		casts, written := map[string]string{}, map[string]bool{}
		for _, m := range placeholder.FindAllStringSubmatch(one, -1) {
			if before, seen := casts[m[1]]; seen && before != m[2] {
				reasons = append(reasons, m[1]+" is cast in one place and not in another: CockroachDB then takes it for a STRING; cast it everywhere")
				break
			}
			casts[m[1]] = m[2]
		}
		for _, m := range writes.FindAllStringSubmatch(one, -1) {
			if written[m[1]] {
				reasons = append(reasons, "table "+m[1]+" is written twice in one statement: CockroachDB refuses it")
			}
			written[m[1]] = true
		}
	}
	return reasons
}

// dialect checks the statements of a file, each put together from its literals.
func (c *checker) dialect(f *file) {
	ast.Inspect(f.syntax, func(n ast.Node) bool {
		e, ok := n.(ast.Expr)
		if !ok {
			return true
		}
		text, found := literals(e)
		for _, reason := range foreignSQL(text) {
			c.report(c.where(n.Pos()), "dialect", "%s", reason)
		}
		return !found
	})
}

// literals joins the string literals of a sum; what else is in it counts as a name.
func literals(e ast.Expr) (text string, found bool) {
	switch e := e.(type) {
	case *ast.BasicLit:
		if e.Kind == token.STRING {
			s, err := strconv.Unquote(e.Value)
			return s, err == nil
		}
	case *ast.BinaryExpr:
		if e.Op == token.ADD {
			left, a := literals(e.X)
			right, b := literals(e.Y)
			return left + right, a || b
		}
	}
	return "x", false
}

// migration checks a file of migrations: one statement that may run again.
func (c *checker) migration(f *file) {
	text := strings.TrimSpace(sqlNoise.ReplaceAllString(string(f.text), ""))
	if strings.Contains(text, ";") {
		c.report(f.path, "dialect", "one statement a file, without a semicolon: CockroachDB commits each change of the schema by itself")
	}
	for _, m := range made.FindAllStringSubmatch(text, -1) {
		if m[1] != "IF" {
			c.report(f.path, "dialect", "%s is made without IF NOT EXISTS: a migrator that died is repeated", m[1])
		}
	}
}
