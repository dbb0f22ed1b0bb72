package pdf

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"strconv"
	"sync"

	"github.com/klauspost/compress/zlib"
)

// Info describes a file to its readers.
type Info struct {
	Title    string
	Language string // such as "ar"
}

// Writer writes one PDF file. It is not safe for concurrent use.
type Writer struct {
	out     *bufio.Writer
	err     error
	size    int64
	offsets []int64 // by object number, from 1
	info    Info

	root, resources int
	branches        []int // the written nodes of the page tree
	branch          int   // the node that takes the next page, or 0
	leaves          []int // its pages
	pages           int

	text    *typesetter
	subsets [fontCount]subset
	images  map[[32]byte]int // by digest, an index of objects
	objects []int            // of images
	packed  bytes.Buffer
}

// pagesPerBranch keeps a reader from scanning one list of all pages.
const pagesPerBranch = 256

// NewWriter starts a file. Nothing reaches out before the first document ends.
func NewWriter(out io.Writer, info Info) *Writer {
	w := &Writer{out: bufio.NewWriterSize(out, 16<<10), info: info, text: typesetters.Get().(*typesetter), images: map[[32]byte]int{}}
	w.root, w.resources = w.reserve(), w.reserve()
	w.printf("%%PDF-1.7\n%%\xe2\xe3\xcf\xd3\n")
	return w
}

// Pages is the number of pages in the documents that have ended.
func (w *Writer) Pages() int { return w.pages }

// Err returns the first error of the output, which Close returns too.
func (w *Writer) Err() error { return w.err }

// Close completes the file. The Writer cannot be used afterwards.
func (w *Writer) Close() error {
	typesetters.Put(w.text)
	w.text = nil
	if w.pages == 0 {
		return errors.New("a PDF file needs at least one page")
	}
	w.endBranch()
	w.define(w.root, "<</Type/Pages/Kids[%s]/Count %d/MediaBox[0 0 %g %g]/Resources %d 0 R>>", references(w.branches), w.pages, Width, Height, w.resources)

	var fonts, images []byte
	for i, face := range typefaces() {
		if used := w.subsets[i].symbols; len(used) > 0 {
			fonts = fmt.Appendf(fonts, "/F%d %d 0 R", i, w.embedFont(face, used))
		}
	}
	for i, object := range w.objects {
		images = fmt.Appendf(images, "/I%d %d 0 R", i, object)
	}
	w.define(w.resources, "<</Font<<%s>>/XObject<<%s>>>>", fonts, images)
	info := w.object("<</Title<FEFF%s>/Producer(Meridian)>>", appendUTF16(nil, w.info.Title))
	catalog := w.object("<</Type/Catalog/Pages %d 0 R/Lang<FEFF%s>/ViewerPreferences<</DisplayDocTitle true/PrintScaling/None>>>>",
		w.root, appendUTF16(nil, w.info.Language))

	table := w.size
	w.printf("xref\n0 %d\n0000000000 65535 f \n", len(w.offsets)+1)
	for _, offset := range w.offsets {
		w.printf("%010d 00000 n \n", offset)
	}
	w.printf("trailer\n<</Size %d/Root %d 0 R/Info %d 0 R>>\nstartxref\n%d\n%%%%EOF\n", len(w.offsets)+1, catalog, info, table)
	if err := w.out.Flush(); err != nil {
		return fmt.Errorf("write the PDF: %w", err)
	}
	return nil
}

func (w *Writer) addPage(content []byte, landscape bool) {
	if w.branch == 0 {
		w.branch = w.reserve()
	}
	box := ""
	if landscape {
		box = fmt.Sprintf("/MediaBox[0 0 %g %g]", Height, Width)
	}
	w.leaves = append(w.leaves, w.object("<</Type/Page/Parent %d 0 R/Contents %d 0 R%s>>", w.branch, w.deflated("", content), box))
	if w.pages++; len(w.leaves) == pagesPerBranch {
		w.endBranch()
	}
}

func (w *Writer) endBranch() {
	if w.branch != 0 {
		w.define(w.branch, "<</Type/Pages/Parent %d 0 R/Kids[%s]/Count %d>>", w.root, references(w.leaves), len(w.leaves))
		w.branches, w.branch, w.leaves = append(w.branches, w.branch), 0, w.leaves[:0]
	}
}

func references(objects []int) (out []byte) {
	for _, n := range objects {
		out = fmt.Appendf(out, "%d 0 R ", n)
	}
	return out
}

func (w *Writer) printf(format string, args ...any) {
	n, err := fmt.Fprintf(w.out, format, args...)
	w.size, w.err = w.size+int64(n), err // bufio keeps returning its first error
}

// reserve returns the number of an object that define writes later.
func (w *Writer) reserve() int {
	w.offsets = append(w.offsets, 0)
	return len(w.offsets)
}

func (w *Writer) define(object int, format string, args ...any) {
	w.offsets[object-1] = w.size
	w.printf("%d 0 obj\n", object)
	w.printf(format, args...)
	w.printf("\nendobj\n")
}

func (w *Writer) object(format string, args ...any) int {
	n := w.reserve()
	w.define(n, format, args...)
	return n
}

func (w *Writer) stream(entries string, data []byte) int {
	return w.object("<<%s/Length %d>>\nstream\n%s\nendstream", entries, len(data), data)
}

func (w *Writer) deflated(entries string, data []byte) int {
	w.packed.Reset()
	deflate(&w.packed, data)
	return w.stream(entries+"/Filter/FlateDecode", w.packed.Bytes())
}

var compressors = sync.Pool{New: func() any {
	z, _ := zlib.NewWriterLevel(nil, zlib.BestSpeed) // the level is valid
	return z
}}

func deflate(out *bytes.Buffer, data []byte) {
	z := compressors.Get().(*zlib.Writer)
	defer compressors.Put(z)
	z.Reset(out)
	_, _ = z.Write(data) // a buffer never fails
	_ = z.Close()
}

func appendInt[I int | int32 | int64](b []byte, n I) []byte {
	return strconv.AppendInt(b, int64(n), 10)
}

// appendOp appends numbers with two decimals, and the operator that takes them.
func appendOp(b []byte, operator string, numbers ...float64) []byte {
	for _, x := range numbers {
		if x < 0 {
			b, x = append(b, '-'), -x
		}
		hundredths := int64(x*100 + 0.5)
		b = appendInt(b, hundredths/100)
		if rest := byte(hundredths % 100); rest != 0 {
			b = append(b, '.', '0'+rest/10, '0'+rest%10)
		}
		b = append(b, ' ')
	}
	return append(append(b, operator...), ' ')
}
