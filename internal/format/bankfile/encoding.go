package bankfile

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
)

// Banks in Central Europe use encodings that internal/format/tabular does not detect, and it has no name for code page 852.

const (
	centralLetters = "áäąćčďéęěíłľńňóôöőřśšťúůüűýźżžăâîşţđß"
	westernLetters = "àáâãäåæçèéêëìíîïñòóôõöøùúûüœšžß"
)

var (
	codePage852 = regexp.MustCompile(`(?i)^(cp|ibm|dos|oem)?[- ]?852$`)
	// Words of statements. Czech in Windows-1250 looks like a western text, so only they give it away.
	centralWords = regexp.MustCompile(`(?i)částka|čiastka|zůstatek|účet|účtu|zpráva|měna|příjemce|tytuł|księgowani`)
	// Formats that name their encoding, or have a fixed one.
	ownEncoding = regexp.MustCompile(`(?i)^\s*(<|1CClientBank|OFXHEADER)`)
)

// Validate reports every option that has an unknown value.
func (m Mapping) Validate() error { return m.withoutCodePage().Options.Validate() }

func (m Mapping) withoutCodePage() Mapping {
	if codePage852.MatchString(m.Encoding) {
		m.Encoding = ""
	}
	return m
}

// decodeCentral converts a file to UTF-8 if o names code page 852, or if it names no encoding and a Central European
// one fits best. It then changes o, and returns the name of an encoding that it chose itself.
func decodeCentral(data []byte, o *Options) (_ []byte, guessed string) {
	const sample = 1 << 20
	head := data[:min(len(data), sample)]
	var table *charmap.Charmap
	named := codePage852.MatchString(o.Encoding)
	switch o.Mapping = o.withoutCodePage(); {
	case utf8.Valid(data) || bytes.HasPrefix(data, []byte("\ufeff")) || bytes.Count(head, []byte{0}) > len(head)/16: // or UTF-16
	case named:
		table = charmap.CodePage852
	case o.Encoding == "" && !o.former && !ownEncoding.Match(head):
		table, guessed = detectCentral(head)
	}
	if table == nil {
		return data, ""
	}
	o.Encoding = "utf-8"
	data, _ = table.NewDecoder().Bytes(data) // single-byte decoders do not fail
	return data, guessed
}

// detectCentral returns the encoding in which a text in Latin letters has fewer oddities than in Windows-1252, if any.
func detectCentral(sample []byte) (found *charmap.Charmap, name string) {
	ascii := func(i int) bool { return i >= 0 && i < len(sample) && sample[i]|0x20 >= 'a' && sample[i]|0x20 <= 'z' }
	foreign, inLatinWords := 0, 0
	for i, c := range sample {
		if c >= utf8.RuneSelf {
			if foreign++; ascii(i-1) || ascii(i+1) {
				inLatinWords++
			}
		}
	}
	if damaged := len(sample) - len(bytes.ToValidUTF8(sample, nil)); inLatinWords*5 < foreign || damaged*3 < foreign { // or mostly UTF-8
		return nil, ""
	}
	least := min(oddities(sample, charmap.Windows1252, westernLetters), foreign/10+1)
	for i, table := range []*charmap.Charmap{charmap.CodePage852, charmap.Windows1250, charmap.ISO8859_2} {
		n := oddities(sample, table, centralLetters)
		if text, _ := table.NewDecoder().Bytes(sample[:min(len(sample), 16<<10)]); centralWords.Match(text) {
			n--
		}
		if n < least {
			least, found, name = n, table, []string{"cp852", "windows-1250", "iso-8859-2"}[i]
		}
	}
	return found, name
}

// oddities counts the characters that a text with these letters would not have where they stand.
func oddities(sample []byte, table *charmap.Charmap, letters string) (n int) {
	padded := slices.Concat([]byte(" "), sample, []byte(" "))
	for i, c := range padded {
		if c < utf8.RuneSelf {
			continue
		}
		before, r, after := table.DecodeByte(padded[i-1]), table.DecodeByte(c), table.DecodeByte(padded[i+1])
		var fits bool
		switch {
		case strings.ContainsRune(letters, unicode.ToLower(r)):
			fits = (unicode.IsLetter(before) || unicode.IsLetter(after)) && (!unicode.IsLower(before) || !unicode.IsUpper(r)) &&
				(!unicode.IsLower(r) || !unicode.IsUpper(after) || r == 'ß')
		case strings.ContainsRune("’´–—", r):
			fits = true
		case strings.ContainsRune("\u00a0«»‘“”„…€£°º§·•®©™µ²", r):
			fits = !unicode.IsLetter(before) || !unicode.IsLetter(after) || r == '\u00a0' && unicode.IsLower(before) && unicode.IsUpper(after)
		}
		if !fits {
			n++
		}
	}
	return n
}
