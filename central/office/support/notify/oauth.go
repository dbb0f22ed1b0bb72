package notify

import (
	"errors"

	"meridian/central/base/fault"
	"meridian/internal/send/oauth"
	"meridian/internal/send/webhook"
)

// OAuth signs in to a mail server as an application, by XOAUTH2. The password is then the client secret.
type OAuth struct {
	TokenURL string `doc:"E-mail: the token endpoint, to sign in with OAuth 2. The password or secret is then the client secret." json:"oauth_token_url,omitempty" maxLength:"2000"`
	ClientID string `doc:"OAuth 2: the application's id." json:"oauth_client_id,omitempty" maxLength:"200"`
	Scope    string `doc:"OAuth 2: the default is https://outlook.office365.com/.default." json:"oauth_scope,omitempty" maxLength:"500"`
}

// Used reports whether any of the fields is set.
func (o OAuth) Used() bool { return o != OAuth{} }

// Application returns the registration with its client secret.
func (o OAuth) Application(secret string) oauth.Config {
	return oauth.Config{TokenURL: o.TokenURL, ClientID: o.ClientID, Scope: o.Scope, Secret: secret}
}

// Check adds the mistakes in the fields, if any of them is set.
func (o OAuth) Check(faults *fault.Collector, guard webhook.Guard) {
	if !o.Used() {
		return
	}
	if err := o.Application("").Validate(); err != nil {
		addFieldErrors(faults, err)
	} else if errors.Is(guard.CheckURL(o.TokenURL), webhook.ErrPrivate) {
		faults.Add(fault.Bad("oauth_token_url", o.TokenURL, "the server is on a private network",
			"add its address to private_targets in the centre's configuration"))
	}
}
