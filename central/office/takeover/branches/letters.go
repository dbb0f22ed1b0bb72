package branches

import (
	"context"
	"strings"

	"meridian/central/base/store"
	"meridian/internal/web"
)

// sendLetters queues a wave's letters in the transaction that moves their accounts, so that each is sent once. It lists
// the customers whom no letter reaches.
func (l *loader) sendLetters(ctx context.Context, tx store.Tx, r *Run, units []unit) error {
	if r.Request.Wave == nil || !r.Request.Wave.Letters {
		return nil
	}
	var lines []line
	for i := range units {
		u := &units[i]
		if len(u.subscriptions) == 0 {
			continue
		}
		missed, err := l.missedInvoice(u)
		if err != nil {
			return err
		}
		sent, err := l.letters.Send(ctx, tx, u.target.ID, missed)
		if err != nil {
			return err
		}
		if !sent.Unreached {
			r.Result.count("letters", 1)
			continue
		}
		facts := strings.TrimSuffix(sent.Account.Number+", "+sent.Day, ", ")
		p := problem(Warning, u.Origin, "no e-mail or SMS reaches the customer, so send a letter",
			web.Mark("give the new account number and the day of the next bill")+": "+facts)
		p.Account, p.Amount = u.ID, sent.Amount
		r.Result.count(counter(Warning), 1)
		lines = append(lines, p.line())
	}
	return l.insertLines(ctx, tx, r, lines)
}
