package main

import (
	"flag"
	"fmt"
	"os"
	"reflect"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"meridian/cmd/meridian/settings"
)

var updateReference = flag.Bool("update", false, "rewrite the generated pages in docs/reference")

const regenerate = "go test ./cmd/meridian -run TestReference -update"

func TestReferenceIsCurrent(t *testing.T) {
	for name, want := range map[string]string{"commands.md": commandReference(), "configuration.md": configurationReference()} {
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

func commandLink(cmd *cobra.Command) string {
	return fmt.Sprintf("[%s](#%s)", cmd.Name(), strings.ReplaceAll(cmd.CommandPath(), " ", "-"))
}

func commandReference() string {
	var b strings.Builder
	b.WriteString(pageHead("Commands"))
	b.WriteString("This page has the text of `meridian COMMAND --help`. A command also takes the flags of the commands above it.\n")
	for _, cmd := range visibleCommands(newRoot()) {
		depth := min(max(len(strings.Fields(cmd.CommandPath())), 2), 4)
		fmt.Fprintf(&b, "\n%s %s\n\n%s.\n", strings.Repeat("#", depth), cmd.CommandPath(), cmd.Short)
		if len(cmd.Aliases) > 0 {
			fmt.Fprintf(&b, "Alias: `%s`.\n", strings.Join(cmd.Aliases, "`, `"))
		}
		text := cmd.Long
		if cmd.Use != cmd.Name() {
			text = "Usage: " + cmd.Parent().CommandPath() + " " + cmd.Use + "\n\n" + text
		}
		if text != "" {
			fmt.Fprintf(&b, "\n```text\n%s\n```\n", strings.TrimSpace(text))
		}
		writeSubcommands(&b, cmd)
		writeFlags(&b, cmd.NonInheritedFlags())
		if !cmd.HasSubCommands() || cmd.HasAvailableLocalFlags() {
			fmt.Fprintf(&b, "\n```sh\n%s\n```\n", strings.Join(exampleLines(cmd), "\n"))
		}
	}
	return b.String()
}

func writeSubcommands(b *strings.Builder, cmd *cobra.Command) {
	if cmd.HasSubCommands() {
		b.WriteString("\n| Command | Purpose |\n| --- | --- |\n")
	}
	for _, sub := range cmd.Commands() {
		if !sub.Hidden {
			fmt.Fprintf(b, "| %s | %s |\n", commandLink(sub), markdownCell(sub.Short))
		}
	}
}

func writeFlags(b *strings.Builder, flags *pflag.FlagSet) {
	if flags.HasAvailableFlags() {
		b.WriteString("\n| Flag | Meaning |\n| --- | --- |\n")
	}
	flags.VisitAll(func(f *pflag.Flag) {
		if f.Hidden {
			return
		}
		value, usage := pflag.UnquoteUsage(f)
		switch f.DefValue {
		case "", "0", "0s", "false", "[]":
		default:
			usage += " (default " + f.DefValue + ")"
		}
		if len(f.Annotations[cobra.BashCompOneRequiredFlag]) > 0 {
			usage += " (required)"
		}
		fmt.Fprintf(b, "| %s | %s |\n", markdownCode(strings.TrimSpace("--"+f.Name+" "+strings.ToUpper(value))), markdownCell(usage))
	})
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
	}{{"Centre server", settings.DefaultCentral()}, {"Edge node", settings.DefaultEdge()}} {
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
