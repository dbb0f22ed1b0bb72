package radius

import (
	"net/netip"
	"sync/atomic"

	"meridian/radius/attr"
)

// Service types that ask for authorization alone.
const (
	serviceCallCheck     = 10
	serviceAuthorizeOnly = 17
)

// Signing says which of its logins a device has shown to sign. A greater value includes the smaller ones.
type Signing uint32

// Kinds of signing.
const (
	SignsNothing         Signing = iota
	SignsWithoutPassword         // RFC 2869 §5.19 advises it, so it says nothing about logins with a password
	SignsAll
)

// SigningStore keeps what MAAuto has learned of a client's devices beyond the life of a Server. Its methods are called
// from several goroutines and must not block.
type SigningStore interface {
	Signing(source netip.Addr) Signing
	// Keep begins to store what a device has shown, and reports whether it is stored already.
	Keep(source netip.Addr, shown Signing) bool
}

// signing returns what a signature on this request shows.
func (ex *exchange) signing() Signing {
	if ex.Attributes.Credential() == attr.CredentialNone {
		return SignsWithoutPassword
	}
	return SignsAll
}

// learnSigning notes for MAAuto what a request with a valid Message-Authenticator shows of its client.
func (ex *exchange) learnSigning() {
	if ex.Code != CodeAccessRequest || Signing(ex.state.kept.Load()) == SignsAll || ex.signedAnyway() {
		return
	}
	shown := ex.signing()
	raise(&ex.state.signs, shown)
	store := ex.Client.Signing
	if store == nil || ex.direct != nil || ex.Client.MA == MAOptional || Signing(ex.state.kept.Load()) >= shown {
		return
	}
	if store.Keep(ex.Source.Addr(), shown) {
		raise(&ex.state.kept, shown)
	}
}

func raise(value *atomic.Uint32, to Signing) {
	for {
		old := value.Load()
		if Signing(old) >= to || value.CompareAndSwap(old, uint32(to)) {
			return
		}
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
	if Signing(ex.state.signs.Load()) >= ex.signing() {
		return true
	}
	store := ex.Client.Signing
	return store != nil && ex.direct == nil && store.Signing(ex.Source.Addr()) >= ex.signing()
}
