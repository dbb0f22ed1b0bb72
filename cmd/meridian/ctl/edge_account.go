package ctl

import (
	"cmp"
	"context"
	"encoding/json"
	"net/url"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/client/apiclient"
	"meridian/edge/fsm"
	"meridian/internal/format/sheet"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

func (c *ctl) edgeAccount() *cobra.Command {
	cmd := &cobra.Command{
		Use: "account [ID]", Short: "Show an account's balances as its region has them",
		Long: "Shows the money and allowances that the region holds for an account, also while the centre is unreachable.\n" +
			"Available can be spent now, reserved is held for open sessions, and credit used was spent beyond the balance.\n" +
			"Available includes the credit limit; net is the customer's own money, negative while credit is in use.",
		Example: cli.Examples("ctl edge account acc000001 --dir .demo", "ctl edge account --dir .demo --login user000001"),
		RunE: func(cmd *cobra.Command, args []string) error {
			client, err := c.client()
			if err != nil {
				return err
			}
			answer, err := client.Raw(cmd.Context(), "/v1/accounts/"+url.PathEscape(args[0]))
			if err == nil && c.tables(cmd) {
				answer, err = plainBalances(answer)
			}
			return c.print(cmd, answer, err)
		},
	}
	withColumns(cmd, "balance unit available reserved spent credit_used credit_limit net expires subscription")
	return c.orLogin(cmd, ownerAccount)
}

// plainBalances rewrites a node's buckets with the words and amounts that a person reads.
func plainBalances(answer string) (string, error) {
	var buckets []fsm.AccountView
	if err := json.Unmarshal([]byte(answer), &buckets); err != nil {
		return "", exitcode.Check("the response is not a list of balances: %w", err)
	}
	rows := make([]map[string]string, len(buckets))
	for i := range buckets {
		b := &buckets[i]
		amount := func(n int64) string {
			if b.Unit.IsMoney() {
				return money.Amount(n).String()
			}
			return sheet.Quantity(n, tariff.Unit(b.Unit))
		}
		rows[i] = map[string]string{
			"balance": cmp.Or(b.Allowance, b.Bucket), "unit": string(b.Unit), "subscription": b.Subscription,
			"available": amount(b.Available), "reserved": amount(b.Held), "spent": amount(b.Spent + b.Uncut), "credit_used": amount(b.LentUnpaid),
		}
		if b.Allowance == "" && strings.HasSuffix(b.Bucket, "/cash") {
			rows[i]["balance"] = "money"
		}
		if b.CreditLimit > 0 || b.Postpaid {
			rows[i]["credit_limit"] = amount(b.CreditLimit)
		}
		if b.Unit.IsMoney() {
			rows[i]["net"] = amount(b.Net())
		}
		if b.Expires != 0 {
			rows[i]["expires"] = time.Unix(b.Expires, 0).UTC().Format(time.RFC3339)
		}
	}
	text, err := json.Marshal(rows)
	return string(text), err
}

// idOfLoginAtNode is idOfLogin without the centre.
func (c *ctl) idOfLoginAtNode(ctx context.Context, node *apiclient.Client, login, owner string) (string, error) {
	answer, err := node.Raw(ctx, "/v1/subscriptions?"+url.Values{"login": {login}}.Encode())
	if err != nil {
		return "", c.explain(err)
	}
	var found struct{ ID, Account string }
	if err := json.Unmarshal([]byte(answer), &found); err != nil || found.ID == "" {
		return "", exitcode.Check("the response is not a subscription: check that %s is a node, not the centre", c.resolved.url)
	}
	if owner == ownerAccount {
		return found.Account, nil
	}
	return found.ID, nil
}
