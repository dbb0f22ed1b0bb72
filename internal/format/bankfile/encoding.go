package bankfile

import (
	"context"
	"iter"
	"unicode/utf8"

	"meridian/internal/format/charset"
	"meridian/internal/format/tabular"
)

// Misreadings yields a file as it reads in each encoding that releases up to 0.5.0 could guess, valid or not. A caller
// needs them to recognise the transactions that it imported in a wrong encoding. It yields nothing for a Unicode file.
func (f *File) Misreadings(ctx context.Context, data []byte, o Options) iter.Seq[*File] {
	return func(yield func(*File) bool) {
		if !f.notUnicode {
			return
		}
		for _, o.misread = range []string{
			"windows-1250", "windows-1251", "windows-1252", "windows-1256", "iso-8859-2", "cp852", "ibm866", "koi8-r",
		} {
			if other, err := Read(ctx, data, o); err == nil && !yield(other) {
				return
			}
		}
	}
}

// misreading returns the file in the encoding o.misread, or nil if it cannot be read so.
func misreading(ctx context.Context, data []byte, o Options) *File {
	if o.misread == "" || isUnicode(data) {
		return nil
	}
	encoding, _ := charset.Named(o.misread) // the name is known
	o.Encoding, o.misread = "utf-8", ""
	f, _ := readFile(ctx, []byte(string([]rune(encoding.Convert(data)))), o) // a file that is refused was not imported
	return f
}

// isUnicode reports whether a file reads the same whatever encoding is named.
func isUnicode(data []byte) bool {
	_, workbook := workbookSize(data)
	return workbook || utf8.Valid(data) || charset.Charset{}.For(data) != charset.Charset{}
}

// decode converts a file whose format is not a table.
func decode(data []byte, name string) (string, error) {
	encoding, err := charset.Named(name)
	if err != nil { // only the file's own declaration has not been validated
		return "", problem(1, "the file declares an unknown encoding", charset.Remedy)
	}
	text, invalid := encoding.Decode(data)
	if invalid != nil {
		return "", tabular.EncodingError(invalid)
	}
	return text, nil
}
