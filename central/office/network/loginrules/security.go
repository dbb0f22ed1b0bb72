package loginrules

import (
	"bytes"
	"cmp"
	"context"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/pure/region/loginrule"
)

// DefaultOverlapHours is how long an old secret is accepted unless the request says otherwise.
const DefaultOverlapHours = 24

// NASSecurity says how the packets of a NAS are authenticated.
type NASSecurity struct {
	NAS                  string     `json:"nas"`
	Region               string     `json:"region"`
	MessageAuthenticator string     `enum:"auto,require,optional" json:"message_authenticator"`
	OldSecretUntil       *time.Time `doc:"Present while the old secret is accepted too." json:"old_secret_until,omitempty"`
}

// AuthenticatorPolicy says whether a NAS's logins need a Message-Authenticator.
type AuthenticatorPolicy struct {
	InPath
	MessageAuthenticator string `doc:"auto requires it once the NAS has sent one." enum:"auto,require,optional" json:"message_authenticator"`
}

// SecretRotation gives a NAS a new secret.
type SecretRotation struct {
	InPath
	Secret       string `doc:"8 to 256 bytes." json:"secret" minLength:"1"`
	OverlapHours *int   `default:"24" doc:"How long the old secret is accepted too. The default is 24." help:"{hours} for which the old secret still works" json:"overlap_hours,omitempty" maximum:"720" minimum:"1"`
}

// secured is a NAS with its setting.
type secured struct {
	accounts.NAS
	loginrule.Security
}

func securityRef(n accounts.NAS) regionsettings.Ref {
	return regionsettings.Ref{Kind: loginrule.KindSecurity, Region: n.Region, Key: n.ID}
}

func (n *secured) view(now time.Time) NASSecurity {
	out := NASSecurity{NAS: n.ID, Region: n.Region, MessageAuthenticator: cmp.Or(n.MessageAuthenticator, loginrule.Auto)}
	if until := time.Unix(n.OldUntil, 0).UTC(); n.Overlaps(now.Unix()) {
		out.OldSecretUntil = &until
	}
	return out
}

func (s service) loadSecurity(ctx context.Context, tx store.Tx, id string) (secured, error) {
	found, err := s.DB.Accounts(tx).RegisteredNAS(ctx, id)
	if err != nil {
		return secured{}, err
	}
	if len(found) == 0 {
		return secured{}, fault.Missing("id", id, "the NAS", "check the NAS id")
	}
	stored, err := regionsettings.Get[loginrule.Security](ctx, tx, securityRef(found[0]))
	return secured{found[0], *cmp.Or(stored, &loginrule.Security{})}, err
}

func (s service) getSecurity(ctx context.Context, tx store.Tx, _ *api.Call, in InPath) (NASSecurity, error) {
	n, err := s.loadSecurity(ctx, tx, in.ID)
	return n.view(s.Now()), err
}

func (s service) changeSecurity(ctx context.Context, tx store.Tx, c *api.Call, id string, change func(*secured) error) (NASSecurity, error) {
	n, err := s.loadSecurity(ctx, tx, id)
	if err != nil {
		return NASSecurity{}, err
	}
	c.Object, c.Before = "nas/"+id, n.view(s.Now())
	if err := change(&n); err != nil {
		return NASSecurity{}, err
	}
	return n.view(s.Now()), regionsettings.Put(ctx, s.Env, tx, securityRef(n.NAS), n.Security)
}

func (s service) setPolicy(ctx context.Context, tx store.Tx, c *api.Call, in AuthenticatorPolicy) (NASSecurity, error) {
	return s.changeSecurity(ctx, tx, c, in.ID, func(n *secured) error {
		n.MessageAuthenticator = in.MessageAuthenticator
		return nil
	})
}

func (s service) endOverlap(ctx context.Context, tx store.Tx, c *api.Call, in InPath) (NASSecurity, error) {
	return s.changeSecurity(ctx, tx, c, in.ID, func(n *secured) error {
		n.OldSecret, n.OldUntil = nil, 0
		return nil
	})
}

// rotate sends the old secret before the new one, so that the region never has the new one alone.
func (s service) rotate(ctx context.Context, tx store.Tx, c *api.Call, in SecretRotation) (NASSecurity, error) {
	hours := DefaultOverlapHours
	if in.OverlapHours != nil {
		hours = *in.OverlapHours
	}
	out, err := s.changeSecurity(ctx, tx, c, in.ID, func(n *secured) error {
		if n.Overlaps(s.Now().Unix()) {
			return fault.New(fault.Conflict, "secret", "", "the NAS has two secrets already", "end the overlap first")
		}
		n.OldSecret, n.OldUntil = n.Secret, s.Now().Add(time.Duration(hours)*time.Hour).Unix()
		return nil
	})
	if err == nil {
		_, _, err = s.Core.Accounts.ChangeNASTx(ctx, tx, accounts.NASChange{NAS: in.ID, Secret: in.Secret})
	}
	return out, err
}

// secretReplaced ends an overlap when the secret is changed other than by rotate, as it is after a leak.
func (s service) secretReplaced(ctx context.Context, tx store.Tx, before, after accounts.NAS) error {
	if after.Removed || bytes.Equal(before.Secret, after.Secret) {
		return nil
	}
	stored, err := regionsettings.Get[loginrule.Security](ctx, tx, securityRef(before))
	if err != nil || stored == nil || len(stored.OldSecret) == 0 || bytes.Equal(stored.OldSecret, before.Secret) {
		return err
	}
	stored.OldSecret, stored.OldUntil = nil, 0
	return regionsettings.Put(ctx, s.Env, tx, securityRef(before), stored)
}
