package notify

import (
	"context"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/internal/send/mail"
)

// StaffMailer sends one e-mail at once, without the customers' queue, log and quiet hours.
type StaffMailer func(ctx context.Context, to, subject, text string, file mail.Attachment) error

// StaffMailer returns a sender on the e-mail channel, or a fault if that channel is off.
func (s *Service) StaffMailer(ctx context.Context, tx store.Tx) (StaffMailer, error) {
	stored, err := s.storedChannels(ctx, tx)
	if err != nil {
		return nil, err
	}
	c := stored[Email]
	if c == nil || !c.Enabled {
		return nil, fault.New(fault.Conflict, "", "", "e-mail is not set up", "ask an admin to turn on the e-mail channel under Notifications")
	}
	return func(ctx context.Context, to, subject, text string, file mail.Attachment) error {
		return s.transmitNow(ctx, c, &letter{to: to, subject: subject, text: text, files: []mail.Attachment{file}})
	}, nil
}
