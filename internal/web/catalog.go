package web

import (
	"cmp"
	"encoding/json"
	"io/fs"

	"golang.org/x/text/feature/plural"
	"golang.org/x/text/language"

	"meridian/internal/pure/invariant"
	"meridian/internal/web/lang"
)

// Context names a feature in the catalogs of package lang, which may word a text differently for it.
// It is an empty fs.FS, because the released methods that register pages take their translations as one.
type Context string

// Open implements fs.FS.
func (Context) Open(string) (fs.File, error) { return nil, fs.ErrNotExist }

// Catalog selects the translations of a feature.
type Catalog struct {
	context  Context
	messages map[string]map[string]message // of another program's pages: by language, then by English text
}

// message is a translation by plural form. A text without plurals has only the form "other".
type message map[string]string

func (m *message) UnmarshalJSON(data []byte) error {
	var text string
	if json.Unmarshal(data, &text) == nil {
		*m = message{"other": text}
		return nil
	}
	return json.Unmarshal(data, (*map[string]string)(m))
}

// MustCatalog takes a Context. A program that adds its own pages may instead give a file locales/CODE.json for each
// language that it translates. A malformed file is a defect of the build, and panics.
func MustCatalog(files fs.FS) *Catalog {
	if name, ok := files.(Context); ok {
		return &Catalog{context: name}
	}
	c := &Catalog{messages: map[string]map[string]message{}}
	for _, code := range lang.Codes() {
		data, err := fs.ReadFile(files, "locales/"+code+".json")
		if err != nil {
			continue
		}
		var messages map[string]message
		err = json.Unmarshal(data, &messages)
		invariant.Check(err == nil, "locales/%s.json: %v", code, err)
		c.messages[code] = messages
	}
	return c
}

// own returns a translation from the catalog's JSON files, or "".
func (c *Catalog) own(code, text string, count int64) string {
	m := c.messages[code][text]
	if m == nil {
		return ""
	}
	names := map[plural.Form]string{
		plural.Zero: "zero", plural.One: "one", plural.Two: "two", plural.Few: "few", plural.Many: "many",
	}
	form := plural.Cardinal.MatchPlural(language.Make(code), int(max(count, -count)%10_000_000), 0, 0, 0, 0)
	return cmp.Or(m[names[form]], m["other"])
}
