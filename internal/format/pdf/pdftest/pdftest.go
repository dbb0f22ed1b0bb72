// Package pdftest reads PDF files in tests, with other people's programs: qpdf, Poppler and ZBar.
package pdftest

import (
	"bytes"
	"encoding/xml"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
)

// File is a PDF file on disk.
type File struct {
	t    testing.TB
	path string
}

// Open checks the structure of a PDF file. If PDFTEST_KEEP names a directory, the file is kept there as name.pdf.
func Open(t testing.TB, name string, data []byte) File {
	t.Helper()
	dir := os.Getenv("PDFTEST_KEEP")
	if dir == "" {
		dir = t.TempDir()
	}
	f := File{t, filepath.Join(dir, name+".pdf")}
	if err := os.WriteFile(f.path, data, 0o600); err != nil { //nolint:gosec // the developer names the directory
		t.Fatal(err)
	}
	f.run("qpdf", "--check", f.path)
	return f
}

func (f File) run(program string, args ...string) []byte {
	f.t.Helper()
	var complaints bytes.Buffer
	cmd := exec.CommandContext(f.t.Context(), program, args...) //nolint:gosec // the programs are named in this file
	cmd.Stderr = &complaints
	out, err := cmd.Output()
	if err != nil || strings.Contains(complaints.String(), "Syntax") {
		f.t.Fatalf("%s (installed by ops/setup.sh): %v\n%s%s", program, err, out, &complaints)
	}
	return out
}

// Pages returns the text of each page, with single spaces between its words and without direction marks.
func (f File) Pages() []string {
	f.t.Helper()
	text := strings.NewReplacer("\u202a", "", "\u202b", "", "\u202c", "").Replace(string(f.run("pdftotext", "-layout", f.path, "-")))
	pages := strings.Split(strings.TrimSuffix(text, "\f"), "\f")
	for i := range pages {
		pages[i] = strings.Join(strings.Fields(pages[i]), " ")
	}
	return pages
}

// Word is a word and its box, in points from the top left. Its characters are in the order from left to right.
type Word struct {
	Text   string  `xml:",chardata"`
	Left   float64 `xml:"xMin,attr"`
	Right  float64 `xml:"xMax,attr"`
	Top    float64 `xml:"yMin,attr"`
	Bottom float64 `xml:"yMax,attr"`
}

// Words lists the words of the first page.
func (f File) Words() []Word {
	f.t.Helper()
	var page struct {
		Words []Word `xml:"body>doc>page>word"`
	}
	if err := xml.Unmarshal(f.run("pdftotext", "-bbox", "-l", "1", f.path, "-"), &page); err != nil {
		f.t.Fatal(err)
	}
	return page.Words
}

// Picture renders a page, counted from 1, as a PNG file.
func (f File) Picture(page, dpi int) []byte {
	f.t.Helper()
	return f.run("pdftoppm", "-png", "-r", strconv.Itoa(dpi), "-f", strconv.Itoa(page), "-l", strconv.Itoa(page), f.path)
}

// QR renders a page and returns the bytes of its QR code.
func (f File) QR(page int) string {
	f.t.Helper()
	picture := filepath.Join(f.t.TempDir(), "page")
	f.run("pdftoppm", "-gray", "-singlefile", "-r", "200", "-f", strconv.Itoa(page), "-l", strconv.Itoa(page), f.path, picture)
	return string(f.run("zbarimg", "--nodbus", "--quiet", "--raw", "--oneshot", "-Sdisable", "-Sqrcode.enable", "-Sbinary", picture+".pgm"))
}
