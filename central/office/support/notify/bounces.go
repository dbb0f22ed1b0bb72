package notify

import (
	"context"
	"crypto/hmac"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"meridian/central/base/store"
	"meridian/internal/format/mailin"
	"meridian/internal/send/mail"
)

const (
	// receiptLife is how long after a message its bounce counts. Relays give up after about five days.
	receiptLife = 30 * 24 * time.Hour
	// returnedHeader is how much of each part of a bounce is searched for receipts, and maxReceipts how many are tried.
	returnedHeader = 64 << 10
	maxReceipts    = 10
)

var receiptForm = regexp.MustCompile(`\br(\d{1,12})x[0-9a-f]{32}\b`)

// receipt proves that Meridian sent an e-mail to an address at a time. It is a keyed hash, so nothing is stored.
func (s *Service) receipt(address string, sent time.Time) (string, error) {
	seconds := strconv.FormatInt(sent.Unix(), 10)
	sum, err := s.env.DataKey.Sum("mail receipt", []byte(strings.ToLower(address)), []byte(seconds))
	if err != nil {
		return "", err
	}
	return fmt.Sprintf("r%sx%x", seconds, sum[:16]), nil
}

// sentAt returns when the message that a bounce returns was sent to an address. It is zero if it was not.
func (s *Service) sentAt(bounce *mailin.Message, address string) (time.Time, error) {
	var text strings.Builder
	for _, f := range bounce.Files {
		text.Write(f.Data[:min(len(f.Data), returnedHeader)])
		text.WriteByte('\n')
	}
	for _, found := range receiptForm.FindAllStringSubmatch(text.String()+bounce.Text, maxReceipts) {
		seconds, _ := strconv.ParseInt(found[1], 10, 64) // the form allows only a number
		sent := time.Unix(seconds, 0)
		want, err := s.receipt(address, sent)
		if err != nil || hmac.Equal([]byte(want), []byte(found[0])) {
			return sent, err
		}
	}
	return time.Time{}, nil
}

// TakeBounce suppresses each address that a bounce blames, if it returns a recent message of ours to that address.
func (s *Service) TakeBounce(ctx context.Context, tx store.Tx, bounce *mailin.Message) error {
	for _, f := range bounce.Failures {
		if !mail.BlamesAddress(f.Recipient, f.Status, f.Diagnostic) {
			continue
		}
		sent, err := s.sentAt(bounce, f.Recipient)
		if err != nil {
			return err
		}
		if s.env.Now().Sub(sent) > receiptLife {
			continue
		}
		if err := s.suppress(ctx, tx, f.Recipient, sent); err != nil {
			return err
		}
	}
	return nil
}
