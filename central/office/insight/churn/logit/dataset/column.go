package dataset

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/text/unicode/norm"

	"meridian/central/office/insight/churn/logit"
	"meridian/internal/format/tabular"
)

var (
	idName       = regexp.MustCompile(`(?i:(^|[^a-z])id$|^(phone|row|account)[ _]?(number|no)?$|^(msisdn|index|unnamed: 0)$)|[a-z]I[Dd]$`)
	customerName = regexp.MustCompile(`(?i)^(customer|cust|client|user|subscriber|account)[ _]?id$|^msisdn$`)
)

// column holds each cell both as a number and as a category, until all rows are read.
type column struct {
	logit.Column
	seen            map[string]value
	filled, numeric int
	unit            string         // of the first number that has one
	firstText       *tabular.Error // the first cell that is not a number
	ambiguous       error
}

type value struct {
	text   string
	number float64
}

func (c *column) read(row *tabular.Row) {
	v := value{number: math.NaN()}
	if text := strings.TrimSuffix(strings.ToLower(norm.NFKC.String(row.Text(c.Name))), "."); !blank(text) {
		var known bool
		if v, known = c.seen[text]; !known {
			v = value{strings.Clone(text), c.parse(row)}
			c.seen[v.text] = v
		}
		if c.filled++; !math.IsNaN(v.number) {
			c.numeric++
		}
	}
	c.Categories, c.Numbers = append(c.Categories, v.text), append(c.Numbers, v.number)
}

func (c *column) parse(row *tabular.Row) float64 {
	const largest = 1e100
	digits, unit, err := row.Quantity(c.Name)
	if e, ok := errors.AsType[*tabular.Error](err); ok && c.ambiguous == nil && strings.Contains(e.What+e.Remedy, "--decimal") {
		c.ambiguous = err
	}
	if c.unit == "" {
		c.unit = unit
	}
	if x, err := strconv.ParseFloat(digits, 64); err == nil && math.Abs(x) < largest && (unit == "" || unit == c.unit) {
		return x
	}
	if c.firstText == nil {
		c.firstText = row.Problem(c.Name, "is not a number", "")
	}
	return math.NaN()
}

// counts reports whether the column numbers the rows: whole numbers that never repeat, and are in order or dense.
// In a file that is sorted by outcome, such a column would give the label away.
func (c *column) counts() bool {
	const fewest = 50
	n := len(c.Numbers)
	return n >= fewest && len(c.seen) == n && !slices.ContainsFunc(c.Numbers, func(x float64) bool { return x != math.Trunc(x) }) &&
		(slices.IsSorted(c.Numbers) || slices.Max(c.Numbers)-slices.Min(c.Numbers) < 2*float64(n))
}

// add makes a column an input, or says why it is none.
func (s *Set) add(c *column) error {
	numeric, mostlyUnique := c.numeric*10 >= c.filled*9, len(c.seen)*2 > len(s.Labels)
	customer := customerName.MatchString(c.Name)
	switch {
	case c.filled == 0 || len(c.seen) == 1 && c.filled == len(s.Labels):
		s.Skipped = append(s.Skipped, Skipped{c.Name, "constant"})
	case customer || mostlyUnique && idName.MatchString(c.Name) || c.counts():
		s.Skipped = append(s.Skipped, Skipped{c.Name, "identifier"})
		if customer && s.Groups == nil {
			s.Groups = c.Categories
		}
	case c.ambiguous != nil:
		return c.ambiguous
	case numeric && !idName.MatchString(c.Name):
		s.Columns = append(s.Columns, logit.Column{Name: c.Name, Numbers: c.Numbers})
		if c.firstText != nil {
			c.firstText.Remedy = fmt.Sprintf("such cells (%d) count as blank", c.filled-c.numeric)
			s.Warnings = append(s.Warnings, c.firstText)
		}
	case mostlyUnique:
		s.Skipped = append(s.Skipped, Skipped{c.Name, "text that seldom repeats"})
	default:
		s.Columns = append(s.Columns, logit.Column{Name: c.Name, Categories: c.Categories})
	}
	return nil
}
