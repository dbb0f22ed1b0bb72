package reports

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"meridian/central/office/billing/invoices/bookregion"
	"meridian/internal/pure/invariant"
)

var (
	parameterName = regexp.MustCompile(`@\w+`)
	identifier    = regexp.MustCompile(`\w+`)
)

// parameter is a value and its SQL type. Whatever a user typed reaches the database only as one.
type parameter struct {
	sqlType string
	value   any
}

type parameters map[string]parameter

// bind numbers the parameters that a statement names as @name.
func (known parameters) bind(sql string) (bound string, args []any) {
	numbers := map[string]int{}
	bound = parameterName.ReplaceAllStringFunc(sql, func(name string) string {
		p, ok := known[name[1:]]
		invariant.Check(ok, "a report names the unknown parameter %s", name)
		if numbers[name] == 0 {
			args = append(args, p.value)
			numbers[name] = len(args)
		}
		return fmt.Sprintf("$%d::%s", numbers[name], p.sqlType)
	})
	return bound, args
}

// statement selects the plan's rows, one more than its limit, and then its totals. It reads the facts once.
// With onlyListed, it keeps to the rows whose keys are in @listed.
func (p *plan) statement(onlyListed bool) string {
	numbers := p.numbers()
	var facts []string
	for _, f := range p.facts {
		facts = append(facts, p.selectFact(f, numbers))
	}
	name, descending := strings.CutPrefix(p.sort, "-")
	order := []string{name}
	if !slices.Contains(p.keys, name) {
		order = []string{"m_" + name + " IS NULL", "m_" + name}
	}
	if descending {
		order[len(order)-1] += " DESC"
	}
	if p.hasMoney() && name != "currency" {
		order = append([]string{"currency"}, order...)
	}
	order = append(order, p.keys...)
	where, anyValue := "TRUE", strings.Join(each(measureNames(p.measures), `m_%s <> 0`), ` OR `)
	if onlyListed {
		where = `array_to_string(` + textArray(p.keys) + `, chr(31)) = ANY(@listed)`
	} else if p.nonzero != "" {
		where = "m_" + p.nonzero + " <> 0"
	} else if p.name == arpuName || p.name == listPriceName { // a deferral that stays as it is makes no row
		where = anyValue
	} else if slices.Contains(p.keys, "offering") { // movedToPlan can leave nothing in the row without a plan
		where = `offering <> '' OR ` + anyValue
	}
	values := textArray(each(measureNames(p.measures), `coalesce(m_%s::TEXT, '')`))
	return `WITH facts AS (` + strings.Join(facts, ` UNION ALL `) + `)
		SELECT FALSE AS total, row_number() OVER (ORDER BY ` + list(order) + `) AS n, ` + textArray(p.keys) + ` AS keys, ` + values + ` AS measures
		FROM (SELECT ` + list(slices.Concat(p.keys, each(measureNames(p.measures), `m_%s`))) + `
			FROM (` + p.aggregate(p.keys, numbers) + `) AS r WHERE ` + where + ` ORDER BY ` + list(order) +
		fmt.Sprintf(` LIMIT %d OFFSET %d`, p.limit+1, p.offset) + `) AS page
		UNION ALL SELECT TRUE, 0::INT8, ` + textArray(p.apart()) + `, ` + values + ` FROM (` + p.aggregate(p.apart(), numbers) + `) AS t ORDER BY 1, 2`
}

// numbers lists the facts' columns that the measures use.
func (p *plan) numbers() []string {
	words, used := []string{"delta"}, map[string]bool{}
	for _, m := range p.measures {
		words = append(words, identifier.FindAllString(m.sql, -1)...)
	}
	for _, f := range p.facts {
		for _, word := range words {
			if f.columns[word] != "" {
				used[word] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(used))
}

// grain adds the definition's per to keys.
func (p *plan) grain(keys []string) []string {
	if p.per == "" || slices.Contains(keys, p.per) {
		return keys
	}
	return append(slices.Clone(keys), p.per)
}

// weighs reports whether the facts have a weight. A row without a customer then stands for so many customers, each with
// just this row, and a million customers become a few rows before they are grouped.
func (p *plan) weighs() bool { return p.byService && !p.needsCustomers() }

// selectFact filters one fact and sums it. It joins only what the dimensions in use need.
func (p *plan) selectFact(f fact, numbers []string) string {
	var selected, groups []string
	joins, where, keys := map[string]bool{}, `TRUE`, p.grain(p.keys)
	switch {
	case !p.weighs() || f.columns["weight"] != "" || p.users != "":
	case f.services:
		f, joins[withSharer] = f.with(columns{"customer": sharer}), true
	default:
		f = f.with(columns{"customer": `''`})
	}
	if f.services && p.uses("month") && f.columns["month"] == "" {
		f = f.byMonth()
	}
	for i, key := range keys {
		sql, join := f.dimension(key)
		selected, groups, joins[join] = append(selected, sql+` AS `+key), append(groups, strconv.Itoa(i+1)), true
	}
	// Rows per customer or instant are many and small. 64 bits are faster for them, and only daily rows shrink by summing.
	sum, sqlType, grouping := `sum`, `DECIMAL`, groupBy(groups)
	if p.per != "" && (f.services || !p.weighs()) {
		if sqlType = `INT8`; !strings.HasPrefix(f.where, inDays) {
			sum, grouping = ``, ``
		}
	}
	for _, name := range numbers {
		value := `0`
		if sql := f.columns[name]; sql != "" {
			value = sum + `(` + sql + `)`
		}
		selected = append(selected, value+`::`+sqlType+` AS `+name)
	}
	for _, key := range slices.Sorted(maps.Keys(p.filters)) {
		sql, join := f.dimension(key)
		where, joins[join] = where+` AND `+sql+` = ANY(@filter_`+key+`)`, true
	}
	from := ` FROM ` + f.from + strings.Join(slices.Sorted(maps.Keys(joins)), "")
	switch {
	case !p.weighs():
		return `SELECT ` + list(selected) + from + ` WHERE ` + f.where + ` AND ` + where + grouping
	case f.services: // in the WHERE, the fact's condition makes the planner expect a few rows, and join them one by one
		const weight = `sum(f.weight) FILTER (WHERE f.counts)`
		return `SELECT ` + list(slices.Concat(keys, each(numbers, `%[1]s::DECIMAL AS %[1]s`))) + `, (` + weight + `)::DECIMAL AS weight
			FROM (SELECT ` + list(selected) + `, ` + f.where + ` AS counts, ` + cmp.Or(f.columns["weight"], `1`) +
			` AS weight` + from + ` WHERE ` + where + `) AS f` +
			groupBy(each(slices.Concat(keys, numbers), `f.%s`)) + ` HAVING ` + weight + ` > 0`
	}
	return `SELECT ` + list(selected) + `, 1::DECIMAL AS weight` + from + ` WHERE ` + f.where + ` AND ` + where + grouping
}

const withCash = ` LEFT JOIN buckets AS k ON k.id = x.account || '/cash'`

// accountRegion is the region of x.account. The joined cash bucket has it while the account has a service, which spares
// most rows a subquery.
func accountRegion(cash string) string {
	return `coalesce(nullif(` + cash + `.home, ''), ` + bookregion.Of(`x.account`) + `)`
}

// dimension returns a dimension's expression, and the join that it needs.
func (f fact) dimension(name string) (sql, join string) {
	switch own := f.columns[name]; {
	case name == "instant":
		return own, ""
	case own != "":
		return `(` + own + `)::TEXT`, ""
	case isLabel(name):
		return f.label(name)
	case name == "month":
		return `substr((` + f.columns["day"] + `)::TEXT, 1, 7)`, ""
	case name == "source":
		return `'` + ownSource + `'::TEXT`, ""
	case name == "customer" || name == "currency":
		return `coalesce(a.` + name + `, '')`, ` LEFT JOIN published.accounts AS a ON a.id = x.account`
	case name == "branch":
		return `coalesce(b.branch, '')`, ` LEFT JOIN branch_accounts AS b ON b.account = x.account`
	case name == "region" && f.imported:
		return `coalesce(nullif(` + accountRegion(`k`) + `, ''), x.region)`, withCash
	case name == "region":
		return accountRegion(`k`), withCash
	}
	return `''::TEXT`, ""
}

// aggregate computes the measures for each value of keys.
func (p *plan) aggregate(keys, numbers []string) string {
	from, opening := `facts`, sumOpening
	switch {
	case p.weighs():
		opening = `sum(weight * (`
		from = `(SELECT ` + list(slices.Concat(keys, numbers)) + `, weight FROM facts WHERE customer = ''
			UNION ALL SELECT ` + list(slices.Concat(keys, each(numbers, `sum(%s * weight)`))) + `, 1::DECIMAL
			FROM facts WHERE customer <> ''` + groupBy(p.grain(keys)) + `) AS g`
	case p.per == "customer":
		from = `(SELECT ` + list(slices.Concat(p.grain(keys), each(numbers, `sum(%[1]s)::INT8 AS %[1]s`))) + ` FROM facts` + groupBy(p.grain(keys)) + `) AS g`
	case p.per == "instant": // the window's frame includes all rows of the same instant
		from = `(SELECT ` + list(slices.Concat(keys, numbers)) + `,
			sum(delta::INT4) OVER (PARTITION BY ` + list(keys) + ` ORDER BY instant) AS level FROM facts) AS g`
	}
	selected := slices.Clone(keys)
	for _, m := range p.measures {
		selected = append(selected, strings.ReplaceAll(m.sql, sumOpening, opening)+` AS m_`+m.name)
	}
	return `SELECT ` + list(selected) + ` FROM ` + from + groupBy(keys)
}

// groupBy gives no row for no input, also without keys.
func groupBy(keys []string) string {
	if len(keys) == 0 {
		return ` HAVING count(*) > 0`
	}
	return ` GROUP BY ` + list(keys)
}

func list(parts []string) string      { return strings.Join(parts, ", ") }
func textArray(parts []string) string { return `ARRAY[` + list(parts) + `]::TEXT[]` }

func each(names []string, format string) (out []string) {
	for _, name := range names {
		out = append(out, fmt.Sprintf(format, name))
	}
	return out
}
