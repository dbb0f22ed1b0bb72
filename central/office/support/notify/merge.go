package notify

import (
	"context"
	"slices"

	"meridian/central/base/store"
	"meridian/central/database/db"
)

// merge keeps a channel muted if either customer has muted it, and takes the duplicate's Telegram chat if the other has
// none. Of a message that both have, such as a campaign's, one copy stays.
func (s *Service) merge(ctx context.Context, tx store.Tx, from, to string) error {
	if _, err := db.Exec(ctx, tx, "drop doubled messages", `DELETE FROM notifications WHERE customer = $1
		AND (key, channel) IN (SELECT key, channel FROM notifications WHERE customer = $2)`, from, to); err != nil {
		return err
	}
	old, err := db.Rows[struct {
		Muted []string
		Chat  []byte
	}](ctx, tx, "take preferences", `DELETE FROM notification_recipients WHERE customer = $1 RETURNING muted, chat`, from)
	if err != nil || len(old) == 0 {
		return err
	}
	muted, err := db.Values[string](ctx, tx, "read preferences", `SELECT unnest(muted) FROM notification_recipients WHERE customer = $1`, to)
	chat := old[0].Chat
	if chat != nil && err == nil {
		if chat, err = s.env.DataKey.Open(chatPurpose, from, chat); err == nil {
			chat, err = s.env.DataKey.Seal(chatPurpose, to, chat)
		}
	}
	if err != nil {
		return err
	}
	muted = append(old[0].Muted, muted...)
	slices.Sort(muted)
	_, err = db.Exec(ctx, tx, "merge preferences", `INSERT INTO notification_recipients AS r (customer, muted, chat) VALUES ($1, $2, $3)
		ON CONFLICT (customer) DO UPDATE SET muted = excluded.muted, chat = coalesce(r.chat, excluded.chat)`, to, slices.Compact(muted), chat)
	return err
}
