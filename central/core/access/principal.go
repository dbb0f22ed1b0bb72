package access

import (
	"context"
	"slices"
)

// Principal is an authenticated staff user with what they may do.
type Principal struct {
	Operator
	Name        string // for display; may be empty
	Language    string // "en", "ru" or "ar"; empty for the browser's
	Zone        string // IANA time zone; empty for the installation's
	Permissions []Permission
	Limits      Limits
	Regions     []string // the only regions that the user may see; empty for all
}

// PrincipalOf gives a user the defaults of their built-in role. Service.Principal also applies edits.
func PrincipalOf(o Operator) Principal { return DefaultRoles().Principal(o) }

// Can reports whether the user holds a permission.
func (p Principal) Can(need Permission) bool {
	return need == SignedIn || slices.Contains(p.Permissions, need)
}

// Limited reports whether the user is limited to some regions.
func (p Principal) Limited() bool { return len(p.Regions) > 0 }

// InRegion reports whether the user may see a region.
func (p Principal) InRegion(region string) bool {
	return !p.Limited() || slices.Contains(p.Regions, region)
}

type principalKey struct{}

// WithPrincipal records on whose behalf work is done. It grants nothing.
func WithPrincipal(ctx context.Context, p Principal) context.Context {
	return context.WithValue(ctx, principalKey{}, p)
}

// PrincipalFrom returns the user of the current request. Background work has none.
func PrincipalFrom(ctx context.Context) (Principal, bool) {
	p, ok := ctx.Value(principalKey{}).(Principal)
	return p, ok
}
