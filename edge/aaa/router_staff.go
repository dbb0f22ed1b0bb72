package aaa

import (
	"net/netip"
	"regexp"
	"slices"
	"strings"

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

var terminalPort = regexp.MustCompile(`(?i)^(tty|vty|con|console) ?[0-9/]*$`)

// isStaffSignIn reports whether a request asks for access to the NAS itself.
func isStaffSignIn(req *radius.Request) bool {
	l := req.Attributes
	service, hasService := l.Uint32(attr.ServiceType)
	switch service {
	case serviceAdministrative, serviceNASPrompt, serviceCallbackPrompt, serviceCallbackAdministrative:
		return true
	case serviceLogin, serviceCallbackLogin: // hotspots and voice gateways send it too
		// RouterOS gives the MAC address of staff who connect by that address.
		device := deviceMAC(l) != "" && req.Client.Vendor != vendor.Mikrotik
		return !device && !asksForNetwork(l)
	case serviceAuthenticateOnly: // as PAM sends it
		port, _ := l.Uint32(attr.NASPortType)
		return port == portTypeVirtual && !asksForNetwork(l)
	}
	if hasService || asksForNetwork(l) {
		return false
	}
	if terminalPort.Match(l.Bytes(attr.NASPortID)) {
		return true
	}
	routers := []string{vendor.Mikrotik, "cisco", "juniper", "huawei", "nokia"}
	if !slices.Contains(routers, req.Client.Vendor) || !strings.ContainsAny(string(l.Bytes(attr.CallingStationID)), ".:") {
		return false // a VPN server's callers are IP addresses too
	}
	_, err := netip.ParseAddr(l.Text(attr.CallingStationID))
	return err == nil
}

// asksForNetwork reports whether a request has an attribute that no sign-in to a console has.
func asksForNetwork(l attr.List) bool {
	port, _ := l.Uint32(attr.NASPortType)
	return port != portTypeAsync && port != portTypeVirtual ||
		slices.ContainsFunc([]attr.Type{attr.FramedProtocol, attr.FramedIPAddress, attr.CalledStationID, attr.EAPMessage}, l.Has)
}

// refusesStaff reports whether a request is a sign-in of staff that neither the plan nor the service allows.
func (h *Handler) refusesStaff(req *radius.Request, v *candidate) bool {
	if !isStaffSignIn(req) {
		return false
	}
	if v.found.Offering == nil {
		return true
	}
	extras := h.replies.snap.Load().extras("", v.found.Offering.ID, v.found.Subscription)
	var b attr.Builder
	if profileOf(vendor.Generic).Accept(&b, &nasprofile.Values{}, extras[:]...) != nil {
		return true
	}
	list, _ := b.List() // an error leaves it empty
	service, _ := list.Uint32(attr.ServiceType)
	return service != serviceAdministrative && service != serviceNASPrompt
}
