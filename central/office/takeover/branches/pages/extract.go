package pages

import (
	"archive/zip"
	"bytes"
	"encoding/base64"
	"fmt"
	"io"
	"mime/multipart"
	"path"
	"slices"
	"strings"

	"meridian/central/office/takeover/branches"
	"meridian/internal/format/charset"
	"meridian/internal/takeover/pack"
	"meridian/internal/web"
)

func (v *view) extract() error {
	var uploaded branches.Package
	if v.Submitted() && v.upload(&uploaded) {
		return v.afterUpload(&uploaded)
	}
	var facts []web.Fact
	if p := v.branch.Package; v.hasPackage() && p.ExtractedAt != nil {
		facts = []web.Fact{
			{Label: web.T(v, "File"), Value: web.ID(p.Name).WithNote(web.Bytes(v, p.Size))},
			{Label: web.T(v, "Old system"), Value: web.Text(p.System)},
			{Label: web.T(v, "Extracted"), Value: web.TimeCell(v, *p.ExtractedAt)},
			{Label: web.T(v, "Uploaded"), Value: web.TimeCell(v, p.CreatedAt).WithNote(p.CreatedBy)},
		}
	}
	command := fmt.Sprintf(
		"meridian branch extract --system SYSTEM --from SOURCE \\\n  --name %s --currency CURRENCY --zone ZONE \\\n  --out %[1]s.zip", v.branch.ID)
	mapping := v.change(web.T(v, "Download the mapping"), tablesPage+"?format=json")
	mapping.Hide = mapping.Hide || v.branch.Package.System != pack.TablesSystem
	return v.Render(v.branch.Name, v.top(extractStep, mapping,
		v.change(web.T(v, "Delete packages"), "/delete-packages")), extractView(v, command, facts))
}

func (v *view) afterUpload(p *branches.Package) error {
	if p.State != branches.Ready {
		return v.Redirect(v.page+tablesPage, "")
	}
	return v.launch("/maps", nil)
}

func (v *view) files(field string) []*multipart.FileHeader {
	if v.HTTP.MultipartForm == nil {
		return nil
	}
	return v.HTTP.MultipartForm.File[field]
}

func copyFile(w io.Writer, header *multipart.FileHeader) error {
	file, err := header.Open()
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }() // it was only read
	_, err = io.Copy(w, file)
	return err
}

// fileText returns the content of an optional file.
func (v *view) fileText(field string) string {
	var data bytes.Buffer
	for _, header := range v.files(field) {
		v.Check(copyFile(&data, header))
	}
	text, invalid := charset.Charset{}.Decode(data.Bytes())
	if invalid != nil {
		v.Form.Fail(field, web.T(v, "Save the file as UTF-8."))
	}
	return text
}

// bundle writes one ZIP or workbook as it is, and other files as a ZIP.
func bundle(w io.Writer, files []*multipart.FileHeader) error {
	if len(files) == 1 && !slices.Contains([]string{".csv", ".tsv", ".txt"}, strings.ToLower(path.Ext(files[0].Filename))) {
		return copyFile(w, files[0])
	}
	archive := zip.NewWriter(w)
	for _, header := range files {
		entry, err := archive.Create(header.Filename)
		if err != nil {
			return err
		}
		if err := copyFile(entry, header); err != nil {
			return err
		}
	}
	return archive.Close()
}

func (v *view) upload(out *branches.Package) bool {
	files := v.files("content")
	if len(files) == 0 {
		v.Form.Fail("content", web.T(v, "Choose a file."))
		return false
	}
	var content bytes.Buffer
	if !v.Check(bundle(&content, files)) {
		return false
	}
	var names []string
	for _, f := range files {
		names = append(names, f.Filename)
	}
	name := []rune(strings.Join(names, ", "))
	in := branches.Upload{Name: string(name[:min(len(name), 200)]), Content: base64.StdEncoding.EncodeToString(content.Bytes()),
		Mapping: v.fileText("mapping"), ExportedAt: v.Form.Time(v, "exported_at"), Review: v.Form.Checked("review"),
		Encoding: v.Form.Get("encoding")}
	return !v.Form.Failed() && v.Submit(v.route+"/packages", in, out)
}
