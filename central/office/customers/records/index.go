package records

import (
	"cmp"
	"context"
	"encoding/base64"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/normal"
	"meridian/central/office/kit/jobs"
)

// The first character of a term that is no word of a name.
const (
	tagMark  = "!"
	hashMark = "#"
	// soundMark is followed by a sound key, a space, and a word of the name that has this key.
	soundMark = "$"
)

// Account numbers are firstNumber + slots × a slot's counter + the slot, followed by a check digit.
const (
	firstNumber = 10_000
	slots       = 8
)

const (
	catchUpBatch = 500

	unindexedSQL   = `SELECT id FROM customers WHERE name <> indexed_name ORDER BY id LIMIT $1`
	unsoundedSQL   = `SELECT id FROM customers WHERE name <> sounded_name ORDER BY id LIMIT $1`
	unaddressedSQL = `SELECT customer FROM customer_profiles WHERE NOT addresses_indexed ORDER BY customer LIMIT $1`
)

// term is a row of the search index.
type term struct{ Word, Other, Customer string }

func appendNameTerms(terms []term, customer, name string) []term {
	return appendSounds(appendPairs(terms, customer, name), customer, name)
}

func appendSounds(terms []term, customer, name string) []term {
	for _, word := range normal.Words(name) {
		for _, key := range normal.SoundKeys(word) {
			terms = append(terms, term{Word: soundMark + key + " " + word, Customer: customer})
		}
	}
	return terms
}

func appendPairs(terms []term, customer, name string) []term {
	for _, pair := range normal.Pairs(normal.Words(name)) {
		terms = append(terms, term{pair[0], pair[1], customer})
	}
	return terms
}

// appendTerms adds the terms of a record's tags and personal data.
func (s *Service) appendTerms(terms []term, r *Record) ([]term, error) {
	for _, tag := range r.Tags {
		terms = append(terms, term{Word: tagMark + tag, Customer: r.ID})
	}
	terms, err := s.appendAddresses(terms, r)
	if err != nil {
		return nil, err
	}
	if terms, err = s.appendOwnTerms(terms, r.ID, "", r.ownValues()); err != nil {
		return nil, err
	}
	return s.appendMarks(terms, r)
}

// appendMarks adds the terms of the values that few people share.
func (s *Service) appendMarks(terms []term, r *Record) ([]term, error) {
	h := hasher{s: s}
	for _, phone := range r.Phones {
		word, other := h.phone(strings.TrimPrefix(phone, "+"))
		terms = append(terms, term{word, other, r.ID})
	}
	for _, email := range r.Emails {
		terms = append(terms, term{Word: h.email(email), Customer: r.ID})
	}
	if r.Document != nil {
		terms = append(terms, term{Word: h.code(r.Document.Number), Customer: r.ID})
	}
	if r.TaxNumber != "" {
		terms = append(terms, term{Word: h.code(r.TaxNumber), Customer: r.ID})
	}
	return terms, h.err
}

// hasher makes the keyed hashes by which sealed values are found, and keeps the first error.
type hasher struct {
	s   *Service
	err error
}

func (h *hasher) sum(kind, value string, size int) string {
	sum, err := h.s.env.DataKey.Sum("customer search", []byte(kind), []byte(value))
	if err != nil {
		h.err = err
		return ""
	}
	return base64.RawStdEncoding.EncodeToString(sum[:size])
}

func (h *hasher) word(kind, value string) string { return hashMark + h.sum(kind, value, 12) }
func (h *hasher) email(email string) string      { return h.word("email", strings.ToLower(email)) }
func (h *hasher) code(code string) string        { return h.word("code", normal.Code(code)) }

// taxForms hashes each notation of a tax number, because the index has only the one that was entered.
func (h *hasher) taxForms(number string) []string {
	return db.Column(normal.TaxNumberForms(number), h.code)
}

// phone hashes the last four digits as the word, and each longer tail as the next part of other.
// One row then serves every length: the hashes of a shorter tail are a prefix.
func (h *hasher) phone(digits string) (word, other string) {
	for n := normal.MinTail + 1; n <= min(len(digits), normal.MaxTail); n++ {
		other += h.sum("phone", digits[len(digits)-n:], 3)
	}
	return h.word("phone", digits[len(digits)-normal.MinTail:]), other
}

func termColumns(terms []term) []any {
	return []any{
		db.Column(terms, func(t term) string { return t.Word }), db.Column(terms, func(t term) string { return t.Other }),
		db.Column(terms, func(t term) string { return t.Customer }),
	}
}

func replaceTerms(ctx context.Context, tx store.Tx, old, fresh []term) error {
	stays := map[term]bool{}
	for i := 0; len(old) > 0 && i < len(fresh); i++ {
		stays[fresh[i]] = true
	}
	for _, t := range old {
		if stays[t] {
			continue
		}
		_, err := db.Exec(ctx, tx, "delete a search term", `DELETE FROM customer_terms
			WHERE word = $1 AND other = $2 AND customer = $3`, t.Word, t.Other, t.Customer)
		if err != nil {
			return err
		}
	}
	return insertTerms(ctx, tx, fresh, ` ON CONFLICT (word, other, customer) DO NOTHING`)
}

// insertTerms writes terms in the order of the index, so that neighbours share its pages. Without onConflict, which
// reads the index a second time, none of them may be stored yet.
func insertTerms(ctx context.Context, tx store.Tx, terms []term, onConflict string) error {
	if len(terms) == 0 {
		return nil
	}
	slices.SortFunc(terms, func(a, b term) int {
		if a.Word != b.Word {
			return strings.Compare(a.Word, b.Word)
		}
		return cmp.Or(strings.Compare(a.Other, b.Other), strings.Compare(a.Customer, b.Customer))
	})
	_, err := db.Exec(ctx, tx, "insert search terms", `
		INSERT INTO customer_terms (word, other, customer)
		SELECT word, other, customer FROM unnest($1::TEXT[], $2::TEXT[], $3::TEXT[]) AS t (word, other, customer)`+onConflict,
		termColumns(slices.Compact(terms))...)
	return err
}

// observe indexes and numbers what the core has just written. The import has done both already.
func (s *Service) observe(ctx context.Context, tx store.Tx, changes []observe.Change) error {
	var created, customers, accounts, owners, subscribed []string
	for i := range changes {
		switch c := &changes[i]; {
		case c.Imported:
		case c.Kind == observe.CustomerCreated:
			created, customers = append(created, c.Customer), append(customers, c.Customer)
		case c.Kind == observe.CustomerChanged:
			customers = append(customers, c.Customer)
		case c.Kind == observe.AccountOpened:
			accounts, owners = append(accounts, c.Account), append(owners, c.Customer)
		case c.Kind == observe.SubscriptionCreated:
			subscribed = append(subscribed, c.Account)
		}
	}
	if err := s.refuseErased(ctx, tx, subscribed); err != nil {
		return err
	}
	if err := refuseMerged(ctx, tx, owners, customers); err != nil {
		return err
	}
	user, _ := access.PrincipalFrom(ctx)
	if err := corerows.CreatedIn(ctx, tx, created, user.Regions); err != nil {
		return err
	}
	if err := indexNames(ctx, tx, customers); err != nil {
		return err
	}
	return numberAccounts(ctx, tx, accounts)
}

// indexNames rebuilds the name terms of those customers whose name has changed.
func indexNames(ctx context.Context, tx store.Tx, ids []string) error {
	if len(ids) == 0 {
		return nil
	}
	// The comparison of names is left to Go. In SQL it would lock the whole index of unindexed customers.
	rows, err := db.Rows[struct{ ID, Name, IndexedName, SoundedName string }](ctx, tx, "read names",
		`SELECT id, name, indexed_name, sounded_name FROM customers WHERE id = ANY($1::TEXT[])`, ids)
	if err != nil {
		return err
	}
	var old, fresh []term
	var renamed []string
	for _, r := range rows {
		if r.Name != r.IndexedName && r.IndexedName != "" {
			renamed = append(renamed, r.ID)
		}
		if r.Name != r.IndexedName {
			old, fresh = appendPairs(old, r.ID, r.IndexedName), appendPairs(fresh, r.ID, r.Name)
		}
		if r.Name != r.SoundedName {
			old, fresh = appendSounds(old, r.ID, r.SoundedName), appendSounds(fresh, r.ID, r.Name)
		}
	}
	if err := replaceTerms(ctx, tx, old, fresh); err != nil {
		return err
	}
	if len(renamed) > 0 {
		if _, err := db.Exec(ctx, tx, "compare customers again", `UPDATE customer_profiles SET compared = false
			WHERE customer = ANY($1::TEXT[])`, renamed); err != nil {
			return err
		}
	}
	return corerows.MarkIndexed(ctx, tx, ids)
}

// newNumbers takes n unused account numbers. It skips the contract numbers of acquired branches, also of accounts that
// have yet to move, because terminals refuse a number that two accounts have.
func newNumbers(ctx context.Context, tx store.Tx, n int) (numbers []int64, _ error) {
	for len(numbers) < n {
		slot, wanted := rand.Int64N(slots), int64(n-len(numbers)) //nolint:gosec // it only spreads the load
		taken, err := db.Row[struct {
			Used      int64
			Contracts []string
		}](ctx, tx, "take account numbers", `WITH t AS (INSERT INTO account_number_slots (slot, used) VALUES ($1, $2::INT8)
				ON CONFLICT (slot) DO UPDATE SET used = account_number_slots.used + excluded.used RETURNING used)
			SELECT used, ARRAY(SELECT number FROM published.branch_numbers WHERE kind = 'contract'
				AND digits BETWEEN ($3::INT8 + $4::INT8 * (used - $2::INT8))::TEXT AND ($3::INT8 + $4::INT8 * used)::TEXT) AS contracts
			FROM t`, slot, wanted, firstNumber, slots)
		if err != nil {
			return nil, err
		}
		for i := range wanted {
			number := normal.WithCheckDigit(firstNumber + slots*(taken.Used-wanted+i) + slot)
			if !slices.Contains(taken.Contracts, strconv.FormatInt(number, 10)) {
				numbers = append(numbers, number)
			}
		}
	}
	return numbers, nil
}

// numberAccounts gives a number to those of the accounts that have none.
func numberAccounts(ctx context.Context, tx store.Tx, ids []string) error {
	if len(ids) == 0 {
		return nil
	}
	numbers, err := newNumbers(ctx, tx, len(ids))
	if err != nil {
		return err
	}
	return corerows.NumberAccounts(ctx, tx, ids, numbers)
}

// NumberOldAccounts is the upgrade step that numbers the accounts of 0.1.0.
func NumberOldAccounts(ctx context.Context, tx store.Tx, _ *jobs.Job, p *jobs.Progress) error {
	return catchUp(ctx, tx, p, `SELECT id FROM published.accounts WHERE number IS NULL LIMIT $1`, numberAccounts)
}

// IndexOldNames is the upgrade step that indexes the names that 0.1.0 has written.
func IndexOldNames(ctx context.Context, tx store.Tx, _ *jobs.Job, p *jobs.Progress) error {
	return catchUp(ctx, tx, p, unindexedSQL, indexNames)
}

// IndexOldSounds is the upgrade step that adds the sounds of names, which releases up to 0.2.0 did not index.
func IndexOldSounds(ctx context.Context, tx store.Tx, _ *jobs.Job, p *jobs.Progress) error {
	return catchUp(ctx, tx, p, unsoundedSQL, indexNames)
}

// indexPending indexes a batch of the addresses that were stored by an earlier release, or while the data key was missing.
func (s *Service) indexPending(ctx context.Context) (more bool, _ error) {
	var p jobs.Progress
	err := s.env.DB.Do(ctx, "customers.catch_up", func(ctx context.Context, tx store.Tx) error {
		return catchUp(ctx, tx, &p, unaddressedSQL, s.indexAddresses)
	})
	return !p.Finished, err
}

// catchUp works on a batch of the rows that the query pending finds.
func catchUp(ctx context.Context, tx store.Tx, p *jobs.Progress, pending string,
	work func(context.Context, store.Tx, []string) error,
) error {
	ids, err := db.Values[string](ctx, tx, "find unindexed rows", pending, catchUpBatch)
	p.Finished = len(ids) == 0
	if err != nil || p.Finished {
		return err
	}
	return work(ctx, tx, ids)
}
