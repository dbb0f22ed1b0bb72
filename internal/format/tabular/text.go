package tabular

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"meridian/internal/format/charset"
)

// record is a row as its source has it.
type record struct {
	line    int
	cells   []string
	shown   []string // of a worksheet: the cells as Excel displays them
	comment bool
	err     *Error // the row is malformed
	invalid *Error // some of its text is not valid; see Schema.Lenient
}

// size is the bytes of the row's cells, each in its longer form and with a separator.
func (rec *record) size() (n int) {
	for i := range max(len(rec.cells), len(rec.shown)) {
		longer := 0
		if i < len(rec.cells) {
			longer = len(rec.cells[i])
		}
		if i < len(rec.shown) {
			longer = max(longer, len(rec.shown[i]))
		}
		n += longer + 1
	}
	return n
}

// source yields records until io.EOF. Any other error ends the file too.
type source interface {
	next() (record, error)
}

// textSource splits CSV (RFC 4180) into records. It does not use encoding/csv, which cannot bound a row, continue after a
// bad one, end lines at a lone CR, or accept ООО "Ромашка" without also accepting a quote that is never closed.
type textSource struct {
	in        *bufio.Reader
	separator byte
	line      int // lines read so far
	comments  bool
	encoding  charset.Charset // that in was converted from
	lenient   bool
	invalid   *Error // of the first row with invalid text
	buf       []byte
}

var (
	separatorLine = regexp.MustCompile(`^"?(?i:sep)=(.)"?[,;\t ]*(\r|\n|$)`)
	hashData      = regexp.MustCompile(`^#(\d+|N/A|Н/Д|[\p{Lu}/0]+[!?])[ ]*([,;\t|]|$)`)
)

// readLine appends the next line to buf, without its end: LF, CRLF or CR.
func (s *textSource) readLine() error {
	start := len(s.buf)
	for {
		if _, err := s.in.Peek(1); err != nil {
			if errors.Is(err, io.EOF) && len(s.buf) > start {
				s.line++
				return nil
			}
			return err
		}
		chunk, _ := s.in.Peek(min(s.in.Buffered(), 4096)) // these bytes are buffered
		end := bytes.IndexAny(chunk, "\r\n")
		if end >= 0 {
			chunk = chunk[:end]
		}
		s.buf = append(s.buf, chunk...)
		_, _ = s.in.Discard(len(chunk))
		if len(s.buf) > MaxRowBytes {
			return errRowTooLong
		}
		if end >= 0 {
			s.line++
			s.skipLineEnd()
			return nil
		}
	}
}

// skipLineEnd also takes CR CR LF, which Windows programs write when they convert a line end twice, as one line end.
func (s *textSource) skipLineEnd() {
	next, _ := s.in.Peek(3) // a read error comes again with the next line
	size := 1
	if bytes.HasPrefix(next, []byte("\r\n")) {
		size = 2
	} else if bytes.HasPrefix(next, []byte("\r\r\n")) {
		size = 3
	}
	_, _ = s.in.Discard(size)
}

var errRowTooLong = errors.New("row too long")

func (s *textSource) next() (record, error) {
	rec := record{line: s.line + 1}
	s.buf = s.buf[:0]
	err := s.readLine()
	if err == nil {
		if rec.comment = s.comments && bytes.HasPrefix(s.buf, []byte("#")) && !hashData.Match(s.buf); rec.comment {
			rec.cells = strings.SplitN(string(s.buf), string(s.separator), MaxColumns)
			return rec, nil
		}
		err = s.split(&rec)
	}
	if errors.Is(err, errRowTooLong) {
		err = &Error{
			Line: rec.line, What: fmt.Sprintf("the row is longer than %d bytes", MaxRowBytes),
			Remedy: "check that the file is a table and that its quotes are closed",
		}
	}
	if err != nil {
		return rec, err
	}
	return rec, s.checkText(&rec)
}

// split cuts buf into cells, and reads more lines while a quoted cell is open.
func (s *textSource) split(rec *record) error {
	type span struct {
		from, to int
		quoted   bool
	}
	spans := make([]span, 0, 32)
	for at := 0; at <= len(s.buf); {
		if len(spans) == MaxColumns {
			return &Error{Line: rec.line, What: fmt.Sprintf("the row has more than %d cells", MaxColumns), Remedy: "check that the file is a table"}
		}
		cell := span{from: at, quoted: bytes.HasPrefix(bytes.TrimLeft(s.buf[at:], " "), []byte(`"`))}
		if cell.quoted {
			var err error
			cell.from += bytes.IndexByte(s.buf[at:], '"') + 1
			if cell.to, err = s.closingQuote(rec.line, cell.from); err != nil {
				return err
			}
			at = cell.to + 1
		}
		rest, _, _ := bytes.Cut(s.buf[at:], []byte{s.separator})
		if at += len(rest) + 1; !cell.quoted {
			cell.to = at - 1
		} else if len(bytes.TrimSpace(rest)) > 0 {
			rec.err = &Error{
				Line: rec.line, What: fmt.Sprintf("cell %d has text after its closing quote", len(spans)+1),
				Remedy: `put the whole cell in quotes and write each quote inside it as ""`,
			}
		}
		spans = append(spans, cell)
	}
	text := string(s.buf) // the cells share it
	rec.cells = make([]string, len(spans))
	for i, cell := range spans {
		if rec.cells[i] = text[cell.from:cell.to]; cell.quoted {
			rec.cells[i] = strings.ReplaceAll(rec.cells[i], `""`, `"`)
		}
	}
	return nil
}

func (s *textSource) closingQuote(line, at int) (int, error) {
	for {
		i := bytes.IndexByte(s.buf[at:], '"')
		if i >= 0 {
			if at += i; at+1 == len(s.buf) || s.buf[at+1] != '"' {
				return at, nil
			}
			at += 2
			continue
		}
		s.buf = append(s.buf, '\n')
		at = len(s.buf)
		if err := s.readLine(); errors.Is(err, io.EOF) {
			return 0, &Error{Line: line, What: "this is not CSV, since a quote is never closed", Remedy: "correct the quotes of this line"}
		} else if err != nil {
			return 0, err
		}
	}
}

// checkText refuses a row that was not valid in the file's encoding.
func (s *textSource) checkText(rec *record) error {
	if !slices.ContainsFunc(s.buf, func(c byte) bool { return c >= utf8.RuneSelf }) {
		return nil
	}
	problem := s.encoding.CheckLine(rec.line, string(s.buf))
	if problem == nil {
		return nil
	}
	rec.invalid = EncodingError(problem)
	s.invalid = cmp.Or(s.invalid, rec.invalid)
	if !s.lenient {
		return rec.invalid
	}
	for i, cell := range rec.cells {
		rec.cells[i] = strings.ToValidUTF8(cell, "\ufffd")
	}
	return nil
}

// openText prepares a text file: it converts the encoding, and settles the separator.
func (r *Reader) openText(in *bufio.Reader) (*textSource, error) {
	head, _ := in.Peek(sampleBytes) // a read error comes again below
	s := &textSource{comments: r.schema.Comments, lenient: r.schema.Lenient, separator: r.settings.separator}
	s.encoding = r.settings.encoding.For(head)
	if len(head) == sampleBytes { // its end may be inside a letter
		head = head[:bytes.LastIndexAny(head, "\r\n")+1]
	}
	if problem := s.encoding.CheckFile(head); problem != nil {
		return nil, EncodingError(problem)
	}
	s.in = bufio.NewReaderSize(&sticky{src: s.encoding.Reader(in)}, sampleBytes)
	head, err := s.in.Peek(sampleBytes)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	if bytes.IndexByte(head[:min(len(head), 16)], 0) >= 0 {
		return nil, &Error{What: "the file is not text", Remedy: "save it as CSV or XLSX; if it is UTF-16, pass --encoding utf-16le"}
	}
	if m := separatorLine.FindSubmatch(head); m != nil && validSeparator(m[1][0]) && s.separator == 0 {
		s.separator = m[1][0]
	}
	if s.separator == 0 {
		s.separator = r.findSeparator(*s, head)
	}
	return s, nil
}

// findSeparator tries each common separator on the beginning of the file, and keeps the one that gives the best header.
func (r *Reader) findSeparator(trial textSource, head []byte) byte {
	best, bestScore := byte(','), -1
	for _, c := range []byte(",;\t|") {
		s := trial
		s.in, s.separator = bufio.NewReaderSize(bytes.NewReader(head), len(head)), c
		h, _, _ := r.findHeader(&s) // the real pass reports errors
		if score := h.score(); score > bestScore {
			best, bestScore = c, score
		}
	}
	return best
}
