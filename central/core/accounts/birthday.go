package accounts

import (
	"context"
	"fmt"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/internal/pure/tariff"
)

// NewBirthday says on which day of the year a subscription's customer was born, as 12-31; ""
// has it forgotten.
type NewBirthday struct{ Subscription, Birthday string }

// SetBirthday is SetBirthdayTx in a transaction of its own; it returns what is in force now.
func (s *Service) SetBirthday(ctx context.Context, in NewBirthday) (Subscription, error) {
	return store.Run(ctx, s.Runner, "accounts.set_birthday", func(ctx context.Context, tx store.Tx) (Subscription, error) {
		_, after, err := s.SetBirthdayTx(ctx, tx, in)
		return after, err
	})
}

// SetBirthdayTx tells the subscription's home the customer's birthday: promotions ask it of
// what falls due, or is used, after the region has applied the row.
func (s *Service) SetBirthdayTx(ctx context.Context, tx store.Tx, in NewBirthday) (before, after Subscription, err error) {
	var c fault.Collector
	s.rules.checkID(&c, "subscription", in.Subscription)
	checkBirthday(&c, "birthday", in.Birthday)
	if err := c.Err(); err != nil {
		return before, after, err
	}
	if before, err = s.changeable(ctx, tx, in.Subscription); err != nil || before.Birthday == in.Birthday {
		return before, before, err
	}
	after = before
	after.Birthday = in.Birthday
	after.Version++
	if err := s.Stores(tx).SaveBirthday(ctx, after); err != nil {
		return before, after, fmt.Errorf("store the birthday of subscription %s: %w", after.ID, err)
	}
	return before, after, s.announce(ctx, tx, after)
}

func checkBirthday(c *fault.Collector, field, day string) {
	_, _, ok := tariff.MonthDay(day)
	c.Need(ok || day == "", field, day, "not a valid month and day", "write month and day, e.g. 12-31, without the year, or leave it out")
}
