package bankfile

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

// MT940 leaves the content of field 86 to each bank. This file reads the three common layouts.

var (
	iban = regexp.MustCompile(`\b[A-Z]{2}\d{2}[A-Z0-9]{11,30}\b`)
	// Numbered subfields after a transaction code: 166?00GUTSCHRIFT?20…
	numberedStart = regexp.MustCompile(`^(\d{3,4}){0,2} ?([?>~<^])\d\d`)
	sepaLabel     = regexp.MustCompile(`(EREF|KREF|MREF|CRED|DEBT|SVWZ|ABWA|ABWE|IBAN|BIC|COAM|OAMT|PURP)\+`)
	// Code words between slashes: /EREF/…/NAME/…
	codeWord = regexp.MustCompile(
		`/(TRTP|IBAN|BIC|NAME|REMI|EREF|MARF|CSID|CNTP|ORDP|BENM|ADDR|ISDT|RTRN|PREF|PURP|ULTD|ULTC|ACCW|OCMT|CHGS|EXCH|SVCL|TRCD|ID)/`)
	// Labels in free text.
	labelledAccount = regexp.MustCompile(`(?:\bIBAN|\bREK|Z RACH\.): ?([A-Z]{0,2}\d[A-Z0-9]{6,33})`)
	labelledName    = regexp.MustCompile(`(?i)\b(?:NAAM|OD): ?(.+?)(?:;|  |OMSCHRIJVING:|$)`)
	remittanceKind  = regexp.MustCompile(`^(USTD|STRD/(CUR|ISO))/+`)
)

func readNarrative(e *Entry, lines []string) {
	whole := strings.TrimSpace(strings.Join(lines, ""))
	if m := numberedStart.FindStringSubmatch(whole); m != nil {
		readNumbered(e, whole, m[1], m[2])
		return
	}
	if at := codeWord.FindStringIndex(whole); at != nil && at[0] <= 4 {
		readCodeWords(e, whole)
		return
	}
	e.Text = unwrap(lines)
	if m := labelledAccount.FindStringSubmatch(e.Text); m != nil {
		e.PartyAccount = m[1]
	}
	if m := labelledName.FindStringSubmatch(e.Text); m != nil {
		e.Party = m[1]
	}
}

// unwrap joins the lines of free text. A break in a full line or inside a number is no space.
func unwrap(lines []string) string {
	const fullLine = 65
	inNumber := func(c byte) bool { return c >= '0' && c <= '9' || c == '-' }
	var b strings.Builder
	for i, line := range lines {
		if i > 0 && line != "" && lines[i-1] != "" {
			before := lines[i-1]
			width := utf8.RuneCountInString(before)
			full := width == fullLine || i == 1 && width == fullLine-len(":86:")
			if broken := inNumber(before[len(before)-1]) && inNumber(line[0]); !full && !broken {
				b.WriteByte(' ')
			}
		}
		b.WriteString(line)
	}
	return b.String()
}

// labelled cuts a text at the matches of label, whose first group is the name. The text before them is under "".
func labelled(text string, label *regexp.Regexp) map[string]string {
	out, name, from := map[string]string{}, "", 0
	for _, at := range label.FindAllStringSubmatchIndex(text, maxField) {
		out[name] = cmp.Or(out[name], text[from:at[0]])
		name, from = text[at[2]:at[3]], at[1]
	}
	out[name] = cmp.Or(out[name], text[from:])
	return out
}

// readNumbered reads the layout of German banks, which banks in Poland and the Netherlands use with other separators.
func readNumbered(e *Entry, text, code, separator string) {
	const fullSubfield = 27
	var kind, purpose, name string
	for _, part := range strings.SplitN(text, separator, maxField)[1:] {
		if len(part) < 2 || strings.Trim(part[:2], "0123456789") != "" {
			purpose += separator + part
			continue
		}
		switch key, value := part[:2], part[2:]; {
		case key == "00":
			kind = value
		case key[0] == '2' || key >= "60" && key <= "65":
			if purpose += value; utf8.RuneCountInString(value) < fullSubfield {
				purpose += " "
			}
		case key == "32" || key == "33":
			name += value
		case key == "38", key == "31" && separator != ">", key == "10" && separator == ">":
			e.PartyAccount = value
		}
	}
	sepa := labelled(purpose, sepaLabel)
	e.Party, e.PartyAccount = name, cmp.Or(e.PartyAccount, sepa["IBAN"])
	e.Reference = cmp.Or(identifier(sepa["EREF"]), e.Reference)
	e.Text = cmp.Or(strings.TrimSpace(sepa[""]+" "+sepa["SVWZ"]), kind)
	// The German codes of a returned direct debit and a returned transfer.
	e.Reversal = e.Reversal || separator == "?" && slices.Contains([]string{"108", "109", "159"}, code)
}

func readCodeWords(e *Entry, text string) {
	words := labelled(text, codeWord)
	get := func(name string) string { return strings.Trim(words[name], "/ ") }
	party := append(strings.Split(words["CNTP"], "/"), "", "") // account, BIC, name, city
	e.PartyAccount = cmp.Or(get("IBAN"), party[0], iban.FindString(words["ACCW"]))
	e.Party = cmp.Or(get("NAME"), party[2])
	if e.Party == "" && !e.Debit && !strings.Contains(words["ORDP"], "/") {
		e.Party = words["ORDP"]
	}
	e.Reference = cmp.Or(identifier(get("EREF")), e.Reference)
	e.Text = cmp.Or(remittanceKind.ReplaceAllString(get("REMI"), ""), get("TRTP"))
	e.Reversal = e.Reversal || get("RTRN") != ""
}
