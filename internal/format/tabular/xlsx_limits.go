package tabular

import (
	"archive/zip"
	"bytes"
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/xuri/excelize/v2"
	labels "golang.org/x/net/html/charset"

	"meridian/internal/format/bounded"
)

// The XLSX library trusts a workbook: it keeps most parts in memory, builds a struct for each of their elements, and
// copies a shared text for each cell. So inspect reads every part first, and hands on only the parts that hold a table.
const (
	maxParts      = 10_000
	maxStructure  = 400_000  // elements of the styles, names and relations; Excel allows 65 490 cell styles
	maxRowXML     = 4 << 20  // bytes of one row's cells, or of one shared text
	maxRowShared  = 16 << 20 // the longest shared text, times the most cells of a row that show one
	maxFormatCode = 1024     // bytes of a number format; Excel allows 255 characters
	maxFormatText = 4        // times that a number format repeats its cell's text
	maxHeldBytes  = 32 << 20 // of the parts that stay in memory
	inMemoryBytes = 2 << 20  // larger sheets are unpacked into temporary files
	maxTexts      = 8_000_000
)

// allowance is what a workbook may hold for its packed size. A real cell takes two packed bytes or more.
type allowance struct{ elements, texts, bytes int64 }

func allowanceOf(packed int) allowance {
	n := int64(packed)
	return allowance{elements: 500_000 + 8*n, texts: min(100_000+n/3, maxTexts), bytes: 32<<20 + 10*n}
}

// refused explains an error of a workbook, which is a limit or damage.
func refused(err error) *Error {
	if limit, ok := errors.AsType[*bounded.LimitError](err); ok {
		return &Error{What: "the workbook is too large to read: " + limit.What, Remedy: "save the table as CSV, or copy it into a new workbook"}
	}
	return damaged(err)
}

// inspection is what is known of a workbook before the library opens it.
type inspection struct {
	allowed   allowance
	cancelled func() error
	texts     map[string]bool // see workbook.texts

	elements, structure, shared int64
	longestShared, mostShared   int64 // bytes of a shared text; cells of a row that show one
	held, smallSheets           uint64
}

// inspect checks a workbook against the limits, and returns it without pictures, pivot caches and the like. It also
// finds malformed XML, which the library takes for the end of a sheet.
func (in *inspection) inspect(data []byte) ([]byte, error) {
	archive, err := bounded.ZIP(bytes.NewReader(data), int64(len(data)), maxParts, MaxUnzippedBytes)
	if err != nil {
		return nil, err
	}
	var out bytes.Buffer
	kept := zip.NewWriter(&out)
	for _, part := range archive.File {
		keep, err := in.part(part)
		if err == nil && keep {
			err = cmp.Or(in.hold(part), kept.Copy(part))
		}
		if err == nil && out.Len() > len(data)+1<<20 {
			err = errors.New("its parts overlap")
		}
		if err != nil {
			return nil, err
		}
	}
	if in.longestShared*in.mostShared > maxRowShared {
		return nil, bounded.Exceeded("a row could repeat a shared text to more than %d MiB", maxRowShared>>20)
	}
	err = kept.Close()
	return out.Bytes(), err
}

func partName(part *zip.File) string { return strings.ToLower(strings.ReplaceAll(part.Name, `\`, "/")) }

// hold counts what the library keeps in memory. It can put only parts with the usual names into temporary files.
func (in *inspection) hold(part *zip.File) error {
	switch name, size := partName(part), part.UncompressedSize64; {
	case name != "xl/sharedstrings.xml" && !strings.HasPrefix(name, "xl/worksheets/sheet") || part.FileInfo().IsDir():
		in.held += size
	case size <= inMemoryBytes:
		in.smallSheets += size
	}
	if in.held > maxHeldBytes {
		return bounded.Exceeded("its styles, names and unusually named sheets unpack to more than %d MiB", maxHeldBytes>>20)
	}
	return nil
}

// spillAbove is the size from which sheets go into temporary files.
func (in *inspection) spillAbove() int64 {
	if in.smallSheets > maxHeldBytes {
		return maxHeldBytes / maxParts
	}
	return inMemoryBytes
}

// part reads a part if its root element shows that the library needs it. Names prove nothing, because relations may
// point at any name.
func (in *inspection) part(part *zip.File) (keep bool, _ error) {
	name := partName(part)
	cells := strings.HasSuffix(name, ".xml") && (strings.Contains(name, "worksheets") || strings.Contains(name, "sharedstrings"))
	content, err := part.Open()
	if err != nil {
		return false, err
	}
	defer func() { _ = content.Close() }() // it was only read
	p := partReader{inspection: in, xml: bounded.NewXML(content, math.MaxInt, labels.NewReaderLabel)}
	for in.cancelled() == nil {
		token, err := p.xml.Token()
		if errors.Is(err, io.EOF) || err != nil && p.root == "" && !cells && !strings.HasSuffix(name, "styles.xml") {
			return p.root != "", nil //nolint:nilerr // a part that is not XML is left out
		} else if err != nil {
			return false, err
		}
		if start, ok := token.(xml.StartElement); ok && p.root == "" {
			if p.root = start.Name.Local; !slices.Contains([]string{"worksheet", "sst", "workbook", "styleSheet", "Relationships", "Types"}, p.root) {
				return false, nil
			}
		}
		if err := p.take(token); err != nil {
			return false, err
		}
	}
	return false, in.cancelled()
}

// partReader follows the tokens of one part.
type partReader struct {
	*inspection
	xml  *bounded.XML
	root string

	declared       bool
	inData, inText bool
	line           int   // of the last row
	cells, showing int64 // of this row: all cells, and those that show a shared text
	item           int   // the depth of the open cell or shared text, or 0
	size, text     int64 // of this row or shared text: bytes of XML and of text
	offset         int64
}

var pointOrGroup = regexp.MustCompile(`^-?[1-9]\d{0,2}\.\d{3}$`)

func (p *partReader) take(token xml.Token) (err error) {
	inText := p.inText
	p.inText = false
	switch t := token.(type) {
	case xml.StartElement:
		p.inText, err = t.Name.Local == "t", p.start(&t)
	case xml.EndElement:
		if p.xml.Depth() < p.item {
			p.item = 0
		}
	case xml.CharData:
		if inText && pointOrGroup.Match(t) {
			p.texts[string(t)] = true
		}
		if p.root == "sst" && p.item > 0 {
			p.text += int64(len(t))
			p.longestShared = max(p.longestShared, p.text)
		}
	case xml.ProcInst:
		if t.Target == "xml" && p.declared { // the library would change its encoding here
			return errors.New("it has two XML declarations in one part")
		}
		p.declared = p.declared || t.Target == "xml"
	}
	if p.item > 0 {
		p.size += p.xml.Offset() - p.offset
	}
	if p.offset = p.xml.Offset(); p.size > maxRowXML {
		return bounded.Exceeded("a row or a text has more than %d MiB of XML", maxRowXML>>20)
	}
	return err
}

func (p *partReader) start(e *xml.StartElement) error {
	if p.elements++; p.elements > p.allowed.elements {
		return bounded.Exceeded("it has more than %d cells and other elements, the limit for a file of its size", p.allowed.elements)
	}
	depth := p.xml.Depth()
	if depth == 2 {
		p.inData = e.Name.Local == "sheetData"
	}
	switch name := e.Name.Local; {
	case p.root != "worksheet" && p.root != "sst":
		return p.structural(e)
	case name == "row" && p.root == "worksheet":
		return p.row(e, p.inData && depth == 3)
	case name == "si" && p.root == "sst" && p.item == 0:
		p.item, p.size, p.text = depth, 0, 0
		if p.shared++; p.shared > p.allowed.texts {
			return bounded.Exceeded("it has more than %d different texts, the limit for a file of its size", p.allowed.texts)
		}
	case name == "c":
		p.item = cmp.Or(p.item, depth)
		if slices.ContainsFunc(e.Attr, func(a xml.Attr) bool { return a.Name.Local == "t" && a.Value == "s" }) {
			p.showing++
			p.mostShared = max(p.mostShared, p.showing)
		}
		if p.cells++; p.cells > MaxColumns {
			return bounded.Exceeded("a row has more than %d cells", MaxColumns)
		}
	}
	return nil
}

// row begins a row. The library joins rows whose numbers do not rise, so they are refused.
func (p *partReader) row(e *xml.StartElement, inPlace bool) error {
	at, number := slices.IndexFunc(e.Attr, func(a xml.Attr) bool { return a.Name.Local == "r" }), 0
	if at >= 0 {
		number, _ = strconv.Atoi(e.Attr[at].Value) // the library also takes anything else for no number
	}
	if !inPlace && at < 0 { // the anchor of a form control
		return nil
	}
	if number = cmp.Or(number, p.line+1); !inPlace || number <= p.line {
		return fmt.Errorf("row %d is out of order", number)
	}
	if p.line, p.cells, p.showing, p.size = number, 0, 0, 0; number > excelize.TotalRows {
		return bounded.Exceeded("a sheet has more than %d rows", excelize.TotalRows)
	}
	return nil
}

func (p *partReader) structural(e *xml.StartElement) error {
	if p.structure++; p.structure > maxStructure {
		return bounded.Exceeded("its styles, names and relations have more than %d elements", maxStructure)
	}
	if name := e.Name.Local; name == "sheet" || name == "Relationship" { // the library compares each with each
		if p.cells++; p.cells > maxParts {
			return bounded.Exceeded("it has more than %d sheets or relations", maxParts)
		}
	}
	for _, a := range e.Attr {
		if strings.HasPrefix(a.Name.Local, "formatCode") && (len(a.Value) > maxFormatCode || strings.Count(a.Value, "@") > maxFormatText) {
			return bounded.Exceeded("a number format is longer than %d bytes, or has more than %d @", maxFormatCode, maxFormatText)
		}
	}
	return nil
}

// spend counts a row that the library has expanded: it fills the gaps between cells, and repeats shared texts.
func (b *workbook) spend(rec *record) error {
	size := rec.size()
	b.cells, b.bytes = b.cells+int64(len(rec.cells)), b.bytes+int64(size)
	switch {
	case size > MaxRowBytes:
		return bounded.Exceeded("row %d is longer than %d bytes", rec.line, MaxRowBytes)
	case b.cells > b.allowed.cells():
		return bounded.Exceeded("its rows have more than %d cells, the limit for a file of its size", b.allowed.cells())
	case b.bytes > b.allowed.bytes:
		return bounded.Exceeded("its rows have more than %d MiB of text, the limit for a file of its size", b.allowed.bytes>>20)
	}
	return nil
}

// cells includes the empty ones before a row's last, which take no room in the file.
func (a allowance) cells() int64 { return 4 * a.elements }
