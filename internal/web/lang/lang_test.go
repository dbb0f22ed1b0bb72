//meridian:norace

package lang

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/leonelquinteros/gotext/plurals"
	"golang.org/x/text/feature/plural"
	"golang.org/x/text/language"
)

func header(code string) string {
	return `msgid ""` + "\n" + `msgstr "Language: ` + code + `\nPlural-Forms: nplurals=2; plural=(n > 1);\n"` + "\n"
}

const french = `
#, fuzzy
#~ msgid "Gone"
#~ msgstr "Parti"

msgid "Save"
msgstr ""
"Enre"
"gistrer"
msgctxt "bank"
msgid "Save"
msgstr "Garder"

#, fuzzy
msgid "Cancel"
msgstr "Deviné"

msgid "{n} day"
msgid_plural "{n} days"
msgstr[0] "{n} jour"
msgstr[1] "{n} jours"
`

func parsed(t *testing.T, text string) *File {
	t.Helper()
	f, err := Parse([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func TestInstalledFiles(t *testing.T) {
	Install(
		parsed(t, "\ufeff"+strings.ReplaceAll(header("fr_CA")+french, "\n", "\r\n")),
		parsed(t, header("ru")+"msgid \"Save\"\nmsgstr \"Записать\""),
		parsed(t, header("en")+"msgid \"Customers\"\nmsgstr \"Members\""),
		parsed(t, header("fa")))
	t.Cleanup(func() { Install() })
	for _, c := range []struct{ name, got, want string }{
		{"the general entry", Of("fr").Text("billing", "Save"), "Enregistrer"},
		{"an override", Of("fr").Text("bank", "Save"), "Garder"},
		{"a guess is ignored", Of("fr").Text("", "Cancel"), "Cancel"},
		{"a message takes no page's text", Of("fr").Text("message: test", "Save"), "Save"},
		{"zero is singular", Of("fr").Find("", "{n} days", 0), "{n} jour"},
		{"ten million and one is plural", Of("fr").Find("", "{n} days", 10_000_001), "{n} jours"},
		{"a rewording", Of("ru").Text("bank", "Save"), "Записать"},
		{"the rest stays, with its plural rule", Of("ru").Find("", "{n} days", 5), "{n} дней"},
		{"the fallback is reworded too", Of("fr").Text("", "Customers"), "Members"},
		{"an unknown language", Of("de").Text("", "Save"), "Save"},
		{"names", Of("fr").Name + " " + Of("ru").Name + " " + Of("ar").Name, "Français Русский العربية"},
		{"directions", fmt.Sprint(Of("fr").RTL(), Of("fa").RTL()), "false true"},
		{"the remedy", Remedy(), "use en, ru, ar, fr or fa"},
	} {
		if c.got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, c.got, c.want)
		}
	}
}

// installDir installs a folder of files, given as NAME=LANGUAGE. Each translates "Save" as its LANGUAGE.
func installDir(t *testing.T, files string) error {
	dir := t.TempDir()
	for file := range strings.FieldsSeq(files) {
		name, code, _ := strings.Cut(file, "=")
		text := header(code) + fmt.Sprintf("msgid \"Save\"\nmsgstr %q", code)
		if err := os.WriteFile(filepath.Join(dir, name+".po"), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	read, err := ReadDir(dir)
	Install(read...)
	t.Cleanup(func() { Install() })
	return err
}

func TestALanguageInTwoScripts(t *testing.T) {
	for files, want := range map[string]string{
		"a=zh_Hant":                "zh zh_Hant 繁體中文", // the code that 0.4.0 stored
		"a=zh_Hant b=zh_Hans":      "zh zh_Hans 简体中文, zh-Hant zh_Hant 繁體中文",
		"a=zh_CN b=zh_TW.UTF-8":    "zh zh_CN 简体中文, zh-Hant zh_TW.UTF-8 繁體中文",
		"a=sr_Cyrl b=sr_Latn":      "sr sr_Cyrl Српски, sr-Latn sr_Latn Srpski",
		"a=sr_RS@latin b=fr c=sr":  "sr sr Српски, sr-Latn sr_RS@latin Srpski, fr fr Français",
		"a=sr_Cyrl sr=sr_Latn":     "sr sr_Latn Srpski, sr-Cyrl sr_Cyrl Српски",
		"sr=sr_Latn z=sr_Cyrl":     "sr sr_Latn Srpski, sr-Cyrl sr_Cyrl Српски",
		"a=pt_BR b=de_nonsense@eu": "pt pt_BR Português, de de_nonsense@eu Deutsch",
	} {
		if err := installDir(t, files); err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, code := range Codes()[len(BuiltIn()):] {
			got = append(got, code+" "+Of(code).Text("", "Save")+" "+Of(code).Name)
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("%s: got %q, want %s", files, got, want)
		}
	}
	for _, files := range []string{"a=pt_BR b=pt_PT", "a=zh_TW b=zh_Hant"} {
		if err := installDir(t, files); err == nil || !strings.Contains(err.Error(), "b.po is the second file") {
			t.Errorf("%s: %v", files, err)
		}
	}
}

func TestTagsFindTheirScript(t *testing.T) {
	if err := installDir(t, "a=zh_Hans b=zh_Hant sr=sr_Latn c=sr_Cyrl d=uz_Cyrl"); err != nil {
		t.Fatal(err)
	}
	for tag, want := range map[string]string{
		"zh": "zh", "zh-CN": "zh", "zh-Hans": "zh", "zh-TW": "zh-Hant", "zh-Hant": "zh-Hant", "zh-Hant-HK": "zh-Hant",
		"sr": "sr", "sr-Latn-RS": "sr", "sr-Cyrl": "sr-Cyrl", "uz-Latn": "uz", "ru-RU": "ru", "de-DE": "", "": "", "-": "",
	} {
		if got := Match(tag); got != want {
			t.Errorf("%q: got %q, want %q", tag, got, want)
		}
	}
	if !Known("uz-Cyrl") || Of("uz-Cyrl").Code != "uz" || Known("uz-Latn") || Known("") {
		t.Error("a choice with a script must outlast the removal of the other script's file, and only that one")
	}
}

func TestDamagedFiles(t *testing.T) {
	fr := header("fr")
	for _, c := range []struct{ name, text, want string }{
		{"empty", "", "names no language"},
		{"a template", header(""), "names no language"},
		{"no such language", header("xx"), "ISO 639"},
		{"Latin-1", fr + "msgid \"a\"\nmsgstr \"\xe9\"", "not UTF-8"},
		{"too large", strings.Repeat(" ", MaxFile+1), "larger than 16 MiB"},
		{"a stray quote", fr + `msgid "a"b"`, "line 3: the text is not quoted"},
		{"cut off", fr + `msgid "a"`, "has no msgstr"},
		{"no msgid", fr + `msgstr "a"`, `line 3: "msgstr" is out of place`},
		{"twice", fr + french + french, "translated twice"},
		{"a lost amount", fr + "msgid \"Pay {amount}\"\nmsgstr \"Payer\"", "line 3: the translation lacks"},
		{"a translated placeholder", fr + "msgid \"{amount}\"\nmsgstr \"{сумма}\"", "no placeholder {сумма}"},
		{"a third form", fr + french + `msgstr[2] "x"`, "has 3 plural forms"},
		{"a division by zero", strings.Replace(fr, "n > 1", "n%0 == 1", 1), "Plural-Forms is not valid"},
		{"half a rule", strings.Replace(fr, "n > 1", "n ?", 1), "Plural-Forms is not valid"},
		{"a digit as separator", fr + `msgctxt "` + DecimalContext + "\"\nmsgid \".\"\nmsgstr \"0\"", "point or a comma"},
	} {
		if _, err := Parse([]byte(c.text)); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want %q", c.name, err, c.want)
		}
	}
}

// Two counts must share a form exactly if they share a category of CLDR.
func TestPluralRulesAgreeWithCLDR(t *testing.T) {
	for code, rule := range map[string]plurals.Expression{
		"ru": Of("ru").Catalog().rule,
		"ar": Of("ar").Catalog().rule,
		"de": compileRule("n != 1", 2),
		"ja": compileRule("0", 1),
		"cs": compileRule("(n==1) ? 0 : (n>=2 && n<=4) ? 1 : 2", 3),
		"fr": compileRule("(n == 0 || n == 1) ? 0 : n != 0 && n % 1000000 == 0 ? 1 : 2", 3),
		"pl": compileRule("(n==1 ? 0 : n%10>=2 && n%10<=4 && (n%100<10 || n%100>=20) ? 1 : 2)", 3),
	} {
		if rule == nil {
			t.Fatalf("%s: the rule is refused", code)
		}
		category := func(n int) plural.Form { return plural.Cardinal.MatchPlural(language.Make(code), n, 0, 0, 0, 0) }
		for a := range 125 {
			for b := range a {
				if same := rule.Eval(uint32(a)) == rule.Eval(uint32(b)); same != (category(a) == category(b)) {
					t.Fatalf("%s: %d and %d share a form: %t", code, a, b, same)
				}
			}
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add(header("fr") + french)
	f.Add(header("sr_Latn_RS.UTF-8@latin"))
	f.Fuzz(func(t *testing.T, text string) {
		file, err := Parse([]byte(text))
		if err != nil {
			return
		}
		file.find("", "{n} days", int64(len(text))*1000)
		if again := parsed(t, string(file.Format())); !reflect.DeepEqual(again.index, file.index) {
			t.Errorf("written and read again, %v became %v", file.index, again.index)
		}
	})
}
