package pdf

import (
	"bytes"
	_ "embed"
	"fmt"
	"hash/fnv"
	"sync"
	"unicode/utf16"

	subsetter "github.com/carlos7ags/folio/font"
	"github.com/go-text/typesetting/font"

	"meridian/internal/pure/invariant"
)

var (
	//go:embed third_party/rubik/Rubik_400Regular.ttf
	rubikRegular []byte
	//go:embed third_party/rubik/Rubik_700Bold.ttf
	rubikBold []byte
	//go:embed third_party/dejavu/DejaVuSans.ttf
	dejaVuSans []byte
)

// Indexes of typefaces.
const (
	regular = iota
	bold
	fallback
	fontCount
)

// typeface is a parsed font file. It is safe for concurrent use.
type typeface struct {
	name string
	file []byte
	font *font.Font
}

var typefaces = sync.OnceValue(func() [fontCount]typeface {
	all := [fontCount]typeface{{name: "Rubik-Regular", file: rubikRegular}, {name: "Rubik-Bold", file: rubikBold}, {name: "DejaVuSans", file: dejaVuSans}}
	for i := range all {
		face, err := font.ParseTTF(bytes.NewReader(all[i].file))
		invariant.Check(err == nil, "the embedded font %s is damaged: %v", all[i].name, err)
		all[i].font = face.Font
	}
	return all
})

// symbol is a glyph and the text that it stands for. Arabic fonts draw several letters with one dotless glyph, so
// the glyph alone does not determine the text.
type symbol struct {
	id    uint16
	width int32 // in thousandths of the font size
	text  string
}

// maxSymbols leaves room below 65536 for every glyph of a font once more, without text.
const maxSymbols = 58_000

// subset numbers the symbols of one font that a file uses. The numbers are the PDF's CIDs, from 1.
type subset struct {
	symbols []symbol
	numbers map[symbol]uint16
}

func (s *subset) number(sym symbol) uint16 {
	if n, ok := s.numbers[sym]; ok {
		return n
	}
	if len(s.symbols) >= maxSymbols && sym.text != "" {
		sym.text = ""
		return s.number(sym)
	}
	if s.numbers == nil {
		s.numbers = map[symbol]uint16{}
	}
	s.symbols = append(s.symbols, sym)
	s.numbers[sym] = uint16(len(s.symbols))
	return uint16(len(s.symbols))
}

// embedFont writes the used glyphs of a font, and returns the font's object.
func (w *Writer) embedFont(face typeface, symbols []symbol) int {
	glyphs := map[uint16]rune{}
	glyphOfCID, widths := []byte{0, 0}, []byte{}
	for _, s := range symbols {
		glyphs[s.id] = 0xE000 + rune(s.id) // the subsetter's output varies unless each glyph has its own character
		glyphOfCID = append(glyphOfCID, byte(s.id>>8), byte(s.id))
		widths = append(appendInt(widths, s.width), ' ')
	}
	file, err := subsetter.Subset(face.file, glyphs)
	invariant.Check(err == nil, "the embedded font %s is damaged: %v", face.name, err)

	name := subsetTag(glyphOfCID) + "+" + face.name
	descriptor := w.object("<</Type/FontDescriptor/FontName/%s/Flags 4/FontBBox[-1021 -500 2000 1233]/ItalicAngle 0"+
		"/Ascent 935/Descent -250/CapHeight 700/StemV 80/FontFile2 %d 0 R>>", name, w.deflated(fmt.Sprintf("/Length1 %d", len(file)), file))
	descendant := w.object("<</Type/Font/Subtype/CIDFontType2/BaseFont/%s/CIDSystemInfo<</Registry(Adobe)/Ordering(Identity)/Supplement 0>>"+
		"/FontDescriptor %d 0 R/W[1[%s]]/CIDToGIDMap %d 0 R>>", name, descriptor, widths, w.deflated("", glyphOfCID))
	return w.object("<</Type/Font/Subtype/Type0/BaseFont/%s/Encoding/Identity-H/DescendantFonts[%d 0 R]/ToUnicode %d 0 R>>",
		name, descendant, w.deflated("", toUnicode(symbols)))
}

// subsetTag gives different subsets different names, which matters when a print shop merges files.
func subsetTag(glyphs []byte) string {
	h := fnv.New32a()
	_, _ = h.Write(glyphs) // a hash never fails
	tag, sum := make([]byte, 6), h.Sum32()
	for i := range tag {
		tag[i], sum = 'A'+byte(sum%26), sum/26
	}
	return string(tag)
}

// toUnicode maps CIDs to text (ISO 32000-1, 9.10.3).
func toUnicode(symbols []symbol) []byte {
	out := []byte("/CIDInit /ProcSet findresource begin 12 dict begin begincmap\n" +
		"/CIDSystemInfo<</Registry(Adobe)/Ordering(UCS)/Supplement 0>> def /CMapName /Adobe-Identity-UCS def /CMapType 2 def\n" +
		"1 begincodespacerange <0000> <FFFF> endcodespacerange\n")
	const perBlock = 100 // the format's limit
	for first := 0; first < len(symbols); first += perBlock {
		var block []byte
		count := 0
		for i, s := range symbols[first:min(first+perBlock, len(symbols))] {
			if s.text != "" {
				block = append(appendHex(append(block, '<'), uint16(first+i+1)), "> <"...)
				block = append(appendUTF16(block, s.text), ">\n"...)
				count++
			}
		}
		out = fmt.Appendf(out, "%d beginbfchar\n%sendbfchar\n", count, block)
	}
	return append(out, "endcmap CMapName currentdict /CMap defineresource pop end end"...)
}

func appendHex(b []byte, n uint16) []byte {
	const digits = "0123456789ABCDEF"
	return append(b, digits[n>>12], digits[n>>8&15], digits[n>>4&15], digits[n&15])
}

func appendUTF16(b []byte, text string) []byte {
	for _, unit := range utf16.Encode([]rune(text)) {
		b = appendHex(b, unit)
	}
	return b
}
