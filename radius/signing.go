package radius

import "meridian/radius/attr"

// Service types that ask for authorization alone.
const (
	serviceCallCheck     = 10
	serviceAuthorizeOnly = 17
)

// learnSigning notes for MAAuto what a request with a valid Message-Authenticator shows of its client.
func (ex *exchange) learnSigning() {
	switch {
	case ex.Code != CodeAccessRequest, ex.state.sentMA.Load(), ex.signedAnyway():
	case ex.Attributes.Credential() == attr.CredentialNone:
		ex.state.sentMAWithoutPassword.Store(true) // RFC 2869 §5.19 advises it, so it says nothing about passwords
	default:
		ex.state.sentMA.Store(true)
	}
}

// signedAnyway reports whether even a client that signs nothing else has to sign this request: RFC 3579 §3.2 for EAP,
// RFC 2869 §5.19 for ARAP, RFC 5090 §5 for Digest, and RFC 5080 §2.2.2 for authorization.
func (ex *exchange) signedAnyway() bool {
	l := ex.Attributes
	service, _ := l.Uint32(attr.ServiceType)
	return l.Has(attr.EAPMessage) || l.Has(attr.ARAPPassword) || l.HasDigest() || service == serviceCallCheck || service == serviceAuthorizeOnly ||
		ex.Client.LimitProxyState && l.Has(attr.ProxyState)
}

// knownToSign reports whether the client has shown that it signs requests like this one.
func (ex *exchange) knownToSign() bool {
	return ex.state.sentMA.Load() || ex.state.sentMAWithoutPassword.Load() && ex.Attributes.Credential() == attr.CredentialNone
}
