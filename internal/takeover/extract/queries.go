package extract

import (
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"meridian/internal/pure/money"
	"meridian/internal/takeover/pack"
)

// queriesSystem is the System of a package that the operator's own queries have made.
const queriesSystem = "queries"

// queryReader runs a file of queries. A value that cannot be read stops it, since the operator can correct the query.
type queryReader struct {
	*extraction
	branch      pack.Branch
	sessionZone *time.Location
}

func readQueries(x *extraction) {
	r := &queryReader{extraction: x}
	r.expandQueries()
	r.setZone()
	r.prepareMySQL()
	runQuery(r, func(b pack.Branch) { r.branch = b })
	x.begin(r.branch)
	copyQuery[pack.Customer](r)
	runQuery(r, x.addAccount)
	copyQuery[pack.Plan](r)
	copyQuery[pack.Subscription](r)
	copyQuery[pack.PastState](r)
	copyQuery[pack.Access](r)
	copyQuery[pack.NAS](r)
	copyQuery[pack.Invoice](r)
	runQuery(r, r.namedPayment)
	runQuery(r, x.charge)
	runQuery(r, func(s pack.Session) {
		if s.Stop.IsZero() || !s.Stop.Before(x.from) {
			write(x, s)
		}
	})
	copyQuery[pack.Ticket](r)
	copyQuery[pack.Equipment](r)
	copyQuery[pack.BankAccount](r)
	runQuery(r, x.problem)
	x.explainUnclear()
	for _, text := range x.unread {
		x.changed(pack.Origin{}, "", "%s", text)
		x.note("Left out: %s.", text)
	}
	for name, t := range x.db.tables {
		if x.queriesName(name) {
			x.noteEngine(t)
		}
	}
}

// namedPayment classifies a method that the query gives by the old system's name for it.
func (r *queryReader) namedPayment(p pack.Payment) {
	if p.Method != "" && !slices.Contains(pack.Choices("method"), strings.ToLower(p.Method)) {
		r.classify(&p, p.Method, "")
	}
	r.payment(p)
}

// queriesName reports whether any query has a word, which is in lower case.
func (x *extraction) queriesName(word string) bool {
	if x.words == nil {
		x.words = x.allWords()
	}
	return x.words[word]
}

// setZone makes SQL's date functions work in the branch's zone. MySQL knows zones only if they were loaded into it.
func (r *queryReader) setZone() {
	statement := "SET LOCAL TIME ZONE '" + r.Zone + "'" // prepare has found it among the known zones
	if r.db.mysql {
		statement = "SET time_zone = '" + r.Zone + "'"
	}
	r.sessionZone = r.zone
	switch err := r.db.scan(statement, 0, nil); {
	case err == nil, r.Zone == "UTC":
	case !r.db.mysql:
		r.fail(fmt.Errorf("set the time zone: %w", err))
	case r.queriesName("from_unixtime"):
		r.fail(fmt.Errorf("the server does not know the zone %s, so FROM_UNIXTIME would shift times: select the seconds as they are", r.Zone))
	default:
		r.sessionZone = time.UTC
		r.note("The server does not know the zone %s, so NOW(), UNIX_TIMESTAMP() and functions of TIMESTAMP columns worked in UTC.", r.Zone)
	}
}

func copyQuery[T pack.Row](r *queryReader) {
	runQuery(r, func(row T) { write(r.extraction, row) })
}

func runQuery[T pack.Row](r *queryReader, visit func(T)) {
	table := strings.TrimSuffix(pack.FileOf[T](), ".csv")
	q, has := r.queries[table]
	if !has || r.err != nil {
		return
	}
	err := scanQuery(r, table, q.sql, visit)
	if err == nil {
		err = r.db.checkWarnings()
	}
	if err != nil {
		r.fail(fmt.Errorf("the query for %s in line %d: %w", table, q.line, err))
	}
}

func scanQuery[T pack.Row](r *queryReader, table, statement string, visit func(T)) error {
	rows, err := r.db.query(statement)
	if err != nil {
		return err
	}
	defer func() { _ = rows.Close() }() // Err has its error
	types, err := rows.ColumnTypes()
	if err != nil {
		return err
	}
	names := make([]string, len(types))
	for i, t := range types {
		names[i] = strings.ToLower(t.Name())
	}
	var row, zero T
	fields, err := pack.Bind(&row, names)
	if err != nil {
		return err
	}
	if err := r.checkColumns(table, names); err != nil {
		return err
	}
	var bad error
	nulls := make([]int, len(names))
	defer r.noteNullAmounts(table, names, nulls)
	number, id := 0, slices.Index(names, "id")
	err = scanRows(rows, len(names), func(cells []sql.NullString) bool {
		number++
		place := func() pack.Origin {
			if id < 0 {
				return pack.Origin{Source: fmt.Sprintf("row %d of %s", number, table)}
			}
			return pack.Origin{Source: fmt.Sprintf("row %d of %s (id %.40q)", number, table, cells[id].String)}
		}
		row = zero
		for i, cell := range cells {
			if _, isAmount := fields[i].(*money.Amount); isAmount && !cell.Valid {
				nulls[i]++
			}
			c := resultCell{column: names[i], kind: types[i].DatabaseTypeName(), text: cell.String, place: place}
			if err := r.fill(fields[i], c); err != nil {
				bad = fmt.Errorf("%s: %s: %.40q %w: convert it in the query", place().Source, c.column, c.text, err)
				return false
			}
		}
		visit(row)
		return r.err == nil
	})
	return errors.Join(bad, err)
}

// noteNullAmounts reports the columns in which a NULL does not mean "none". A sum is NULL if one of its terms is.
func (r *queryReader) noteNullAmounts(table string, names []string, nulls []int) {
	for i, name := range names {
		if nulls[i] > 0 && slices.Contains([]string{"balance", "price", "amount", "total", "open"}, name) {
			r.note("Rows of %s with NULL as %s, which was read as 0.00: %d. Put COALESCE around each term of a sum.",
				table, name, nulls[i])
		}
	}
}

// checkColumns refuses a result that would lose money, or that the command's flags would overrule.
func (r *queryReader) checkColumns(table string, names []string) error {
	settings := []string{"no_money", "logins_ignore_case", "whole_replies"}
	for _, name := range names {
		if table == "branch" && !slices.Contains(settings, name) {
			return fmt.Errorf("the column %q cannot come from a query: select only %s", name, strings.Join(settings, ", "))
		}
	}
	needed := map[string]string{"accounts": "balance", "plans": "price"}[table]
	if needed != "" && !r.branch.NoMoney && !slices.Contains(names, needed) {
		return fmt.Errorf("the column %q is missing: add it, or select no_money in the query for branch", needed)
	}
	return nil
}
