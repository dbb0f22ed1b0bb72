package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// commandPage is one page of the command reference.
type commandPage struct {
	file, title string
	ctl         bool   // its commands are those of meridian ctl
	commands    string // if empty, all that no other page names
}

var commandPages = []commandPage{
	{"servers", "Commands: servers and their data", false, ""},
	{"tools", "Commands: tools for files and tests", false, "bank bench branch catalog churn language load rate"},
	{"customers", "Commands: customers and services", true,
		"account birthday burst catalog customer import live order password pause service-change subscribe subscription usage why"},
	{"money", "Commands: money", true,
		"adjust bank billing books cards chargeback credit deposit invoice overdue partners rerate series tax terminals"},
	{"network", "Commands: network", true,
		"address address-pool alarms binding cdr-source edge identifier ip-lookup login-rules nas nat-rule regional-credential reply test-login"},
	{"analysis", "Commands: analysis", true, "assurance churn report"},
	{"admin", "Commands: administration", true, ""},
}

// pageOf returns the file of the page that describes a command. That is "" for meridian and meridian ctl themselves.
func pageOf(cmd *cobra.Command) (file string) {
	words := strings.Fields(cmd.CommandPath())[1:]
	ctl := len(words) > 0 && words[0] == "ctl"
	if ctl {
		words = words[1:]
	}
	for _, p := range commandPages {
		if len(words) > 0 && p.ctl == ctl && (p.commands == "" && file == "" || slices.Contains(strings.Fields(p.commands), words[0])) {
			file = p.file
		}
	}
	return file
}

// sharedFrom is the number of commands from which a flag is described only once.
const sharedFrom = 20

// commandReference returns the index and the pages, by their path in docs/reference.
func commandReference() map[string]string {
	commands, uses := visibleCommands(newRoot()), map[string]int{}
	for _, cmd := range commands {
		cmd.NonInheritedFlags().VisitAll(func(f *pflag.Flag) { uses[flagRow(f)]++ })
	}
	maps.DeleteFunc(uses, func(_ string, n int) bool { return n < sharedFrom })

	var index strings.Builder
	index.WriteString(pageHead("Commands") +
		"These pages have the text of `meridian COMMAND --help`. A command also takes the flags of the commands above it.\n\n" +
		"| Page | Commands |\n| --- | --- |\n")
	pages := map[string]string{}
	for _, p := range commandPages {
		var page strings.Builder
		var links []string
		file := "commands/" + p.file + ".md"
		page.WriteString(pageHead(p.title) + "[Commands](../commands.md) lists the other pages and the common flags.\n")
		if p.ctl {
			page.WriteString("The examples use [the demo](../commands.md#meridian-ctl), after `export MERIDIAN_DIR=.demo`.\n")
		}
		for _, cmd := range commands {
			if pageOf(cmd) != p.file {
				continue
			}
			depth := 3
			if pageOf(cmd.Parent()) == "" {
				depth = 2
				links = append(links, fmt.Sprintf("[%s](%s#%s)", strings.TrimPrefix(cmd.CommandPath(), "meridian "),
					file, strings.ReplaceAll(cmd.CommandPath(), " ", "-")))
			}
			writeCommand(&page, cmd, depth, uses)
		}
		pages[file] = page.String()
		fmt.Fprintf(&index, "| [%s](%s) | %s |\n", strings.TrimPrefix(p.title, "Commands: "), file, strings.Join(links, ", "))
	}
	for _, cmd := range commands {
		if pageOf(cmd) == "" {
			writeCommand(&index, cmd, 2, uses)
		}
	}
	index.WriteString("\n## Common flags\n" + flagsHead + strings.Join(slices.Sorted(maps.Keys(uses)), ""))
	pages["commands.md"] = index.String()
	return pages
}

func writeCommand(b *strings.Builder, cmd *cobra.Command, depth int, shared map[string]int) {
	fmt.Fprintf(b, "\n%s %s\n\n%s.\n", strings.Repeat("#", depth), cmd.CommandPath(), cmd.Short)
	if arguments := strings.TrimPrefix(cmd.Use, cmd.Name()+" "); cmd.Use != cmd.Name() {
		fmt.Fprintf(b, "Arguments: `%s`.\n", arguments)
	}
	if len(cmd.Aliases) > 0 {
		fmt.Fprintf(b, "Alias: `%s`.\n", strings.Join(cmd.Aliases, "`, `"))
	}
	if more := strings.TrimSpace(strings.TrimPrefix(cmd.Long, cmd.Short+".")); more != "" {
		fmt.Fprintf(b, "\n```text\n%s\n```\n", more)
	}
	var rows, common []string
	cmd.NonInheritedFlags().VisitAll(func(f *pflag.Flag) {
		switch row := flagRow(f); {
		case f.Hidden:
		case shared[row] > 0:
			common = append(common, markdownCode("--"+f.Name))
		default:
			rows = append(rows, row)
		}
	})
	if len(rows) > 0 {
		b.WriteString(flagsHead + strings.Join(rows, ""))
	}
	if len(common) > 0 {
		fmt.Fprintf(b, "\nCommon flags: %s.\n", strings.Join(common, ", "))
	}
	if !cmd.HasSubCommands() || cmd.HasAvailableLocalFlags() {
		examples := strings.Join(exampleLines(cmd), "\n")
		if strings.HasPrefix(cmd.CommandPath(), "meridian ctl ") { // the page says it once
			examples = strings.ReplaceAll(examples, " --dir .demo", "")
		}
		fmt.Fprintf(b, "\n```sh\n%s\n```\n", examples)
	}
}

const flagsHead = "\n| Flag | Meaning |\n| --- | --- |\n"

func flagRow(f *pflag.Flag) string {
	value, usage := pflag.UnquoteUsage(f)
	switch f.DefValue {
	case "", "0", "0s", "false", "[]":
	default:
		usage += " (default " + f.DefValue + ")"
	}
	if len(f.Annotations[cobra.BashCompOneRequiredFlag]) > 0 {
		usage += " (required)"
	}
	return fmt.Sprintf("| %s | %s |\n", markdownCode(strings.TrimSpace("--"+f.Name+" "+strings.ToUpper(value))), markdownCell(usage))
}
