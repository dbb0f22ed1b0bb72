package payref

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strings"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/normal"
	"meridian/internal/pure/money"
)

// Kinds of numbers.
const (
	Invoice  = "invoice"
	Contract = "contract"
	Login    = "login"
)

// Number is an invoice or contract number that an account had in its old system, or a login.
type Number struct {
	Number, Kind string
	Account      string       // empty while the account is still in its old system
	Branch       string       // empty for the login of an account that came from no branch
	Begun        bool         // a wave of the branch has moved accounts
	Digits       string       // its key in the index
	Total        money.Amount // of an invoice
}

// Through returns the numbers that a payer may mean whose money comes through an agent or a bank account of a branch.
// If it belongs to no branch, those are the numbers of all branches whose accounts have begun to move.
func Through(branch string, numbers []Number) []Number {
	return slices.DeleteFunc(slices.Clone(numbers), func(n Number) bool {
		if branch != "" {
			return n.Branch != branch
		}
		return n.Account == "" && !n.Begun
	})
}

// Index holds numbers by their Digits.
type Index map[string][]Number

// Load reads the old numbers with these keys. They include the contract numbers of accounts that have not moved, so
// that a payment for such an account reaches no other with the same number.
func Load(ctx context.Context, tx store.Tx, keys []string) (Index, error) {
	index := Index{}
	if len(keys) == 0 {
		return index, nil
	}
	rows, err := db.Rows[Number](ctx, tx, "find old numbers", `SELECT number, kind, account, digits, total, branch, begun
		FROM published.branch_numbers WHERE digits = ANY($1::TEXT[]) ORDER BY account, number, branch`, keys)
	for _, n := range rows {
		index[n.Digits] = append(index[n.Digits], n)
	}
	return index, err
}

// Contracts returns the loaded contract numbers that are written exactly as a text.
func (x Index) Contracts(text string) []Number {
	other := func(n Number) bool { return n.Kind != Contract || n.Number != text }
	return slices.DeleteFunc(slices.Clone(x[Digits(text)]), other)
}

var (
	digitGroup = regexp.MustCompile(`\d+`)
	// numberWord is a word from its first digit to its last. Digits that a separator joins are never taken apart.
	numberWord = regexp.MustCompile(`\d(?:(?:[-/\\._]?[\pL\d])*[-/\\._]?\d)?`)
)

// Digits is the key of a number, as the columns digits have it.
func Digits(number string) string {
	return cmp.Or(strings.Join(digitGroup.FindAllString(number, -1), " "), number)
}

// parts returns the folded letters before a number's first digit, the letters after its last, and what is between.
func parts(number string) (prefix, core, suffix string) {
	const digits = "0123456789"
	code := normal.Code(number)
	first, last := strings.IndexAny(code, digits), strings.LastIndexAny(code, digits)
	if first < 0 {
		return "", code, ""
	}
	return code[:first], code[first : last+1], code[last+1:]
}

// Find returns the old numbers of moved accounts that a search text means. A number with several groups of digits is
// also found with or without leading letters, such as FV.
func Find(ctx context.Context, tx store.Tx, text string) (found []Number, _ error) {
	if text == "" {
		return nil, nil
	}
	keys := []string{Digits(text), Digits(strings.ToLower(text)), Digits(strings.ToUpper(text))}
	slices.Sort(keys)
	index, err := Load(ctx, tx, keys)
	typedPrefix, typedCore, typedSuffix := parts(text)
	for _, key := range slices.Compact(keys) {
		for _, n := range index[key] {
			prefix, core, suffix := parts(n.Number)
			leftOut := strings.Contains(key, " ") && (prefix == "" || typedPrefix == "")
			if n.Account != "" && core == typedCore && suffix == typedSuffix && (prefix == typedPrefix || leftOut) {
				found = append(found, n)
			}
		}
	}
	return found, err
}

// spans lists where a text may have a number: in one word, or in a few if spaces have replaced its separators. They are
// in the text's order, and the longest of those that begin together is the first.
func spans(text string) (out [][2]int) {
	const mostWords, mostInNumber = 40, 4
	words := numberWord.FindAllStringIndex(text, mostWords)
	for i, first := range words {
		for _, last := range slices.Backward(words[i:min(i+mostInNumber, len(words))]) {
			if !strings.ContainsAny(text[first[0]:last[1]], ",;") {
				out = append(out, [2]int{first[0], last[1]})
			}
		}
	}
	return out
}

// Keys lists the keys of all numbers that a transfer's text may quote.
func Keys(text string) []string {
	return db.Column(spans(text), func(at [2]int) string { return Digits(text[at[0]:at[1]]) })
}

// Quote is a place in a text that names an old number.
type Quote struct {
	Numbers []Number // all that it may mean
	Typed   string   // from its first digit to its last
	Before  string   // the text up to there
	Partial bool     // the text lacks the letters around the digits
}

// Quotes finds the old numbers in a text whose Keys were loaded, and which has come Through a branch. A number inside
// a longer one is not quoted.
func (x Index) Quotes(text, branch string) (out []Quote) {
	end := 0
	for _, at := range spans(text) {
		if at[0] < end {
			continue
		}
		q := Quote{Before: text[:at[0]], Typed: text[at[0]:at[1]]}
		var partial []Number
		for _, n := range Through(branch, x[Digits(q.Typed)]) {
			switch prefix, core, suffix := parts(n.Number); {
			case core != normal.Code(q.Typed):
			case strings.HasSuffix(normal.Code(q.Before), prefix) && strings.HasPrefix(normal.Code(text[at[1]:]), suffix):
				q.Numbers = append(q.Numbers, n)
			default:
				partial = append(partial, n)
			}
		}
		if q.Numbers == nil {
			q.Numbers, q.Partial = partial, true
		}
		if q.Numbers != nil {
			out = append(out, q)
			end = at[1]
		}
	}
	return out
}
