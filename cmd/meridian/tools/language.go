package tools

import (
	"cmp"
	"fmt"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/internal/web/lang"
)

func LanguageCommand() *cobra.Command {
	export := &cobra.Command{
		Use: "export [CODE]", Short: "Print all texts as a gettext template, or a built-in language as a PO file",
		Example: cli.Examples("language export > meridian.pot", "language export ru > ru.po"),
		Args:    cobra.MaximumNArgs(1), RunE: exportLanguage,
	}
	check := &cobra.Command{
		Use: "check FILE", Short: "Check a PO file, and count the texts that it translates",
		Example: cli.Examples("language export ru > ru.po && meridian language check ru.po"),
		Args:    cobra.ExactArgs(1), RunE: checkLanguage,
	}
	return cli.Group("language", "Add a language, or reword texts", export, check)
}

func exportLanguage(cmd *cobra.Command, args []string) error {
	f := lang.Template()
	switch code := cmp.Or(args...); {
	case code == lang.English:
		f.Language, f.PluralForms = code, "nplurals=2; plural=(n != 1);"
	case lang.Known(code):
		f = lang.Of(code).Catalog()
	case code != "":
		return exitcode.Misuse("%q is not a built-in language: %s, or give no code to get a template", code, lang.Remedy())
	}
	_, err := cmd.OutOrStdout().Write(f.Format())
	return err
}

func checkLanguage(cmd *cobra.Command, args []string) error {
	f, err := lang.ReadFile(args[0])
	if err != nil {
		return exitcode.Check("%w", err)
	}
	texts, known, translated := lang.Template().Entries, map[string]bool{}, 0
	for _, e := range texts {
		known[e.Text()] = true
		if f.Has(e.Context, e.Text()) || !e.OffPage() && f.Has("", e.Text()) {
			translated++
		}
	}
	for _, e := range f.Entries {
		if !known[e.Text()] {
			cmd.PrintErrf("warning: this version has no text %.80q\n", e.Text())
		}
	}
	_, err = fmt.Fprintf(cmd.OutOrStdout(), "%s: %d of %d texts are translated\n", f.Language, translated, len(texts))
	return err
}
