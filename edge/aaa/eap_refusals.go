package aaa

import (
	"cmp"
	"errors"
	"log/slog"

	"meridian/radius"
	"meridian/radius/eap"
)

// refusedAs carries the reason for refusing a credential through the rest of its conversation.
type refusedAs Reject

func (r refusedAs) Error() string { return Reject(r).String() }

var errEarlierHolder = errors.New("the peer's certificate is older than the handover of its login")

// eapCauses explain RejectEAP in the login log. The first match counts.
var eapCauses = [...]struct {
	err error
	cause
}{
	{eap.ErrMethod, cause{LoginRejected, "eap_no_method", "The device declines every EAP method that the region offers."}},
	{eap.ErrInnerMethod, cause{LoginRejected, "eap_inner_method", "The device's inner method is not supported: use MS-CHAPv2, or PAP inside TTLS."}},
	{eap.ErrTLSVersion, cause{LoginRejected, "eap_tls_version", "The device shares no TLS version or cipher with the node, which needs TLS 1.2 or later."}},
	{eap.ErrNoEMS, cause{LoginRejected, "eap_no_ems", "The device uses TLS 1.2 without the extended master secret (RFC 7627): update it."}},
	{eap.ErrDistrusted, cause{LoginRejected, "eap_server_refused", "The device refused the server certificate: check its CA, server name and clock."}},
	{eap.ErrServerExpired, cause{LoginRejected, "eap_server_expired", "The region's server certificate has expired, and the device refused it."}},
	{eap.ErrNoCertificate, cause{LoginRejected, "eap_no_certificate", "The device chose EAP-TLS but sent no certificate."}},
	{eap.ErrUnknownCA, cause{LoginRejected, "eap_unknown_ca", "The device's certificate is from an unknown CA, or an intermediate certificate is missing."}},
	{eap.ErrExpired, cause{LoginRejected, "eap_expired", "The device's certificate or its CA has expired, or is not valid yet."}},
	{eap.ErrRevoked, cause{LoginRejected, "eap_revoked", "The device's certificate or its CA is revoked."}},
	{errEarlierHolder, cause{LoginRejected, "eap_earlier_holder",
		"The device's certificate was issued before the login was handed over to its present holder."}},
	{eap.ErrUnfitCertificate, cause{LoginRejected, "eap_unfit_certificate",
		"The device's certificate is not for client authentication, has a weak signature, or names nobody."}},
	{eap.ErrRevocationUnknown, cause{LoginRejected, "eap_no_crl", "This node has no current revocation list of the CA that issued the device's certificate."}},
	{eap.ErrState, cause{LoginRejected, "eap_lost",
		"This node does not know the EAP conversation: it timed out, the node restarted, or the NAS changed nodes."}},
	{eap.ErrAbandoned,
		cause{
			LoginDropped, "eap_abandoned",
			"The device stopped responding during EAP. It may distrust the server certificate, or large packets may be lost.",
		}},
}

// eapCause returns how a failed conversation is counted, and how the login log shows it.
func eapCause(err error) (Reject, *cause) {
	if why, ok := errors.AsType[refusedAs](err); ok {
		return Reject(why), &rejectCauses[why]
	}
	for i := range eapCauses {
		if errors.Is(err, eapCauses[i].err) {
			return RejectEAP, &eapCauses[i].cause
		}
	}
	return RejectEAP, &rejectCauses[RejectEAP]
}

// rejectInner ends a conversation that has failed.
func (h *Handler) rejectInner(req *radius.Request, w *radius.Responder, reply *eap.Reply) {
	why, c := eapCause(reply.Err)
	if why == RejectEAP && h.realms.eapFaults.allow() {
		h.logger.Warn("EAP failed", slog.String("nas", req.Client.ID), slog.Any("error", reply.Err))
	}
	b := h.builder()
	defer h.builders.Put(b)
	eap.AppendMessage(b, reply.Message)
	h.countersOf(req.Client).rejected.Add(1)
	h.logins.answered(req, c)
	h.sendReject(w, why, b)
}

// noteAbandoned returns what records a conversation that gets no request after this one. It keeps nothing of req,
// whose memory is reused.
func (h *Handler) noteAbandoned(req *radius.Request) func(user string, err error) {
	key, at := keyOf(req.Attributes, req.Client, req.Source, nil), h.logins.date(req.Received)
	return func(user string, err error) {
		_, c := eapCause(err)
		key.login, key.cause = cmp.Or(text([]byte(user)), key.login), c
		h.noteWithoutPacket(key, at)
	}
}
