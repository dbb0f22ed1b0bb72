package ctl

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/cli/render"
	"meridian/cmd/meridian/config"
	"meridian/cmd/meridian/install"
	"meridian/internal/pure/zones"
)

// outputFormat is the value of --output.
type outputFormat string

const (
	outputAuto  outputFormat = "auto"
	outputTable outputFormat = "table"
	outputJSON  outputFormat = "json"
)

func (o *outputFormat) String() string { return string(*o) }
func (o *outputFormat) Type() string   { return "format" }

func (o *outputFormat) Set(text string) error {
	if *o = outputFormat(text); *o != outputAuto && *o != outputTable && *o != outputJSON {
		return errors.New("use table, json or auto")
	}
	return nil
}

func (c *ctl) outputFlags(cmd *cobra.Command) {
	c.output = outputAuto
	f := cmd.PersistentFlags()
	f.VarP(&c.output, "output", "o", "table or json; auto prints tables on a terminal and JSON in a pipe")
	f.BoolVar(&c.json, "json", false, "same as --output json")
}

// tables reports whether the command prints for a person rather than for a program.
func (c *ctl) tables(cmd *cobra.Command) bool {
	if c.json || c.output == outputJSON {
		return false
	}
	return c.output == outputTable || cli.IsTerminal(cmd.OutOrStdout())
}

// Annotations of a command that adjust its tables. Each holds JSON keys separated by spaces.
const (
	columnsAnnotation = "columns"
	hideAnnotation    = "hide"
)

// withColumns chooses the columns of a command's table. JSON output keeps every field.
func withColumns(cmd *cobra.Command, keys string) *cobra.Command {
	return annotate(cmd, columnsAnnotation, keys)
}

// withoutFields leaves fields out of a command's tables. JSON output keeps them.
func withoutFields(cmd *cobra.Command, keys string) *cobra.Command {
	return annotate(cmd, hideAnnotation, keys)
}

func annotate(cmd *cobra.Command, name, value string) *cobra.Command {
	if cmd.Annotations == nil {
		cmd.Annotations = map[string]string{}
	}
	cmd.Annotations[name] = value
	return cmd
}

// print writes a response as tables or as JSON, or turns a failed request into the command's error.
func (c *ctl) print(cmd *cobra.Command, answer string, err error) error {
	if err != nil {
		return c.explain(err)
	}
	var out bytes.Buffer
	if err := json.Indent(&out, []byte(answer), "", "  "); err != nil {
		return exitcode.Check("the response is not JSON: %w: check that %s is a Meridian API", err, c.resolved.url)
	}
	if !c.tables(cmd) {
		_, err = fmt.Fprintln(cmd.OutOrStdout(), out.String())
		return err
	}
	o := render.Options{Zone: c.displayZone(cmd), Hide: strings.Fields(cmd.Annotations[hideAnnotation])}
	if keys := cmd.Annotations[columnsAnnotation]; keys != "" {
		o.Columns = strings.Fields(keys)
	}
	if err := render.JSON(cmd.OutOrStdout(), answer, o); err != nil {
		return exitcode.Check("cannot print the response: %w", err)
	}
	if hint := nextStep(cmd, answer); hint != "" {
		cmd.PrintErrln("\n" + render.Text(hint))
	}
	return nil
}

// displayZone is the installation's time zone. A node does not know it, so edge commands take it from
// the centre's directory. Failing that it is the machine's: each time is printed with its zone.
func (c *ctl) displayZone(cmd *cobra.Command) *time.Location {
	if !c.onEdge {
		if zone, err := c.zone(cmd.Context(), time.Local); err == nil {
			return zone
		}
	} else if d, err := install.Load(cmp.Or(c.dir, os.Getenv(config.EnvDir))); err == nil && d.Options.Zone != "" {
		if zone, err := zones.Load(zones.Latest, d.Options.Zone); err == nil {
			return zone
		}
	}
	return time.Local
}

// nextStep says what a person has to do after a response that leaves something open.
func nextStep(cmd *cobra.Command, answer string) string {
	var r struct {
		Next     string `json:"next"`
		Proposal struct {
			ID      string `json:"id"`
			Action  string `json:"action"`
			Outcome string `json:"outcome"`
		} `json:"proposal"`
	}
	switch p := &r.Proposal; {
	case json.Unmarshal([]byte(answer), &r) != nil: // an array, for one
	case r.Next != "" && cmd.Flags().Lookup("after") != nil:
		return fmt.Sprintf("There are more rows. For the next page, add --after %q", r.Next)
	case p.Action == "over_limit" && p.Outcome == "":
		return "Nothing has changed yet. A colleague with a higher limit must run: meridian ctl proposal approve " + p.ID
	case p.ID != "" && p.Outcome == "":
		return "Nothing has changed yet. Another admin must run: meridian ctl proposal approve " + p.ID
	case p.Action == "rerate" && p.Outcome == "approved":
		return "The re-rating is approved. To apply it, run: meridian ctl rerate --run " + p.ID
	}
	return ""
}
