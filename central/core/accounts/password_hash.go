package accounts

import (
	"fmt"

	"meridian/central/base/fault"
	"meridian/internal/format/passhash"
	feedrow "meridian/internal/pure/feed"
)

func badHash(field string, err error) error {
	return fault.Bad(field, "", err.Error(), "correct the hash or its type, or set a new password")
}

// checkCredential is checkPassword for a password that may be hashed.
func checkCredential(c *fault.Collector, field, kind, password string) {
	if passhash.IsClear(kind) {
		checkPassword(c, field, password)
	} else if _, err := passhash.Parse(kind, password); err != nil {
		c.Add(badHash(field, err))
	}
}

// sealCredential is sealPassword for a password that may be hashed. nt is nil if MS-CHAPv2 cannot use it.
func (s *Service) sealCredential(home, id, kind, text string) (password, nt []byte, err error) {
	if passhash.IsClear(kind) {
		return s.sealPassword(home, id, text)
	}
	h, err := passhash.Parse(kind, text)
	if err != nil {
		return nil, nil, badHash("password", err)
	}
	password, err = s.Sealer.Seal(home, h.Bytes(), []byte(feedrow.PasswordAAD(id)))
	if err == nil && h.NT() != nil {
		nt, err = s.Sealer.Seal(home, h.NT(), []byte(feedrow.NTHashAAD(id)))
	}
	if err != nil {
		return nil, nil, fmt.Errorf("seal the password hash of subscription %s: %w", id, err)
	}
	return password, nt, nil
}
