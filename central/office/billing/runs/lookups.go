package runs

import (
	"context"

	"meridian/central/base/store"
)

// Profile returns how an account is billed, with the defaults filled in.
func (s *Service) Profile(ctx context.Context, tx store.Tx, account string) (AccountBilling, error) {
	return s.readProfile(ctx, tx, account)
}

// Scheduled reports whether invoices are issued by themselves when a cycle ends.
func Scheduled(ctx context.Context, tx store.Tx) (bool, error) {
	set, err := loadSettings(ctx, tx)
	return set.Scheduled, err
}

// Language returns the language of the invoices that an account is on.
func (s *Service) Language(ctx context.Context, tx store.Tx, account string) (string, error) {
	payer, err := loadPayer(ctx, tx, account)
	if err != nil {
		return "", err
	}
	v, err := s.blank(ctx, tx, payer)
	if err != nil {
		return "", err
	}
	return v.Language, nil
}
