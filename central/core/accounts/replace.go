package accounts

import (
	"errors"
	"fmt"

	feedrow "meridian/internal/pure/feed"
)

// Replaced is a subscription whose place a new one takes after a correction. The new one gets its password.
// The conditions of sale do not apply, and no promotion is sold.
type Replaced struct {
	Subscription
	WithPromotion string // that the new one has
}

// opener is a Sealer that can also open.
type opener interface {
	Open(region string, sealed, additional []byte) ([]byte, error)
}

// credentialOf returns the sealed password and NT hash of a new subscription.
func (s *Service) credentialOf(n *NewSubscription) (password, hash []byte, err error) {
	old := n.Replaces
	if old == nil {
		return s.sealCredential(n.Home, n.ID, n.PasswordType, n.Password)
	}
	keys, ok := s.Sealer.(opener)
	if !ok {
		return nil, nil, errors.New("this server cannot copy a password")
	}
	copied := func(sealed []byte, label func(string) string) ([]byte, error) {
		if len(sealed) == 0 {
			return nil, nil
		}
		plain, err := keys.Open(old.Home, sealed, []byte(label(old.ID)))
		if err != nil {
			return nil, fmt.Errorf("open the password of subscription %s: %w", old.ID, err)
		}
		return s.Sealer.Seal(n.Home, plain, []byte(label(n.ID)))
	}
	if password, err = copied(old.Password, feedrow.PasswordAAD); err != nil {
		return nil, nil, err
	}
	hash, err = copied(old.NTHash, feedrow.NTHashAAD)
	return password, hash, err
}
