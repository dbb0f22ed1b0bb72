package edge

import (
	"fmt"
	"maps"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"meridian/internal/setting/packetlog"
	"meridian/internal/takeover/shadow"
)

// A list of logins, sessions or uncharged usage has listDefault rows unless the caller asks for up to listMax.
const (
	listDefault = 100
	listMax     = 1000
)

// search is the filter of a list. An empty field matches everything. Nodes send it to each other as JSON.
type search struct {
	Login   string       `json:"login,omitempty"`
	NAS     string       `json:"nas,omitempty"`
	MAC     string       `json:"mac,omitempty"` // hexadecimal digits in lower case
	IP      netip.Prefix `json:"ip,omitzero"`
	Session string       `json:"session,omitempty"`
	Refused bool         `json:"refused,omitempty"`
	// NoAccounting leaves out dropped accounting requests.
	NoAccounting bool `json:"no_accounting,omitempty"`
	Limit        int  `json:"limit"`
	// Proxied asks another node for a shadow.Page in place of its login log.
	Proxied *shadow.Cursor `json:"proxied,omitempty"`
	// Probe asks it for a shadow.ProbeResult.
	Probe *shadow.Probe `json:"probe,omitempty"`
	// Packets asks it for a packetlog.Page.
	Packets *packetlog.Query `json:"packets,omitempty"`
}

// readSearch reads the filter of a request, or responds with 400. Beside limit, it allows the named parameters only: a
// mistyped filter must not look like one that matches everything.
func (n *Node) readSearch(w http.ResponseWriter, r *http.Request, names ...string) (search, bool) {
	s, err := parseSearch(r.URL.RawQuery, names)
	if err != nil {
		n.refuse(w, http.StatusBadRequest, httpError{"invalid", err.Error(), "filter by " + strings.Join(names, ", ") + " or limit"})
	}
	return s, err == nil
}

func parseSearch(query string, names []string) (search, error) {
	s := search{Limit: listDefault}
	q, err := url.ParseQuery(query)
	if err != nil {
		return s, fmt.Errorf("cannot read the query: %w", err)
	}
	for _, name := range slices.Sorted(maps.Keys(q)) {
		if name != "limit" && !slices.Contains(names, name) {
			return s, fmt.Errorf("unknown parameter %q", name)
		}
		if value := q.Get(name); value != "" {
			if want := s.set(name, value); want != "" {
				return s, fmt.Errorf("%s is %q: give %s", name, value, want)
			}
		}
	}
	return s, nil
}

// set stores one parameter. If the value is invalid, it describes a valid one.
func (s *search) set(name, value string) (want string) {
	var err error
	var ok bool
	switch name {
	case "login":
		s.Login = value
	case "nas":
		s.NAS = value
	case "id":
		s.Session = value
	case "mac":
		var mac [macDigits]byte
		if mac, ok = parseMAC(strings.TrimSpace(value)); !ok {
			return "a MAC address, such as 02:00:5e:00:53:01, 02-00-5E-00-53-01 or 0200.5e00.5301"
		}
		s.MAC = string(mac[:])
	case "ip":
		if s.IP, ok = parseNetwork(strings.TrimSpace(value)); !ok {
			return "an IPv4 or IPv6 address or prefix, such as 198.51.100.8 or 2001:db8::/48"
		}
	case "refused":
		if s.Refused, err = strconv.ParseBool(value); err != nil {
			return "true or false"
		}
	case "limit":
		if s.Limit, err = strconv.Atoi(value); err != nil || s.Limit < 1 || s.Limit > listMax {
			return fmt.Sprintf("a number from 1 to %d", listMax)
		}
	}
	return ""
}

// hasLogin also matches what subscribers commonly mistype: another letter case, surrounding spaces, and a realm.
func (s *search) hasLogin(login string) bool {
	if s.Login == "" {
		return true
	}
	want, login := strings.TrimSpace(s.Login), strings.TrimSpace(login)
	user, _, _ := strings.Cut(login, "@")
	return strings.EqualFold(login, want) || strings.EqualFold(user, want)
}

func (s *search) hasNAS(id string) bool { return s.NAS == "" || s.NAS == id }

func (s *search) hasMAC(station string) bool {
	if s.MAC == "" {
		return true
	}
	mac, ok := parseMAC(station)
	return ok && string(mac[:]) == s.MAC
}

// hasIP reports whether one of the addresses or prefixes overlaps the one searched for. An argument may list
// several, separated by commas.
func (s *search) hasIP(networks ...string) bool {
	if !s.IP.IsValid() {
		return true
	}
	for _, list := range networks {
		for text := range strings.SplitSeq(list, ",") {
			if p, ok := parseNetwork(text); ok && p.Overlaps(s.IP) {
				return true
			}
		}
	}
	return false
}

// parseNetwork reads a prefix, or an address as a prefix of full length.
func parseNetwork(text string) (netip.Prefix, bool) {
	if text == "" {
		return netip.Prefix{}, false
	}
	if strings.Contains(text, "/") {
		p, err := netip.ParsePrefix(text)
		return p, err == nil
	}
	a, err := netip.ParseAddr(text)
	a = a.Unmap().WithZone("")
	return netip.PrefixFrom(a, a.BitLen()), err == nil
}

const macDigits = 12

// parseMAC returns the digits of a MAC address in lower case. Any grouping by colons, hyphens, dots or spaces is
// allowed, and six groups may lack leading zeros (2:0:5e:0:53:1). net.ParseMAC knows only three notations.
func parseMAC(text string) (mac [macDigits]byte, ok bool) {
	if strings.Count(text, ".") == 3 { // an IPv4 address, which tunnels give as Calling-Station-Id
		return mac, false
	}
	sixGroups := strings.Count(text, ":") == 5 || strings.Count(text, "-") == 5
	n := 0
	for group := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == ':' || r == '-' || r == '.' || r == ' ' }) {
		if sixGroups && len(group) == 1 && n < macDigits {
			mac[n] = '0'
			n++
		}
		for i := range len(group) {
			c := group[i]
			if 'A' <= c && c <= 'F' {
				c += 'a' - 'A'
			}
			if n == macDigits || strings.IndexByte("0123456789abcdef", c) < 0 {
				return mac, false
			}
			mac[n] = c
			n++
		}
	}
	return mac, n == macDigits
}
