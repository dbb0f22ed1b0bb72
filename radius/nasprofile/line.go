package nasprofile

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"meridian/radius/attr"
	"meridian/radius/dictionary"
)

// Limits of one list of lines.
const (
	MaxLines   = 64
	maxLine    = 600 // bytes
	maxOctets  = 800 // on the wire, so that a profile and three lists of extras fit one packet
	maxPercent = 1000
)

// Error says what is wrong with a field of a profile or with a list of attributes.
type Error struct {
	Field   string // its JSON name
	Line    int    // from 1; 0 if the field is no list
	Problem string // with the remedy
}

func (e *Error) Error() string {
	if e.Line == 0 {
		return e.Field + ": " + e.Problem
	}
	return fmt.Sprintf("%s, line %d: %s", e.Field, e.Line, e.Problem)
}

// key is what one line has in common with another that it replaces.
type key struct {
	dictionary.ID
	tag byte
}

// line is a compiled `[if condition:] Name[:tag] = value`.
type line struct {
	key
	attribute *dictionary.Attribute
	adds      bool      // += and not =
	uses      facts     // of its placeholders and its condition
	encoded   attr.List // of a value without placeholders
	parts     []part    // of any other
}

// applies reports whether a line is sent: it needs one of the speeds that it uses, and every other value.
func (l *line) applies(f facts) bool {
	return l.uses&^hasSpeed&^f == 0 && (l.uses&hasSpeed == 0 || l.uses&hasSpeed&f != 0)
}

func (l *line) append(b *attr.Builder, p *Profile, v *Values) error {
	switch {
	case l.encoded != nil:
		b.Raw(l.encoded)
		return nil
	case l.attribute.IsNumber():
		return l.attribute.AppendNumber(b, l.tag, uint64(l.parts[0].number(p, v)))
	}
	var space [attr.MaxValue]byte
	text := space[:0]
	for i := range l.parts {
		text = l.parts[i].append(text, p, v)
	}
	return l.attribute.AppendText(b, l.tag, text)
}

// compileLines skips empty lines and comments. The error is an *Error.
func compileLines(d *dictionary.Dictionary, field string, texts []string) ([]line, error) {
	if len(texts) > MaxLines {
		return nil, &Error{Field: field, Problem: fmt.Sprintf("there are %d lines: give at most %d", len(texts), MaxLines)}
	}
	var lines []line
	var b attr.Builder
	sample := Example()
	for i, text := range texts {
		if len(text) > maxLine || !utf8.ValidString(text) || strings.ContainsFunc(text, func(r rune) bool { return unicode.IsControl(r) && r != '\t' }) {
			return nil, &Error{field, i + 1, fmt.Sprintf("give one line of at most %d bytes, without control characters", maxLine)}
		}
		if text = strings.TrimSpace(text); text == "" || text[0] == '#' {
			continue
		}
		l, err := compileLine(d, text)
		if err == nil {
			err = l.append(&b, &Profile{}, &sample)
		}
		if err == nil && b.Len() > maxOctets {
			err = fmt.Errorf("the attributes take more than %d bytes of a packet: send fewer", maxOctets)
		}
		if err != nil {
			return nil, &Error{field, i + 1, err.Error()}
		}
		lines = append(lines, l)
	}
	return lines, nil
}

func compileLine(d *dictionary.Dictionary, text string) (l line, err error) {
	if rest, ok := strings.CutPrefix(text, "if "); ok {
		condition, rest, _ := strings.Cut(rest, ":")
		if l.uses, text = conditions[strings.TrimSpace(condition)], rest; l.uses == 0 {
			return l, fmt.Errorf("unknown condition: begin with \"if NAME:\", where NAME is one of %s", namesOf(conditions))
		}
	}
	name, value, ok := strings.Cut(text, "=")
	if !ok {
		return l, errors.New("write Name = value, or Name += value")
	}
	name, l.adds = strings.CutSuffix(name, "+")
	if err := l.setName(d, strings.TrimSpace(strings.TrimSuffix(name, ":"))); err != nil { // := is FreeRADIUS's way to replace
		return l, err
	}
	if value, err = unquote(strings.TrimSpace(value)); err != nil {
		return l, err
	}
	if l.parts, err = splitValue(value); err != nil {
		return l, err
	}
	var literal strings.Builder
	var used facts
	for _, x := range l.parts {
		used |= x.of
		literal.WriteString(x.text)
	}
	l.uses |= used
	switch a := l.attribute; {
	case used == 0:
		l.encoded, err = d.Encode(a, l.tag, literal.String())
	case a.IsNumber() && (len(l.parts) > 1 || l.parts[0].unit == words || l.parts[0].unit == rate):
		err = fmt.Errorf("%s is a number: give it one numeric placeholder and nothing else", a.Name)
	case !a.IsNumber() && !a.IsText():
		err = fmt.Errorf("%s is of type %s, which takes no placeholder", a.Name, a.Type)
	}
	return l, err
}

func (l *line) setName(d *dictionary.Dictionary, text string) error {
	name, tag, tagged := strings.Cut(text, ":")
	a := d.Lookup(name)
	if a == nil {
		return fmt.Errorf("unknown attribute %q: check its spelling, or upload its vendor's dictionary", name)
	}
	if why := Refusal(a); why != "" {
		return fmt.Errorf("%s cannot be set: %s", a.Name, why)
	}
	l.attribute, l.ID = a, a.ID
	if !tagged {
		return nil
	}
	n, err := strconv.ParseUint(tag, 10, 8)
	switch {
	case !a.Tagged:
		return fmt.Errorf("%s takes no tag: remove %q", a.Name, ":"+tag)
	case err != nil || n > dictionary.MaxTag:
		return fmt.Errorf("tag %q of %s: give 0 to %d", tag, a.Name, dictionary.MaxTag)
	}
	l.tag = byte(n)
	return nil
}

// unquote removes the quotes around a value, and the comma that follows one in a FreeRADIUS users file.
func unquote(value string) (string, error) {
	if value = strings.TrimSuffix(value, ","); !strings.HasPrefix(value, `"`) {
		return value, nil
	}
	text, err := strconv.Unquote(value)
	if err != nil {
		return "", errors.New(`the quotes do not match: end the line with one, and write \" and \\ inside them`)
	}
	return text, nil
}

// splitValue separates the placeholders of a value from its text. {{ is a literal brace.
func splitValue(value string) (parts []part, err error) {
	for value != "" {
		text, rest, found := strings.Cut(value, "{")
		if strings.HasPrefix(rest, "{") {
			parts, value = append(parts, part{text: text + "{"}), rest[1:]
			continue
		}
		if text != "" {
			parts = append(parts, part{text: text})
		}
		if !found {
			break
		}
		inside, after, closed := strings.Cut(rest, "}")
		name, share, scaled := strings.Cut(inside, " ")
		x := part{placeholder: placeholders[name]}
		if !closed || x.of == 0 {
			return nil, fmt.Errorf("unknown placeholder %q: use one of %s, or {{ for a brace", "{"+inside+"}", namesOf(placeholders))
		}
		if scaled && !x.setShare(share) {
			return nil, fmt.Errorf("placeholder %q: only a speed takes a percentage, from 1 to %d, as in {down_rate 150%%}, "+
				"or a fraction such as 4/3", "{"+inside+"}", maxPercent)
		}
		parts, value = append(parts, x), after
	}
	return parts, nil
}

// setShare reads a percentage or a fraction of a speed, and reports whether it is valid.
func (x *part) setShare(text string) bool {
	digits, isPercent := strings.CutSuffix(text, "%")
	if isPercent {
		text = digits + "/100"
	}
	above, below, _ := strings.Cut(text, "/")
	times, timesErr := strconv.ParseInt(above, 10, 32)
	over, overErr := strconv.ParseInt(below, 10, 32)
	x.times, x.over = times, over
	return timesErr == nil && overErr == nil && x.of&(hasSpeed|hasOldSpeed) != 0 && min(times, over) > 0 &&
		(!isPercent || times <= maxPercent)
}

func namesOf[T any](m map[string]T) string { return strings.Join(slices.Sorted(maps.Keys(m)), ", ") }

// Refusal says why no line can set an attribute, or returns "". It goes by number, so another name does not help.
func Refusal(a *dictionary.Attribute) string {
	const protocol = "it belongs to the protocol, and the server sets it where it is needed"
	const firstExtended, lastExtended = 241, 246 // RFC 6929
	switch n := a.Number; {
	case a.Unsendable != "":
		return a.Unsendable
	case a.Vendor == attr.VendorMicrosoft && (n <= 17 || n >= 25 && n <= 27): // MS-CHAP and MPPE, RFC 2548
		return protocol
	case a.Vendor != 0:
		return ""
	case n >= uint32(attr.AcctStatusType) && n <= uint32(attr.EventTimestamp), n >= firstExtended && n <= lastExtended:
		return protocol
	}
	switch attr.Type(a.Number) {
	case attr.UserName, attr.UserPassword, attr.CHAPPassword, attr.CHAPChallenge, attr.State, attr.Class, attr.VendorSpecific, attr.ProxyState,
		attr.EAPMessage, attr.MessageAuthenticator, attr.ChargeableUser, attr.ErrorCause:
		return protocol
	case attr.NASIPAddress, attr.NASIPv6Address, attr.NASIdentifier, attr.NASPort, attr.NASPortID, attr.NASPortType:
		return "only a NAS sends it"
	case attr.FramedIPAddress:
		return "give the subscription a fixed address, or use an address pool"
	}
	return ""
}
