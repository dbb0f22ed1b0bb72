package ctl

import (
	"crypto/rand"
	"io"
	"net/url"
	"slices"

	"github.com/spf13/cobra"

	"meridian/central/office/network/live"
	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/internal/setting/diameter/peer"
)

func diameterPath(nas string) string { return "/v1/nas/" + url.PathEscape(nas) + "/diameter" }

// diameterFlags adds the flags of a peer, and returns what reads them.
func diameterFlags(cmd *cobra.Command) func() (live.DiameterPeer, error) {
	var p live.DiameterPeer
	groups := cmd.Flags().StringSlice("rating-group", nil, "a Diameter rating `group` and its service, such as 100=voice; repeat it for each")
	cmd.Flags().StringVar(&p.Events, "events", "", "the `service` of Diameter events, such as SMS, whose rating group is not listed")
	cmd.Flags().BoolVar(&p.TLSOnly, "tls-only", false, "accept Diameter from it only over TLS")
	cmd.Flags().StringVar(&p.Realm, "realm", "",
		"the Diameter `realm` in which it is answered, or * for its own (default for a new peer: *)")
	apns := cmd.Flags().StringSlice("apn", nil,
		"an `APN` and its service, such as iot=m2m; repeat it for each (default for a new peer: ims=exempt,sos=exempt)")
	return func() (live.DiameterPeer, error) {
		out := p
		for _, text := range *groups {
			g, ok := peer.ParseRatingGroup(text)
			if !ok {
				return out, exitcode.Misuse("--rating-group %q: write a number and a service, such as 100=voice", text)
			}
			out.RatingGroups = append(out.RatingGroups, g)
		}
		if cmd.Flags().Changed("apn") {
			out.APNs = []peer.APNRule{}
		}
		for _, text := range *apns {
			rule, ok := peer.ParseAPNRule(text)
			if !ok {
				return out, exitcode.Misuse("--apn %q: write an APN and a service, such as iot=m2m or ims=exempt", text)
			}
			out.APNs = append(out.APNs, rule)
		}
		return out, nil
	}
}

func diameterChanged(cmd *cobra.Command) bool {
	return slices.ContainsFunc([]string{"rating-group", "events", "tls-only", "realm", "apn"}, cmd.Flags().Changed)
}

func (c *ctl) nasDiameter() *cobra.Command {
	cmd := &cobra.Command{
		Use: "diameter", Short: "Show or set how a NAS is served over Diameter", Args: cobra.NoArgs,
		Long: "Without other flags than --nas, it shows the settings. With any, it replaces all of them, and makes the NAS a\n" +
			"Diameter peer. Only the realm and the APNs stay if they are left out; --apn '' removes the APNs.\n" +
			"A rating group that is not listed has the service of the NAS.",
		Example: "  meridian ctl nas diameter --dir .demo --nas nas-1\n" +
			"  meridian ctl nas diameter --dir .demo --nas nas-1 --rating-group 100=voice --events sms\n" +
			"  meridian ctl nas diameter --dir .demo --nas nas-1 --off",
	}
	id, read := cmd.Flags().String("nas", "", "the NAS's `id`"), diameterFlags(cmd)
	on, off := cmd.Flags().Bool("on", false, "make it a peer"), cmd.Flags().Bool("off", false, "stop serving it over Diameter")
	key := cmd.Flags().String("key", "", keyUsage)
	cli.MustMark(cmd, "nas")
	for _, other := range []string{"on", "rating-group", "events", "tls-only", "realm", "apn"} {
		cmd.MarkFlagsMutuallyExclusive("off", other)
	}
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if !*on && !*off && !diameterChanged(cmd) {
			return c.get(cmd, diameterPath(*id))
		}
		p, err := read()
		if err != nil {
			return err
		}
		p.Off = *off
		return c.setDiameter(cmd, *id, *key, p)
	}
	return cmd
}

func (c *ctl) setDiameter(cmd *cobra.Command, nas, key string, p live.DiameterPeer) error {
	return c.send(cmd, diameterPath(nas), newKey(key), p)
}

// orDiameter lets nas create register a Diameter peer, which needs neither a vendor nor a secret that anybody knows.
func (c *ctl) orDiameter(cmd *cobra.Command, id, secret *string) {
	diameter, read := cmd.Flags().Bool("diameter", false, "it is a Diameter peer: --vendor is not needed, and no secret is read"), diameterFlags(cmd)
	cmd.MarkFlagsOneRequired("vendor", "diameter", "no-radius")
	readSecret, register := cmd.PreRunE, cmd.RunE
	var p live.DiameterPeer
	cmd.PreRunE = func(cmd *cobra.Command, args []string) (err error) {
		if !*diameter && diameterChanged(cmd) {
			return exitcode.Misuse("--rating-group, --apn, --realm, --events and --tls-only are for a Diameter peer: add --diameter")
		}
		if !*diameter {
			return readSecret(cmd, args)
		}
		*secret = rand.Text()
		if p, err = read(); err != nil || cmd.Flags().Changed("vendor") {
			return err
		}
		return cmd.Flags().Set("vendor", "generic")
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if !*diameter {
			return register(cmd, args)
		}
		out := cmd.OutOrStdout()
		err := register(cmd, args)
		if err != nil {
			return err
		}
		cmd.SetOut(io.Discard) // the NAS has been printed
		defer cmd.SetOut(out)
		return c.setDiameter(cmd, *id, "", p)
	}
}
