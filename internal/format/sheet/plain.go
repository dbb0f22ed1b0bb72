package sheet

import (
	"bytes"

	"meridian/internal/format/charset"
)

// plain is a file's text in UTF-8 with line feeds, however a person's program has saved
// it: with a byte-order mark, in UTF-16, or with the line ends of old spreadsheets.
func plain(data []byte) []byte {
	data = []byte(charset.Charset{}.Convert(data))
	if bytes.IndexByte(data, '\n') < 0 {
		data = bytes.ReplaceAll(data, []byte("\r"), []byte("\n"))
	}
	return data
}
