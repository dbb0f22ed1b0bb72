package install

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"net/url"
	"os"
	"strings"

	"meridian/central/office/staff/signin"
	"meridian/cmd/meridian/client/apiclient"
	"meridian/cmd/meridian/config"
)

// adminClient calls the directory's centre with the first admin's token.
func (d *Dir) adminClient(centre config.Central) (*apiclient.Client, error) {
	secret, err := d.readLine(tokenFile)
	if err != nil {
		return nil, err
	}
	ca, err := os.ReadFile(d.CAFile())
	if err != nil {
		return nil, err
	}
	client := apiclient.New(centreURL(centre), secret)
	return client, client.Trust(ca)
}

func consoleSite(centre config.Central) string {
	return cmp.Or(strings.TrimSuffix(centre.Console.URL, "/"), centreURL(centre))
}

// FirstSignInLink issues a set-password link for the first admin, if they have no way to sign in
// yet. Otherwise, and on any failure, it returns "": meridian ctl can issue one and explain failures.
func (d *Dir) FirstSignInLink(ctx context.Context) string {
	centre, err := d.centreSettings()
	if err != nil {
		return ""
	}
	client, err := d.adminClient(centre)
	if err != nil {
		return ""
	}
	defer client.Close()
	route := "/v1/users/" + url.PathEscape(centre.BootstrapLogin) + "/sign-in"
	var status signin.Status
	if body, err := client.Raw(ctx, route); err != nil || json.Unmarshal([]byte(body), &status) != nil || status.Password || status.OIDC {
		return ""
	}
	var link signin.Link
	if body, err := client.Send(ctx, route+"/link", rand.Text(), struct{}{}); err != nil || json.Unmarshal([]byte(body), &link) != nil {
		return ""
	}
	return consoleSite(centre) + link.Path
}

// portalSite is the scheme and host by which customers reach self-care.
func portalSite(centre config.Central) string {
	if p := centre.Portal; p.URL == "" && p.HTTP != "" {
		centre.HTTP, centre.HTTPCertFile = p.HTTP, p.HTTPCertFile
		return centreURL(centre)
	}
	return strings.TrimSuffix(cmp.Or(centre.Portal.URL, centre.PublicURL, consoleSite(centre)), "/")
}
