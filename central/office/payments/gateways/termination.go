package gateways

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/events"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/contract"
)

// EndAutomaticPayment stops the use of an account's saved card, if it has one. Payments that are still open no longer
// save theirs. The token is kept for as long as the termination can be undone.
func EndAutomaticPayment(ctx context.Context, tx store.Tx, env *feature.Env, account string) error {
	s := &service{Env: env}
	if err := s.endCard(ctx, tx, account); err != nil {
		return err
	}
	_, err := db.Exec(ctx, tx, "end a saved card",
		`UPDATE card_tokens SET ended_at = $2 WHERE account = $1 AND ended_at IS NULL`, account, env.Now())
	return err
}

// ResumeAutomaticPayment brings back the card that a termination has ended since an instant.
func ResumeAutomaticPayment(ctx context.Context, tx store.Tx, env *feature.Env, account string, since time.Time) error {
	back, err := db.Values[string](ctx, tx, "bring a saved card back",
		`UPDATE card_tokens SET ended_at = NULL WHERE account = $1 AND ended_at >= $2 RETURNING gateway`, account, since)
	if len(back) == 0 {
		return err
	}
	saved := events.Event{Kind: EventCardSaved, Account: account, Data: map[string]string{"gateway": back[0]}}
	return env.Events.Emit(ctx, tx, saved)
}

func (s *service) forgetEndedCards(ctx context.Context, tx store.Tx) error {
	_, err := db.Exec(ctx, tx, "forget ended cards", `DELETE FROM card_tokens WHERE ended_at < $1`,
		s.Now().AddDate(0, 0, -contract.CorrectableDays))
	return err
}
