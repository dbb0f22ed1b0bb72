// Package charset turns the bytes of a user's file into text: by the named encoding, or else as UTF-8. A byte-order
// mark overrides both. It never guesses, and refuses text that is not valid in that encoding.
package charset

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Remedy is the advice for an Error.
const Remedy = "name the file's encoding with --encoding, such as windows-1251, or save the file as UTF-8"

// Charset is a text encoding. The zero value is UTF-8.
type Charset struct {
	name  string
	codec encoding.Encoding // nil for UTF-8, whose bytes are only checked
}

// Central European banks use this code page, for which WHATWG has no label.
var codePage852 = regexp.MustCompile(`(?i)^(cp|ibm|dos|oem)?[- ]?852$`)

// Named returns the encoding with a WHATWG label, or cp852. An empty name is UTF-8.
func Named(name string) (Charset, error) {
	if name == "" {
		return Charset{}, nil
	}
	if codePage852.MatchString(name) {
		return Charset{"cp852", charmap.CodePage852}, nil
	}
	codec, err := htmlindex.Get(name)
	if err != nil || codec == encoding.Replacement {
		return Charset{}, errors.New("use utf-8, utf-16le, windows-1251, windows-1252, windows-1256 or another encoding's name")
	}
	if codec == unicode.UTF8 {
		return Charset{}, nil
	}
	name, err = htmlindex.Name(codec)
	return Charset{name, codec}, err
}

func (c Charset) String() string {
	if c.codec == nil {
		return "utf-8"
	}
	return c.name
}

// For returns the encoding that applies to a file which begins with head.
func (c Charset) For(head []byte) Charset {
	for mark, name := range map[string]string{"\xef\xbb\xbf": "utf-8", "\xff\xfe": "utf-16le", "\xfe\xff": "utf-16be"} {
		if bytes.HasPrefix(head, []byte(mark)) {
			c, _ = Named(name) // the name is known
		}
	}
	return c
}

// Reader converts a file to UTF-8. It refuses nothing: invalid bytes stay, or become U+FFFD.
func (c Charset) Reader(file io.Reader) io.Reader { return transform.NewReader(file, c.decoder()) }

// Convert is Reader for a file in memory.
func (c Charset) Convert(data []byte) string {
	text, _, _ := transform.Bytes(c.decoder(), data) // the decoders do not fail
	return string(text)
}

func (c Charset) decoder() transform.Transformer {
	if c.codec == nil {
		return unicode.BOMOverride(transform.Nop)
	}
	return unicode.BOMOverride(c.codec.NewDecoder())
}

// Error says that a file is not in the encoding in which it was read.
type Error struct {
	Line int // from 1; 0 for the file as a whole
	What string
}

func (e *Error) Error() string {
	if e.Line == 0 {
		return e.What
	}
	return fmt.Sprintf("line %d: %s", e.Line, e.What)
}

// Decode converts a whole file, and checks it.
func (c Charset) Decode(data []byte) (string, *Error) {
	c = c.For(data)
	if err := c.CheckFile(data); err != nil {
		return "", err
	}
	text, n := c.Convert(data), 0
	for line := range strings.Lines(text) {
		n++
		if err := c.CheckLine(n, line); err != nil {
			return "", err
		}
	}
	return text, nil
}

// CheckFile refuses the bytes of a UTF-8 file for which another encoding is named. Most encodings would take them, and
// give wrong letters.
func (c Charset) CheckFile(data []byte) *Error {
	if c.codec != nil && !strings.HasPrefix(c.name, "utf-16") && utf8.Valid(data) && utf8.RuneCount(data) < len(data) {
		return &Error{What: "the file is utf-8 text, not " + c.name}
	}
	return nil
}

// CheckLine refuses a converted line that was not valid, or that was UTF-8 in a file of another encoding.
func (c Charset) CheckLine(number int, line string) *Error {
	if !utf8.ValidString(line) || c.codec != nil && strings.ContainsRune(line, utf8.RuneError) {
		return &Error{Line: number, What: "the file is not " + c.String() + " text"}
	}
	if _, singleByte := c.codec.(*charmap.Charmap); !singleByte || utf8.RuneCountInString(line) == len(line) {
		return nil
	}
	const byChance = 2 // so many letters of another encoding may happen to be valid UTF-8
	raw, err := c.codec.NewEncoder().String(line)
	if err == nil && utf8.ValidString(raw) && len(raw)-utf8.RuneCountInString(raw) > byChance {
		return &Error{Line: number, What: "the line is utf-8 text, not " + c.name}
	}
	return nil
}
