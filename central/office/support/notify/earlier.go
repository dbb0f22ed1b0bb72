package notify

import (
	"context"
	"slices"
	"strings"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

// earlierDebt is what an invoice's account must pay before that invoice is due.
type earlierDebt struct {
	overdue, coming money.Amount
	next            time.Time // the first due date of what is coming
}

// addEarlierDebts fills in the debts that new invoices carry forward.
func (s *Service) addEarlierDebts(ctx context.Context, tx store.Tx, issued []*facts) error {
	issued = slices.DeleteFunc(slices.Clone(issued), func(f *facts) bool { return f.invoice.CarriedForward() == 0 })
	if len(issued) == 0 {
		return nil
	}
	type item struct {
		Account string
		Due     time.Time
		Open    money.Amount
	}
	found, err := db.Rows[item](ctx, tx, "read earlier debts", `SELECT account, due_date AS due, open FROM published.invoices
		WHERE account = ANY($1::TEXT[]) AND open > 0 AND state <> 'draft' ORDER BY due_date DESC`,
		db.Column(issued, func(f *facts) string { return f.invoice.Account }))
	items := map[string][]item{}
	for _, x := range found {
		items[x.Account] = append(items[x.Account], x)
	}
	today := s.invoices.Today()
	for _, f := range issued {
		for _, x := range items[f.invoice.Account] {
			switch {
			case !x.Due.Before(f.invoice.Due):
			case x.Due.Before(today):
				f.earlier.overdue += x.Open
			default:
				f.earlier.coming += x.Open
				f.earlier.next = x.Due
			}
		}
	}
	return err
}

// words is empty if there is no such debt.
func (d earlierDebt) words(ctx context.Context, language, currency string) string {
	var sentences []string
	add := func(name string, sum money.Amount) {
		if sum > 0 {
			values := strings.NewReplacer("{amount}", web.Money(ctx, sum.String(), currency),
				"{date}", web.Day(ctx, d.next.Format(time.DateOnly)))
			sentences = append(sentences, values.Replace(phrase(language, name)))
		}
	}
	add("earlier_overdue", d.overdue)
	add("earlier_coming", d.coming)
	return strings.Join(sentences, " ")
}
