package notify

import (
	"context"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/revocation"
)

const revokedChat revocation.Kind = "telegram-chat"

// keepChatsEnded keeps a restore from connecting a chat again. Call it before the other functions that follow a change
// of access, which disconnect the chat.
func (s *Service) keepChatsEnded() {
	s.customers.OnAccessChange(s.recordChatEnd)
	revocation.On(s.env.Revocations, revokedChat,
		func(ctx context.Context, tx store.Tx, id string, _ revocation.Ended) error {
			_, err := db.Exec(ctx, tx, "disconnect a chat", setChat, id, []byte(nil))
			return err
		})
}

func (s *Service) recordChatEnd(ctx context.Context, tx store.Tx, change records.AccessChange) error {
	switch change.Kind {
	case records.AccessTelegram, records.AccessReset, records.AccessContacts:
	default:
		return nil
	}
	connected, err := db.Value[bool](ctx, tx, "look for a chat", `SELECT EXISTS (SELECT 1 FROM notification_recipients
		WHERE customer = $1 AND chat IS NOT NULL)`, change.Customer)
	if err != nil || !connected {
		return err
	}
	return s.env.Revocations.Record(ctx, tx, revokedChat, change.Customer, revocation.Ended{})
}
