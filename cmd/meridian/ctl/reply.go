package ctl

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"meridian/central/api"
	"meridian/central/office/network/replies"
	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/internal/setting/reply"
	"meridian/radius/dictionary"
)

func (c *ctl) reply() *cobra.Command {
	return cli.Group("reply", "Set what accepted logins get: attributes, vendor profiles and the walled garden",
		c.replyAttributes(), c.replyProfiles(), c.replyDictionaries(), c.replyGarden())
}

// testLogin is the same command at the centre and at a node. parent is "ctl" or "ctl edge".
func (c *ctl) testLogin(parent string) *cobra.Command {
	var t reply.TestLogin
	cmd := &cobra.Command{
		Use: "test-login NAS [LOGIN]", Short: "Show what a login would get at a NAS, and which check decides", Args: cobra.RangeArgs(1, 2),
		Long:    "The region makes the checks of a real login, and changes nothing. The password is taken to be right.",
		Example: cli.Examples(parent+" test-login --dir .demo nas-1 user000001", parent+" test-login --dir .demo nas-1 --type ipoe --mac 02:00:5e:00:53:01"),
		RunE: func(cmd *cobra.Command, args []string) error {
			t.NAS, t.Login = args[0], strings.Join(args[1:], "")
			return c.get(cmd, reply.TestPath+"?"+t.Encode())
		},
	}
	f := cmd.Flags()
	f.StringVar(&t.Type, "type", reply.TypePPP, "the `type` of request: ppp, hotspot, or ipoe, which has no password")
	f.StringVar(&t.MAC, "mac", "", "the Calling-Station-Id: a MAC `address` or an MSISDN")
	f.StringVar(&t.Port, "port", "", "the NAS-Port-Id `value`")
	f.StringVar(&t.Circuit, "circuit", "", "the circuit `id` of DHCP option 82")
	f.StringVar(&t.Remote, "remote", "", "the remote `id` of DHCP option 82")
	f.StringVar(&t.IMSI, "imsi", "", "the 3GPP-IMSI `number`")
	f.StringVar(&t.Called, "called", "", "the called `number`")
	return cmd
}

// replyWrite is a command that posts body, after fill has completed it from the arguments. fill may be nil.
func (c *ctl) replyWrite(use, short, example, path string, body any, fill func(cmd *cobra.Command, args []string) error) *cobra.Command {
	cmd := &cobra.Command{Use: use, Short: short, Example: cli.Examples("ctl reply " + example), Args: cobra.ExactArgs(strings.Count(use, " "))}
	c.write(cmd, path, body)
	if fill != nil {
		prepare(cmd, func(context.Context) error { return fill(cmd, cmd.Flags().Args()) })
	}
	return cmd
}

func (c *ctl) replyAttributes() *cobra.Command {
	var in replies.ReplyAttributes
	var login string
	fill := func(cmd *cobra.Command, lines []string) (err error) {
		switch in.Attributes = lines; {
		case cmd.Name() == "set" && len(lines) == 0 && in.Profile == "":
			return exitcode.Misuse("no attribute is given: add one such as 'Framed-MTU = 1492', or use clear")
		case login != "" && in.Subscription != "":
			return exitcode.Misuse("the subscription is named twice: use --login or --subscription")
		case login != "":
			in.Subscription, err = c.idOfLogin(cmd.Context(), login, ownerSubscription)
		}
		return err
	}
	set := c.replyWrite("set [LINE]...", "Replace the attributes of a NAS, offering or subscription",
		"attributes set --dir .demo --login user000001 'Framed-Route += 192.0.2.0/29'", replies.AttributesPath, &in, fill)
	set.Args, set.Long = cobra.ArbitraryArgs, "Replaces the whole list and, for a NAS, its choice of profile. Give both each time."
	set.Flags().StringVar(&in.Profile, "profile", "", "for a NAS: the `name` of a profile (default: its vendor's)")
	unset := c.replyWrite("clear", "Remove the attributes of a NAS, offering or subscription",
		"attributes clear --dir .demo --login user000001", replies.AttributesPath, &in, fill)
	for _, cmd := range []*cobra.Command{set, unset} {
		f := cmd.Flags()
		f.StringVar(&in.NAS, "nas", "", "the `id` of a NAS")
		f.StringVar(&in.Offering, "offering", "", "the `id` of an offering")
		f.StringVar(&in.Subscription, "subscription", "", "the `id` of a subscription")
		f.StringVar(&login, "login", "", "the `login` of a subscription")
		f.StringVar(&in.Region, "region", "", "for an offering: only in this `region`")
	}
	list := &cobra.Command{Use: "list", Short: "List the extra attributes", Args: cobra.NoArgs, Example: cli.Examples("ctl reply attributes list --dir .demo")}
	c.list(list, replies.AttributesPath, func() url.Values { return url.Values{} })
	return cli.Group("attributes", "Send extra attributes in Access-Accepts", withColumns(list, "nas offering login region profile attributes"), set, unset)
}

func (c *ctl) replyProfiles() *cobra.Command {
	var in replies.VendorProfile
	show := &cobra.Command{
		Use: "show NAME", Short: "Print a profile as JSON, to edit it", Args: cobra.ExactArgs(1),
		Example: cli.Examples("ctl reply profile show --dir .demo mikrotik"),
		RunE: func(cmd *cobra.Command, args []string) error {
			var list api.List[replies.VendorProfile]
			if err := c.fetch(cmd, replies.ProfilesPath, &list); err != nil {
				return err
			}
			for _, p := range slices.Backward(list.Items) { // a region's own comes last
				if p.Name == args[0] && (p.Region == "" || p.Region == in.Region) {
					out := json.NewEncoder(cmd.OutOrStdout())
					out.SetIndent("", "  ")
					return out.Encode(p.Spec)
				}
			}
			return exitcode.Misuse("there is no profile %q: check its name and --region with ctl reply profile list", args[0])
		},
	}
	set := c.replyWrite("set NAME FILE", "Create or replace a profile from a JSON file", "profile set --dir .demo mikrotik FILE", replies.ProfilesPath, &in,
		func(_ *cobra.Command, args []string) error {
			text, err := readReplyFile(args[1])
			if err != nil {
				return err
			}
			file := json.NewDecoder(bytes.NewReader(text))
			file.DisallowUnknownFields()
			if in.Name, err = args[0], file.Decode(&in.Spec); err != nil {
				return exitcode.Misuse("%s: %w: start from the output of ctl reply profile show", args[1], err)
			}
			return nil
		})
	remove := c.replyWrite("remove NAME", "Remove a profile, or restore a built-in one",
		"profile remove --dir .demo NAME", replies.ProfilesPath+"/remove", &in.VendorProfileName,
		func(_ *cobra.Command, args []string) error { in.Name = args[0]; return nil })
	for _, cmd := range []*cobra.Command{show, set, remove} {
		cmd.Flags().StringVar(&in.Region, "region", "", "the profile of this `region` (default: of all regions)")
	}
	list := c.show("list", "List the vendor profiles", "reply profile list --dir .demo", 0, replies.ProfilesPath)
	return cli.Group("profile", "Edit the attributes that each make of NAS is sent", withColumns(list, "name region built_in description"), show, set, remove)
}

func (c *ctl) replyDictionaries() *cobra.Command {
	var in replies.DictionaryUpload
	upload := c.replyWrite("upload FILE", "Add or replace a dictionary in the format of FreeRADIUS 3",
		"dictionary upload --dir .demo FILE", replies.DictionariesPath, &in,
		func(_ *cobra.Command, args []string) error {
			text, err := readReplyFile(args[0])
			in.Name, in.Text = filepath.Base(args[0]), string(text)
			return err
		})
	remove := c.replyWrite("remove NAME", "Remove a dictionary that nothing uses", "dictionary remove --dir .demo NAME",
		replies.DictionariesPath+"/remove", &in.DictionaryName,
		func(_ *cobra.Command, args []string) error { in.Name = args[0]; return nil })
	search := &cobra.Command{
		Use: "search TEXT", Short: "Find attributes by a part of their name", Args: cobra.ExactArgs(1),
		Example: cli.Examples("ctl reply dictionary search --dir .demo route"),
	}
	c.list(search, replies.NamesPath, func() url.Values { return url.Values{"contains": search.Flags().Args()} })
	return cli.Group("dictionary", "Add the attributes of other vendors",
		c.show("list", "List the uploaded dictionaries", "reply dictionary list --dir .demo", 0, replies.DictionariesPath), upload, remove, search)
}

func (c *ctl) replyGarden() *cobra.Command {
	in := replies.WalledGarden{Garden: reply.DefaultGarden()}
	set := c.replyWrite("set FILTER", "Accept blocked subscribers behind a filter that the NAS has",
		"garden set --dir .demo --region north pay", replies.GardensPath, &in,
		func(_ *cobra.Command, args []string) error { in.Filter = args[0]; return nil })
	f := set.Flags()
	f.StringSliceVar(&in.Reasons, "reasons", in.Reasons, "the `refusals` to replace; paused and barred are also possible")
	f.StringSliceVar(&in.NAS, "nas", nil, "the `ids` of the NAS that have the filter (default: every NAS with a CoA address)")
	f.BoolVar(&in.IPv6, "ipv6", false, "the filter covers IPv6 too, so sessions get IPv6 prefixes")
	f.Int64Var(&in.SpeedKbps, "speed-kbps", in.SpeedKbps, "the `speed` in each direction")
	f.Int64Var(&in.Minutes, "minutes", in.Minutes, "end each session after this `number` of minutes")
	f.StringArrayVar(&in.Attributes, "attribute", nil, "an extra attribute `line`; repeat the flag for more")
	remove := c.replyWrite("remove", "Refuse blocked subscribers again", "garden remove --dir .demo --region REGION",
		replies.GardensPath+"/remove", &in.GardenRegion, nil)
	c.regionFlag(set, &in.Region, "region", "the `region`")
	c.regionFlag(remove, &in.Region, "region", "the `region`")
	return cli.Group("garden", "Let blocked subscribers reach a payment page",
		c.show("list", "List the regions' walled gardens", "reply garden list --dir .demo", 0, replies.GardensPath), set, remove)
}

func readReplyFile(path string) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, exitcode.Misuse("%w", err)
	}
	defer func() { _ = file.Close() }()
	text, err := io.ReadAll(io.LimitReader(file, dictionary.MaxText+1))
	switch {
	case err != nil:
		return nil, exitcode.Misuse("%w", err)
	case len(text) > dictionary.MaxText:
		return nil, exitcode.Misuse("%s has more than %d bytes: split it", path, dictionary.MaxText)
	}
	return bytes.TrimPrefix(text, []byte("\ufeff")), nil
}
