package dictionary

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// MaxText is the size of the largest dictionary, in bytes.
const MaxText = 256 << 10

const maxName = 128

type vendor struct {
	id     uint32
	format format
}

type parser struct {
	d        *Dictionary
	vendors  map[string]vendor
	current  vendor // id 0 outside BEGIN-VENDOR
	extended bool   // the current vendor's attributes lie in an extended attribute
	tlvs     int    // depth of BEGIN-TLV
}

// Parse reads one dictionary file. It must declare the vendors that it uses, and cannot include other files. An
// attribute that this package cannot encode is kept, and marked Unsendable. The error names the line.
func Parse(text string) (*Dictionary, error) {
	if len(text) > MaxText {
		return nil, fmt.Errorf("the dictionary has %d bytes, and the limit is %d: split it", len(text), MaxText)
	}
	p := parser{d: empty(), vendors: map[string]vendor{}}
	n := 0
	for line := range strings.Lines(strings.TrimPrefix(text, "\ufeff")) {
		n++
		if words := fields(line); len(words) > 0 {
			if err := p.line(words); err != nil {
				return nil, fmt.Errorf("line %d: %w", n, err)
			}
		}
	}
	if len(p.d.byName)+len(p.d.values) == 0 {
		return nil, errors.New("the dictionary has no ATTRIBUTE or VALUE line")
	}
	return p.d, nil
}

// Compact returns a dictionary without its comments and padding.
func Compact(text string) string {
	var b strings.Builder
	for line := range strings.Lines(text) {
		if words := fields(line); len(words) > 0 {
			b.WriteString(strings.Join(words, " ") + "\n")
		}
	}
	return b.String()
}

func fields(line string) []string {
	line, _, _ = strings.Cut(line, "#")
	return strings.Fields(line)
}

func (p *parser) line(words []string) error {
	for _, w := range words {
		if len(w) > maxName || strings.ContainsFunc(w, func(r rune) bool { return r <= ' ' || r > '~' }) {
			return fmt.Errorf("a word is longer than %d characters or is not printable ASCII", maxName)
		}
	}
	switch keyword, args := strings.ToUpper(words[0]), words[1:]; keyword {
	case "ATTRIBUTE":
		return p.attribute(args)
	case "VALUE":
		return p.value(args)
	case "VENDOR":
		return p.vendor(args)
	case "BEGIN-VENDOR":
		if len(args) == 0 || p.vendors[strings.ToLower(args[0])].id == 0 {
			return errors.New("BEGIN-VENDOR needs a vendor that a VENDOR line of this file declares")
		}
		p.current, p.extended = p.vendors[strings.ToLower(args[0])], len(args) > 1
	case "END-VENDOR":
		p.current, p.extended = vendor{}, false
	case "BEGIN-TLV":
		p.tlvs++
	case "END-TLV":
		p.tlvs = max(p.tlvs-1, 0)
	case "$INCLUDE", "$INCLUDE-":
		return errors.New("$INCLUDE is not supported: upload each included file by itself")
	default:
		return fmt.Errorf("unknown keyword %q: use VENDOR, BEGIN-VENDOR, END-VENDOR, ATTRIBUTE or VALUE", words[0])
	}
	return nil
}

// parseNumber reads a decimal number, or a hexadecimal one after 0x.
func parseNumber(s string, bits int) (uint64, error) {
	if digits, ok := strings.CutPrefix(strings.ToLower(s), "0x"); ok {
		return strconv.ParseUint(digits, 16, bits)
	}
	return strconv.ParseUint(s, 10, bits)
}

func (p *parser) vendor(args []string) error {
	if len(args) < 2 || len(args) > 3 {
		return errors.New("write VENDOR name number, and optionally format=1,1")
	}
	id, err := parseNumber(args[1], 24)
	if err != nil || id == 0 {
		return fmt.Errorf("vendor number %q: give 1 to 16777215", args[1])
	}
	v := vendor{id: uint32(id), format: format{typeLen: 1, lengthLen: 1}}
	if len(args) == 3 {
		f, continued := strings.CutSuffix(args[2], ",c")
		f, ok := strings.CutPrefix(f, "format=")
		if !ok || len(f) != 3 || !strings.Contains("124", f[:1]) || f[1] != ',' || !strings.Contains("012", f[2:]) {
			return fmt.Errorf("vendor format %q: write format=T,L with T of 1, 2 or 4 and L of 0, 1 or 2", args[2])
		}
		v.format = format{typeLen: int(f[0] - '0'), lengthLen: int(f[2] - '0'), continued: continued}
	}
	p.vendors[strings.ToLower(args[0])] = v
	return nil
}

func (p *parser) value(args []string) error {
	if len(args) != 3 {
		return errors.New("write VALUE attribute name number")
	}
	n, err := parseNumber(args[2], 64)
	if err != nil {
		return fmt.Errorf("value %q of %s: give a whole number that is not negative", args[2], args[0])
	}
	key := strings.ToLower(args[0])
	p.d.values[key] = append(p.d.values[key], Value{Name: args[1], Number: n})
	return nil
}

func (p *parser) attribute(args []string) error {
	if len(args) < 3 || len(args) > 4 {
		return errors.New("write ATTRIBUTE name number type, and optionally flags")
	}
	first, _, dotted := strings.Cut(args[1], ".")
	number, err := parseNumber(first, 32)
	if err != nil {
		return fmt.Errorf("number %q of %s: give a whole number", args[1], args[0])
	}
	a := &Attribute{Name: args[0], nested: dotted || p.tlvs > 0 || p.extended}
	if err := a.setType(args[2]); err != nil {
		return err
	}
	v := p.current
	if len(args) == 4 {
		if named, ok := p.vendors[strings.ToLower(args[3])]; ok { // the older way to name a vendor
			v = named
		} else if err := a.setFlags(args[3]); err != nil {
			return err
		}
	}
	a.ID, a.format = ID{Vendor: v.id, Number: uint32(number)}, v.format
	switch {
	case a.nested:
		a.Unsendable = "it is part of a TLV or an extended attribute"
	case v.id == 0 && (number == 0 || number > 255):
		a.Unsendable = "it is internal to FreeRADIUS"
	case v.id != 0 && number>>(8*v.format.typeLen) != 0:
		a.Unsendable = "its number does not fit its vendor's format"
	}
	return p.d.add(a)
}

func (a *Attribute) setType(name string) error {
	a.Type, _, _ = strings.Cut(strings.ToLower(name), "[")
	aliases := map[string]string{"uint8": "byte", "uint16": "short", "uint32": "integer", "uint64": "integer64", "int32": "signed"}
	if alias, ok := aliases[a.Type]; ok {
		a.Type = alias
	}
	switch a.Type {
	case "string", "octets", "byte", "short", "integer", "integer64", "signed", "date",
		"ipaddr", "ipv6addr", "combo-ip", "ipv4prefix", "ipv6prefix", "ifid", "ether":
	case "abinary", "tlv", "vsa", "evs", "extended", "long-extended":
		a.Unsendable = "its type " + a.Type + " is not supported"
	default:
		return fmt.Errorf("unknown type %q of %s: use one such as string, integer, ipaddr or octets", name, a.Name)
	}
	return nil
}

func (a *Attribute) setFlags(list string) error {
	for flag := range strings.SplitSeq(strings.ToLower(list), ",") {
		switch {
		case flag == "has_tag":
			if a.Tagged = true; a.Type != "string" && a.Type != "integer" {
				return fmt.Errorf("%s has a tag, so its type must be string or integer", a.Name)
			}
		case strings.HasPrefix(flag, "encrypt="):
			a.Unsendable = "it must be encrypted"
		case flag == "virtual":
			a.Unsendable = "it is internal to FreeRADIUS"
		case !slices.Contains([]string{"array", "concat", "secret"}, flag):
			return fmt.Errorf("unknown flag %q of %s: use has_tag or encrypt=N, or declare the vendor first", flag, a.Name)
		}
	}
	return nil
}
