package archtest

import (
	_ "embed"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// maxRows is the most rows that a transaction may write. CockroachDB slows down and restarts larger ones.
const maxRows = 5000

const executedFile = "internal/testkit/archtest/executed.txt"

//go:embed executed.txt
var executedText string

// allowance is what executed.txt lets the product send.
type allowance struct {
	functions    map[string]bool
	postgresOnly []string         // texts that mark a statement which CockroachDB never gets
	large        map[string]int64 // the most rows of each transaction that may exceed maxRows
}

func parseAllowed(text string) (allowance, error) {
	a := allowance{functions: map[string]bool{}, large: map[string]int64{}}
	for line := range strings.Lines(text) {
		line, _, _ = strings.Cut(line, "#")
		kind, value, _ := strings.Cut(strings.TrimSpace(line), ": ")
		switch kind {
		case "":
		case "functions":
			for name := range strings.FieldsSeq(value) {
				a.functions[name] = true
			}
		case "postgresql":
			a.postgresOnly = append(a.postgresOnly, value)
		case "large":
			name, rows, err := parseTransaction(value)
			if err != nil {
				return a, fmt.Errorf("%s: %w", executedFile, err)
			}
			a.large[name] = rows
		default:
			return a, fmt.Errorf("%s: %q: begin it with \"functions: \", \"postgresql: \" or \"large: \"", executedFile, line)
		}
	}
	return a, nil
}

func parseTransaction(text string) (name string, rows int64, err error) {
	number, name, _ := strings.Cut(text, " ")
	rows, err = strconv.ParseInt(number, 10, 64)
	if err != nil || name == "" {
		return "", 0, fmt.Errorf("%q: write the number of rows, then the transaction's name", text)
	}
	return name, rows, nil
}

// CheckExecuted checks the statements and transactions that central/database/cockroach has recorded in dir while tests ran.
// It returns the number of distinct statements, and all violations in order of place.
func CheckExecuted(dir string) (statements int, found []Violation, err error) {
	a, err := parseAllowed(executedText)
	if err != nil {
		return 0, nil, err
	}
	return a.check(dir)
}

func (a allowance) check(dir string) (statements int, found []Violation, err error) {
	files, err := os.ReadDir(dir)
	if err != nil {
		return 0, nil, fmt.Errorf("read the recorded SQL: %w", err)
	}
	// One place sends many variants of a statement. Each fault is reported once, with one of them as its example.
	examples := map[Violation]string{}
	largest := map[string]transaction{}
	for _, f := range files {
		content, err := os.ReadFile(filepath.Join(dir, f.Name()))
		if err != nil {
			return 0, nil, fmt.Errorf("read the recorded SQL: %w", err)
		}
		place, text, _ := strings.Cut(string(content), "\n")
		switch {
		case text == "": // a test killed the program that was writing it
		case filepath.Ext(f.Name()) == ".sql":
			statements++
			for _, reason := range a.refusals(text) {
				examples[Violation{place, "dialect", reason}] = f.Name()
			}
		case filepath.Ext(f.Name()) == ".tx":
			name, rows, err := parseTransaction(text)
			if err != nil {
				return 0, nil, fmt.Errorf("%s: %w", f.Name(), err)
			}
			// All jobs' steps have one name, so the package that wrote most tells them apart.
			label := name + " in " + path.Dir(place)
			if rows > largest[label].rows {
				largest[label] = transaction{name, place, rows}
			}
		}
	}
	for v, example := range examples {
		v.Text += " (see " + example + ")"
		found = append(found, v)
	}
	found = append(found, a.oversized(largest)...)
	slices.SortFunc(found, func(a, b Violation) int { return strings.Compare(a.Text, b.Text) })
	slices.SortStableFunc(found, byPlace)
	return statements, found, nil
}

// transaction is the largest recorded transaction of its kind.
type transaction struct {
	name, place string
	rows        int64
}

func (a allowance) oversized(largest map[string]transaction) (found []Violation) {
	for label, tx := range largest {
		most := max(maxRows, a.large[tx.name], a.large[label])
		if tx.rows > most {
			text := fmt.Sprintf("the transaction %q wrote %d rows, and may write %d: divide its work", label, tx.rows, most)
			found = append(found, Violation{tx.place, "rows", text})
		}
	}
	return found
}

// refusals tells what of a whole statement CockroachDB would refuse, read differently, or run badly.
func (a allowance) refusals(sql string) []string {
	if slices.ContainsFunc(a.postgresOnly, func(mark string) bool { return strings.Contains(sql, mark) }) {
		return nil
	}
	reasons := append(foreignSQL(sql), slowSQL(sql)...)
	for _, name := range calledFunctions(sql) {
		if !a.functions[name] {
			reasons = append(reasons, fmt.Sprintf(
				"the function %s is not in %s: add it if CockroachDB's documentation names it", name, executedFile))
		}
	}
	return reasons
}

var (
	// A list of columns has a space before its parenthesis in this repository, or follows one of these words.
	call = regexp.MustCompile(`(\b(?:AS|INTO|REFERENCES)\s+|::)?\b([A-Za-z_][\w.]*)\(`)

	notFunction = regexp.MustCompile(`^(ALL|AND|ANY|ARRAY|CAST|DECIMAL|EXISTS|IN|NOT|OR|ROW|VALUES|VARCHAR)$`)
)

func calledFunctions(sql string) (names []string) {
	for _, m := range call.FindAllStringSubmatch(withoutNoise(sql), -1) {
		if m[1] == "" && !notFunction.MatchString(m[2]) {
			names = append(names, strings.ToLower(m[2]))
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
