package bounded

import (
	"encoding/xml"
	"io"
)

// Limits of every XML document.
const (
	MaxXMLTokenBytes = 1 << 20 // of one tag or one text
	MaxXMLAttributes = 256     // of one element
)

// XML yields the tokens of a document, and fails with a *LimitError past a limit. To fill structs, give it to
// xml.NewTokenDecoder. encoding/xml expands no entities of a DTD.
type XML struct {
	decoder               *xml.Decoder
	source                *tokenLimit
	depth, elements, most int
}

// NewXML reads a document of at most maxElements elements. charset converts from a declared encoding other than UTF-8.
func NewXML(r io.Reader, maxElements int, charset func(label string, r io.Reader) (io.Reader, error)) *XML {
	source := &tokenLimit{Reader: r}
	x := &XML{decoder: xml.NewDecoder(source), source: source, most: maxElements}
	declared := false
	x.decoder.CharsetReader = func(label string, r io.Reader) (io.Reader, error) {
		if declared { // each declaration would add a converter and its buffers
			return r, nil
		}
		declared = true
		return charset(label, r)
	}
	return x
}

// Token implements xml.TokenReader.
func (x *XML) Token() (xml.Token, error) {
	x.source.taken = 0
	token, err := x.decoder.Token()
	switch t := token.(type) {
	case xml.StartElement:
		x.depth++
		x.elements++
		switch {
		case x.depth > MaxDepth:
			return nil, Exceeded("the XML is nested too deeply: the limit is %d levels", MaxDepth)
		case x.elements > x.most:
			return nil, Exceeded("the XML has more than %d elements", x.most)
		case len(t.Attr) > MaxXMLAttributes:
			return nil, Exceeded("an XML element has more than %d attributes", MaxXMLAttributes)
		}
	case xml.EndElement:
		x.depth--
	}
	return token, err
}

// Depth is the number of open elements.
func (x *XML) Depth() int { return x.depth }

// Offset is the number of bytes up to the end of the last token.
func (x *XML) Offset() int64 { return x.decoder.InputOffset() }

// Line is the line in which the last token ends.
func (x *XML) Line() int {
	line, _ := x.decoder.InputPos()
	return line
}

// tokenLimit fails when one token has taken too much, to within the decoder's buffer.
type tokenLimit struct {
	io.Reader
	taken int
}

func (r *tokenLimit) Read(b []byte) (int, error) {
	if r.taken > MaxXMLTokenBytes {
		return 0, Exceeded("an XML tag or text is longer than %d MiB", MaxXMLTokenBytes>>20)
	}
	n, err := r.Reader.Read(b)
	r.taken += n
	return n, err
}
