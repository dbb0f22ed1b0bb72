package aaa

import (
	"meridian/radius"
	"meridian/radius/attr"
)

// cause is an outcome as the login log shows it. Unlike a Reply-Message, which the subscriber may see, its message is
// for staff: it distinguishes an unknown login from a wrong password. The tables below are read-only.
type cause struct{ result, reason, message string }

const reasonSecret = "wrong_secret"

var (
	causeAccepted = cause{result: LoginAccepted}
	causeGarbled  = cause{LoginRejected, reasonSecret, "The password is garbled: probably a wrong shared secret."}
	causeDigest   = cause{LoginRejected, "digest", "SIP Digest is not supported: let the SIP server check passwords, and send only its accounting here."}
	causeMSCHAP1  = cause{LoginRejected, "mschap_v1", "MS-CHAPv1 and password changes are not supported: use MS-CHAPv2."}
	causeSeveral  = cause{LoginRejected, "several_credentials", "The request has more than one password or response."}
	causeEAPOff   = cause{LoginRejected, "eap_off", "The region offers this NAS no EAP: give it a server certificate, and turn a method on."}
)

// causeOf explains a rejection, more exactly than its reason where the request shows more.
func causeOf(req *radius.Request, why Reject) *cause {
	switch {
	case why == RejectPassword && garbledPassword(req):
		return &causeGarbled
	case why == RejectNoCredential && req.Attributes.HasDigest():
		return &causeDigest
	case why == RejectMethod:
		switch req.Attributes.Credential() {
		case attr.CredentialMSCHAP:
			return &causeMSCHAP1
		case attr.CredentialConflict:
			return &causeSeveral
		case attr.CredentialEAP:
			return &causeEAPOff
		}
	}
	return &rejectCauses[why]
}

func rejection(why Reject, message string) cause { return cause{LoginRejected, why.String(), message} }

var rejectCauses = [numReasons]cause{
	RejectUnknown:      rejection(RejectUnknown, "No subscription in this region has this login."),
	RejectPassword:     rejection(RejectPassword, "Wrong password."),
	RejectNoUserName:   rejection(RejectNoUserName, "The request has no User-Name."),
	RejectNoCredential: rejection(RejectNoCredential, "The request has no password."),
	RejectMethod:       rejection(RejectMethod, "Unsupported authentication method: use PAP, CHAP or MS-CHAPv2, or set up EAP."),
	RejectNoHash:       rejection(RejectNoHash, "The stored password cannot be used for this method (CHAP or MS-CHAPv2): set it again."),
	RejectMalformed:    rejection(RejectMalformed, "The password attribute has an invalid length."),
	RejectTerminated:   rejection(RejectTerminated, "The subscription is terminated."),
	RejectBarred:       rejection(RejectBarred, "The subscription is barred."),
	RejectUnpaid:       rejection(RejectUnpaid, "The fee for the current period is not paid."),
	RejectNoBalance:    rejection(RejectNoBalance, "The balance is used up, or is reserved for other sessions."),
	RejectSessionLimit: rejection(RejectSessionLimit, "Session limit reached: another session is open or starting."),
	RejectBacklog:      rejection(RejectBacklog, "The region's backlog for the centre is full."),
	RejectNoOffering:   rejection(RejectNoOffering, "No version of the subscription's offering is in force."),
	RejectDestination:  rejection(RejectDestination, "The offering has no price for the called number."),
	RejectBarredZone:   rejection(RejectBarredZone, "Calls to this destination are barred at present."),
	RejectMoving:       rejection(RejectMoving, "The subscription is moving to another region."),
	RejectService:      rejection(RejectService, "The offering does not include the service that this NAS provides."),
	RejectMaximum:      rejection(RejectMaximum, "The session would exceed the offering's maximum cost."),
	RejectPaused:       rejection(RejectPaused, "The subscription is on a holiday pause."),
	RejectSuspended:    rejection(RejectSuspended, "The subscription is suspended for debt."),
	RejectOverLimit:    rejection(RejectOverLimit, "A fee has exceeded the credit limit: service resumes after a payment."),
	RejectPoolFull:     rejection(RejectPoolFull, "The address pool is full: add a range to it."),
	RejectEAP:          rejection(RejectEAP, "The device broke the rules or limits of EAP or TLS: see the node's log."),
	RejectByHome:       rejection(RejectByHome, "The request was proxied, and the home server refused it."),
	RejectBound:        rejection(RejectBound, "The subscription is bound to another MAC address or line: reset the binding on the customer's page."),
	RejectSandbox:      rejection(RejectSandbox, "The login belongs to a proxy route, and a sandbox asks no home server."),
	RejectCardUsedUp:   rejection(RejectCardUsedUp, "The hotspot card's time or volume is used up."),
	RejectCardExpired:  rejection(RejectCardExpired, "The hotspot card was not used by its last day."),
	RejectCardBlocked:  rejection(RejectCardBlocked, "The hotspot card or its batch is blocked."),
	RejectCardDevices:  rejection(RejectCardDevices, "As many devices as the hotspot card allows are online or logging in."),
	RejectCardMethod:   rejection(RejectCardMethod, "A hotspot card needs PAP or CHAP."),
	RejectCardGuessing: rejection(RejectCardGuessing, "The device or the NAS has sent too many wrong codes of hotspot cards."),
	rejectSuspense:     rejection(rejectSuspense, "The account's money is in suspense since the region was rebuilt."),
	rejectStaff:        rejection(rejectStaff, "The request is a sign-in to the NAS itself, or comes from a router and names no subscriber line."),
	RejectOther:        rejection(RejectOther, "The region is not taking logins, as when it waits for a new epoch: see its alarms."),
}

var causeOverload = cause{LoginDropped, "overload", "The node is overloaded, or its memory or backlog is full: see its alarms."}

// dropCauses has no entry for drops that are normal, such as a retransmission of a request in progress.
var dropCauses = [radius.NumDropReasons]cause{
	radius.DropUnknownClient: {LoginDropped, "unknown_nas", "No NAS of this region has this source address."},
	radius.DropClientInvalid: {LoginDropped, reasonSecret, "The NAS is registered without a shared secret."},
	radius.DropAuthenticator: {LoginDropped, reasonSecret, "Wrong shared secret (invalid Request Authenticator)."},
	radius.DropMA:            {LoginDropped, reasonSecret, "Wrong shared secret (invalid Message-Authenticator)."},
	radius.DropMAMissing: {LoginDropped, "no_message_authenticator",
		"Message-Authenticator is missing. The NAS's policy requires it, by default once the NAS has signed such a login."},
	radius.DropProxyState: {LoginDropped, "no_message_authenticator", "A request with Proxy-State needs a Message-Authenticator."},
	radius.DropMAMultiple: {LoginDropped, "bad_packet", "The packet has more than one Message-Authenticator."},
	radius.DropMalformed:  {LoginDropped, "bad_packet", "The packet is not valid RADIUS."},
	radius.DropAttributes: {LoginDropped, "bad_packet", "The packet has too many attributes."},
	radius.DropInvalid:    {LoginDropped, "bad_packet", "Acct-Session-Id or Acct-Status-Type is missing, or an attribute is invalid."},
	radius.DropCode:       {LoginDropped, "wrong_port", "This port does not serve this packet type: check the two ports on the NAS."},
	radius.DropBadReply:   {LoginDropped, "bad_reply", "The reply could not be built from the offering's profile: see the node's log."},
	radius.DropPolicy:     {LoginDropped, "stale", "This node has no leader or is catching up, so it leaves the request to another node."},
	radius.DropElsewhere:  {LoginDropped, "moving", "The NAS is moving between two regions, and this one leaves the request to the other."},
	radius.DropUnavailable: {LoginDropped, "unavailable",
		"The region has no leader or is not set up yet, this node lacks a key, or no home server replied: see its log."},
	radius.DropOverload:    causeOverload,
	radius.DropShedAuth:    causeOverload,
	radius.DropShedAcct:    causeOverload,
	radius.DropShedInterim: causeOverload,
	radius.DropStale:       causeOverload,
}
