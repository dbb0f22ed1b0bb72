package main

import (
	"flag"
	"fmt"
	"os"
	"reflect"
	"strings"
	"testing"

	"meridian/cmd/meridian/config"
)

var updateReference = flag.Bool("update", false, "rewrite the generated pages in docs/reference")

const regenerate = "go test ./cmd/meridian -run TestReference -update"

func TestReferenceIsCurrent(t *testing.T) {
	pages := commandReference()
	pages["configuration.md"] = configurationReference()
	for name, want := range pages {
		file := "../../docs/reference/" + name
		if *updateReference {
			if err := os.WriteFile(file, []byte(want), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		if got, err := os.ReadFile(file); err != nil || string(got) != want {
			t.Errorf("docs/reference/%s is stale (read error: %v): run %s", name, err, regenerate)
		}
	}
}

func pageHead(title string) string {
	return "# " + title + "\n\n<!-- Generated from the code. To update: " + regenerate + " -->\n\n"
}

// markdownCell makes text safe for a cell of a Markdown table.
func markdownCell(text string) string {
	return strings.NewReplacer("|", `\|`, "<", "&lt;", "*", `\*`, "\n", " ").Replace(text)
}

func markdownCode(text string) string {
	if text == "" {
		return ""
	}
	return "`" + text + "`"
}

const configurationIntro = "`meridian central` and `meridian edge` each read one YAML file, named by `--config`. `meridian up`, `init` and `join`\n" +
	"write these files for you. `--print-defaults` prints a commented template.\n\n" +
	"- A dot in a key below stands for nesting: `log.level` is `level` under `log:`.\n" +
	"- Relative paths start from the configuration file's directory. Files that hold secrets must have mode 0600.\n" +
	"- Durations have a unit: `500ms`, `10s`, `72h`.\n" +
	"- An environment variable overrides the file. Its name is `MERIDIAN_CENTRAL_` or `MERIDIAN_EDGE_` and the key in\n" +
	"  capitals, with `_` for each dot: `MERIDIAN_EDGE_LOG_LEVEL=debug`. Separate a list's items with commas. `peers` and\n" +
	"  `region_ring_files` have no variable.\n" +
	"- An unknown key or `MERIDIAN_` variable is an error. The variables of `meridian ctl` (`MERIDIAN_DIR`, `MERIDIAN_URL`,\n" +
	"  `MERIDIAN_TOKEN` and `MERIDIAN_TOKEN_FILE`) are ignored.\n" +
	"- A change takes effect when the process is restarted.\n"

func configurationReference() string {
	var b strings.Builder
	b.WriteString(pageHead("Configuration") + configurationIntro)
	for _, file := range []struct {
		title    string
		defaults any
	}{{"Centre server", config.DefaultCentral()}, {"Edge node", config.DefaultEdge()}} {
		fmt.Fprintf(&b, "\n## %s\n\n| Key | Meaning | Values | Default |\n| --- | --- | --- | --- |\n", file.title)
		writeKeys(&b, "", reflect.ValueOf(file.defaults))
	}
	return b.String()
}

// writeKeys lists the keys of a settings struct from the tags that also drive its parser.
func writeKeys(b *strings.Builder, prefix string, v reflect.Value) {
	for i := range v.NumField() {
		tag, value := v.Type().Field(i).Tag, v.Field(i)
		key, values, byDefault := prefix+tag.Get("yaml"), strings.ReplaceAll(tag.Get("is"), "|", ", "), ""
		if tag.Get("min") != "" {
			values = tag.Get("min") + " to " + tag.Get("max")
		}
		switch value.Kind() {
		case reflect.Struct, reflect.Map:
		case reflect.Slice:
			values = strings.TrimSuffix("list of "+values, " of ")
		default:
			byDefault = markdownCode(strings.NewReplacer("h0m0s", "h", "m0s", "m").Replace(fmt.Sprint(value.Interface())))
		}
		if byDefault == "" && tag.Get("need") != "" {
			byDefault = "required"
		}
		fmt.Fprintf(b, "| %s | %s | %s | %s |\n", markdownCode(key), markdownCell(tag.Get("doc")), markdownCell(values), byDefault)
		if value.Kind() == reflect.Struct {
			writeKeys(b, key+".", value)
		}
	}
}
