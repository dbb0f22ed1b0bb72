package creditcontrol

import (
	"bytes"
	"encoding/binary"
	"iter"
	"net/netip"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/fiorix/go-diameter/v4/diam/avp"

	"meridian/edge/command"
	"meridian/internal/format/diameter"
)

// request is what the answer to a request needs. It shares no memory with the message.
type request struct {
	diameter.Header
	session     string
	host, realm string
	proxies     []string // the data of each Proxy-Info
	relay       bool     // of a capabilities exchange

	code   uint32        // the result, if it is not the log's
	why    string        // Error-Message
	failed *diameter.AVP // Failed-AVP

	requestType        uint32
	hasType, hasNumber bool
	single             bool // the units are outside Multiple-Services-Credit-Control
	exempt             bool // by its APN
	ipv6               netip.Addr
	labels             []label
	credit             command.Credit
	result             command.Result
}

// fail notes the first fault of a request.
func (r *request) fail(code uint32, a diameter.AVP, why string) {
	if r.code == 0 {
		r.code, r.why, r.failed = code, why, &diameter.AVP{Code: a.Code, Data: bytes.Clone(a.Data[:min(len(a.Data), 2*command.MaxCreditText)])}
	}
}

// missing notes an AVP that the request lacks. size is the least that its data can have.
func (r *request) missing(code diameter.Code, size int) {
	r.fail(diameter.MissingAVP, diameter.AVP{Code: code, Data: make([]byte, size)}, "a required AVP is missing")
}

// each yields the AVPs that are whole.
func (r *request) each(b []byte) iter.Seq[diameter.AVP] {
	return func(yield func(diameter.AVP) bool) {
		for a := range diameter.AVPs(b) {
			if a.Broken {
				r.fail(diameter.InvalidAVPLength, a, "the AVP's length is impossible")
			} else if !yield(a) {
				return
			}
		}
	}
}

func (r *request) sized(a diameter.AVP, size int) bool {
	if len(a.Data) != size {
		a.Data = make([]byte, size) // so that the peer can decode the answer
		r.fail(diameter.InvalidAVPLength, a, "the AVP's length does not fit its type")
		return false
	}
	return true
}

func (r *request) uint32(a diameter.AVP) uint32 {
	r.sized(a, 4)
	return diameter.Uint32(a.Data)
}

// maxAmount caps a counter, so that sums cannot overflow. The state machine takes so much for implausible.
const maxAmount = 1 << 48

func (r *request) amount(a diameter.AVP) int64 {
	if !r.sized(a, 8) {
		return 0
	}
	return int64(min(binary.BigEndian.Uint64(a.Data), maxAmount))
}

// text returns a value that the ledger can hold, or "".
func (r *request) text(a diameter.AVP, limit int) string {
	s := string(a.Data)
	if len(s) > limit || !utf8.ValidString(s) || strings.ContainsFunc(s, unicode.IsControl) {
		r.fail(diameter.InvalidAVPValue, a, "the text is too long, is not UTF-8, or has control characters")
		return ""
	}
	return s
}

// maxName bounds Origin-Host and Origin-Realm, which together are a text of the command.
const maxName = command.MaxCreditText/2 - 1

// readRequest checks the header, and reads the AVPs that all requests have.
func readRequest(m *diameter.Message) *request {
	r := &request{Header: m.Header, code: m.Fault}
	switch base := m.Command == diameter.CapabilitiesExchange || m.Command == diameter.DeviceWatchdog || m.Command == diameter.DisconnectPeer; {
	case m.Fault != 0:
	case m.Flags&diameter.FlagError != 0:
		r.code = diameter.InvalidHeaderBits
	case m.Application != diameter.AppCreditControl && (m.Application != 0 || m.Command == diameter.CreditControl):
		r.code = diameter.ApplicationUnsupported
	case !base && m.Command != diameter.CreditControl:
		r.code = diameter.CommandUnsupported
	}
	for a := range r.each(m.Body) {
		switch a.Code {
		case avp.SessionID:
			r.once(a, r.session != "")
			r.session, r.credit.SessionID = string(a.Data), r.text(a, command.MaxCreditText)
		case avp.OriginHost: // Kamailio sends it twice
			r.host = r.text(a, maxName)
		case avp.OriginRealm:
			r.realm = r.text(a, maxName)
		case avp.OriginStateID:
			r.credit.OriginState = diameter.Uint32(a.Data)
		case avp.ProxyInfo:
			r.proxies = append(r.proxies, string(a.Data))
		case avp.CCRequestType:
			r.once(a, r.hasType)
			r.requestType, r.hasType = r.uint32(a), len(a.Data) == 4
		case avp.CCRequestNumber:
			r.once(a, r.hasNumber)
			r.credit.Number, r.hasNumber = r.uint32(a), len(a.Data) == 4
		default:
			if a.Mandatory && !known(a.Code) {
				r.fail(diameter.AVPUnsupported, a, "a mandatory AVP is not known")
			}
		}
	}
	if r.host == "" {
		r.missing(avp.OriginHost, 1)
	}
	if r.realm == "" {
		r.missing(avp.OriginRealm, 1)
	}
	return r
}

func (r *request) once(a diameter.AVP, seen bool) {
	if seen {
		r.fail(diameter.AVPOccursTooOften, a, "the AVP may occur once")
	}
}

// known reports whether an AVP is of a standard. Clients mark many as mandatory that have no bearing on the charge.
func known(c diameter.Code) bool {
	const unassigned, vendor3GPP2, vendorETSI = 1024, 5535, 13019
	v := c.Vendor()
	return c < unassigned || v == diameter.Vendor3GPP || v == vendor3GPP2 || v == vendorETSI
}

// capabilities decides on a Capabilities-Exchange-Request. Host-IP-Address is not required: Kamailio omits it.
func (r *request) capabilities(body []byte, secure bool) {
	var common, inband, plain bool
	for a := range diameter.AVPs(body) {
		switch value := diameter.Uint32(a.Data); a.Code {
		case avp.VendorSpecificApplicationID:
			common = common || diameter.Uint32(diameter.Find(a.Data, avp.AuthApplicationID)) == diameter.AppCreditControl
		case avp.AuthApplicationID, avp.AcctApplicationID:
			r.relay = r.relay || value == diameter.AppRelay
			common = common || r.relay || a.Code == avp.AuthApplicationID && value == diameter.AppCreditControl
		case avp.InbandSecurityID:
			inband, plain = true, plain || value == 0
		}
	}
	switch {
	case !common:
		r.code, r.why = diameter.NoCommonApplication, "only credit control, application 4, is served"
	case inband && !plain && !secure:
		r.code, r.why = diameter.NoCommonSecurity, "TLS has a port of its own"
	default:
		r.code = diameter.Success
	}
}
