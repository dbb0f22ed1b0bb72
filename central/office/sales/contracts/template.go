package contracts

import (
	"cmp"
	"context"
	"embed"
	"regexp"
	"slices"
	"strings"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/internal/web/lang"
)

//go:embed templates
var builtIn embed.FS

// Limits of a template.
const (
	maxPlaceholders = 200
	maxLines        = 1000
)

// Placeholders lists the names that a template may write in braces.
func Placeholders() []string {
	return []string{
		"number", "date", "customer", "document", "tax_number", "address", "phone", "email", "account", "service_address",
		"plan", "prices", "term", "provider", "provider_tax_number", "provider_address", "provider_contacts",
	}
}

// braces matches a placeholder, or a brace without its partner.
var braces = regexp.MustCompile(`\{[^{}\n]{0,40}\}|[{}]`)

func nameOf(placeholder string) string { return strings.Trim(placeholder, "{} ") }

// CheckTemplate reports the first mistake in a contract's text.
func CheckTemplate(text string) error {
	found := braces.FindAllString(text, maxPlaceholders+1)
	if len(found) > maxPlaceholders || strings.Count(text, "\n") >= maxLines {
		return fault.Bad("text", "", "the text is too long", "use at most 1000 lines and 200 placeholders")
	}
	for _, placeholder := range found {
		if !slices.Contains(Placeholders(), nameOf(placeholder)) {
			return fault.Bad("text", placeholder, "this is not a placeholder", "correct the name, or remove the braces")
		}
	}
	return nil
}

// fill makes a paragraph of each line. It leaves out a line whose placeholders are all empty. Values are never read
// as markup.
func fill(template string, values map[string]string) (out []paragraph) {
	for line := range strings.Lines(template) {
		line, heading := strings.CutPrefix(strings.TrimSpace(line), "# ")
		keep := !braces.MatchString(line)
		line = braces.ReplaceAllStringFunc(line, func(placeholder string) string {
			value := values[nameOf(placeholder)]
			keep = keep || value != ""
			return cmp.Or(value, "—")
		})
		if keep {
			out = append(out, paragraph{Text: line, Heading: heading})
		}
	}
	return out
}

// Template is the text of future contracts in one language.
type Template struct {
	Language     string   `json:"language"`
	Text         string   `json:"text"`
	BuiltIn      bool     `json:"built_in"`
	Placeholders []string `json:"placeholders" nullable:"false"`
}

func loadTemplate(ctx context.Context, tx store.Tx, language string) (Template, error) {
	standard, err := builtIn.ReadFile("templates/" + lang.BuiltInOrEnglish(language) + ".txt")
	if err != nil {
		return Template{}, fault.Missing("language", language, "the language", lang.Remedy())
	}
	stored, err := db.Values[string](ctx, tx, "read a contract template", `SELECT text FROM contract_templates WHERE language = $1`, language)
	own := cmp.Or(stored...)
	return Template{Language: language, Text: cmp.Or(own, string(standard)), BuiltIn: own == "", Placeholders: Placeholders()}, err
}

type byLanguage struct {
	Language string `doc:"A language's code, such as en." json:"-" path:"language"`
}

func getTemplate(ctx context.Context, tx store.Tx, _ *api.Call, in byLanguage) (Template, error) {
	return loadTemplate(ctx, tx, in.Language)
}

type templateChange struct {
	Language string `doc:"A language's code, such as en." json:"-" path:"language"`
	Text     string `doc:"Empty restores the built-in text." json:"text" maxLength:"30000"`
}

func setTemplate(ctx context.Context, tx store.Tx, c *api.Call, in templateChange) (out Template, err error) {
	if c.Before, err = loadTemplate(ctx, tx, in.Language); err != nil {
		return out, err
	}
	text := strings.TrimSpace(strings.NewReplacer("\r\n", "\n", "\r", "\n", "\t", " ", "\ufeff", "").Replace(in.Text))
	if err := CheckTemplate(text); err != nil {
		return out, err
	}
	if _, err := db.Exec(ctx, tx, "store a contract template", `INSERT INTO contract_templates (language, text) VALUES ($1, $2)
		ON CONFLICT (language) DO UPDATE SET text = excluded.text`, in.Language, text); err != nil {
		return out, err
	}
	return loadTemplate(ctx, tx, in.Language)
}
