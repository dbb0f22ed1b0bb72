// Package nocaccess gives staff users their access to the nodes of the regions.
//
// It sends each region a grant for every API token that the plain operator rows cannot describe, and it issues the
// regional credentials with which the NOC signs in to a node's console. A region gets hashes of these two kinds of
// secret only: passwords and TOTP seeds never leave the centre.
package nocaccess

import (
	"crypto/sha256"
	"time"

	"meridian/central/core/access"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/revocation"
	"meridian/internal/pure/feed"
	"meridian/internal/setting/grant"
)

// Permission is what a user needs to hold a regional credential.
const Permission = access.NetworkRead

// A regional credential lasts DefaultDays unless the user asks for up to MaxDays. It cannot be renewed while the centre
// is unreachable, so it must outlast an outage. The user is reminded from RenewBefore its end.
const (
	DefaultDays = 30
	MaxDays     = 90
	RenewBefore = 7 * 24 * time.Hour
)

type service struct{ env *feature.Env }

// Register adds the routes and the page, and keeps the regions' grants in step with users and roles.
func Register(env *feature.Env) {
	s := &service{env}
	env.Core.Access.Watch(s.usersChanged)
	env.Core.Access.OnReset(s.endCredentials)
	env.Core.Recovery.OnLostGrant(s.replaceLost)
	revocation.On(env.Revocations, revokedCredential, s.endAgain)
	s.routes()
	s.pages()
}

// sent is a row of regional_grants.
type sent struct {
	UserID     string
	Region     string
	Kind       grant.Kind
	SecretHash []byte // of a regional credential; nil once it is revoked, and for a token
	IssuedAt   *time.Time
	ExpiresAt  *time.Time
	Body       []byte
	Version    int64
}

// wanted returns the feed row that the region should have, or nil if it should have none. A credential that its user
// may no longer hold is forgotten, so it does not come back when the user does.
func (s *sent) wanted(user access.Principal) *feed.Operator {
	admitted := !user.Revoked && user.WaitingIn != s.Region && user.InRegion(s.Region)
	g := grant.Grant{Kind: s.Kind, User: user.ID, Login: user.Login, Role: string(user.Role)}
	for _, p := range s.Kind.Permissions() {
		if user.Can(access.Permission(p)) {
			g.Permissions = append(g.Permissions, p)
		}
	}
	if s.Kind == grant.Credential {
		if !admitted || !user.Can(Permission) || len(s.SecretHash) != sha256.Size {
			s.SecretHash, s.IssuedAt, s.ExpiresAt = nil, nil, nil
			return nil
		}
		g.Expires = s.ExpiresAt.Unix()
		return g.Row([sha256.Size]byte(s.SecretHash))
	}
	if !admitted || !user.HasToken() || user.InFeed() {
		return nil
	}
	if limit, limited := user.Limits[access.BalancesAdjust]; limited {
		g.Limit = &limit
	}
	return g.Row(user.TokenHash)
}
