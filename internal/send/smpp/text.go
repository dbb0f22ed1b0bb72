package smpp

import (
	"encoding/binary"
	"slices"
	"strings"
	"unicode/utf16"
)

// Values of data_coding.
const (
	codingGSM  = 0 // the default alphabet, one character to a byte
	codingUCS2 = 8
)

// MaxParts is how many SMS one message may take.
const MaxParts = 10

// The GSM default alphabet in the order of its codes, and its extension table (3GPP TS 23.038, 6.2.1).
const (
	gsmAlphabet = "@£$¥èéùìòÇ\nØø\rÅåΔ_ΦΓΛΩΠΨΣΘΞ\x1bÆæßÉ !\"#¤%&'()*+,-./0123456789:;<=>?" +
		"¡ABCDEFGHIJKLMNOPQRSTUVWXYZÄÖÑÜ§¿abcdefghijklmnopqrstuvwxyzäöñüà"
	gsmExtension      = "\f^{}\\[~]|€"
	gsmExtensionCodes = "\x0a\x14\x28\x29\x2f\x3c\x3d\x3e\x40\x65"
	gsmEscape         = 0x1b
)

// Parts returns how many SMS a text takes, which is what a provider charges for.
func Parts(text string) int {
	_, parts := split(text)
	return len(parts)
}

// split encodes a text and cuts it into the payloads of its SMS, never inside a character.
func split(text string) (coding byte, parts [][]byte) {
	characters, fits := encodeGSM(text)
	single, joined := 160, 153 // a part of a long message gives up six bytes for its header
	if !fits {
		coding, characters, single, joined = codingUCS2, encodeUCS2(text), 140, 134
	}
	if whole := slices.Concat(characters...); len(whole) <= single {
		return coding, [][]byte{whole}
	}
	var part []byte
	for _, c := range characters {
		if len(part)+len(c) > joined {
			parts, part = append(parts, part), nil
		}
		part = append(part, c...)
	}
	return coding, append(parts, part)
}

func encodeGSM(text string) (characters [][]byte, ok bool) {
	alphabet, extension := []rune(gsmAlphabet), []rune(gsmExtension)
	for _, r := range text {
		if code := slices.Index(alphabet, r); code >= 0 && code != gsmEscape {
			characters = append(characters, []byte{byte(code)})
		} else if i := slices.Index(extension, r); i >= 0 {
			characters = append(characters, []byte{gsmEscape, gsmExtensionCodes[i]})
		} else {
			return nil, false
		}
	}
	return characters, true
}

func encodeUCS2(text string) (characters [][]byte) {
	for _, r := range text {
		var c []byte
		for _, unit := range utf16.AppendRune(nil, r) {
			c = binary.BigEndian.AppendUint16(c, unit)
		}
		characters = append(characters, c)
	}
	return characters
}

// appendAddress writes an address with its type of number and numbering plan (5.2.5, 5.2.6).
func appendAddress(b []byte, address string) []byte {
	digits, international := strings.CutPrefix(address, "+")
	switch {
	case !isDigits(digits):
		return appendText(append(b, 5, 0), address) // a name
	case international:
		return appendText(append(b, 1, 1), digits)
	}
	return appendText(append(b, 0, 1), digits)
}

func isDigits(s string) bool { return strings.Trim(s, "0123456789") == "" }
