package gateways

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/events"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/revocation"
	"meridian/internal/pure/contract"
)

const tokenColumns = `account, gateway, sealed, saved_at, top_up_below, top_up_amount`

// EndAutomaticPayment stops the use of an account's saved card, if it has one. Payments that are still open no longer
// save theirs. The token is kept for as long as the termination can be undone.
func EndAutomaticPayment(ctx context.Context, tx store.Tx, env *feature.Env, account string) error {
	s := &service{Env: env}
	if err := s.endCard(ctx, tx, account); err != nil {
		return err
	}
	_, err := db.Exec(ctx, tx, "end a saved card", `WITH ended AS (DELETE FROM card_tokens WHERE account = $1
		RETURNING `+tokenColumns+`) INSERT INTO ended_card_tokens (`+tokenColumns+`, ended_at)
		SELECT `+tokenColumns+`, $2 FROM ended ON CONFLICT (account) DO NOTHING`, account, env.Now())
	return err
}

// ResumeAutomaticPayment brings back the card that a termination has ended since an instant.
func ResumeAutomaticPayment(ctx context.Context, tx store.Tx, env *feature.Env, account string, since time.Time) error {
	back, err := db.Values[string](ctx, tx, "bring a saved card back", `WITH back AS (DELETE FROM ended_card_tokens
		WHERE account = $1 AND ended_at >= $2 RETURNING `+tokenColumns+`) INSERT INTO card_tokens (`+tokenColumns+`)
		SELECT `+tokenColumns+` FROM back ON CONFLICT (account) DO NOTHING RETURNING gateway`, account, since)
	if len(back) == 0 {
		return err
	}
	if err := revocation.Supersede(ctx, tx, revokedCard, account); err != nil {
		return err
	}
	saved := events.Event{Kind: EventCardSaved, Account: account, Data: map[string]string{"gateway": back[0]}}
	return env.Events.Emit(ctx, tx, saved)
}

// endedCards lists the tokens that are kept after a termination.
func endedCards(ctx context.Context, tx store.Tx, condition, id string) ([]SavedCard, error) {
	cards, err := db.Rows[struct {
		Gateway          string
		SavedAt, EndedAt time.Time
	}](ctx, tx, "list ended cards", `SELECT gateway, saved_at, ended_at FROM ended_card_tokens
		WHERE `+condition+` ORDER BY account`, id)
	var out []SavedCard
	for _, c := range cards {
		out = append(out, SavedCard{Gateway: c.Gateway, SavedAt: c.SavedAt, EndedAt: c.EndedAt})
	}
	return out, err
}

// dropEndedCard deletes the token that an account has kept after a termination, so that no restore brings it back.
func (s *service) dropEndedCard(ctx context.Context, tx store.Tx, account string) error {
	n, err := db.Exec(ctx, tx, "remove an ended card", `DELETE FROM ended_card_tokens WHERE account = $1`, account)
	if n == 0 {
		return err
	}
	return s.Revocations.Record(ctx, tx, revokedCard, account, revocation.Ended{})
}

func (s *service) forgetEndedCards(ctx context.Context, tx store.Tx) error {
	_, err := db.Exec(ctx, tx, "forget ended cards", `DELETE FROM ended_card_tokens WHERE ended_at < $1`,
		s.Now().AddDate(0, 0, -contract.CorrectableDays))
	return err
}
