package notify

import (
	"context"
	"errors"
	"fmt"

	"meridian/central/base/store"
)

// SendSecret makes one attempt to send a text with a secret, such as a one-time code. It passes by the queue, the log,
// quiet hours and the customer's preferences. Its error holds neither the address nor the secret.
// A suppressed address gets nothing, and the error is then a mail.ErrBadAddress.
func (s *Service) SendSecret(ctx context.Context, by Channel, to, subject, text, secret string) error {
	stored, err := store.Read(ctx, s.env.DB, "notify.secret", s.storedChannels)
	if err != nil {
		return err
	}
	c := stored[by]
	if c == nil || !c.Enabled {
		return fmt.Errorf("the channel %s is off", by)
	}
	if by == Email {
		if err := s.env.DB.View(ctx, "notify.suppressed", func(ctx context.Context, tx store.Tx) error {
			since, err := s.suppressedSince(ctx, tx, to)
			if since[to] != nil {
				return errSuppressed
			}
			return err
		}); err != nil {
			return err
		}
	}
	l := &letter{to: to, subject: subject, text: text, secret: secret}
	if err := s.transmitNow(ctx, c, l); err != nil {
		return errors.New(l.problem(err))
	}
	return nil
}
