package throttle

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/access"
)

// Wrong codes that one window allows.
const (
	guessesPerAccount = 5
	guessesPerClient  = 20
)

// Guess is one try at a secret code that pays into an account, such as a voucher's.
type Guess struct {
	Kind    string // such as voucher; each kind has its own counters
	Account string
	User    string // the staff user's login; empty for a customer, who is known by From
	From    string // the client's address
}

func (a Guess) counters() []*counter {
	client := newCounter(guessesPerClient, window, a.Kind, "user", a.User)
	if a.User == "" {
		client = newCounter(guessesPerClient, window, a.Kind, "network", network(a.From))
	}
	return []*counter{newCounter(guessesPerAccount, window, a.Kind, "account", a.Account), client}
}

// AdmitGuess returns an *Error if the account or the client has had too many wrong codes.
func (g *Guard) AdmitGuess(ctx context.Context, tx store.Tx, a Guess) error {
	counters := a.counters()
	if err := g.load(ctx, tx, counters...); err != nil {
		return err
	}
	var until time.Time
	for _, c := range counters {
		if c.full() && c.EndsAt.After(until) {
			until = c.EndsAt
		}
	}
	if until.IsZero() {
		return nil
	}
	return g.refusal(until, "there were too many wrong codes", "try again in %d min")
}

// WrongGuess counts a wrong code, and audits the one that reaches a limit. Call it in the transaction of AdmitGuess,
// and commit that transaction before revealing that the code is wrong.
func (g *Guard) WrongGuess(ctx context.Context, tx store.Tx, a Guess) error {
	counters := a.counters()
	if err := g.load(ctx, tx, counters...); err != nil {
		return err
	}
	if err := g.add(ctx, tx, 1, counters...); err != nil {
		return err
	}
	for _, c := range counters {
		if c.full() {
			row := access.Audit{Operator: a.User, From: a.From, Action: a.Kind + " throttled", Object: "account/" + a.Account}
			if a.User == "" {
				row.Operator = Anonymous
			}
			return g.auditBounded(ctx, tx, row, map[string]any{"failures": c.Used, "until": c.EndsAt.UTC().Format(time.RFC3339)})
		}
	}
	return nil
}
