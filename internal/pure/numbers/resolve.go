package numbers

import (
	"slices"
	"strings"
)

// Table is a table of prefixes, written in any form.
type Table interface {
	// Longest returns the zone and the length of the longest prefix of a number. The length is 0 if none matches.
	Longest(number string) (zone, length int)
	// Begins reports whether any prefix of the table starts with these characters.
	Begins(start string) bool
}

// Result is a normalised number.
type Result struct {
	// Number finds the right zone when it is looked up as it stands. It has the + form unless the table needs another.
	Number string
	// Doubt is a sentence for a warning if the number could be read in another way that changes its zone.
	Doubt string
}

// form is one way to write a number.
type form struct {
	text string
	mark int // leading characters that are no digits of the international number: +, 00 or the trunk prefix
	code int // digits of the international number that the form leaves out
}

// Resolve returns the form of a clean number (see Clean) in which the tables know it best: the one whose prefix covers
// the most digits of the international number. On a tie the form that was dialled wins. A prefix must cover the form's
// whole mark, so the national prefix 0 does not match 0012025550100.
//
// Pass several tables if several components price one call. If no form suits all of them, the first table decides.
func (c Country) Resolve(number string, tables ...Table) Result {
	if number == "" || len(tables) == 0 {
		return Result{Number: number}
	}
	best := make([]Result, len(tables))
	for i, t := range tables {
		best[i] = c.resolve(number, t)
	}
	for _, r := range best {
		suits := true
		for i, t := range tables {
			suits = suits && zoneOf(t, r.Number) == zoneOf(t, best[i].Number)
		}
		if suits {
			return r
		}
	}
	return best[0]
}

func (c Country) resolve(number string, t Table) Result {
	digits, guessed := c.e164(number)
	if digits == "" || guessed && matches(t, number) {
		return Result{Number: number, Doubt: c.unmatched(number, t)}
	}
	plus := "+" + digits
	best, covered := "", -1
	for _, f := range c.forms(number, digits, t) {
		_, n := t.Longest(f.text)
		if n == 0 || n < f.mark {
			continue
		}
		if n += f.code - f.mark; n > covered || n == covered && f.text == number {
			best, covered = f.text, n
		}
	}
	_, international := c.abroad(number)
	switch {
	case best == "" && (guessed || !international && matches(t, number)):
		return Result{Number: number}
	case best == "" && matches(t, digits) && !isEmergency(digits, t):
		return Result{Number: plus, Doubt: "matches no prefix, but would match without its +: write + before international prefixes"}
	case best == "" || zoneOf(t, plus) == zoneOf(t, best):
		best = plus
	}
	if guessed {
		return Result{Number: best, Doubt: "has no + and was read as " + plus + ": write + or 00 before international numbers"}
	}
	return Result{Number: best}
}

// unmatched explains a number of unknown kind that matches no prefix as it stands, but would with a + or a 0.
func (c Country) unmatched(number string, t Table) string {
	switch {
	case matches(t, number) || len(number) < minNational:
		return ""
	case number[0] == '0' && c.Code == "" && t.Begins("+"):
		return "looks national, but the offering has no country: set its zone to a time zone of the country"
	case number[0] != '0' && (matches(t, "+"+number) || c.zeroTrunk() && matches(t, c.Trunk+number)):
		return "matches no prefix, but would match with a leading + or 0: write the number in full"
	}
	return ""
}

// forms lists the ways in which the table may write the prefix of a number.
func (c Country) forms(dialled, digits string, t Table) []form {
	list := []form{{text: "+" + digits, mark: 1}}
	for _, mark := range [...]string{c.International, "00"} {
		if mark != "" && (mark[0] == '0' || !c.bare(t)) {
			list = append(list, form{text: mark + digits, mark: len(mark)})
		}
	}
	if c.bare(t) {
		if !isEmergency(digits, t) {
			list = append(list, form{text: digits})
		}
		return list
	}
	rest, home := strings.CutPrefix(digits, c.Code)
	if _, clash := c.abroad(c.Trunk + rest); c.Code == "" || !home || clash {
		return list
	}
	list = append(list, form{text: c.Trunk + rest, mark: len(c.Trunk), code: len(c.Code)})
	if c.Trunk == "1" || c.Trunk != "" && dialled == rest && !c.zeroTrunk() { // the trunk prefix is optional
		list = append(list, form{text: rest, code: len(c.Code)})
	}
	return list
}

// bare reports whether the table writes international prefixes without + (49, 1212), as carriers' rate decks do.
// Where national numbers have no leading 0 either, only a prefix of the home country shows the difference.
func (c Country) bare(t Table) bool {
	return !t.Begins("+") && !t.Begins("0") && (c.Code == "" || c.zeroTrunk() || t.Begins(c.Code))
}

// isEmergency reports whether international digits match only an emergency number, as +91 11 (Delhi) matches 911.
func isEmergency(digits string, t Table) bool {
	_, n := t.Longest(digits)
	return slices.Contains([]string{"911", "112", "110", "999"}, digits[:n])
}

func matches(t Table, number string) bool {
	_, n := t.Longest(number)
	return n > 0
}

func zoneOf(t Table, number string) int {
	if zone, n := t.Longest(number); n > 0 {
		return zone
	}
	return -1
}
