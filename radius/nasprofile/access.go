package nasprofile

import (
	"slices"
	"strings"

	"meridian/radius/attr"
)

// Values of Service-Type that open a NAS's own console (RFC 2865 section 5.6).
const serviceAdministrative, serviceNASPrompt = 6, 7

// vendorAccelPPP has the attributes L4-Redirect and L4-Redirect-ipset, which accel-ppp applies to IPoE sessions only.
const vendorAccelPPP = 55999

// GrantsSignIn reports whether lists of extra attributes, in rising order of precedence, let their owner sign in to a
// NAS itself.
func GrantsSignIn(extras ...Extras) bool {
	var b attr.Builder
	if new(Profile).Accept(&b, &Values{}, extras...) != nil {
		return false
	}
	list, _ := b.List() // an error leaves it empty
	service, _ := list.Uint32(attr.ServiceType)
	return service == serviceAdministrative || service == serviceNASPrompt
}

// NamesStaffRights reports whether a list has a vendor's attribute for the rights of a router's staff. A NAS whose
// sign-ins cannot be told from subscribers' logins acts on it.
func (e Extras) NamesStaffRights() bool {
	rights := []string{"shell:", "juniper-local-user-name", "juniper-user-permissions", "huawei-exec-privilege", "timetra-access"}
	return slices.ContainsFunc(e, func(l line) bool {
		name := l.name()
		return slices.ContainsFunc(rights, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
	})
}

// name returns the name of a line's attribute in lower case. That of a pair such as shell:priv-lvl=15 is its left side.
func (l *line) name() string {
	name := strings.ToLower(l.attribute.Name)
	if !l.attribute.IsText() || !strings.HasSuffix(name, "avpair") {
		return name
	}
	var text strings.Builder
	for _, x := range l.parts {
		text.WriteString(x.text)
	}
	name, _, _ = strings.Cut(strings.ToLower(text.String()), "=")
	return name
}

// HasGarden reports whether an Access-Accept can both confine a session to a garden and slow it down. ppp says that the
// session is PPP.
func (p *Profile) HasGarden(ppp bool) bool {
	walled := Values{UpBps: 1, DownBps: 1, TimeSeconds: 1, InterimSeconds: 1, Garden: "any", Login: "any", Subscription: "any", PPP: ppp}
	f := walled.facts()
	return p.inAccept&hasDown != 0 && slices.ContainsFunc(p.accept, func(l line) bool {
		return l.uses&hasGarden != 0 && l.applies(f) && (!ppp || l.Vendor != vendorAccelPPP)
	})
}

// givesIPv6 reports whether a line gives a session an IPv6 address or prefix, or a pool of them.
func (l *line) givesIPv6() bool {
	name := l.name()
	has := func(word string) bool { return strings.Contains(name, word) }
	return (has("v6") || has("delegated")) && (has("prefix") || has("pool") || has("addr")) && !has("dns")
}
