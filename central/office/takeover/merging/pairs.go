package merging

import (
	"cmp"
	"context"
	"slices"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/customers/records"
)

const (
	compareBatch = 200
	// maxRounds is how many pages of stored pairs a request reads to find pairs in the user's regions.
	maxRounds = 10
)

// CustomerPair names two customers.
type CustomerPair struct {
	Customer string `json:"customer"`
	Other    string `json:"other"`
}

func (p CustomerPair) ordered() CustomerPair {
	return CustomerPair{min(p.Customer, p.Other), max(p.Customer, p.Other)}
}

func (p CustomerPair) cursor() string { return db.Cursor(p.Customer, p.Other) }

// columns returns the pairs as they are stored, each once, as two arrays.
func columns(pairs []CustomerPair) (first, second []string) {
	pairs = sorted(db.Column(pairs, CustomerPair.ordered))
	return db.Column(pairs, func(p CustomerPair) string { return p.Customer }), db.Column(pairs, func(p CustomerPair) string { return p.Other })
}

func sorted(pairs []CustomerPair) []CustomerPair {
	return slices.Compact(slices.SortedFunc(slices.Values(pairs), func(a, b CustomerPair) int {
		return cmp.Or(cmp.Compare(a.Customer, b.Customer), cmp.Compare(a.Other, b.Other))
	}))
}

// pairsOf reads the stored pairs of customers, with that customer first.
func pairsOf(ctx context.Context, tx store.Tx, ids []string, different bool) ([]CustomerPair, error) {
	return db.Rows[CustomerPair](ctx, tx, "read customers' pairs", `SELECT customer, other FROM customer_pairs
		WHERE customer = ANY($1::TEXT[]) AND different = $2
		UNION ALL SELECT other, customer FROM customer_pairs WHERE other = ANY($1::TEXT[]) AND different = $2`, ids, different)
}

// insertPairs stores pairs. A pair that was marked as different stays so.
func insertPairs(ctx context.Context, tx store.Tx, pairs []CustomerPair, different bool) error {
	if pairs = slices.DeleteFunc(slices.Clone(pairs), func(p CustomerPair) bool { return p.Customer == p.Other }); len(pairs) == 0 {
		return nil
	}
	first, second := columns(pairs)
	_, err := db.Exec(ctx, tx, "store pairs of customers", `INSERT INTO customer_pairs AS p (customer, other, different)
		SELECT customer, other, $3::BOOL FROM unnest($1::TEXT[], $2::TEXT[]) AS t (customer, other)
		ON CONFLICT (customer, other) DO UPDATE SET different = true WHERE excluded.different AND NOT p.different`, first, second, different)
	return err
}

// MarkDifferent records that the customers of each pair are different people. They need not exist yet.
func MarkDifferent(ctx context.Context, tx store.Tx, pairs ...CustomerPair) error {
	return insertPairs(ctx, tx, pairs, true)
}

func (s *service) markDifferent(ctx context.Context, tx store.Tx, c *api.Call, in CustomerPair) (CustomerPair, error) {
	found, err := s.customers.Unmasked(ctx, tx, []string{in.Customer, in.Other})
	for _, side := range [][2]string{{"customer", in.Customer}, {"other", in.Other}} {
		if r := found[side[1]]; r == nil {
			err = cmp.Or(err, fault.Missing(side[0], side[1], "the customer", "find the id in the list of customers"))
		} else {
			err = cmp.Or(err, r.CheckOpen(side[0]))
		}
	}
	if err != nil {
		return in, err
	}
	if in.Customer == in.Other {
		return in, fault.Bad("other", in.Other, "this is the same record", "name another customer")
	}
	c.Object = "customer/" + in.Customer
	return in, MarkDifferent(ctx, tx, in)
}

// movePairs hands the decisions about a duplicate to the customer who stays.
func movePairs(ctx context.Context, tx store.Tx, from, to string) error {
	apart, err := pairsOf(ctx, tx, []string{from}, true)
	if err != nil {
		return err
	}
	if _, err := db.Exec(ctx, tx, "remove a customer's pairs", `DELETE FROM customer_pairs WHERE customer = $1 OR other = $1`, from); err != nil {
		return err
	}
	return MarkDifferent(ctx, tx, db.Column(apart, func(p CustomerPair) CustomerPair { return CustomerPair{to, p.Other} })...)
}

// DuplicateCustomers are two customers who may be one person.
type DuplicateCustomers struct {
	CustomerPair
	Name      string `json:"name" needs:"personal:read"`
	OtherName string `json:"other_name" needs:"personal:read"`
	MatchedBy string `doc:"The strongest reason." enum:"document,tax_id,phone,email,name_address" json:"matched_by"`
}

// judge applies the rule to the customers' present data, and returns the pairs that meet it and those that do not. The
// units of a company share its numbers and contacts, so they never do.
func (s *service) judge(ctx context.Context, tx store.Tx, pairs []CustomerPair) (likely []DuplicateCustomers, others []CustomerPair, _ error) {
	if len(pairs) == 0 {
		return nil, nil, nil
	}
	found, err := s.customers.Unmasked(ctx, tx, slices.Concat(columns(pairs)))
	for _, p := range pairs {
		a, b, by := found[p.Customer], found[p.Other], ""
		if a != nil && b != nil && a.Parent+b.Parent == "" {
			by = a.Person().Resembles(b.Person())
		}
		if by == "" {
			others = append(others, p)
		} else {
			likely = append(likely, DuplicateCustomers{p, a.Name, b.Name, by})
		}
	}
	return likely, others, err
}

// search finds the pairs of some customers in the search index, with that customer first.
func (s *service) search(ctx context.Context, tx store.Tx, list []*records.Record) (pairs []CustomerPair, _ error) {
	matches, err := s.customers.Lookalikes(ctx, tx, db.Column(list, func(r *records.Record) records.Person { return *r.Person() }))
	for id, list := range matches {
		for _, m := range list {
			pairs = append(pairs, CustomerPair{id, m.ID})
		}
	}
	return pairs, err
}

// compare brings the pairs of a batch of changed customers up to date. It searches in a read-only transaction, which
// conflicts with no import.
func (s *service) compare(ctx context.Context) (more bool, _ error) {
	var changed records.Changed
	var likely []DuplicateCustomers
	var stale []CustomerPair
	err := s.DB.View(ctx, "merging.compare", func(ctx context.Context, tx store.Tx) (err error) {
		if changed, err = s.customers.Uncompared(ctx, tx, compareBatch); err != nil || len(changed.Records) == 0 {
			return err
		}
		found, err := s.search(ctx, tx, changed.Records)
		if err != nil {
			return err
		}
		stored, err := pairsOf(ctx, tx, db.Column(changed.Records, func(r *records.Record) string { return r.ID }), false)
		if err == nil {
			likely, stale, err = s.judge(ctx, tx, append(found, stored...))
		}
		return err
	})
	if err != nil || len(changed.Records) == 0 {
		return false, err
	}
	return len(changed.Records) == compareBatch, s.DB.Do(ctx, "merging.store", func(ctx context.Context, tx store.Tx) error {
		if first, second := columns(stale); len(first) > 0 {
			if _, err := db.Exec(ctx, tx, "remove outdated pairs", `DELETE FROM customer_pairs WHERE customer = ANY($1::TEXT[]) AND NOT different
				AND (customer, other) IN (SELECT customer, other FROM unnest($1::TEXT[], $2::TEXT[]) AS t (customer, other))`, first, second); err != nil {
				return err
			}
		}
		if err := insertPairs(ctx, tx, db.Column(likely, func(d DuplicateCustomers) CustomerPair { return d.CustomerPair }), false); err != nil {
			return err
		}
		return changed.MarkCompared(ctx, tx)
	})
}

type pairsRequest struct {
	api.Page
	Customer string `doc:"Only this customer's pairs, with this customer first." json:"-" query:"customer"`
}

func (s *service) list(ctx context.Context, tx store.Tx, c *api.Call, in pairsRequest) (out api.List[DuplicateCustomers], err error) {
	out = api.List[DuplicateCustomers]{Items: []DuplicateCustomers{}, Next: in.After}
	for range maxRounds {
		var after CustomerPair
		if err := s.DataKey.Err(); err != nil {
			return out, err
		}
		if err := db.ParseCursor(out.Next, &after.Customer, &after.Other); err != nil {
			return out, err
		}
		want := in.Limit - len(out.Items)
		var pairs []CustomerPair
		if in.Customer != "" {
			pairs, err = s.ofCustomer(ctx, tx, in.Customer, after.Other)
		} else {
			pairs, err = db.Rows[CustomerPair](ctx, tx, "list pairs of customers", `SELECT customer, other FROM customer_pairs
				WHERE (customer, other) > ($1, $2) AND NOT different ORDER BY customer, other LIMIT $3`, after.Customer, after.Other, want+1)
		}
		if err != nil {
			return out, err
		}
		page := api.ListOf(pairs, want, CustomerPair.cursor)
		shown, err := s.visible(ctx, tx, c.User, page.Items)
		if out.Items, out.Next = append(out.Items, shown...), page.Next; err != nil || out.Next == "" || len(out.Items) == in.Limit {
			return out, err
		}
	}
	return out, nil
}

// ofCustomer searches again, so it also knows a change that the loop has not seen yet.
func (s *service) ofCustomer(ctx context.Context, tx store.Tx, id, after string) ([]CustomerPair, error) {
	found, err := s.customers.Unmasked(ctx, tx, []string{id})
	if err != nil {
		return nil, err
	}
	if found[id] == nil {
		return nil, fault.Missing("customer", id, "the customer", "find the id in the list of customers")
	}
	pairs, err := s.search(ctx, tx, []*records.Record{found[id]})
	if err != nil || len(pairs) == 0 {
		return nil, err
	}
	stored, err := pairsOf(ctx, tx, []string{id}, false)
	if err != nil {
		return nil, err
	}
	apart, err := pairsOf(ctx, tx, []string{id}, true)
	return slices.DeleteFunc(sorted(append(pairs, stored...)), func(p CustomerPair) bool { return p.Other <= after || slices.Contains(apart, p) }), err
}

// visible keeps the pairs that still meet the rule, and of which the user sees both customers.
func (s *service) visible(ctx context.Context, tx store.Tx, user access.Principal, pairs []CustomerPair) (out []DuplicateCustomers, _ error) {
	likely, _, err := s.judge(ctx, tx, pairs)
	for _, d := range likely {
		switch err := s.API.CheckScope(ctx, tx, user, api.Ref{Kind: api.CustomerRef, ID: d.Customer}, api.Ref{Kind: api.CustomerRef, ID: d.Other}); {
		case err == nil:
			out = append(out, d)
		case !fault.Is(err, fault.Forbidden):
			return nil, err
		}
	}
	return out, err
}
