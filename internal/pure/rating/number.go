package rating

import (
	"slices"

	"meridian/internal/pure/numbers"
)

// Number normalises a called number for the components that price the call: pass the result's Number to Zone, which
// compares digits as they stand. National numbers belong to the country of the offering's time zone.
//
// It returns false, with the text unchanged, if one of the components has prefixes and the text is neither a number
// nor empty. Without prefixes the text is never changed.
func (p *Plan) Number(text string, components ...int) (numbers.Result, bool) {
	var tables []numbers.Table
	for _, i := range components {
		if c := &p.components[i]; c.inline != nil || c.shared != nil {
			tables = append(tables, prefixesOf{c})
		}
	}
	if text == "" || len(tables) == 0 {
		return numbers.Result{Number: text}, true
	}
	number, ok := numbers.Clean(text)
	if !ok {
		return numbers.Result{Number: text}, false
	}
	return p.country.Resolve(number, tables...), true
}

// prefixesOf joins a component's own prefixes and its shared table into one numbers.Table.
type prefixesOf struct{ c *component }

func (t prefixesOf) Longest(number string) (zone, length int) { return t.c.longest(number) }

func (t prefixesOf) Begins(start string) bool {
	return t.c.inline != nil && t.c.inline.begins(start) || t.c.shared != nil && t.c.shared.begins(start)
}

// longest returns the zone and length of a number's longest prefix, or zeros. The component's own prefix wins over a
// shared one of the same length.
func (c *component) longest(number string) (zone, length int) {
	k, _ := key(number)
	if c.inline != nil {
		if z, n := c.inline.longest(k); z >= 0 {
			zone, length = c.own[z], n
		}
	}
	if c.shared != nil {
		if z, n := c.shared.longest(k); z >= 0 && n > length {
			zone, length = c.theirs[z], n
		}
	}
	return zone, length
}

// begins reports whether any prefix starts with these characters.
func (p *Prefixes) begins(start string) bool {
	k, n := key(start)
	i, _ := slices.BinarySearch(p.keys, k)
	return i < len(p.keys) && (p.keys[i]^k)>>(64-4*n) == 0
}
