package records

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/normal"
)

// ByNameAndAddress is the weakest reason for which two records are likely duplicates. The others are kinds of Mark.
const ByNameAndAddress = "name_address"

// UncomparedSQL selects a row while Uncompared has work.
const UncomparedSQL = `SELECT 1 FROM customer_profiles WHERE NOT compared`

// Mark is a normalised value by which two records may be of one customer.
type Mark struct{ Kind, Value string }

// Marks lists the marks, the strongest first. Their kinds are document, tax_id, phone and email. A phone counts by its
// last nine digits, so that national and international notation agree.
func (p *Personal) Marks() (out []Mark) {
	add := func(kind, value string) {
		if len(value) >= 5 && strings.Trim(value, value[:1]) != "" { // not a placeholder such as 0000000
			out = append(out, Mark{kind, value})
		}
	}
	if p.Document != nil {
		add("document", normal.Code(p.Document.Number))
	}
	add("tax_id", normal.Code(p.TaxNumber))
	for _, phone := range p.Phones {
		add("phone", phone[max(len(phone)-9, 0):])
	}
	for _, email := range p.Emails {
		add("email", strings.ToLower(email))
	}
	return out
}

func (m Mark) same(other Mark) bool {
	return m == other || m.Kind == "tax_id" && other.Kind == m.Kind && normal.SameTaxNumber(m.Value, other.Value)
}

// Joins reports whether a shared mark makes two records likely duplicates. Strangers can share a contact, so their
// names must then share a word too.
func (m Mark) Joins(name, other string) bool {
	words := normal.Words(other)
	return m.Kind == "document" || m.Kind == "tax_id" || slices.ContainsFunc(normal.Words(name), func(w string) bool { return slices.Contains(words, w) })
}

// NameKey is equal for names with the same folded words in any order. It is empty for a name without a word.
func NameKey(name string) string {
	return strings.Join(slices.Sorted(slices.Values(normal.Words(name))), " ")
}

// Same reports whether two addresses agree in all that the shorter one says. Both have a house number, or neither.
func (a Address) Same(b Address) bool {
	within := func(part, whole Address) bool {
		_, inOrder := normal.ReadAddress(part.Street+", "+part.City).Fits(normal.ReadAddress(whole.Street),
			normal.ReadAddress(whole.City+" "+whole.Postcode+" "+whole.Country))
		return inOrder
	}
	x, y := normal.ReadAddress(a.Street), normal.ReadAddress(b.Street)
	return len(x.StreetWords()) > 0 && len(y.StreetWords()) > 0 && (len(x.Numbers) == 0) == (len(y.Numbers) == 0) && (within(a, b) || within(b, a))
}

// Resembles is the rule for likely duplicates. It returns the strongest reason, or "" if there is none.
func (p *Person) Resembles(other *Person) string {
	theirs := other.Marks()
	for _, mark := range p.Marks() {
		if slices.ContainsFunc(theirs, mark.same) && mark.Joins(p.Name, other.Name) {
			return mark.Kind
		}
	}
	if name := NameKey(p.Name); name != "" && name == NameKey(other.Name) &&
		slices.ContainsFunc(p.Addresses, func(a Address) bool { return slices.ContainsFunc(other.Addresses, a.Same) }) {
		return ByNameAndAddress
	}
	return ""
}

// Person returns the record as Resembles and Matches take it.
func (r *Record) Person() *Person { return &Person{ID: r.ID, Name: r.Name, Personal: r.Personal} }

// Match is a stored customer who may be a Person.
type Match struct{ ID, Name, By string }

// Matches finds the likely duplicates of people among the stored customers, by Person.ID. One value finds at most five.
func (s *Service) Matches(ctx context.Context, tx store.Tx, people []Person) (map[string][]Match, error) {
	return s.matches(ctx, tx, people, false)
}

// Lookalikes is Matches for stored customers. It leaves out each one's own record.
func (s *Service) Lookalikes(ctx context.Context, tx store.Tx, people []Person) (map[string][]Match, error) {
	return s.matches(ctx, tx, people, true)
}

func (s *Service) matches(ctx context.Context, tx store.Tx, people []Person, stored bool) (map[string][]Match, error) {
	pairs, err := s.candidatePairs(ctx, tx, people)
	if pairs = slices.DeleteFunc(pairs, func(p candidatePair) bool { return stored && p.Person == p.Customer }); err != nil || len(pairs) == 0 {
		return map[string][]Match{}, err
	}
	found, err := s.profiles(ctx, tx, db.Column(pairs, func(p candidatePair) string { return p.Customer }))
	if err != nil {
		return nil, err
	}
	byID := make(map[string]*Person, len(people))
	for i := range people {
		byID[people[i].ID] = &people[i]
	}
	out := map[string][]Match{}
	for _, p := range pairs {
		other := found[p.Customer]
		if by := byID[p.Person].Resembles(other.Person()); by != "" {
			out[p.Person] = append(out[p.Person], Match{other.ID, other.Name, by})
		}
	}
	return out, nil
}

type candidatePair struct{ Person, Customer string }

// candidatePairs reads from the search index who shares a mark with a person, or two words of the name and a house.
func (s *Service) candidatePairs(ctx context.Context, tx store.Tx, people []Person) (_ []candidatePair, err error) {
	var marks []term
	var homes, taxNumbers [][]any
	h := hasher{s: s}
	for i := range people {
		r := &Record{ID: people[i].ID, Personal: people[i].Personal}
		if marks, err = s.appendMarks(marks, r); err != nil {
			return nil, err
		}
		if r.TaxNumber != "" {
			taxNumbers = append(taxNumbers, []any{r.ID, h.taxForms(r.TaxNumber)[1:]})
		}
		streets, err := s.appendAddresses(nil, r)
		if err != nil {
			return nil, err
		}
		if name := normal.Pairs(normal.LongestFirst(normal.Words(people[i].Name))); len(name) > 0 && len(streets) > 0 {
			homes = append(homes, slices.Concat([]any{r.ID, name[0][0], name[0][1]}, termColumns(streets)[:2]))
		}
	}
	pairs, err := db.PerKey[candidatePair](ctx, tx, "match search terms",
		`SELECT ?::TEXT AS person, customer FROM customer_terms WHERE word = ? AND other = ? ORDER BY customer LIMIT 5`,
		db.Column(marks, func(t term) []any { return []any{t.Customer, t.Word, t.Other} }))
	if err != nil {
		return nil, err
	}
	taxpayers, err := db.PerKey[candidatePair](ctx, tx, "match other notations of tax numbers", `SELECT ?::TEXT AS person, customer
		FROM customer_terms WHERE word = ANY(?::TEXT[]) AND other = '' ORDER BY word, customer LIMIT 5`, taxNumbers)
	if err != nil {
		return nil, err
	}
	residents, err := db.PerKey[candidatePair](ctx, tx, "match names and addresses", `SELECT ?::TEXT AS person, customer FROM (
		SELECT customer FROM customer_terms WHERE word = ? AND other = ?
		INTERSECT SELECT customer FROM customer_terms WHERE word = ANY(?::TEXT[]) AND other = ANY(?::TEXT[])) AS t ORDER BY customer LIMIT 5`, homes)
	pairs = slices.Concat(pairs, taxpayers, residents)
	slices.SortFunc(pairs, func(a, b candidatePair) int {
		return cmp.Or(cmp.Compare(a.Person, b.Person), cmp.Compare(a.Customer, b.Customer))
	})
	return slices.Compact(pairs), err
}

// Changed is a batch of customers who have changed since their likely duplicates were looked for.
type Changed struct {
	Records []*Record // not masked
	sealed  [][]byte
}

// Uncompared reads the next batch. The server must have the data key.
func (s *Service) Uncompared(ctx context.Context, tx store.Tx, limit int) (out Changed, _ error) {
	ids, err := db.Values[string](ctx, tx, "find changed customers", `SELECT customer FROM customer_profiles
		WHERE NOT compared ORDER BY customer LIMIT $1`, limit)
	if err != nil || len(ids) == 0 {
		return out, err
	}
	found, err := s.profiles(ctx, tx, ids)
	for _, p := range found {
		out.Records, out.sealed = append(out.Records, &p.Record), append(out.sealed, p.sealed)
	}
	return out, err
}

// MarkCompared takes the customers off the list, except those whose personal data has changed again.
func (c Changed) MarkCompared(ctx context.Context, tx store.Tx) error {
	_, err := db.Exec(ctx, tx, "mark customers as compared", `UPDATE customer_profiles AS p SET compared = true
		FROM unnest($1::TEXT[], $2::BYTEA[]) AS t (customer, personal)
		WHERE p.customer = ANY($1::TEXT[]) AND p.customer = t.customer AND p.personal IS NOT DISTINCT FROM t.personal`,
		db.Column(c.Records, func(r *Record) string { return r.ID }), c.sealed)
	return err
}
