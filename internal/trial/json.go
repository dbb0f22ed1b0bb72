package trial

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"meridian/internal/format/tabular"
)

// withoutMark drops a byte-order mark, and converts the UTF-16 that one announces.
func withoutMark(r io.Reader) io.Reader {
	return transform.NewReader(r, unicode.BOMOverride(transform.Nop))
}

// lineCounter keeps the bytes that a decoder has read but not yet used, to give positions as lines.
type lineCounter struct {
	from    io.Reader
	pending []byte
	offset  int64 // of pending[0]
	line    int   // of pending[0]
}

var errTooLong = fmt.Errorf("an element is longer than %d bytes", tabular.MaxRowBytes)

func (c *lineCounter) Read(p []byte) (int, error) {
	if len(c.pending) > tabular.MaxRowBytes {
		return 0, errTooLong
	}
	n, err := c.from.Read(p[:min(len(p), 4096)])
	c.pending = append(c.pending, p[:n]...)
	return n, err
}

// lineAt returns the line of an offset. Offsets must not fall from call to call.
func (c *lineCounter) lineAt(offset int64) int {
	n := min(max(offset-c.offset, 0), int64(len(c.pending)))
	c.line += bytes.Count(c.pending[:n], []byte("\n"))
	c.pending, c.offset = c.pending[n:], c.offset+n
	return c.line
}

// jsonScan reads one list of a JSON file, element by element.
type jsonScan struct {
	*source
	decoder *json.Decoder
	lines   *lineCounter
	names   []string
}

func (s *source) scanJSON(ctx context.Context, list string, rec record, each func(ok bool) error) error {
	j := jsonScan{source: s, lines: &lineCounter{from: withoutMark(s.Data), line: 1}, names: columnNames(list)}
	j.decoder = json.NewDecoder(j.lines)
	var stopped error // by the caller, not by the content
	err := j.document(list, func(wanted bool, line, index int, raw json.RawMessage) error {
		if stopped = ctx.Err(); stopped == nil && wanted {
			stopped = each(j.object(line, fmt.Sprintf("%s[%d]", list, index), raw, rec))
		}
		return stopped
	})
	if err == nil || stopped != nil {
		return stopped
	}
	line := j.lines.lineAt(j.decoder.InputOffset())
	rest := j.lines.pending
	line += bytes.Count(rest[:len(rest)-len(bytes.TrimLeft(rest, ", \t\r\n"))], []byte("\n"))
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		line, err = j.lines.line+bytes.Count(bytes.TrimRight(rest, " \t\r\n"), []byte("\n")), errors.New("the file ends before its last bracket")
	}
	s.faults.add(line, list, "", strings.TrimPrefix(err.Error(), "json: "), "write a list of objects, or an object with the lists usage and balances")
	return errStopped
}

type elementFunc func(wanted bool, line, index int, raw json.RawMessage) error

// document walks a list, or an object of lists. Wanted elements are those of the named list.
func (j *jsonScan) document(list string, element elementFunc) error {
	first, err := j.decoder.Token()
	if err != nil {
		return err
	}
	if first == json.Delim('[') {
		err = j.elements(true, element)
	} else {
		err = j.lists(list, element)
	}
	if err != nil {
		return err
	}
	if _, err := j.decoder.Token(); !errors.Is(err, io.EOF) {
		return errors.New("there is more text after the last bracket")
	}
	return nil
}

func (j *jsonScan) lists(list string, element elementFunc) error {
	var seen []string
	for j.decoder.More() {
		key, err := j.decoder.Token()
		if err != nil {
			return err
		}
		name := strings.ToLower(fmt.Sprint(key))
		if name != usageList && name != balancesList || slices.Contains(seen, name) {
			return fmt.Errorf("the field %.40q is unknown or repeated", name)
		}
		seen = append(seen, name)
		switch value, err := j.decoder.Token(); {
		case err != nil:
			return err
		case value == json.Delim('['):
			if err := j.elements(name == list, element); err != nil {
				return err
			}
		case value != nil:
			return fmt.Errorf("%s is not a list", name)
		}
	}
	_, err := j.decoder.Token()
	return err
}

func (j *jsonScan) elements(wanted bool, element elementFunc) error {
	for i := 0; j.decoder.More(); i++ {
		var raw json.RawMessage
		if err := j.decoder.Decode(&raw); err != nil {
			return err
		}
		if err := element(wanted, j.lines.lineAt(j.decoder.InputOffset()-int64(len(raw))), i, raw); err != nil {
			return err
		}
	}
	_, err := j.decoder.Token()
	return err
}

// object reads an element into rec. A number is taken as it is written, so that a decimal stays exact.
func (j *jsonScan) object(line int, path string, raw json.RawMessage, rec record) bool {
	at, cells := rec.fields()
	*at = line
	for _, cell := range cells {
		*cell = ""
	}
	ok := true
	fault := func(path, value, what, remedy string) {
		j.faults.add(line, path, value, what, remedy)
		ok = false
	}
	var values map[string]json.RawMessage
	if !utf8.Valid(raw) {
		fault(path, "", "is not UTF-8", "save the file as UTF-8")
	} else if json.Unmarshal(raw, &values) != nil {
		fault(path, "", "is not an object", "write an object with the fields "+strings.Join(j.names, ", "))
	}
	for _, name := range slices.Sorted(maps.Keys(values)) {
		switch i, value := slices.Index(j.names, name), values[name]; {
		case i < 0:
			fault(path+"."+printable(name), "", "is not a column", "use "+strings.Join(j.names, ", "))
		case value[0] == '"':
			_ = json.Unmarshal(value, cells[i]) // it was read once already, as part of the object
			*cells[i] = tabular.Clean(*cells[i])
		case strings.IndexByte("{[tf", value[0]) >= 0:
			fault(path+"."+name, string(value[:min(len(value), 40)]), "is neither a string nor a number", "write one value")
		case value[0] != 'n': // null is the same as an absent field
			*cells[i] = string(value)
		}
	}
	return ok
}

// printable escapes control characters, and cuts a long name.
func printable(name string) string { return strings.Trim(fmt.Sprintf("%.40q", name), `"`) }
