package branches

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/database/db"
)

// The lists that runs make.
const (
	planList      = "plans"
	duplicateList = "duplicates"
	collisionList = "collisions"
	findingList   = "findings"
	accountList   = "accounts"
	billList      = "bills"
	problemList   = "problems"

	differenceList = "differences"
)

const linesAtOnce = 1000

// line is an item of a run's list. Its value is sealed, and the rest is what it is found by.
type line struct {
	list, class, topic, key string
	subjects                string // whom it has personal data of: see subject
	value                   any
}

// subject names a customer or an account in line.subjects. kind is account or customer for ids of the old system, and
// stored for a customer in Meridian.
func subject(kind string, ids ...string) string {
	var text []byte
	for _, id := range ids {
		text = fmt.Appendf(text, "%s%q", kind, id)
	}
	return string(text)
}

func (p Problem) line() line { return line{list: problemList, class: p.Severity, value: p} }

func (a AccountLine) line() line {
	return line{list: accountList, class: a.Class, topic: a.Cause, key: a.Key, value: a}
}

// list is the stored name of one of a run's lists. A nil run has empty lists.
func (r *Run) list(name string) string {
	if r == nil {
		return ""
	}
	return fmt.Sprintf("%s/%s/%d/%s", r.Branch, r.Kind, r.Number, name)
}

func (r *Run) personalLists() []string {
	return []string{r.list(duplicateList), r.list(collisionList), r.list(findingList), r.list(differenceList)}
}

func (r *Run) lists() []string {
	return append(r.personalLists(), r.list(planList), r.list(accountList), r.list(billList), r.list(problemList))
}

func (s *service) insertLines(ctx context.Context, tx store.Tx, r *Run, all []line) (err error) {
	for lines := range slices.Chunk(all, 2*linesAtOnce) {
		lists, numbers, sealed := make([]string, len(lines)), make([]int64, len(lines)), make([][]byte, len(lines))
		for i, l := range lines {
			r.nextLine++
			lists[i], numbers[i] = r.list(l.list), r.nextLine
			if sealed[i], err = s.DataKey.Seal(sealPurpose, lists[i], []byte(jsonText(l.value))); err != nil {
				return err
			}
		}
		if _, err := db.Exec(ctx, tx, "store lines", `INSERT INTO branch_lines (run, n, sealed, class, topic, key, subjects)
			SELECT run, n, sealed, class, topic, key, subjects FROM unnest($1::TEXT[], $2::INT8[], $3::BYTEA[], $4::TEXT[], $5::TEXT[], $6::TEXT[], $7::TEXT[])
				AS t (run, n, sealed, class, topic, key, subjects)`, lists, numbers, sealed,
			db.Column(lines, func(l line) string { return l.class }), db.Column(lines, func(l line) string { return l.topic }),
			db.Column(lines, func(l line) string { return l.key }), db.Column(lines, func(l line) string { return l.subjects })); err != nil {
			return err
		}
	}
	return nil
}

// deleteLines deletes some lines of the lists, and reports whether there may be more.
func deleteLines(ctx context.Context, tx store.Tx, lists []string) (more bool, err error) {
	const most = 4000
	n, err := db.Exec(ctx, tx, "delete lines", `DELETE FROM branch_lines WHERE (run, n) IN (
		SELECT run, n FROM branch_lines WHERE run = ANY($1::TEXT[]) ORDER BY run, n LIMIT $2)`, lists, most)
	return n == most, err
}

// readLines reads a page of a list. An empty class or topic is any.
func readLines[T any](
	ctx context.Context, s *service, tx store.Tx, list, class, topic string, page api.Page,
) (api.List[T], error) {
	return findLines[T](ctx, s, tx, line{list: list, class: class, topic: topic}, page)
}

// findLines reads a page of the lines that have the list, class, topic and key of a pattern, where it has them.
func findLines[T any](ctx context.Context, s *service, tx store.Tx, like line, page api.Page) (out api.List[T], _ error) {
	type row struct {
		N      int64
		Sealed []byte
	}
	where := db.Where{Args: []any{page.Limit + 1}}
	where.And(`run = ?`, like.list)
	where.Filter(`class = ?`, like.class)
	where.Filter(`topic = ?`, like.topic)
	where.Filter(`key = ?`, like.key)
	var after int64
	if err := db.ParseCursor(page.After, &after); err != nil {
		return out, err
	}
	where.And(`n > ?`, after)
	rows, err := db.Rows[row](ctx, tx, "read lines",
		`SELECT n, sealed FROM branch_lines WHERE `+where.SQL()+` ORDER BY n LIMIT $1`, where.Args...)
	if err != nil {
		return out, err
	}
	found := api.ListOf(rows, page.Limit, func(r row) string { return db.Cursor(r.N) })
	out = api.List[T]{Items: make([]T, len(found.Items)), Next: found.Next}
	for i, r := range found.Items {
		text, err := s.DataKey.Open(sealPurpose, like.list, r.Sealed)
		if err == nil {
			err = json.Unmarshal(text, &out.Items[i])
		}
		if err != nil {
			return out, err
		}
	}
	return out, nil
}

// allLines reads a whole list.
func allLines[T any](ctx context.Context, s *service, tx store.Tx, list, class string) (out []T, err error) {
	for page := (api.Page{Limit: 5 * linesAtOnce}); ; {
		found, err := readLines[T](ctx, s, tx, list, class, "", page)
		if out, page.After = append(out, found.Items...), found.Next; err != nil || found.Next == "" {
			return out, err
		}
	}
}

type pageRequest struct {
	Ref
	api.Page
}

type accountsRequest struct {
	RunRef
	api.Page
	Class string `doc:"Such as blocked or unexplained." json:"-" query:"class"`
	Cause string `doc:"Of a parallel run's difference." json:"-" query:"cause"`
	Key   string `doc:"Of a parallel run's difference." json:"-" query:"key"`
}

func (s *service) listAccounts(ctx context.Context, c *call, in accountsRequest) (out api.List[AccountLine], err error) {
	r, err := c.branch.run(in.Kind, in.Number)
	if err != nil {
		return out, err
	}
	like := line{list: r.list(accountList), class: in.Class, topic: in.Cause, key: in.Key}
	if out, err = findLines[AccountLine](ctx, s, c.tx, like, in.Page); err != nil || r.Kind != KindParallel {
		return out, err
	}
	return out, addReplayWaivers(ctx, c.tx, in.Branch, out.Items)
}

type problemsRequest struct {
	RunRef
	api.Page
	Severity string `enum:"error,warning" json:"-" query:"severity"`
}

func (s *service) listProblems(ctx context.Context, c *call, in problemsRequest) (out api.List[Problem], err error) {
	r, err := c.branch.run(in.Kind, in.Number)
	if err != nil {
		return out, err
	}
	return readLines[Problem](ctx, s, c.tx, r.list(problemList), in.Severity, "", in.Page)
}
