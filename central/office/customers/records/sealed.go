package records

import (
	"context"
	"fmt"

	"meridian/central/base/readahead"
	"meridian/central/base/store"
)

// Masked returns a customer's record as staff see it.
func (s *Service) Masked(ctx context.Context, tx store.Tx, id string) (Record, error) {
	p, err := s.profile(ctx, tx, "id", id)
	if err != nil {
		return Record{}, err
	}
	return p.view(), nil
}

// SealText encrypts another feature's text about a customer with the customer's key, so that erasure makes it
// unreadable. The label names the text, and is needed to open it.
func (s *Service) SealText(ctx context.Context, tx store.Tx, customer, label, text string) ([]byte, error) {
	p, err := s.opened(ctx, tx, customer)
	if err != nil {
		return nil, err
	}
	if err := p.CheckOpen("id"); err != nil {
		return nil, err
	}
	hadKey := p.wrappedKey != nil
	aead, err := s.cipherOf(p)
	if err == nil && !hadKey {
		err = readahead.Write(ctx, tx, "new keys", []edit{editOf(p)}, func(all []edit) error { return s.save(ctx, tx, all...) })
	}
	if err != nil {
		return nil, err
	}
	return aead.Seal(nil, nil, []byte(text), []byte(label)), nil
}

// OpenTexts decrypts results of SealText, by label. It returns nothing for an erased customer, or on a server
// without the data key.
func (s *Service) OpenTexts(ctx context.Context, tx store.Tx, customer string, sealed map[string][]byte) (map[string]string, error) {
	out := make(map[string]string, len(sealed))
	p, err := s.profile(ctx, tx, "id", customer)
	if err != nil {
		return nil, err
	}
	if usable := s.env.DataKey.Err() == nil; !usable || p.wrappedKey == nil {
		return out, nil
	}
	aead, err := s.cipherOf(p)
	if err != nil {
		return nil, err
	}
	for label, text := range sealed {
		plain, err := aead.Open(nil, nil, text, []byte(label))
		if err != nil {
			plain, err = s.openMerged(ctx, tx, customer, label, text)
		}
		if err != nil {
			return nil, fmt.Errorf("open %s of customer %s: %w", label, customer, err)
		}
		out[label] = string(plain)
	}
	return out, nil
}
