package accounts

import (
	"context"

	"meridian/central/base/fault"
	"meridian/central/base/store"
)

// RegionLogin is a name under which somebody logs in at a region.
type RegionLogin struct{ Region, Login string }

// AliasesTx returns a set that has those of the logins which are an alias in their region. An alias takes precedence,
// so a subscription with such a login could not log in.
func (s *Service) AliasesTx(ctx context.Context, tx store.Tx, logins []RegionLogin) (map[RegionLogin]bool, error) {
	set := map[RegionLogin]bool{}
	if s.Aliases == nil {
		return set, nil
	}
	names := make([]string, len(logins))
	for i := range logins {
		names[i] = logins[i].Login
	}
	found, err := s.Aliases(ctx, tx, names)
	for _, alias := range found {
		set[alias] = true
	}
	return set, err
}

// CheckAliasesTx refuses the logins if one of them is an alias in its region.
func (s *Service) CheckAliasesTx(ctx context.Context, tx store.Tx, field string, logins ...RegionLogin) error {
	aliases, err := s.AliasesTx(ctx, tx, logins)
	for _, l := range logins {
		if aliases[l] {
			return AliasFault(field, l.Login)
		}
	}
	return err
}

// AliasFault refuses a login that AliasesTx has found.
func AliasFault(field, value string) error {
	return fault.New(fault.Exists, field, value, "the login is another service's alias in the region",
		"choose another login, or remove that alias")
}
