package ctl

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/url"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"meridian/central/office/sales/mass"
	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
)

const massPath = "/v1/mass-changes"

const onlyUsage = "only a branch's rows in this `list` of kinds, accounts or services, separated by commas"

func (c *ctl) massChange() *cobra.Command {
	rows := &cobra.Command{Use: "rows CHANGE_ID", Short: "List the preview or the result of each row", Args: cobra.ExactArgs(1),
		Example: cli.Examples("ctl mass-change rows CHANGE_ID --dir .demo --state skipped --all")}
	state := rows.Flags().String("state", "", "only rows in this `state`, such as skipped, failed or done")
	c.list(rows, massPath+"/%s/rows", func() url.Values { return given(url.Values{"state": {*state}}) })

	cmd := cli.Group("mass-change", "Change many customers at once", c.previewMassChange(), c.forecastRetirement(),
		c.previewWave(), withColumns(rows, "state line nas pool name account_number login amount currency at note"))
	cmd.Long = "A change is previewed first, and then started. Its number, as in the list, serves as CHANGE_ID."
	cmd.PersistentPreRunE = func(sub *cobra.Command, args []string) (err error) {
		if strings.HasSuffix(sub.Use, " CHANGE_ID") {
			args[0], err = c.massChangeID(sub, args[0]) // the action gets the same slice
		}
		return err
	}
	return cmd
}

// massChangeID returns the id of the change with a number. Any other text is an id already.
func (c *ctl) massChangeID(cmd *cobra.Command, text string) (string, error) {
	if strings.Trim(text, "0123456789") != "" {
		return text, nil
	}
	query := url.Values{"limit": {fmt.Sprint(maxPage)}}
	for {
		var page struct {
			Items []struct {
				ID     string
				Number json.Number
			}
			Next string
		}
		if err := c.fetch(cmd, massPath+"?"+query.Encode(), &page); err != nil {
			return "", err
		}
		for _, change := range page.Items {
			if change.Number.String() == text {
				return change.ID, nil
			}
		}
		if page.Next == "" {
			return "", exitcode.Check("no mass change has the number %q: see meridian ctl mass-change list", text)
		}
		query.Set("after", page.Next)
	}
}

func (c *ctl) previewMassChange() *cobra.Command {
	cmd := &cobra.Command{Use: "preview ACTION", Short: "Select customers, and preview an action", Args: cobra.ExactArgs(1),
		Long: "It changes nothing, and prints the id to start.\n\nThe actions are change_plan, discount, end_discount, " +
			"credit, charge, credit_limit, pause, resume, bar, unbar, tag, untag, message and terminate.\n" +
			"With --branch, catch_up applies what \"ctl branch changes\" lists, and convert_bars what \"ctl branch bars\" lists.\n" +
			"With --nas and --to, move_router moves routers to another region, with their pools and accounts.",
		Example: cli.Examples(`ctl mass-change preview credit --dir .demo --list accounts --all --amount 5 --reason "Outage"`)}
	var in mass.MassRequest
	requestFlags(cmd, &in)
	f := cmd.Flags()
	file := f.String("file", "",
		"select by a CSV or XLSX `file` with a column subscription, login, account, contract_number or customer")
	key := f.String("key", "", keyUsage)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		in.Action = args[0]
		if *file != "" {
			data, err := os.ReadFile(*file)
			if err != nil {
				return exitcode.Misuse("--file: %w", err)
			}
			in.File = base64.StdEncoding.EncodeToString(data)
		}
		return c.awaitPreview(cmd, massPath, *key, in)
	}
	return cmd
}

func (c *ctl) awaitPreview(cmd *cobra.Command, path, key string, request any) error {
	client, err := c.client()
	if err != nil {
		return err
	}
	answer, err := client.Send(cmd.Context(), path, newKey(key), request)
	if err != nil {
		return c.print(cmd, answer, err)
	}
	var change struct{ ID, State, Problem string }
	if err := json.Unmarshal([]byte(answer), &change); err != nil {
		return exitcode.Check("cannot read the response: %w", err)
	}
	for wait := 100 * time.Millisecond; change.State == "previewing"; wait = min(2*wait, 2*time.Second) {
		select {
		case <-cmd.Context().Done():
			return exitcode.Check("the preview continues: see meridian ctl mass-change show %s", change.ID)
		case <-time.After(wait):
		}
		if err := c.fetch(cmd, massPath+"/"+change.ID, &change); err != nil {
			return err
		}
		if change.Problem != "" {
			return exitcode.Check("the preview of %s has stopped: %s", change.ID, change.Problem)
		}
	}
	return c.get(cmd, massPath+"/"+change.ID)
}
