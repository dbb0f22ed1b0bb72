package records

import (
	"context"
	"strings"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/customers/records/ownfields"
)

// The term of an own field has its value, or the keyed hash of a personal one, as the word. other is the key and a
// space, and for a service its id.
const (
	ownMark         = "%"
	ownPersonalMark = "&"
)

func (h *hasher) ownWord(value string, personal bool) string {
	if personal {
		return ownPersonalMark + h.sum("field", ownfields.Fold(value), 12)
	}
	return ownMark + ownfields.Fold(value)
}

func (s *Service) appendOwnTerms(terms []term, customer, subscription string, v ownfields.Values) ([]term, error) {
	h := hasher{s: s}
	for key, value := range v.Plain {
		terms = append(terms, term{h.ownWord(value, false), key + " " + subscription, customer})
	}
	for key, value := range v.Personal {
		terms = append(terms, term{h.ownWord(value, true), key + " " + subscription, customer})
	}
	return terms, h.err
}

// byOwnField finds the whole value of any own field. It comes late, because many customers may share a value.
func (x *search) byOwnField(ctx context.Context, text string) error {
	h := hasher{s: x.s}
	words := []string{h.ownWord(text, false)}
	if x.user.Can(access.PersonalRead) && x.s.env.DataKey.Err() == nil {
		words = append(words, h.ownWord(text, true))
	}
	return x.byPairs(ctx, "field", words, "", nil)
}

// OwnFilter filters a list by the operator's own fields.
type OwnFilter struct {
	Fields string `doc:"An own field's value, as floor=3. Line feeds separate several." maxLength:"2000" query:"fields"`

	wanted []ownWanted
}

type ownWanted struct {
	*ownfields.OwnField
	word string
}

func (f *OwnFilter) resolve(ctx context.Context, tx store.Tx, s *Service) error {
	if f.Fields == "" {
		return nil
	}
	all, err := ownfields.Load(ctx, tx)
	if err != nil {
		return err
	}
	var c fault.Collector
	h := hasher{s: s}
	for pair := range strings.Lines(f.Fields) {
		key, text, _ := strings.Cut(pair, "=")
		field := all.Find(key)
		if field == nil {
			return fault.Bad("fields", "", "there is no such field here", "write its key and a value, as floor=3")
		}
		if field.Kind != ownfields.Choice { // a choice that was removed can still be found
			text = field.Parse(&c, text)
		}
		f.wanted = append(f.wanted, ownWanted{field, h.ownWord(text, field.Personal)})
	}
	c.Add(h.err)
	return c.Err()
}

// apply adds conditions on the customer c, and in a list of services on the service s.
func (f *OwnFilter) apply(q *query, ofServices bool) {
	const has = `EXISTS (SELECT 1 FROM customer_terms AS t WHERE t.word = ? AND t.customer = c.id AND t.other = ?::TEXT`
	for _, w := range f.wanted {
		if w.Personal {
			q.needs(access.PersonalRead, "fields")
		}
		other := w.Key + " "
		switch {
		case w.Of == ownfields.Customer:
			q.And(has+`)`, w.word, other)
		case ofServices:
			q.And(has+` || s.id)`, w.word, other)
		default:
			q.exists(ofCustomer, func() {
				q.And(has+` || s.id)`, w.word, other)
				q.inRegions("s.home")
			})
		}
		q.suggest(customerID, `SELECT customer FROM customer_terms WHERE word = $1 AND other >= $2 AND other < $3`,
			w.word, other, other+afterAll)
	}
}
