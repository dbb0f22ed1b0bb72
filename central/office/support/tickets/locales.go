package tickets

import (
	"encoding/json"
	"io/fs"
	"testing/fstest"

	"meridian/internal/pure/invariant"
	"meridian/internal/web/lang"
)

// Locales has the translations of the package's words and errors, among others, as locales/CODE.json.
//
// Deprecated: every page has all translations, so remove the call.
func Locales() fs.FS {
	files := fstest.MapFS{}
	for _, code := range lang.BuiltIn()[1:] {
		language := lang.Of(code)
		texts := map[string]string{}
		for _, e := range language.Catalog().Entries {
			if e.Plural == "" && !e.OffPage() {
				texts[e.ID] = language.Text(string(textContext), e.ID)
			}
		}
		data, err := json.Marshal(texts)
		invariant.Check(err == nil, "encode the texts of %s: %v", code, err)
		files["locales/"+code+".json"] = &fstest.MapFile{Data: data}
	}
	return files
}
