package ctl

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/url"

	"github.com/spf13/cobra"

	"meridian/central/office/staff/signin"
	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/cli/render"
)

// signInAction makes cmd post body to a route under /v1/users/LOGIN/sign-in. show prints the response.
func (c *ctl) signInAction(cmd *cobra.Command, route string, body any, show func(site, response string) error) *cobra.Command {
	login := cmd.Flags().String("login", "", "the user's `name`")
	key := cmd.Flags().String("key", "", keyUsage)
	cli.MustMark(cmd, "login")
	cmd.Args = cobra.NoArgs
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		client, err := c.client()
		if err != nil {
			return err
		}
		defer client.Close()
		response, err := client.Send(cmd.Context(), "/v1/users/"+url.PathEscape(*login)+"/sign-in/"+route, newKey(*key), body)
		if err != nil || show == nil {
			return c.print(cmd, response, err)
		}
		return show(client.Addr(), response)
	}
	return withoutFields(cmd, "sessions")
}

func (c *ctl) signInLink() *cobra.Command {
	cmd := &cobra.Command{
		Use: "sign-in-link", Short: "Print a link with which a user sets their console password",
		Long: "Prints a link that works once, for 24 hours. Use it for a new user, or when a password is lost. Whoever opens the\n" +
			"link chooses the user's password, so send it to that user alone. A new link replaces an earlier one.",
		Example: cli.Examples("ctl operator sign-in-link --dir .demo --login admin"),
	}
	return c.signInAction(cmd, "link", struct{}{}, func(site, response string) error {
		var link signin.Link
		if err := json.Unmarshal([]byte(response), &link); err != nil {
			return exitcode.Check("the response is not a link: %w", err)
		}
		if link.Path == "" {
			return exitcode.Misuse("a link was already issued with this --key, and is shown only once: use a new key")
		}
		link.URL = cmp.Or(link.URL, site+link.Path)
		if !c.tables(cmd) {
			return c.printValue(cmd, link)
		}
		_, err := fmt.Fprintf(cmd.OutOrStdout(),
			"Open this link to set the password of %s. It works once, for 24 hours:\n  %s\n", render.Text(link.Login),
			render.Text(link.URL))
		return err
	})
}

func (c *ctl) setStaffPassword() *cobra.Command {
	var body signin.NewPassword
	cmd := &cobra.Command{
		Use: "set-password", Short: "Set a user's console password",
		Long: "Reads a password of 12 to 128 characters from standard input, sets it, and ends the user's sessions.\n" +
			"For another person, prefer sign-in-link: then only they know the password.",
		Example: cli.Examples("ctl operator set-password --dir .demo --login LOGIN < password.txt"),
		PreRunE: secretTo(&body.Password, "new password"),
	}
	return c.signInAction(cmd, "password", &body, nil)
}

func (c *ctl) resetSignIn() *cobra.Command {
	var body signin.Reset
	cmd := &cobra.Command{
		Use: "reset-sign-in", Short: "Sign a user out of the console, and remove their TOTP or password",
		Long: "Ends a user's console sessions, set-password link and regional credentials. " +
			"Removing the password also ends an API token that the user made for themselves.",
		Example: cli.Examples("ctl operator reset-sign-in --dir .demo --login LOGIN --totp",
			"ctl operator reset-sign-in --dir .demo --all --oidc"),
	}
	all := cmd.Flags().Bool("all", false, "with --oidc, in place of --login: reset every user who is linked to the provider")
	resetOne := c.signInAction(cmd, "reset", requestFlags(cmd, &body), nil).RunE
	delete(cmd.Flags().Lookup("login").Annotations, cobra.BashCompOneRequiredFlag)
	cmd.MarkFlagsOneRequired("login", "all")
	cmd.MarkFlagsMutuallyExclusive("login", "all")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if cmd.Flags().Changed("login") {
			return resetOne(cmd, args)
		}
		if !*all || !body.OIDC || body.TOTP || body.Password {
			return exitcode.Misuse("--all resets only single sign-on: give it with --oidc, and without --totp or --remove-password")
		}
		key := newKey(cmd.Flags().Lookup("key").Value.String())
		return c.send(cmd, "/v1/sign-in/oidc/reset", key, struct{}{})
	}
	return cmd
}
