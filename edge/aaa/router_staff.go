package aaa

import (
	"bytes"
	"net/netip"
	"regexp"
	"slices"

	"meridian/radius"
	"meridian/radius/attr"
	"meridian/radius/nasprofile"
	"meridian/radius/vendor"
)

// A router may ask the same RADIUS server who may sign in to its own console. Many take any Access-Accept for a yes.

// Values of Service-Type (RFC 2865 section 5.6) and NAS-Port-Type (section 5.41).
const (
	serviceCallbackLogin, serviceAdministrative, serviceNASPrompt = 3, 6, 7
	serviceAuthenticateOnly, serviceCallbackPrompt                = 8, 9
	serviceCallbackAdministrative                                 = 11

	portTypeAsync, portTypeVirtual = 0, 5
)

// ciscoConferenceID is h323-conf-id, by which a voice gateway names a call.
const ciscoConferenceID = 24

var terminalPort = regexp.MustCompile(`(?i)^(/dev/)?(tty|vty|pts|aux|con|console|ssh|telnet) ?[0-9/]*$`)

// isRouter reports whether a vendor's devices may ask RADIUS about their staff with no more than a name and a password.
// RouterOS is none of them, because it sends Service-Type Login-User.
func isRouter(name string) bool {
	return slices.Contains([]string{"cisco", "juniper", "huawei", "nokia"}, name)
}

// isStaffSignIn reports whether a request asks, or may ask, for access to the NAS itself.
func (h *Handler) isStaffSignIn(req *radius.Request) bool {
	l := req.Attributes
	service, hasService := l.Uint32(attr.ServiceType)
	switch service {
	case serviceAdministrative, serviceNASPrompt, serviceCallbackPrompt, serviceCallbackAdministrative:
		return true
	}
	if asksForNetwork(l) {
		return false
	}
	switch service {
	case serviceLogin, serviceCallbackLogin: // hotspots and voice gateways send it too
		// RouterOS gives the MAC address of staff who connect by that address.
		return deviceMAC(l) == "" || req.Client.Vendor == vendor.Mikrotik
	case serviceAuthenticateOnly: // as PAM sends it
		if port, _ := l.Uint32(attr.NASPortType); port == portTypeVirtual {
			return true
		}
	}
	terminal := terminalPort.Match(l.Bytes(attr.NASPortID))
	if isRouter(req.Client.Vendor) || isRouter(h.replies.snap.Load().profile(req.Client).Name()) {
		return terminal || !namesLine(l)
	}
	return !hasService && (terminal || req.Client.Vendor == vendor.Mikrotik && callerIsHost(l))
}

// callerIsHost reports whether the caller is an IP address, as that of an SSH or Telnet client is.
func callerIsHost(l attr.List) bool {
	if !bytes.ContainsAny(l.Bytes(attr.CallingStationID), ".:") { // saves the allocations of an error
		return false
	}
	_, err := netip.ParseAddr(l.Text(attr.CallingStationID))
	return err == nil
}

// namesLine reports whether a router's request that does not ask for the network names a subscriber's device or port.
func namesLine(l attr.List) bool {
	circuit, remote := agentIDs(l)
	_, hasIMSI := l.VSA(vendor3GPP, gppIMSI)
	_, isCall := l.VSA(vendorCisco, ciscoConferenceID)
	if deviceMAC(l) != "" || circuit != "" || remote != "" || hasIMSI || isCall {
		return true
	}
	if service, ok := l.Uint32(attr.ServiceType); ok && service != serviceAuthenticateOnly {
		return l.Has(attr.NASPort) || l.Has(attr.NASPortID) // a tunnel's port is virtual, and its caller a host
	}
	if callerIsHost(l) {
		return false
	}
	// A terminal has a number too, and the port type virtual or asynchronous.
	return len(l.Bytes(attr.NASPortID)) > 0 || l.Has(attr.NASPort) && !l.Has(attr.NASPortType)
}

// asksForNetwork reports whether a request has an attribute that no sign-in to a console has.
func asksForNetwork(l attr.List) bool {
	port, _ := l.Uint32(attr.NASPortType)
	return port != portTypeAsync && port != portTypeVirtual ||
		slices.ContainsFunc([]attr.Type{attr.FramedProtocol, attr.FramedIPAddress, attr.CalledStationID, attr.EAPMessage}, l.Has)
}

// refusesStaff reports whether a request is a sign-in of staff that neither the plan nor the service allows.
func (h *Handler) refusesStaff(req *radius.Request, v *candidate) bool {
	if !h.isStaffSignIn(req) {
		return false
	}
	if v.found.Offering == nil {
		return true
	}
	extras := h.replies.snap.Load().extras("", v.found.Offering.ID, v.found.Subscription)
	return !nasprofile.GrantsSignIn(extras[:]...)
}
