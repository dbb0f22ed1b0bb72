package lang

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// MaxFile is the size of the largest PO file, in bytes.
const MaxFile = 16 << 20

const maxErrors = 20

// ReadDir reads the *.po files of a directory, in the order for Install. Of a language's files, the one named CODE.po
// comes first, or else the one in the usual script.
func ReadDir(dir string) (files []*File, _ error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	named := map[string]bool{} // the languages that have a CODE.po
	for _, entry := range entries {
		if !strings.EqualFold(filepath.Ext(entry.Name()), ".po") || strings.HasPrefix(entry.Name(), ".") {
			continue
		}
		f, err := ReadFile(filepath.Join(dir, entry.Name()))
		if err != nil {
			return nil, err
		}
		same := func(other *File) bool { return other.Language == f.Language && other.script == f.script }
		if slices.ContainsFunc(files, same) {
			return nil, fmt.Errorf("%s is the second file for the language %s in the script %s: keep one",
				entry.Name(), f.Language, f.script)
		}
		if strings.EqualFold(entry.Name(), f.Language+".po") {
			named[f.Language] = true
		} else if named[f.Language] || f.script != scriptOf(f.Language) {
			files = append(files, f)
			continue
		}
		at := slices.IndexFunc(files, func(other *File) bool { return other.Language == f.Language })
		if at < 0 {
			at = len(files)
		}
		files = slices.Insert(files, at, f)
	}
	return files, nil
}

// ReadFile reads a PO file.
func ReadFile(path string) (*File, error) {
	in, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = in.Close() }()
	data, err := io.ReadAll(io.LimitReader(in, MaxFile+1))
	if err != nil {
		return nil, err
	}
	f, err := Parse(data)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return f, nil
}

// Parse reads a PO file. Unlike the gettext libraries for Go, it refuses a damaged file and names the line.
func Parse(data []byte) (*File, error) {
	switch {
	case len(data) > MaxFile:
		return nil, fmt.Errorf("the file is larger than %d MiB: remove its obsolete entries", MaxFile>>20)
	case !plainText(string(data)):
		return nil, errors.New("the file is not UTF-8 text: save it as a PO file in UTF-8")
	}
	var p parser
	text := strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(strings.TrimPrefix(string(data), "\ufeff"))
	for line := range strings.Lines(text) {
		p.line++
		if err := p.read(strings.TrimSpace(line)); err != nil {
			return nil, fmt.Errorf("line %d: %w", p.line, err)
		}
	}
	if p.endEntry(); p.keyword != "" {
		return nil, fmt.Errorf("line %d: the last entry has no msgstr: check that the file is complete", p.line)
	}
	f, header := &File{Entries: p.entries, index: map[key][]string{}}, ""
	if len(f.Entries) > 0 && f.Entries[0].ID == "" {
		header, f.Entries = f.Entries[0].Forms[0], f.Entries[1:]
	}
	if err := f.readHeader(header); err != nil {
		return nil, err
	}
	var problems []error
	for i := range f.Entries {
		if err := f.add(&f.Entries[i]); err != nil && len(problems) < maxErrors {
			problems = append(problems, fmt.Errorf("line %d: %w", f.Entries[i].line, err))
		}
	}
	if len(problems) > 0 {
		return nil, errors.Join(problems...)
	}
	return f, nil
}

func plainText(s string) bool { return utf8.ValidString(s) && !strings.Contains(s, "\x00") }

type parser struct {
	entries []Entry
	entry   Entry
	keyword string          // the entry's last one so far
	value   strings.Builder // of that keyword
	line    int
}

func (p *parser) read(line string) error {
	if line == "" {
		return nil
	}
	if line[0] == '#' {
		p.comment(line)
		return nil
	}
	keyword, rest, _ := strings.Cut(line, `"`)
	text, err := strconv.Unquote(`"` + rest)
	if err != nil || !plainText(text) {
		return errors.New(`the text is not quoted properly: put it in double quotes, and write \" and \\ inside it`)
	}
	if keyword != "" || p.keyword == "" {
		if err := p.begin(strings.TrimSpace(keyword)); err != nil {
			return err
		}
	}
	p.value.WriteString(text)
	return nil
}

func (p *parser) comment(line string) {
	p.endEntry()
	switch {
	case strings.HasPrefix(line, "#~") && p.keyword == "": // the flags above it were those of an obsolete entry
		p.entry = Entry{}
	case strings.HasPrefix(line, "#,") && strings.Contains(line, "fuzzy"):
		p.entry.fuzzy = true
	case strings.HasPrefix(line, "#:"):
		p.entry.UsedBy = strings.TrimSpace(line[2:])
	}
}

// begin starts the value of a keyword.
func (p *parser) begin(keyword string) error {
	if keyword == "msgctxt" || keyword == "msgid" {
		p.endEntry()
	}
	p.endValue()
	var fits bool
	switch keyword {
	case "msgctxt":
		fits = p.keyword == ""
	case "msgid":
		fits = p.keyword == "" || p.keyword == "msgctxt"
		p.entry.line = p.line
	case "msgid_plural", "msgstr":
		fits = p.keyword == "msgid"
	default:
		fits = p.entry.Plural != "" && keyword == fmt.Sprintf("msgstr[%d]", len(p.entry.Forms))
	}
	if !fits {
		return fmt.Errorf("%.30q is out of place: an entry has msgid and msgstr, "+
			"or msgid, msgid_plural, msgstr[0], msgstr[1] and so on", keyword)
	}
	p.keyword = keyword
	return nil
}

func (p *parser) endValue() {
	switch text := p.value.String(); p.keyword {
	case "":
	case "msgctxt":
		p.entry.Context = text
	case "msgid":
		p.entry.ID = text
	case "msgid_plural":
		p.entry.Plural = text
	default:
		p.entry.Forms = append(p.entry.Forms, text)
	}
	p.value.Reset()
}

// endEntry stores the entry if it is complete.
func (p *parser) endEntry() {
	if strings.HasPrefix(p.keyword, "msgstr") {
		p.endValue()
		p.entries = append(p.entries, p.entry)
		p.entry, p.keyword = Entry{}, ""
	}
}

var escapes = strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`, "\r", `\r`, "\t", `\t`)

// Format returns the file's text, with its entries sorted.
func (f *File) Format() []byte {
	var b bytes.Buffer
	write := func(keyword, text string) { fmt.Fprintf(&b, "%s\"%s\"\n", keyword, escapes.Replace(text)) }
	write("msgid ", "")
	write("msgstr ", "")
	write("", "Project-Id-Version: Meridian\n")
	write("", "Language: "+f.Language+"\n")
	write("", "Content-Type: text/plain; charset=UTF-8\n")
	if f.PluralForms != "" {
		write("", "Plural-Forms: "+f.PluralForms+"\n")
	}
	byText := func(a, b Entry) int { return cmp.Or(cmp.Compare(a.ID, b.ID), cmp.Compare(a.Context, b.Context)) }
	for _, e := range slices.SortedStableFunc(slices.Values(f.Entries), byText) {
		b.WriteString("\n")
		if e.UsedBy != "" {
			b.WriteString("#: " + e.UsedBy + "\n")
		}
		if e.fuzzy {
			b.WriteString("#, fuzzy\n")
		}
		if e.Context != "" {
			write("msgctxt ", e.Context)
		}
		write("msgid ", e.ID)
		if e.Plural == "" {
			write("msgstr ", cmp.Or(e.Forms...))
			continue
		}
		write("msgid_plural ", e.Plural)
		if e.Forms == nil {
			e.Forms = make([]string, cmp.Or(f.forms, 2))
		}
		for i, text := range e.Forms {
			write(fmt.Sprintf("msgstr[%d] ", i), text)
		}
	}
	return b.Bytes()
}
