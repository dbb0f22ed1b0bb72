package loginrule

import (
	"encoding/hex"
	"strconv"
	"strings"
)

// Types of identifiers.
const (
	Circuit = "circuit" // DHCP option 82 or PPPoE circuit id, alone or with a remote id
	Remote  = "remote"  // remote id alone
	Port    = "port"    // NAS-Port-Id, or else NAS-Port, of one NAS
	IMSI    = "imsi"
	MSISDN  = "msisdn"
	MAC     = "mac"
	Alias   = "alias" // another login in one region
)

// Types lists the types that Rules.IdentifyBy may have, in the order in which they are tried.
func Types() []string { return []string{Circuit, Remote, Port, IMSI, MSISDN, MAC} }

// Identifier is something other than its login by which a subscription is known.
type Identifier struct {
	Type   string `enum:"mac,circuit,remote,port,imsi,msisdn,alias" json:"type"`
	Value  string `doc:"A binary circuit or remote id is written as 0x and hexadecimal digits." json:"value" maxLength:"253" minLength:"1"`
	Within string `doc:"The NAS of a port, the region of an alias, or optionally the remote id of a circuit." json:"within,omitempty" maxLength:"253"`
}

// Key is the key of the setting of an identifier other than an alias.
func (id Identifier) Key() string {
	return id.Type + ":" + strconv.Itoa(len(id.Within)) + ":" + id.Within + id.Value
}

// ParseKey reverses Key.
func ParseKey(key string) (Identifier, bool) {
	kind, rest, _ := strings.Cut(key, ":")
	length, rest, _ := strings.Cut(rest, ":")
	n, err := strconv.Atoi(length)
	if err != nil || n < 0 || n > len(rest) {
		return Identifier{}, false
	}
	return Identifier{Type: kind, Value: rest[n:], Within: rest[:n]}, true
}

// ParseMAC returns a MAC address as aa:bb:cc:dd:ee:ff, or "" if the text is none. It reads 12 digits in one, two,
// three or six groups. Of six groups, each may lack its leading zero.
func ParseMAC(text string) string {
	const digits = 12
	if len(text) < digits-1 || len(text) > len("aa:bb:cc:dd:ee:ff") {
		return ""
	}
	groups := []string{text}
	if at := strings.IndexAny(text, ":-. "); at >= 0 {
		groups = strings.Split(text, text[at:at+1])
	}
	out := make([]byte, 0, digits+5)
	for _, g := range groups {
		if len(groups) == 6 && len(g) == 1 {
			g = "0" + g
		}
		octets, err := hex.DecodeString(g)
		if err != nil || len(g)*len(groups) != digits {
			return ""
		}
		for i := range octets {
			out = append(hex.AppendEncode(out, octets[i:i+1]), ':')
		}
	}
	return string(out[:len(out)-1])
}

// MACOfLogin is ParseMAC for a subscription's login. Twelve decimal digits are a phone or contract number.
func MACOfLogin(login string) string {
	if isDigits(login) {
		return ""
	}
	return ParseMAC(login)
}

// AgentID returns a circuit or remote id as text: printable ASCII as it is, anything else as 0x and hexadecimal
// digits. An id that is in that notation already is read first, since some NAS send it so.
func AgentID(id string) string {
	if len(id) > 2 && strings.EqualFold(id[:2], "0x") {
		if octets, err := hex.DecodeString(id[2:]); err == nil {
			id = string(octets)
		}
	}
	binary := strings.ContainsFunc(id, func(r rune) bool { return r < ' ' || r > '~' })
	if binary || len(id) > 2 && strings.EqualFold(id[:2], "0x") || strings.TrimSpace(id) != id {
		return "0x" + hex.EncodeToString([]byte(id))
	}
	return id
}

// ParseNumber returns the 5 to 15 digits of an IMSI or MSISDN, or "" if the text is none.
func ParseNumber(text string) string {
	digits := strings.Map(func(r rune) rune {
		if strings.ContainsRune(" -()", r) {
			return -1
		}
		return r
	}, strings.TrimPrefix(text, "+"))
	if len(digits) < 5 || len(digits) > 15 || !isDigits(digits) {
		return ""
	}
	return digits
}

func isDigits(text string) bool { return strings.Trim(text, "0123456789") == "" }
