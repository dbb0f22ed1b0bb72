package sheet

import (
	"bytes"
	"encoding/binary"
	"unicode/utf16"
)

// plain is a file's text in UTF-8 with line feeds, however a person's program has saved
// it: with a byte-order mark, in UTF-16, or with the line ends of old spreadsheets.
func plain(data []byte) []byte {
	for _, x := range []struct {
		mark  string
		order binary.ByteOrder
	}{{"\xff\xfe", binary.LittleEndian}, {"\xfe\xff", binary.BigEndian}} {
		if body, ok := bytes.CutPrefix(data, []byte(x.mark)); ok {
			units := make([]uint16, len(body)/2)
			for i := range units {
				units[i] = x.order.Uint16(body[2*i:])
			}
			data = []byte(string(utf16.Decode(units)))
		}
	}
	data = bytes.TrimPrefix(data, []byte("\ufeff"))
	if bytes.IndexByte(data, '\n') < 0 {
		data = bytes.ReplaceAll(data, []byte("\r"), []byte("\n"))
	}
	return data
}
