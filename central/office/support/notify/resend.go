package notify

import (
	"context"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
)

// Limits of one bulk resend.
const (
	resendAge  = 7 * 24 * time.Hour
	resendMost = 10_000
)

type channelRef struct {
	Channel Channel `doc:"email, sms or telegram." json:"-" path:"channel"`
}

// ChannelResend is the result of sending a channel's failed messages again.
type ChannelResend struct {
	Queued int64 `doc:"How many messages are due again." json:"queued"`
}

// lastingTopics lists the topics whose messages are still true days later.
func lastingTopics() (names []string) {
	for _, t := range topics {
		if t.life == messageLife && !strings.HasPrefix(t.name, "collection.") {
			names = append(names, t.name)
		}
	}
	return names
}

func (s *Service) resend(ctx context.Context, tx store.Tx, call *api.Call, in channelRef) (out ChannelResend, err error) {
	if err := checkChannel(in.Channel); err != nil {
		return out, err
	}
	stored, err := s.storedChannels(ctx, tx)
	if err != nil {
		return out, err
	}
	if c := stored[in.Channel]; c == nil || !c.Enabled {
		return out, fault.New(fault.Conflict, "channel", string(in.Channel), "the channel is off", "set it up under Notifications")
	}
	call.Object = "notification-channel/" + string(in.Channel)
	now := s.env.Now()
	waiting, err := db.Exec(ctx, tx, "hasten retries", `UPDATE notifications SET due_at = $2 WHERE (key, customer, channel) IN (
		SELECT key, customer, channel FROM notifications
		WHERE channel = $1 AND state = 'queued' AND attempts > 0 AND NOT sending AND due_at > $2 LIMIT $3)`, string(in.Channel), now, resendMost)
	if err != nil {
		return out, err
	}
	failed, err := db.Exec(ctx, tx, "queue failed messages", `UPDATE notifications
		SET state = 'queued', reason = '', finished_at = NULL, due_at = $2, expires_at = greatest(expires_at, $3) WHERE (key, customer, channel) IN (
			SELECT key, customer, channel FROM notifications
			WHERE created_at > $4 AND channel = $1 AND reason IN ('rejected', 'expired', 'suppressed')
				AND topic = ANY($5::TEXT[]) ORDER BY created_at LIMIT $6)`,
		string(in.Channel), now, now.Add(24*time.Hour), now.Add(-resendAge), lastingTopics(), resendMost-waiting)
	if err != nil {
		return out, err
	}
	return ChannelResend{Queued: waiting + failed}, resume(ctx, tx, in.Channel)
}
