package web

import (
	"bytes"
	"context"
	"encoding/base64"
	"io"
	"net/http"
	"slices"

	"github.com/a-h/templ"

	"meridian/internal/format/bounded"
	"meridian/internal/format/charset"
)

const (
	// EncodingField names the encoding of a form's file. After an error of this field, FileInput offers a choice.
	EncodingField = "encoding"

	keptField, keptNameField = "_file", "_file_name"
	// maxKept is the largest file that fits into a form in base64, in bytes.
	maxKept = MaxBody/4*3 - 64<<10
)

// File is the file of a form.
type File struct {
	Name string
	Data []byte
}

// Sealer encrypts a file that has secrets for its way through the browser.
type Sealer interface {
	Seal(plain []byte) ([]byte, error)
	Open(sealed []byte) ([]byte, error)
}

// File returns the file of a FileInput: the uploaded one, or else the one that the form kept after an error.
// It is nil if there is none.
func (f *Form) File(r *http.Request, field string) *File {
	if f.file == nil {
		f.file = f.readFile(r, field)
		f.Values.Del(keptField)
	}
	return f.file
}

func (f *Form) readFile(r *http.Request, field string) *File {
	if upload, header, err := r.FormFile(field); err == nil {
		defer func() { _ = upload.Close() }() // it was only read
		data, err := io.ReadAll(upload)
		if err != nil {
			return nil
		}
		return &File{header.Filename, data}
	}
	data, err := base64.RawURLEncoding.DecodeString(f.Get(keptField))
	if err == nil && f.Sealer != nil {
		data, err = f.Sealer.Open(data)
	}
	if err != nil || len(data) == 0 {
		return nil
	}
	return &File{f.Get(keptNameField), data}
}

// FileInput is the input of a text file or workbook, with its encoding. After an error, the form keeps the file.
func (f *Form) FileInput(field Field) templ.Component {
	return templ.ComponentFunc(func(ctx context.Context, w io.Writer) error {
		input, kept := field, f.kept()
		input.Type = "file"
		if kept.Get(keptField) != "" {
			input.Required = false
			input.Hint = T(ctx, "The form has kept {name}. Choose a file only to replace it.", Isolate(ctx, f.file.Name))
		}
		return Group(f.Input(input), kept.Hidden(keptField, keptNameField), f.encodingInput(ctx)).Render(ctx, w)
	})
}

// kept returns the hidden fields that carry the file.
func (f *Form) kept() *Form {
	if f.file == nil || !f.Failed() || len(f.file.Data) > maxKept {
		return NewForm()
	}
	data := f.file.Data
	if f.Sealer != nil {
		var err error
		if data, err = f.Sealer.Seal(data); err != nil {
			return NewForm()
		}
	}
	return NewForm(keptField, base64.RawURLEncoding.EncodeToString(data), keptNameField, f.file.Name)
}

func (f *Form) encodingInput(ctx context.Context) templ.Component {
	field := Field{Name: EncodingField, Label: T(ctx, "Encoding")}
	if f.file != nil && slices.ContainsFunc(f.problems, func(p problem) bool { return p.field == EncodingField }) {
		for _, c := range charset.Choices(textOf(f.file.Data)) {
			field.Options = append(field.Options, Option{Value: c.Name, Label: c.Preview, Hint: c.Name})
		}
	}
	if field.Options == nil {
		field.Code, field.Hint = true, T(ctx, "Only if the file is not UTF-8, such as {name}.", LTR(ctx, "windows-1251"))
		return f.Input(field)
	}
	field.Hint = T(ctx, "Choose the line in which the words are right.")
	return f.Radios(field)
}

// textOf returns a file, or the beginnings of the files in a ZIP archive that are not binary.
func textOf(data []byte) (text []byte) {
	const files, unpacked, sample = 1000, 32 << 20, 1 << 20
	archive, err := bounded.ZIP(bytes.NewReader(data), int64(len(data)), files, unpacked)
	if err != nil {
		return data
	}
	for _, member := range archive.File {
		in, err := member.Open()
		if err != nil {
			continue
		}
		head, _ := io.ReadAll(io.LimitReader(in, sample)) // the preview shows what could be read
		if !bytes.Contains(head, []byte{0}) && !bytes.HasPrefix(head, []byte("%PDF")) {
			text = append(append(text, head[:bytes.LastIndexByte(head, '\n')+1]...), '\n')
		}
	}
	return text
}
