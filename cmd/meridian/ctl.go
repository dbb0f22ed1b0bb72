package main

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/url"
	"strings"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/apiclient"
	"meridian/cmd/meridian/exitcode"
)

// ctl is what all its subcommands share.
type ctl struct {
	dir, url, token, tokenFile string // flags

	onEdge   bool   // the command calls an edge node, not the centre
	resolved target // set by client
}

func ctlCommand() *cobra.Command {
	c := &ctl{}
	cmd := &cobra.Command{
		Use: "ctl", Short: "Ask and tell the centre and the edge nodes by their API",
		Long: "A thin client of the API: it prints the answer's JSON. A write that is repeated with the same --key has one effect.",
		Example: "  meridian ctl region list --token-file .demo/keys/admin.token\n" +
			"  meridian ctl edge status --url http://127.0.1.1:8090",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	c.flags(cmd.PersistentFlags())
	cmd.MarkFlagsMutuallyExclusive("token", "token-file")
	region := group("region", "Regions", c.show("list", "List the regions", "region list", 0, "/v1/regions"), c.show("reviews", "List the entries that wait for a person", "region reviews", 0, "/v1/reviews"),
		c.invite(), c.regionNodes(), c.release(), c.closeRegion(), c.releaseSuspense(), c.reseal(), c.newEpoch(), c.takeRelease(), c.late())
	account := group("account", "Accounts",
		c.show("show ID", "Show an account, its buckets, leases and subscriptions", "account show acc000001", 1, "/v1/accounts/%s"),
		c.show("statement ID", "Show an account's statement", "account statement acc000001", 1, "/v1/accounts/%s/statement"), c.period())
	node := group("edge", "Edge nodes",
		c.show("status", "Show a node's view of itself and its region", "edge status --url http://127.0.1.1:8090", 0, "/status"),
		c.show("account ID", "Show what the region knows of an account", "edge account acc000001 --url http://127.0.1.1:8090", 1, "/v1/accounts/%s"))
	node.PersistentPreRun = func(*cobra.Command, []string) { c.onEdge = true }
	node.AddCommand(c.memberCommands()...)
	node.AddCommand(c.nocCommands()...)
	cmd.AddCommand(region, account, node, c.catalog(), c.proposals(), c.rerate(), c.usage(), c.why(), c.deposit(), c.chargeback(), c.order(), c.subscribe(), c.password(), c.address(), c.birthday(), c.overdue(), c.nas(), c.operator())
	cmd.AddCommand(c.imports())
	cmd.AddCommand(c.partners(), c.taxes(),
		c.show("live SUBSCRIPTION", "Show who is online by a subscription and what is left, as its region says at this moment", "live sub000001", 1, "/v1/subscriptions/%s/live"))
	return cmd
}

func group(name, short string, commands ...*cobra.Command) *cobra.Command {
	g := &cobra.Command{Use: name, Short: short, Args: cobra.NoArgs, RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() }}
	for _, c := range commands {
		g.Example += c.Example + "\n"
	}
	g.Example = strings.TrimSuffix(g.Example, "\n")
	g.AddCommand(commands...)
	return g
}

// show is a command that asks for a path; its argument fills the path.
func (c *ctl) show(use, short, example string, args int, path string) *cobra.Command {
	return &cobra.Command{
		Use: use, Short: short, Example: "  meridian ctl " + example, Args: cobra.ExactArgs(args),
		RunE: func(cmd *cobra.Command, args []string) error {
			client, err := c.client()
			if err != nil {
				return err
			}
			to := path
			if len(args) == 1 {
				to = fmt.Sprintf(path, url.PathEscape(args[0]))
			}
			answer, err := client.Raw(cmd.Context(), to)
			return c.print(cmd, answer, err)
		},
	}
}

func (c *ctl) deposit() *cobra.Command {
	var d apiclient.Deposit
	cmd := &cobra.Command{
		Use: "deposit", Short: "Credit an account", Args: cobra.NoArgs,
		Example: "  meridian ctl deposit --account acc000001 --amount 5.00 --currency EUR --method desk --key receipt-4711",
	}
	f := cmd.Flags()
	f.StringVar(&d.Account, "account", "", "the account's `id`")
	f.StringVar(&d.Amount, "amount", "", "a `decimal`, e.g. 5.00")
	f.StringVar(&d.Currency, "currency", "EUR", "the account's currency")
	f.StringVar(&d.Method, "method", "desk", "how it was paid: bank, card, desk")
	f.StringVar(&d.Reference, "reference", "", "the payer's reference")
	c.write(cmd, "/v1/deposits", func() any { return d })
	mustMark(cmd, "account")
	mustMark(cmd, "amount")
	return cmd
}

func (c *ctl) chargeback() *cobra.Command {
	var b struct {
		Payment string `json:"payment"`
		Amount  string `json:"amount,omitempty"`
		Reason  string `json:"reason"`
	}
	cmd := &cobra.Command{
		Use: "chargeback", Short: "Book a payment that the bank or card company took back", Args: cobra.NoArgs,
		Long: "The subscriber owes it at once. What no region holds pays it now; the rest is a claim, served from what regions\n" +
			"return and from new credit before anything else.",
		Example: "  meridian ctl chargeback --payment 01J9Z3 --reason 'card company, case 4711'",
	}
	f := cmd.Flags()
	f.StringVar(&b.Payment, "payment", "", "the payment's `id`")
	f.StringVar(&b.Amount, "amount", "", "a `decimal` (default: all that was not taken back before)")
	f.StringVar(&b.Reason, "reason", "", "who took it back and why")
	c.write(cmd, "/v1/chargebacks", func() any { return b })
	mustMark(cmd, "payment")
	mustMark(cmd, "reason")
	return cmd
}

func (c *ctl) password() *cobra.Command {
	var p struct {
		Subscription string `json:"subscription"`
		Password     string `json:"password"`
	}
	cmd := &cobra.Command{
		Use: "password", Short: "Give a subscription another password", Args: cobra.NoArgs,
		Long: "The password is the first line of standard input: an argument would be seen in the process list.\n" +
			"It is in force when the subscription's home has the change; sessions go on.",
		Example: "  meridian ctl password --subscription sub000001 < new-password.txt",
	}
	cmd.Flags().StringVar(&p.Subscription, "subscription", "", "the subscription's `id`")
	cmd.PreRunE = passwordTo(&p.Password)
	c.write(cmd, "/v1/subscriptions/password", func() any { return p })
	mustMark(cmd, "subscription")
	return cmd
}

// passwordTo reads a password from standard input before a command runs.
func passwordTo(p *string) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, _ []string) error {
		line, err := bufio.NewReader(io.LimitReader(cmd.InOrStdin(), 4096)).ReadString('\n')
		if err != nil && !errors.Is(err, io.EOF) {
			return exitcode.Misuse("read the secret from standard input: %w", err)
		}
		if *p = strings.TrimRight(line, "\r\n"); *p == "" {
			return exitcode.Misuse("standard input is empty: give the secret as its first line")
		}
		return nil
	}
}

func (c *ctl) subscribe() *cobra.Command {
	var s struct {
		ID         string `json:"id,omitempty"`
		Account    string `json:"account"`
		Home       string `json:"home"`
		Login      string `json:"login"`
		Password   string `json:"password"`
		Offering   string `json:"offering"`
		Channel    string `json:"channel,omitempty"`
		ReferredBy string `json:"referred_by,omitempty"`
	}
	cmd := &cobra.Command{
		Use: "subscribe", Short: "Give an account a subscription", Args: cobra.NoArgs,
		Long: "The password is the first line of standard input: an argument would be seen in the process list.\n" +
			"--referred-by names who brought a new customer: his first payment brings both what promotions give for it.",
		Example: "  meridian ctl subscribe --account acc000002 --home north --login user000002 --offering home --referred-by acc000001 < password.txt",
	}
	f := cmd.Flags()
	f.StringVar(&s.ID, "id", "", "the new subscription's `id` (default: one is chosen)")
	f.StringVar(&s.Account, "account", "", "the account's `id`")
	f.StringVar(&s.Home, "home", "", "`region` that serves it")
	f.StringVar(&s.Login, "login", "", "`name` that it logs in with")
	f.StringVar(&s.Offering, "offering", "", "the offering's `id`")
	f.StringVar(&s.Channel, "channel", "", "the `channel` of the sale, for an offering that asks")
	f.StringVar(&s.ReferredBy, "referred-by", "", "`account` of the customer who brought this one")
	cmd.PreRunE = passwordTo(&s.Password)
	c.write(cmd, "/v1/subscriptions", func() any { return s })
	for _, name := range [...]string{"account", "home", "login", "offering"} {
		mustMark(cmd, name)
	}
	return cmd
}

func (c *ctl) overdue() *cobra.Command {
	var o struct {
		Account string `json:"account"`
		Since   string `json:"since,omitempty"`
	}
	cmd := &cobra.Command{
		Use: "overdue", Short: "Say since when an account owes an invoice, or that it has paid", Args: cobra.NoArgs,
		Long: "Offerings may slow down, lead to a page for payment or bar a service so many days after an invoice was due (condition\n" +
			"overdue). Without --since all invoices are paid.",
		Example: "  meridian ctl overdue --account acc000001 --since 2026-12-01T00:00:00Z",
	}
	cmd.Flags().StringVar(&o.Account, "account", "", "the account's `id`")
	cmd.Flags().StringVar(&o.Since, "since", "", "the `instant` at which its oldest unpaid invoice was due")
	c.write(cmd, "/v1/accounts/overdue", func() any { return o })
	mustMark(cmd, "account")
	return cmd
}

func (c *ctl) address() *cobra.Command {
	var a struct {
		Subscription string `json:"subscription"`
		Address      string `json:"address"`
	}
	cmd := &cobra.Command{
		Use: "address", Short: "Give a subscription a fixed address, or take it away", Args: cobra.NoArgs,
		Long:    "It holds from the next login on, for the main service. No other subscription of the region may have it, nor the pools of its NAS.",
		Example: "  meridian ctl address --subscription sub000001 --address 192.0.2.17",
	}
	cmd.Flags().StringVar(&a.Subscription, "subscription", "", "the subscription's `id`")
	cmd.Flags().StringVar(&a.Address, "address", "", "an IPv4 `address` (default: none, one of the profile's pool)")
	c.write(cmd, "/v1/subscriptions/address", func() any { return a })
	mustMark(cmd, "subscription")
	return cmd
}

func (c *ctl) birthday() *cobra.Command {
	var b struct {
		Subscription string `json:"subscription"`
		Birthday     string `json:"birthday"`
	}
	cmd := &cobra.Command{
		Use: "birthday", Short: "Say on which day of the year a subscription's customer was born", Args: cobra.NoArgs,
		Long:    "Birthday promotions ask it of what falls due, or is used, from then on.",
		Example: "  meridian ctl birthday --subscription sub000001 --day 12-31",
	}
	cmd.Flags().StringVar(&b.Subscription, "subscription", "", "the subscription's `id`")
	cmd.Flags().StringVar(&b.Birthday, "day", "", "`month-day`, without the year (default: none, it is forgotten)")
	c.write(cmd, "/v1/subscriptions/birthday", func() any { return b })
	mustMark(cmd, "subscription")
	return cmd
}

func (c *ctl) order() *cobra.Command {
	var o struct {
		Subscription string `json:"subscription"`
		Action       string `json:"action"`
		Offering     string `json:"offering,omitempty"`
		Amount       string `json:"amount,omitempty"`
		Reason       string `json:"reason,omitempty"`
		Channel      string `json:"channel,omitempty"`
		To           string `json:"to,omitempty"`
	}
	cmd := &cobra.Command{
		Use: "order", Short: "Order a subscription's home to change or charge it", Args: cobra.NoArgs,
		Long: "It takes effect when the home executes it; order show ID says what became of it. A move takes all subscriptions of the account along,\n" +
			"and ends their fixed addresses: the answer names them.",
		Example: "  meridian ctl order --subscription sub000001 --action bar --reason 'asked for by the owner'",
	}
	f := cmd.Flags()
	f.StringVar(&o.Subscription, "subscription", "", "the subscription's `id`")
	f.StringVar(&o.Action, "action", "", "bar, unbar, change_offering, terminate, move, debit or transfer")
	f.StringVar(&o.Offering, "offering", "", "new offering's `id`, for change_offering")
	f.StringVar(&o.To, "to", "", "`region` that becomes the home, for move; account that money goes to, for transfer")
	f.StringVar(&o.Amount, "amount", "", "a `decimal`, for debit and transfer")
	f.StringVar(&o.Reason, "reason", "", "why")
	f.StringVar(&o.Channel, "channel", "", "the `channel` of the sale, for change_offering to an offering that asks")
	c.write(cmd, "/v1/orders", func() any { return o })
	mustMark(cmd, "subscription")
	mustMark(cmd, "action")
	cmd.AddCommand(c.show("show ID", "Say what became of an order", "order show 0mfwkzb8vtpn3", 1, "/v1/orders/%s"))
	return cmd
}

func (c *ctl) release() *cobra.Command {
	var r struct {
		Region  string `json:"region"`
		Reason  string `json:"reason"`
		Discard bool   `json:"discard_heads"`
	}
	cmd := &cobra.Command{
		Use: "release", Short: "Let a held region speak again, after its ledger was looked at", Args: cobra.NoArgs,
		Long: "A region is held when a head that one of its nodes signed contradicts the ledger. Find out which node is right,\n" +
			"take the other out of the region, then release. The heads that wait are kept, so that entries which contradict\n" +
			"them hold the region anew; --discard-heads gives them up and keeps them in the audit log only.",
		Example: "  meridian ctl region release --region north --reason 'north-1 had been broken into; it was removed'",
	}
	f := cmd.Flags()
	f.StringVar(&r.Region, "region", "", "the region's `name`")
	f.StringVar(&r.Reason, "reason", "", "what was found and done")
	f.BoolVar(&r.Discard, "discard-heads", false, "the entries are right, and the heads that wait are not")
	c.write(cmd, "/v1/regions/release", func() any { return r })
	mustMark(cmd, "region")
	mustMark(cmd, "reason")
	return cmd
}

// write makes cmd post a body under an idempotency key.
func (c *ctl) write(cmd *cobra.Command, path string, body func() any) {
	var key string
	cmd.Flags().StringVar(&key, "key", "", "idempotency `key`: repeated with it, the request has one effect (default: a new one)")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		client, err := c.client()
		if err != nil {
			return err
		}
		answer, err := client.Send(cmd.Context(), path, newKey(key), body())
		return c.print(cmd, answer, err)
	}
}

func (c *ctl) print(cmd *cobra.Command, answer string, err error) error {
	if err != nil {
		return c.explain(err)
	}
	var out bytes.Buffer
	if err := json.Indent(&out, []byte(answer), "", "  "); err != nil {
		return exitcode.Check("the answer is not JSON: %w", err)
	}
	_, err = fmt.Fprintln(cmd.OutOrStdout(), out.String())
	return err
}
