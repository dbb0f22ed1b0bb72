// Package boundedtest builds small inputs that would take much memory if they were read without limits.
package boundedtest

import (
	"archive/zip"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
)

// Case is an input, and a part of the message that must refuse it.
type Case struct{ Name, Data, Limit string }

// ZIP packs files, which are given by name.
func ZIP(files map[string]string) string {
	var out strings.Builder
	archive := zip.NewWriter(&out)
	for _, name := range slices.Sorted(maps.Keys(files)) {
		w, _ := archive.Create(name) // writing to memory cannot fail
		_, _ = io.WriteString(w, files[name])
	}
	_ = archive.Close()
	return out.String()
}

// Noise is an XML comment of n letters that cannot be packed much. It takes a part past the check of its ratio.
func Noise(n int) string {
	letters, dice := make([]byte, n), rand.New(rand.NewPCG(1, 2)) //nolint:gosec // it is padding
	for i := range letters {
		letters[i] = 'a' + byte(dice.IntN(26))
	}
	return "<!--" + string(letters) + "-->"
}

const (
	xmlns     = ` xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main"`
	relations = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
)

// Workbook is an XLSX file with the header date,amount,text,prefix,zone and then rows. Shared texts and styles are the
// content of their root elements. more adds parts, as name and content.
func Workbook(rows, shared, styles string, more ...string) string {
	header := ""
	for _, name := range []string{"date", "amount", "text", "prefix", "zone"} {
		header += `<c t="str"><v>` + name + `</v></c>`
	}
	related := func(kind, target string) string {
		return `<Relationships xmlns="http://schemas.openxmlformats.org/package/2006/relationships"><Relationship Id="a" Type="` +
			relations + "/" + kind + `" Target="` + target + `"/></Relationships>`
	}
	parts := map[string]string{
		"_rels/.rels":                related("officeDocument", "xl/workbook.xml"),
		"xl/_rels/workbook.xml.rels": related("worksheet", "worksheets/sheet1.xml"),
		"xl/workbook.xml":            `<workbook` + xmlns + ` xmlns:r="` + relations + `"><sheets><sheet name="a" sheetId="1" r:id="a"/></sheets></workbook>`,
		"xl/worksheets/sheet1.xml":   `<worksheet` + xmlns + `><sheetData><row>` + header + `</row>` + rows + `</sheetData></worksheet>`,
		"xl/sharedStrings.xml":       `<sst` + xmlns + `>` + shared + `</sst>`,
		"xl/styles.xml":              `<styleSheet` + xmlns + `>` + styles + `</styleSheet>`,
	}
	for pair := range slices.Chunk(more, 2) {
		parts[pair[0]] = pair[1]
	}
	return ZIP(parts)
}

// Workbooks are XLSX files of at most about 100 KiB.
func Workbooks() []Case {
	times := strings.Repeat
	wide, long := "<row>"+times("<c/>", 16_000)+"</row>", "<si><t>"+times("x", 30_000)+"</t></si>"
	const payment = `<row><c t="str"><v>2027-01-31</v></c><c><v>1</v></c><c t="s"><v>0</v></c></row>`
	return []Case{
		{"millions of cells", Workbook(times(wide, 150), "", ""), "200 times its packed size"},
		{"millions of styles", Workbook("", "", "<cellXfs>"+times("<xf/>", 2_000_000)+"</cellXfs>"), "200 times its packed size"},
		{"padded cells", Workbook(Noise(1000)+times(wide, 50), "", ""), "cells and other elements"},
		{"padded styles", Workbook("", "", Noise(100_000)+"<cellXfs>"+times("<xf/>", 2_000_000)+"</cellXfs>"), "more than 400000 elements"},
		{"names in a sheet's place", Workbook("", "", "", "xl/worksheets/sheet2.xml", "<workbook>"+times("<sheet/>", 20_000)+"</workbook>"), "10000 sheets"},
		{"one wide row", Workbook("<row>"+times("<c/>", 500_000)+"</row>", "", ""), "more than 16384 cells"},
		{"rows of one number", Workbook(times(`<row r="2">`+times("<c><v>1</v></c>", 10_000)+"</row>", 20), "", ""), "out of order"},
		{"gaps", Workbook(times(`<row><c r="XFD1"><v>1</v></c></row>`, 2000), "", ""), "cells, the limit"},
		{"empty shared texts", Workbook("", times("<si/>", 400_000), ""), "different texts"},
		{"a text in every cell", Workbook("<row>"+times(`<c t="s"><v>0</v></c>`, 16_000)+"</row>", long, ""), "more than 16 MiB"},
		{"a text in every row", Workbook(times(payment, 5000), long, ""), "MiB of text"},
		{"a format that repeats", Workbook("", "", `<numFmts><numFmt numFmtId="164" formatCode="`+times("@", 200)+`"/></numFmts>`), "more than 4 @"},
		{"depth", Workbook(times("<a>", 100_000), "", ""), "64 levels"},
		{"attributes", Workbook("<row "+times(`a="" `, 500_000)+"/>", "", ""), "longer than 1 MiB"},
	}
}

// Catalogs are YAML texts of at most 1 MiB.
func Catalogs() []Case {
	times := strings.Repeat
	laughs, keys := "a0: &a0 [x,x,x,x,x,x,x,x,x,x]\n", ""
	for i := 1; i < 9; i++ {
		laughs += fmt.Sprintf("a%d: &a%d [%s]\n", i, i, times(fmt.Sprintf("*a%d,", i-1), 10))
	}
	for i := range 50 {
		keys += times(" ", i) + times("k", 1000) + ":\n"
	}
	return []Case{
		{"aliases of aliases", laughs, "at most 400000"},
		{"aliases in many documents", times("---\na: &a ["+times("x,", 500)+"]\nb: ["+times("*a,", 600)+"]\n", 40), "more than 1000000 values"},
		{"nothing but values", "[" + times("a,", 499_000) + "]", "the limit for its size"},
		{"aliases of a long text", "a: &a " + times("x", 500_000) + "\nb: [" + times("*a,", 1000) + "]\n", "at most 400000"},
		{"brackets behind quotes", times(`["]",`, 20_000), "at most 16 levels"},
		{"long paths", keys + times(" ", 50) + "[" + times("a,", 20_000) + "]", "longer than 64 MiB"},
	}
}

// Statements are bank files in text formats.
func Statements() []Case {
	times := strings.Repeat
	return []Case{
		{"deep XML", times("<a>", 1_000_000), "64 levels"},
		{"XML attributes", "<a " + times(`b="" `, 1000) + "/>", "256 attributes"},
		{"empty entries", "<Stmt><Ntry><NtryDtls>" + times("<TxDtls/>", 300_000), "100000 transactions"},
		{"empty lines of 1C", "1CClientBankExchange\n" + times("\n", 3_000_001), "3000000 lines"},
	}
}

// Mail has a part with a million header fields, between two parts with text.
func Mail() string {
	return "From: a@example.net\nContent-Type: multipart/mixed; boundary=b\n\n--b\n\nfirst\n--b\n" + strings.Repeat("a:\n", 1_000_000) + "\nsecond\n--b--\n"
}
