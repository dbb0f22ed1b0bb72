package ledger

import (
	"strings"

	"meridian/internal/pure/journal"
)

// Lapsed begins the source of a journal by which the centre ends what is left of an
// allowance that no region has.
const Lapsed = "lapsed/"

// Lapse is what such a journal took from an account.
type Lapse struct {
	Account string
	At      int64 // Unix microseconds
	Source  string
	Unit    journal.Unit
	Amount  int64
}

// lapses are those among journals.
func lapses(journals []journal.Journal) (out []Lapse) {
	for i := range journals {
		j := &journals[i]
		if !strings.HasPrefix(j.Source, Lapsed) {
			continue
		}
		for _, p := range j.Postings {
			if owner, ok := strings.CutPrefix(p.Account, journal.CustomerPrepaid); ok {
				out = append(out, Lapse{owner, j.At, j.Source, p.Unit, p.Amount})
			}
		}
	}
	return out
}
