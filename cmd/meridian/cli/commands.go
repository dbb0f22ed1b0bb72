package cli

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"
)

// Examples formats command lines for a command's help.
func Examples(lines ...string) string { return "  meridian " + strings.Join(lines, "\n  meridian ") }

// SubcommandOnly refuses a mistyped subcommand and names the nearest ones.
func SubcommandOnly(cmd *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	cmd.SuggestionsMinimumDistance = 2
	if near := cmd.SuggestionsFor(args[0]); len(near) > 0 {
		return fmt.Errorf("unknown command %q for %q: did you mean %s?", args[0], cmd.CommandPath(), strings.Join(near, " or "))
	}
	return cobra.NoArgs(cmd, args)
}

func Group(name, short string, commands ...*cobra.Command) *cobra.Command {
	g := &cobra.Command{Use: name, Short: short, Args: SubcommandOnly, RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() }}
	for _, c := range commands {
		g.Example += c.Example + "\n"
	}
	g.Example = strings.TrimSuffix(g.Example, "\n")
	g.AddCommand(commands...)
	return g
}

// MustMark marks a flag as required; that it exists is known when this is written.
func MustMark(cmd *cobra.Command, flag string) {
	if err := cmd.MarkFlagRequired(flag); err != nil {
		panic(err)
	}
}
