package ctl

import (
	"encoding/json"
	"io"
	"net/url"
	"strconv"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli/exitcode"
)

func (c *ctl) showOffering() *cobra.Command {
	var version uint32
	cmd := &cobra.Command{
		Use: "show OFFERING", Short: "Print a published offering as YAML", Args: cobra.ExactArgs(1),
		Long: "Prints a version of an offering as a catalog file that publishes the same offering again. The centre does not keep\n" +
			"the comments and layout of the original file. Set a new valid_from before you publish the output.",
		Example: "  meridian ctl catalog show flat-home --dir .demo > flat-home.yaml",
	}
	cmd.Flags().Uint32Var(&version, "version", 0, "the version's `number` (default: the newest)")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		client, err := c.client()
		if err != nil {
			return err
		}
		path := "/v1/offerings/" + url.PathEscape(args[0])
		if cmd.Flags().Changed("version") {
			path += "?version=" + strconv.FormatUint(uint64(version), 10)
		}
		response, err := client.Raw(cmd.Context(), path)
		if err != nil {
			return c.explain(err)
		}
		var offering struct {
			YAML string `json:"yaml"`
		}
		if json.Unmarshal([]byte(response), &offering) != nil || offering.YAML == "" {
			return exitcode.Check("the response has no YAML: reading prices needs the permission money:read")
		}
		_, err = io.WriteString(cmd.OutOrStdout(), offering.YAML)
		return err
	}
	return cmd
}
