package records

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/normal"
)

// maxNeighbours is how many customers with one word of a street and one number a search decrypts.
const maxNeighbours = 2000

// street hashes a word of a street, and a house or flat number in it. The second hash includes the word, so the index
// does not show that two streets have the same number.
func (h *hasher) street(word, number string) (hashed, other string) {
	if number != "" {
		other = h.sum("house", word+" "+number, 6)
	}
	return h.word("street", word), other
}

// appendAddresses adds a term for each word of a street with each of its numbers. Cities get none.
func (s *Service) appendAddresses(terms []term, r *Record) ([]term, error) {
	h := hasher{s: s}
	for _, a := range r.Addresses {
		street := normal.ReadAddress(a.Street)
		numbers := street.StreetNumbers()
		if len(numbers) == 0 {
			numbers = []string{""}
		}
		for _, word := range street.StreetWords() {
			for _, number := range numbers {
				hashed, other := h.street(word, number)
				terms = append(terms, term{hashed, other, r.ID})
			}
		}
	}
	return terms, h.err
}

// indexAddresses indexes the addresses of stored profiles.
func (s *Service) indexAddresses(ctx context.Context, tx store.Tx, ids []string) error {
	found, err := s.profiles(ctx, tx, ids)
	if err != nil {
		return err
	}
	var terms []term
	for _, id := range slices.Sorted(maps.Keys(found)) {
		if terms, err = s.appendAddresses(terms, &found[id].Record); err != nil {
			return err
		}
	}
	if err := replaceTerms(ctx, tx, nil, terms); err != nil {
		return err
	}
	_, err = db.Exec(ctx, tx, "mark addresses as indexed", `UPDATE customer_profiles SET addresses_indexed = true WHERE customer = ANY($1::TEXT[])`, ids)
	return err
}

// byAddress finds candidates by the hashes, and compares the text with their decrypted addresses. Any word of the text
// may be the street's.
func (x *search) byAddress(ctx context.Context, text string) error {
	if usable := x.s.env.DataKey.Err() == nil; !usable {
		return nil
	}
	typed, h := normal.ReadAddress(text), hasher{s: x.s}
	words, numbers := typed.StreetWords(), typed.StreetNumbers()
	if len(numbers) == 0 {
		for _, word := range words {
			hashed, _ := h.street(word, "")
			err := x.byPairs(ctx, "address", []string{hashed}, "", func(ids []string) ([]string, error) { return x.livingAt(ctx, typed, ids) })
			if err != nil {
				return err
			}
		}
		return nil
	}
	// A large number is rarer. The next is tried because a number may belong to the postcode.
	slices.SortFunc(numbers, func(a, b string) int { return cmp.Or(cmp.Compare(len(b), len(a)), strings.Compare(b, a)) })
	for _, number := range numbers {
		var candidates []string
		for _, word := range words {
			hashed, other := h.street(word, number)
			ids, err := db.Values[string](ctx, x.tx, "search by address", `
				SELECT customer FROM customer_terms WHERE word = $1 AND other = $2 ORDER BY customer LIMIT $3`, hashed, other, maxNeighbours)
			if err != nil {
				return err
			}
			candidates, x.incomplete = append(candidates, ids...), x.incomplete || len(ids) == maxNeighbours
		}
		ids, err := x.livingAt(ctx, typed, slices.Compact(slices.Sorted(slices.Values(candidates))))
		if err != nil {
			return err
		}
		if len(ids) > 0 {
			return x.add(ctx, "address", ids)
		}
	}
	return nil
}

// livingAt returns those of the customers who have the address, first those with its numbers in the typed order.
func (x *search) livingAt(ctx context.Context, typed normal.Address, candidates []string) ([]string, error) {
	if len(candidates) == 0 {
		return nil, nil
	}
	profiles, err := x.s.profiles(ctx, x.tx, candidates)
	var first, rest []string
	for _, id := range slices.Sorted(maps.Keys(profiles)) {
		for _, a := range profiles[id].Addresses {
			switch ok, inOrder := typed.Fits(normal.ReadAddress(a.Street), normal.ReadAddress(a.City+" "+a.Postcode+" "+a.Country)); {
			case inOrder:
				first = append(first, id)
			case ok:
				rest = append(rest, id)
			}
		}
	}
	return append(first, rest...), err
}
