package charset

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Choice is an encoding in which a file is valid, with some of the file's words as they read in it.
type Choice struct{ Name, Preview string }

// Choices lists the common encodings in which the beginning of a file's non-ASCII text is valid. A person picks one.
func Choices(data []byte) (list []Choice) {
	const sampleBytes = 64 << 10
	var sample []byte
	for line := range strings.Lines(string(data)) {
		if len(sample) < sampleBytes && !isASCII(line) {
			sample = append(sample, line...)
		}
	}
	for _, name := range []string{
		"utf-8", "windows-1250", "windows-1251", "windows-1252", "windows-1253", "windows-1254", "windows-1255", "windows-1256",
		"windows-1257", "iso-8859-2", "cp852", "ibm866", "koi8-r", "gbk", "big5", "shift_jis", "euc-kr",
	} {
		c, _ := Named(name) // the names are known
		if text, err := c.Decode(sample); err == nil && text != "" {
			list = append(list, Choice{name, preview(text)})
		}
	}
	return list
}

func isASCII(text string) bool {
	return !strings.ContainsFunc(text, func(r rune) bool { return r >= utf8.RuneSelf })
}

// preview returns the first words that are not ASCII.
func preview(text string) string {
	const most = 6
	var words []string
	separates := func(r rune) bool { return unicode.IsControl(r) || r < utf8.RuneSelf && !unicode.IsLetter(r) }
	for word := range strings.FieldsFuncSeq(text, separates) {
		if len(words) < most && !isASCII(word) {
			words = append(words, fmt.Sprintf("%.20s", word))
		}
	}
	return strings.Join(words, " ")
}
