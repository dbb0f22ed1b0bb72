package extract

import (
	"encoding/base64"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/internal/takeover/oldreply"
	"meridian/internal/takeover/pack"
)

// pair is a RADIUS attribute as a row has it.
type pair struct {
	pack.Origin
	account         string // empty in a group's or a plan's row
	name, op, value string
	key             string // name in lower case
	listed          bool
}

// list reports a pair once, however many logins have it. No text quotes the value of an unknown one, which may be secret.
func (x *extraction) list(p *pair, format string, args ...any) {
	if !p.listed {
		p.listed = true
		x.changed(p.Origin, p.account, format, args...)
	}
}

func first(pairs []*pair, key string) *pair {
	if i := slices.IndexFunc(pairs, func(p *pair) bool { return p.key == key }); i >= 0 {
		return pairs[i]
	}
	return nil
}

// speed is what a reply does to a session's speed.
type speed struct {
	down, up int64
	unknown  bool
}

// speedOf reads the speed in a reply.
func (x *extraction) speedOf(reply []*pair) (s speed) {
	found := false
	unreadable := func(p *pair) {
		s.unknown = true
		x.list(p, "%s is %.60q, which cannot be read, so the speed is unknown", p.name, p.value)
	}
	if p := first(reply, "mikrotik-rate-limit"); p != nil {
		if s.down, s.up, found = rateLimit(p.value); !found {
			unreadable(p)
		}
	}
	read := func(p *pair, unit string) int64 {
		if p == nil {
			return 0
		}
		n, ok := oldreply.Bps(strings.TrimSpace(p.value) + unit)
		if !ok {
			unreadable(p)
		}
		return wholeKbps(n)
	}
	for _, names := range oldreply.SpeedAttributes() {
		down, up := first(reply, names[0]), first(reply, names[1])
		if down == nil && names[1] == "ascend-data-rate" { // alone it limits both directions
			down = up
		}
		if !found && !s.unknown && (down != nil || up != nil) {
			s.down, s.up, found = read(down, names[2]), read(up, names[2]), true
		}
	}
	for _, p := range reply {
		if !found && (oldreply.Pair{Name: p.key}).MayShape() {
			s.unknown = true
			x.list(p, "the attribute %s may set the speed, so the speed is unknown", p.name)
		}
	}
	if s.unknown {
		return speed{unknown: true}
	}
	return s
}

// anyPassword is the password type of a login that is accepted whatever its password.
const anyPassword = "any"

// passwordType returns the package's name for an attribute's or a header's form of password, or "".
func passwordType(form string) string {
	switch form = strings.Replace(form, "ssha2-", "ssha", 1); form {
	case "cleartext", "clear", "user", "password":
		return "clear"
	case "sha", "sha1":
		return "sha1"
	case "ssha1":
		return "ssha"
	case "sha224", "sha256", "sha384", "sha512":
		return "sha2"
	case "md4", "nthash", "x-nthash", "x- orclntv":
		return "nt"
	case "base64_md5":
		return "md5"
	case "nt", "md5", "sha2", "crypt", "smd5", "ssha", "ssha224", "ssha256", "ssha384", "ssha512":
		return form
	}
	return ""
}

func (p *pair) isPassword() bool {
	return strings.HasSuffix(p.key, "password") || p.key == "password-with-header"
}

// password returns the type and the text of a password. The type is empty for a form that Meridian cannot check.
func (p *pair) password() (kind, text string) {
	if p.key != "password-with-header" {
		return passwordType(strings.TrimSuffix(p.key, "-password")), p.value
	}
	text = p.value
	if decoded, err := base64.StdEncoding.DecodeString(text); err == nil && strings.HasPrefix(string(decoded), "{") && strings.Contains(string(decoded), "}") {
		text = string(decoded)
	}
	if header, rest, has := strings.Cut(text, "}"); has && strings.HasPrefix(header, "{") {
		return passwordType(strings.ToLower(header[1:])), rest
	}
	return "clear", text
}

var (
	clockWord  = regexp.MustCompile(`^(\d+):(\d*)(?::(\d*))?`)
	numberWord = regexp.MustCompile(`^\d{1,4}`)
)

// expiration reads a date as FreeRADIUS does: Unix seconds, or a month's name, a day and a year in any order, with an
// optional time. A date alone is the start of that day, and a zone's name is ignored.
func expiration(text string, zone *time.Location) (time.Time, bool) {
	if n, err := strconv.ParseUint(text, 10, 32); err == nil {
		return time.Unix(int64(n), 0), true
	}
	number := func(digits string) int {
		n, _ := strconv.Atoi(numberWord.FindString(digits)) // 0 without digits, as with atoi
		return n
	}
	var month, day, year int
	clock, words := make([]string, 4), strings.Fields(strings.ToLower(text))
	for _, word := range words[:min(len(words), 4)] {
		name := slices.Index(strings.Fields("jan feb mar apr may jun jul aug sep oct nov dec"), word[:min(len(word), 3)])
		switch parts := clockWord.FindStringSubmatch(word); {
		case parts != nil:
			clock = parts
		case name >= 0:
			month = name + 1
		case number(word) >= 1900:
			year = number(word)
		case day == 0 && number(word) > 0:
			day = number(word)
		default:
			return time.Time{}, false
		}
	}
	if month == 0 || year == 0 || day == 0 || day > 31 {
		return time.Time{}, false
	}
	return bounded(time.Date(year, time.Month(month), day, number(clock[1]), number(clock[2]), number(clock[3]), 0, zone)), true
}

// isoDate reads the dates that FreeRADIUS 3 does not.
func isoDate(text string, zone *time.Location) (time.Time, bool) {
	for _, clock := range []string{"", " 15:04", " 15:04:05", "T15:04:05", "T15:04:05Z07:00"} {
		if t, err := time.ParseInLocation(time.DateOnly+clock, text, zone); err == nil {
			return bounded(t), true
		}
	}
	return time.Time{}, false
}
