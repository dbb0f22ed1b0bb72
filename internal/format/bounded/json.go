package bounded

import (
	"bytes"
	"encoding/json"
	"io"
)

// MaxJSONValues is how many list items and object members one JSON text may have, at all levels together. Two bytes of
// text can become a kilobyte of structs and errors. The largest batch of the API, 500 subscribers, has a fifth of this.
const MaxJSONValues = 50_000

// CheckJSON returns a *LimitError if data has too many values or is nested too deeply. It allocates nothing, and leaves
// the syntax to the decoder.
func CheckJSON(data []byte) error {
	values, depth, opened := 0, 0, false
	for i := 0; i < len(data); i++ {
		c := data[i]
		if c <= ' ' {
			continue
		}
		if c == ',' || opened && c != ']' && c != '}' {
			if values++; values > MaxJSONValues {
				return Exceeded("the JSON has more than %d values", MaxJSONValues)
			}
		}
		switch opened = c == '[' || c == '{'; {
		case opened:
			if depth++; depth > MaxDepth {
				return Exceeded("the JSON is nested more than %d levels deep", MaxDepth)
			}
		case c == ']' || c == '}':
			depth = max(depth-1, 0)
		case c == '"':
			for i++; i < len(data) && data[i] != '"'; i++ {
				if data[i] == '\\' {
					i++
				}
			}
		}
	}
	return nil
}

// JSON is json.Unmarshal within the limits of CheckJSON.
func JSON(data []byte, into any) error {
	if err := CheckJSON(data); err != nil {
		return err
	}
	return json.Unmarshal(data, into)
}

// JSONDecoder returns a decoder of data, if that is within the limits of CheckJSON.
func JSONDecoder(data []byte) (*json.Decoder, error) {
	if err := CheckJSON(data); err != nil {
		return nil, err
	}
	return json.NewDecoder(bytes.NewReader(data)), nil
}

// ReadJSON decodes the first value of a stream that has at most limit bytes.
func ReadJSON(r io.Reader, limit int64, into any) error {
	data, err := io.ReadAll(io.LimitReader(r, limit+1))
	if err != nil {
		return err
	}
	if int64(len(data)) > limit {
		return Exceeded("the JSON is longer than %d bytes", limit)
	}
	d, err := JSONDecoder(data)
	if err != nil {
		return err
	}
	return d.Decode(into)
}
