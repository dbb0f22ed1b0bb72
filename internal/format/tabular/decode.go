package tabular

import (
	"strings"
	"unicode/utf8"
)

// DecodeText converts a text file that is not a table to UTF-8. An empty encoding is detected. If detection leaves
// a doubt, the likeliest encoding is used and its name is returned as guessed.
func DecodeText(data []byte, encoding string) (text, guessed string, err error) {
	set, err := Options{Encoding: encoding}.parse()
	if err != nil {
		return "", "", err
	}
	found, mark := unicodeOf(data)
	data = data[mark:]
	if found == nil {
		found = set.encoding
	}
	if found == nil && !utf8.Valid(data) {
		var contenders []candidate
		if found, contenders = detect(data); found == nil {
			found, guessed = &charset{contenders[0].name, contenders[0].table}, contenders[0].name
		}
	}
	if found != nil && found.codec != nil {
		if data, err = found.codec.NewDecoder().Bytes(data); err != nil {
			return "", "", &Error{What: "the file is not in " + found.name, Remedy: "save it as UTF-8"}
		}
	}
	return strings.ToValidUTF8(string(data), "\ufffd"), guessed, nil
}

// HeaderCurrency returns the currency code or sign that the header of a Column.Money ends with, or "".
func (r *Reader) HeaderCurrency(column string) string { return r.currencies[column] }
