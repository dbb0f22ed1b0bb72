package reports

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/insight/reports/listprice"
)

// The differences from the list price are found in Go, a few for each fee. The database sums each part of them by the
// report's own dimensions, so only those sums are held.
const (
	differencesName = "below_list"
	maxDifferences  = 200_000 // sums
)

// differenceSum has a value for each dimension in use, and an amount for each bar.
type differenceSum struct {
	Keys    []string `json:"keys"`
	Amounts []int64  `json:"amounts"`
}

// differenceSums adds up rows of package listprice by some dimensions.
type differenceSums struct {
	statement string
	known     parameters
	sums      map[string]differenceSum
}

func barNames() []string {
	return db.Column(listprice.Bars(), func(bar listprice.Bar) string { return string(bar) })
}

func newDifferenceSums(p *plan, f fact, bars []string, known parameters) *differenceSums {
	return &differenceSums{known: maps.Clone(known), sums: map[string]differenceSum{},
		statement: `SELECT ` + textArray(p.keys) + ` AS keys, ARRAY[` + list(each(bars, `%s::INT8`)) + `] AS amounts
			FROM (` + p.selectFact(f, bars) + `) AS f`}
}

func (d *differenceSums) add(ctx context.Context, tx store.Tx, rows []listprice.Row) error {
	d.known[differencesName] = parameter{"JSONB", jsonOf(rows)}
	sql, args := d.known.bind(d.statement)
	found, err := db.Rows[differenceSum](ctx, tx, "sum differences from the list price", sql, args...)
	d.merge(found)
	return err
}

func (d *differenceSums) merge(more []differenceSum) {
	for _, x := range more {
		key := strings.Join(x.Keys, "\x1f")
		for i, amount := range d.sums[key].Amounts {
			x.Amounts[i] += amount
		}
		d.sums[key] = x
	}
}

// checkSize refuses a report that would hold too many sums.
func (d *differenceSums) checkSize() error {
	if len(d.sums) > maxDifferences {
		return fault.Bad("by", "", fmt.Sprintf("over %d rows differ from the list price", maxDifferences),
			"choose one region, or group by less")
	}
	return nil
}

// awaitTimelines lets a transaction be idle while others read the timelines.
func awaitTimelines(ctx context.Context, tx store.Tx) error {
	_, err := db.Exec(ctx, tx, "wait for the timelines", `SET LOCAL idle_in_transaction_session_timeout = '2h'`)
	return err
}

// addBelowList replaces the fact of the differences, if the plan has it, with the stored ones and the sums of the rest.
func (s *Service) addBelowList(ctx context.Context, tx store.Tx, p *plan, known parameters) error {
	at := slices.IndexFunc(p.facts, func(f fact) bool { return strings.Contains(f.from, "@"+differencesName) })
	if at < 0 {
		return nil
	}
	if err := awaitTimelines(ctx, tx); err != nil {
		return err
	}
	part := *p
	part.keys = slices.Compact(slices.Sorted(slices.Values(slices.AppendSeq(slices.Clone(p.keys), maps.Keys(p.filters)))))
	sums := newDifferenceSums(&part, p.facts[at], barNames(), known)
	latest := monthOf(s.today()).AddDate(0, 1, -1) // as in addTurns
	query := listprice.Query{
		First: p.period.first, Last: earlier(p.period.last(), latest),
		Regions: p.filters["region"], Customers: p.filters["customer"],
	}
	read := func(accounts []string) error {
		query.Accounts = accounts
		return listprice.Read(ctx, s.env, query, func(rows []listprice.Row) error {
			return cmp.Or(sums.add(ctx, tx, rows), sums.checkSize())
		})
	}
	p.facts = slices.Clone(p.facts)
	p.facts[at] = summedDifferences(part.keys, barNames())
	var err error
	switch {
	case p.changed == nil:
		err = read(nil)
	case p.period.wholeMonths() && !p.byGiver():
		p.facts = append(p.facts, storedDifferences())
		err = eachUnsummed(ctx, tx, p.changed, nil, read)
	default: // the stored rows have neither days nor names, but they say whose fees differ
		err = eachUnsummed(ctx, tx, p.changed, s.months(p.period), read)
	}
	known[differencesName] = parameter{"JSONB", jsonOf(slices.AppendSeq([]differenceSum{}, maps.Values(sums.sums)))}
	return err
}

func summedDifferences(keys, bars []string) fact {
	f := fact{where: `TRUE`, columns: columns{}}
	f.from = `jsonb_to_recordset(@` + differencesName + `) AS x (keys JSONB, amounts JSONB)`
	for i, key := range keys {
		f.columns[key] = fmt.Sprintf(`x.keys ->> %d`, i)
	}
	for i, bar := range bars {
		f.columns[bar] = fmt.Sprintf(`(x.amounts ->> %d)::INT8`, i)
	}
	return f
}
