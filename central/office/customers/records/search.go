package records

import (
	"context"
	"slices"
	"strings"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/normal"
)

// Limits of one search. They keep its cost independent of the number of customers.
const (
	maxFound     = 1000   // customers that all its pages return
	maxExamined  = 10_000 // index rows that it reads
	maxLeadWords = 4096   // different words that begin with the query's longest word
	maxUnindexed = 500    // customers whom IndexOldNames has not reached yet

	leadWordsAtOnce = 64
	leadRowsAtOnce  = 500
	largestBatch    = 1000
)

// afterAll sorts after every text that begins with a prefix, when appended to the prefix.
const afterAll = "\U0010FFFF"

// search is one run of the search box. It asks its sources in the order of their precision, and
// stops when it has enough customers. A later page repeats the search and skips what was shown.
type search struct {
	s      *Service
	tx     store.Tx
	user   access.Principal
	filter *customerFilter

	want       int
	found      []string
	matchedBy  map[string]string
	wholeLogin bool
	examined   int
	incomplete bool
}

func (x *search) page(ctx context.Context) (api.List[string], error) {
	f := x.filter
	if err := f.query(x.user).faults.Err(); err != nil {
		return api.List[string]{}, err
	}
	if f.Sort != "" {
		if err := x.run(ctx, maxFound); err != nil {
			return api.List[string]{}, err
		}
		return among(x.user, "c.id", x.found).page(ctx, x.tx, "c.id", "customers AS c", f.order(), &f.Listing)
	}
	var skip int
	if err := db.ParseCursor(f.After, &skip); err != nil {
		return api.List[string]{}, err
	}
	if skip < 0 || skip > maxFound {
		return api.List[string]{}, fault.Bad("after", f.After, "this is not a position in the list", "start again at the first page")
	}
	if err := x.run(ctx, min(skip+f.Limit+1, maxFound)); err != nil {
		return api.List[string]{}, err
	}
	return api.ListOf(x.found[min(skip, len(x.found)):], f.Limit, func(string) string { return db.Cursor(skip + f.Limit) }), nil
}

func (x *search) run(ctx context.Context, want int) error {
	x.want, x.matchedBy = want, map[string]string{}
	text := strings.TrimSpace(x.filter.Q)
	sources := []func(context.Context, string) error{x.byAccount, x.byOldNumber}
	if x.user.Can(access.PersonalRead) {
		sources = append(sources, x.byLogin, x.byNetworkAddress, x.bySealed, x.byBankAccount, x.byUnindexedName, x.byName,
			x.byAddress, x.byLoginPrefix)
	}
	if sources = append(sources, x.byOwnField); x.user.Can(access.PersonalRead) {
		sources = append(sources, x.bySimilarName)
	}
	for _, source := range sources {
		if x.done() {
			break
		}
		if err := source(ctx, text); err != nil {
			return err
		}
	}
	x.found = x.found[:min(len(x.found), want)]
	x.incomplete = x.incomplete || len(x.found) == maxFound || (x.done() && len(x.found) < want)
	var err error
	if len(x.found) == 0 && !x.incomplete && x.user.Can(access.PersonalRead) {
		x.incomplete, err = x.awaitsBackfill(ctx)
	}
	return err
}

func (x *search) done() bool { return len(x.found) >= x.want || x.examined >= maxExamined }

// add takes those of the candidates that are new, pass the filters and are visible to the user.
func (x *search) add(ctx context.Context, by string, ids []string) error {
	if len(ids) == 0 {
		return nil
	}
	passed := ids
	if q := x.filter.query(x.user); q.narrows() {
		// IS TRUE keeps the filters' subqueries from becoming joins. With statistics from before an import,
		// PostgreSQL would look up all candidates again for each joined row.
		sql := `SELECT c.id FROM customers AS c WHERE (` + q.SQL() + `) IS TRUE AND c.id = ANY(` + q.Arg(ids) + `::TEXT[])`
		var err error
		if passed, err = db.Values[string](ctx, x.tx, "filter matches", sql, q.Args...); err != nil {
			return err
		}
	}
	for _, id := range ids {
		if x.matchedBy[id] == "" && slices.Contains(passed, id) {
			x.found, x.matchedBy[id] = append(x.found, id), by
		}
	}
	return nil
}

// lookup adds the customers that a statement selects. rest follows its WHERE clause.
func (x *search) lookup(ctx context.Context, by string, q *query, selection, rest string) error {
	ids, err := db.Values[string](ctx, x.tx, "search by "+by, selection+" WHERE "+q.SQL()+rest, q.Args...)
	if err != nil {
		return err
	}
	x.wholeLogin = x.wholeLogin || (by == "login" && len(ids) > 0)
	return x.add(ctx, by, ids)
}

// byName finds the names in which each word of the text begins a word.
func (x *search) byName(ctx context.Context, text string) error {
	words := normal.LongestFirst(normal.Words(text))
	switch len(words) {
	case 0:
		return nil
	case 1:
		return x.scan(ctx, "name", term{Word: words[0]}, nil, func(after term, limit int) ([]term, error) {
			return db.Rows[term](ctx, x.tx, "search by one word", `
				SELECT word, other, customer FROM customer_terms WHERE (word, other, customer) > ($1, $2, $3) AND word < $4
				ORDER BY word, other, customer LIMIT $5`, after.Word, after.Other, after.Customer, words[0]+afterAll, limit)
		})
	}
	var verify verifier
	if len(words) > 2 {
		verify = func(ids []string) ([]string, error) { return x.named(ctx, words, ids) }
	}
	// The index is read by skipping: once for each different word that begins with the first prefix.
	for from, seen := words[0], 0; !x.done(); seen += leadWordsAtOnce {
		if seen >= maxLeadWords {
			x.incomplete = true
			break
		}
		leads, err := x.leadWords(ctx, from, words[0]+afterAll, leadWordsAtOnce)
		if err != nil {
			return err
		}
		if err := x.byPairs(ctx, "name", leads, words[1], verify); err != nil || len(leads) < leadWordsAtOnce {
			return err
		}
		from = only(leads[len(leads)-1])
	}
	return nil
}

// leadWords lists the first different words of the index in [from, to). It reads some rows at a time, and skips the
// rest of the last word that it has seen.
func (x *search) leadWords(ctx context.Context, from, to string, limit int) (words []string, _ error) {
	for len(words) < limit {
		found, err := db.Rows[struct {
			Word string
			N    int
		}](ctx, x.tx, "list words", `SELECT word, count(*) AS n FROM (
			SELECT word FROM customer_terms WHERE word >= $1 AND word < $2 ORDER BY word LIMIT $3) AS t GROUP BY word ORDER BY word`, from, to, leadRowsAtOnce)
		if err != nil {
			return nil, err
		}
		read := 0
		for _, f := range found {
			words, read, from = append(words, f.Word), read+f.N, only(f.Word)
		}
		if read < leadRowsAtOnce {
			break
		}
	}
	return words[:min(len(words), limit)], nil
}

// firstPair finds a word together with another in a range.
const firstPair = `SELECT other FROM customer_terms WHERE word = ? AND other >= ? AND other < ? ORDER BY other LIMIT 1`

// wordsWith returns those of the words that the index has together with another in [from, to), sorted.
func (x *search) wordsWith(ctx context.Context, words []string, from, to string) ([]string, error) {
	found, err := db.Matching(ctx, x.tx, "find words in the index", firstPair,
		db.Column(words, func(word string) []string { return []string{word, from, to} }))
	return slices.Sorted(slices.Values(db.Column(found, func(i int) string { return words[i] }))), err
}

// byPairs adds the customers that have one of the words together with another that begins with prefix.
func (x *search) byPairs(ctx context.Context, by string, words []string, prefix string, verify verifier) (err error) {
	if len(words) > 1 {
		words, err = x.wordsWith(ctx, words, prefix, prefix+afterAll)
	}
	for _, word := range words {
		if err != nil {
			break
		}
		err = x.scanPairs(ctx, by, word, prefix, prefix+afterAll, verify)
	}
	return err
}

// scanPairs adds the customers that have a word together with another in [from, to).
func (x *search) scanPairs(ctx context.Context, by, word, from, to string, verify verifier) error {
	return x.scan(ctx, by, term{Other: from}, verify, func(after term, limit int) ([]term, error) {
		return db.Rows[term](ctx, x.tx, "search by two words", `
			SELECT word, other, customer FROM customer_terms WHERE word = $1 AND other >= $2 AND (other, customer) > ($2, $3) AND other < $4
			ORDER BY other, customer LIMIT $5`, word, after.Other, after.Customer, to, limit)
	})
}

// verifier returns those of the candidates that match the whole query, where the index holds only a part.
type verifier func(ids []string) ([]string, error)

// named returns those of the customers whose name matches the words.
func (x *search) named(ctx context.Context, words, candidates []string) ([]string, error) {
	return x.withName(ctx, candidates, func(name []string) bool { return normal.Matches(name, words) })
}

// withName returns those of the customers the words of whose name fit.
func (x *search) withName(ctx context.Context, candidates []string, fits func(name []string) bool) (ids []string, err error) {
	rows, err := db.Rows[struct{ ID, Name string }](ctx, x.tx, "read names", `SELECT id, name FROM customers
		WHERE id = ANY($1::TEXT[]) ORDER BY id`, candidates)
	for _, r := range rows {
		if fits(normal.Words(r.Name)) {
			ids = append(ids, r.ID)
		}
	}
	return ids, err
}

// scan reads a range of the index in growing batches, until the search is done. verify may be nil.
func (x *search) scan(ctx context.Context, by string, after term, verify verifier, read func(after term, limit int) ([]term, error)) error {
	for limit := min(2*(x.want-len(x.found)), largestBatch); !x.done(); limit = min(4*limit, largestBatch) {
		terms, err := read(after, limit)
		if err != nil || len(terms) == 0 {
			return err
		}
		x.examined += len(terms)
		ids := db.Column(terms, func(t term) string { return t.Customer })
		if verify != nil {
			right, err := verify(ids)
			if err != nil {
				return err
			}
			ids = slices.DeleteFunc(ids, func(id string) bool { return !slices.Contains(right, id) })
		}
		if err := x.add(ctx, by, ids); err != nil || len(terms) < limit {
			return err
		}
		after = terms[len(terms)-1]
	}
	return nil
}

// byUnindexedName covers the time after an upgrade in which customers of 0.1.0 have no terms.
func (x *search) byUnindexedName(ctx context.Context, text string) error {
	pending, err := db.Values[string](ctx, x.tx, "find unindexed names", unindexedSQL, maxUnindexed)
	if err != nil || len(pending) == 0 {
		return err
	}
	x.incomplete = x.incomplete || len(pending) == maxUnindexed
	ids, err := x.named(ctx, normal.Words(text), pending)
	if err != nil {
		return err
	}
	return x.add(ctx, "name", ids)
}
