package ctl

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"meridian/central/core/orders"
	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/cli/render"
	"meridian/cmd/meridian/client/apiclient"
)

// orderWait is how long a person waits for the result of an order.
const orderWait = 5 * time.Second

// placeOrder makes cmd post an order. A program gets the centre's response at once; a person also gets the result.
func (c *ctl) placeOrder(cmd *cobra.Command, body any) {
	key := cmd.Flags().String("key", "", keyUsage)
	withoutFields(cmd, "status warnings")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		client, err := c.client()
		if err != nil {
			return err
		}
		answer, err := client.Send(cmd.Context(), "/v1/orders", newKey(*key), body)
		defer printOrderWarnings(cmd, answer)
		if err := c.print(cmd, answer, err); err != nil || !c.tables(cmd) {
			return err
		}
		return reportOrder(cmd, client, answer)
	}
}

// printOrderWarnings goes to standard error, so that whoever runs a script sees it too.
func printOrderWarnings(cmd *cobra.Command, placed string) {
	var o struct{ Warnings []string }
	_ = json.Unmarshal([]byte(placed), &o) // a failed request has no warnings
	for _, w := range o.Warnings {
		cmd.PrintErrln("warning: " + render.Text(w))
	}
}

// reportOrder waits for the result of a placed order and prints it.
func reportOrder(cmd *cobra.Command, client *apiclient.Client, placed string) error {
	var o struct{ ID, Region, Status, Detail, Result string }
	if err := json.Unmarshal([]byte(placed), &o); err != nil {
		return exitcode.Check("the response is not an order: %w", err)
	}
	if o.ID == "" { // it is above the user's limit, and waits for approval
		return nil
	}
	ctx, cancel := context.WithTimeout(cmd.Context(), orderWait)
	defer cancel()
	// The order is placed, so a failure to read it only means that its result is not known yet.
	_ = apiclient.Await(ctx, func(ctx context.Context) error {
		answer, err := client.Raw(ctx, "/v1/orders/"+url.PathEscape(o.ID))
		if err == nil {
			err = json.Unmarshal([]byte(answer), &o)
		}
		if err == nil && o.Status == orders.Open {
			return errors.New("the order is open")
		}
		return err
	})
	text := fmt.Sprintf("Region %s has not executed the order yet, and may still refuse it. For the result, run: meridian ctl order show %s",
		o.Region, cli.ShellWord(o.ID))
	switch o.Status {
	case orders.Refused:
		return exitcode.Check("region %s refused the order: %s", o.Region, strings.TrimPrefix(cmp.Or(o.Result, o.Detail), "refused: "))
	case orders.Executed:
		text = "Region " + o.Region + " has executed the order."
	}
	_, err := fmt.Fprintln(cmd.OutOrStdout(), "\n"+render.Text(text))
	return err
}
