package reports

import (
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

// addBelowList replaces the fact of the differences, if the plan has it, with their sums.
func (s *Service) addBelowList(ctx context.Context, tx store.Tx, p *plan, known parameters) error {
	at := slices.IndexFunc(p.facts, func(f fact) bool { return strings.Contains(f.from, "@"+differencesName) })
	if at < 0 {
		return nil
	}
	const wait = `SET LOCAL idle_in_transaction_session_timeout = '2h'`
	if _, err := db.Exec(ctx, tx, "let the report wait for the timelines", wait); err != nil {
		return err
	}
	part := *p
	part.keys = slices.Compact(slices.Sorted(slices.Values(slices.AppendSeq(slices.Clone(p.keys), maps.Keys(p.filters)))))
	bars := db.Column(listprice.Bars(), func(bar listprice.Bar) string { return string(bar) })
	statement := `SELECT ` + textArray(part.keys) + ` AS keys, ARRAY[` + list(each(bars, `%s::INT8`)) + `] AS amounts
		FROM (` + part.selectFact(p.facts[at], bars) + `) AS f`

	sums := map[string]differenceSum{}
	latest := monthOf(s.today()).AddDate(0, 1, -1) // as in addTurns
	query := listprice.Query{
		First: p.period.first, Last: earlier(p.period.last(), latest),
		Regions: p.filters["region"], Customers: p.filters["customer"],
	}
	err := listprice.Read(ctx, s.env, query, func(rows []listprice.Row) error {
		known[differencesName] = parameter{"JSONB", jsonOf(rows)}
		sql, args := known.bind(statement)
		found, err := db.Rows[differenceSum](ctx, tx, "sum differences from the list price", sql, args...)
		if err != nil {
			return err
		}
		return mergeDifferences(sums, found)
	})
	known[differencesName] = parameter{"JSONB", jsonOf(slices.AppendSeq([]differenceSum{}, maps.Values(sums)))}
	p.facts = slices.Clone(p.facts)
	p.facts[at] = summedDifferences(part.keys, bars)
	return err
}

func mergeDifferences(sums map[string]differenceSum, more []differenceSum) error {
	for _, x := range more {
		key := strings.Join(x.Keys, "\x1f")
		for i, amount := range sums[key].Amounts {
			x.Amounts[i] += amount
		}
		sums[key] = x
	}
	if len(sums) > maxDifferences {
		return fault.Bad("by", "", fmt.Sprintf("over %d rows differ from the list price", maxDifferences),
			"choose one region, or group by less")
	}
	return nil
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
