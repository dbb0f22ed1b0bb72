package main

import (
	"errors"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

// visibleCommands lists a command and all below it, in the order of the help.
func visibleCommands(cmd *cobra.Command) []*cobra.Command {
	out := []*cobra.Command{cmd}
	for _, sub := range cmd.Commands() {
		if !sub.Hidden {
			out = append(out, visibleCommands(sub)...)
		}
	}
	return out
}

// exampleLines returns the shell lines of a command's examples.
func exampleLines(cmd *cobra.Command) []string {
	var out []string
	for line := range strings.Lines(strings.ReplaceAll(cmd.Example, "\\\n", "")) {
		if line = strings.TrimSpace(line); line != "" && !strings.HasPrefix(line, "#") {
			out = append(out, line)
		}
	}
	return out
}

var exampleWord = regexp.MustCompile(`'[^']*'|"[^"]*"|\S+`)

// invocations returns the arguments of each call of meridian in a shell line.
func invocations(line string) [][]string {
	var calls [][]string
	inCall := false
	for _, word := range exampleWord.FindAllString(line, -1) {
		switch {
		case slices.Contains([]string{"|", "&&", "&", ";", ">", ">>", "<", "#"}, word):
			inCall = false
		case inCall:
			calls[len(calls)-1] = append(calls[len(calls)-1], strings.Trim(word, `'"`))
		case word == "meridian":
			calls, inCall = append(calls, nil), true
		}
	}
	return calls
}

// parseCall checks a command line as cobra does before it runs the command.
func parseCall(args []string) error {
	cmd, rest, err := newRoot().Find(args)
	if err != nil {
		return err
	}
	if err := cmd.ParseFlags(rest); err != nil {
		return err
	}
	return errors.Join(cmd.ValidateArgs(cmd.Flags().Args()), cmd.ValidateRequiredFlags(), cmd.ValidateFlagGroups())
}

func TestParseCallRefusesWrongExamples(t *testing.T) {
	for _, line := range []string{
		"meridian ctl customers list", "meridian ctl customer list --colour", "echo x | meridian ctl nas create --id a",
		"meridian ctl region create > out", "meridian ctl deposit --amount 5",
	} {
		if calls := invocations(line); len(calls) != 1 || parseCall(calls[0]) == nil {
			t.Errorf("%s: accepted as %q", line, calls)
		}
	}
}

func TestEveryExampleParses(t *testing.T) {
	for _, cmd := range visibleCommands(newRoot()) {
		calls := 0
		for _, line := range exampleLines(cmd) {
			for _, args := range invocations(line) {
				calls++
				if err := parseCall(args); err != nil {
					t.Errorf("%s: %s: %v", cmd.CommandPath(), line, err)
				}
			}
		}
		if calls == 0 || cmd.Short == "" {
			t.Errorf("%s needs a summary and an example", cmd.CommandPath())
		}
	}
}

// An installed binary has no checkout beside it.
func TestExamplesNameNoPathOfTheCheckout(t *testing.T) {
	entries, err := os.ReadDir("../..")
	if err != nil {
		t.Fatal(err)
	}
	var folders []string
	for _, e := range entries {
		if e.IsDir() && !strings.HasPrefix(e.Name(), ".") {
			folders = append(folders, regexp.QuoteMeta(e.Name()))
		}
	}
	path := regexp.MustCompile(`[\s=](\./)?(` + strings.Join(folders, "|") + `)/\S*`)
	for _, cmd := range visibleCommands(newRoot()) {
		if found := path.FindString(cmd.Example); found != "" {
			t.Errorf("an example of %s names%s", cmd.CommandPath(), found)
		}
	}
}
