package notify

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"

	"meridian/central/base/store"
	"meridian/central/office/customers/records"
	"meridian/internal/send/smpp"
)

// Words that withdraw consent: the first kind at the start of a reply, and the second only alone.
const (
	stopWords     = "stop stopall unsubscribe стоп отписка отписаться توقف إيقاف ايقاف" //nolint:gosec // no password
	loneStopWords = "cancel end quit إلغاء الغاء"
)

func asksToStop(text string) bool {
	words := strings.FieldsFunc(strings.ToLower(text), func(r rune) bool { return !unicode.IsLetter(r) })
	among := func(list string) bool { return slices.Contains(strings.Fields(list), words[0]) }
	return len(words) > 0 && among(stopWords) || len(words) == 1 && among(loneStopWords)
}

// onReply withdraws the marketing consents of the customers whose number has sent STOP. It drops other replies.
func (s *Service) onReply(ctx context.Context, r smpp.Reply) error {
	if !asksToStop(r.Text) {
		return nil
	}
	err := s.env.DB.Do(ctx, "notify.stop", func(ctx context.Context, tx store.Tx) error {
		// Unlike ByPhone, this finds all of a family that shares the number.
		owners, err := s.customers.Similar(ctx, tx, "", &records.Personal{Phones: []string{r.From}})
		if err != nil {
			return err
		}
		for _, id := range slices.Sorted(maps.Keys(owners)) {
			if err := s.WithdrawConsent(ctx, tx, id); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		err = fmt.Errorf("withdraw consent after an SMS reply: %w", err)
		s.report(ctx, err) // the SMSC hears only that it should repeat the reply
	}
	return err
}
