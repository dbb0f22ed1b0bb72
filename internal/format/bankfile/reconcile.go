package bankfile

import (
	"cmp"
	"fmt"

	"meridian/internal/pure/money"
)

// finish fills in the currency and the period, and adds up the entries.
func (s *Statement) finish(fallback money.Currency) error {
	s.ID, s.Account = tidy(s.ID, maxField), tidy(s.Account, maxField)
	balances := []*Balance{s.Opening, s.Closing}
	for _, b := range balances {
		if b != nil {
			s.Currency = cmp.Or(s.Currency, b.Currency)
		}
	}
	if len(s.Entries) > 0 {
		s.Currency = cmp.Or(s.Currency, s.Entries[0].Currency)
	}
	s.Currency = cmp.Or(s.Currency, fallback)
	foreign, err := s.addUp()
	if err != nil {
		return err
	}
	if foreign > 0 {
		s.Problems = append(s.Problems, fmt.Sprintf("entries in another currency than %s, which the sums leave out: %d", s.Currency, foreign))
	}
	computable := foreign == 0
	for i, b := range balances {
		if b == nil {
			computable = false
		} else if b.Currency = cmp.Or(b.Currency, s.Currency); b.Currency != s.Currency {
			computable = false
			s.Problems = append(s.Problems, fmt.Sprintf("the %s balance is in %s, not in %s", []string{"opening", "closing"}[i], b.Currency, s.Currency))
		}
	}
	if s.Opening != nil && s.Closing == nil && !Intraday(s.Format) {
		s.Problems = append(s.Problems, "the closing balance is missing, so the file may be incomplete")
	}
	if computable {
		gap := s.Closing.Amount - (s.Opening.Amount + s.Credits - s.Debits)
		if gap != 0 && s.excerpt {
			return nil
		}
		if s.Gap = &gap; gap != 0 {
			s.Problems = append(s.Problems,
				fmt.Sprintf("the statement does not balance: the closing balance differs from the entries by %s %s",
					s.Currency.Exact(*s.Gap), s.Currency))
		}
	}
	return nil
}

// addUp returns the number of entries in other currencies.
func (s *Statement) addUp() (foreign int, _ error) {
	for i := range s.Entries {
		e := &s.Entries[i]
		e.tidy()
		for j := range e.Parts {
			e.Parts[j].tidy()
		}
		s.From, s.To = min(cmp.Or(s.From, e.Date), e.Date), max(s.To, e.Date)
		switch e.Currency = cmp.Or(e.Currency, s.Currency); {
		case e.Currency != s.Currency:
			foreign++
		case e.Debit:
			s.Debits += e.Amount
		default:
			s.Credits += e.Amount
		}
		if max(s.Debits, s.Credits) > 4*maxAmount {
			return 0, problem(0, "the sum of the entries is too large", "export a shorter period")
		}
	}
	return foreign, nil
}

// checkSequence notes a statement that does not open where the account's previous one closed.
func (f *File) checkSequence() {
	last := map[string]*Statement{}
	for i := range f.Statements {
		s := &f.Statements[i]
		account := fmt.Sprint(s.Source, " ", s.Account, " ", s.Currency)
		if before := last[account]; before != nil && before.Closing != nil && s.Opening != nil && before.From <= s.From && *before.Closing != *s.Opening {
			s.Problems = append(s.Problems, fmt.Sprintf("the statement opens with %s, but the one before it closed with %s",
				s.Currency.Exact(s.Opening.Amount), s.Currency.Exact(before.Closing.Amount)))
		}
		last[account] = s
	}
}

// Summary is a statement without its entries, as JSON has it.
type Summary struct {
	ID       string   `json:"id,omitempty"`
	Account  string   `doc:"The company's own bank account." json:"account,omitempty"`
	From     string   `json:"from,omitempty"`
	To       string   `json:"to,omitempty"`
	Currency string   `json:"currency"`
	Opening  *string  `doc:"Null if the file has none." json:"opening"`
	Closing  *string  `doc:"Null if the file has none." json:"closing"`
	Credits  string   `json:"credits"`
	Debits   string   `json:"debits"`
	Gap      *string  `doc:"closing − (opening + credits − debits). Null if it cannot be computed." json:"gap"`
	Pending  int      `doc:"Entries that the bank has not booked yet. They are left out." json:"pending,omitempty"`
	Problems []string `json:"problems,omitempty"`
}

// Summary formats the statement's figures.
func (s *Statement) Summary() Summary {
	out := Summary{ID: s.ID, Account: s.Account, From: s.From, To: s.To, Currency: string(s.Currency), Pending: s.Pending,
		Credits: s.Currency.Exact(s.Credits), Debits: s.Currency.Exact(s.Debits), Problems: s.Problems}
	if s.Opening != nil {
		out.Opening = new(s.Opening.Currency.Exact(s.Opening.Amount))
	}
	if s.Closing != nil {
		out.Closing = new(s.Closing.Currency.Exact(s.Closing.Amount))
	}
	if s.Gap != nil {
		out.Gap = new(s.Currency.Exact(*s.Gap))
	}
	return out
}
