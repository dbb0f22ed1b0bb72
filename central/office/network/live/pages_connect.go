package live

import (
	"cmp"
	"context"
	"encoding/base64"
	"net/http"
	"strings"

	"github.com/a-h/templ"

	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

// secretCookie takes a new secret to the next page, which shows it once. The API never returns a secret.
const secretCookie = "nas_secret"

func connectPath(id string) string { return web.Path("/console/nas", id, "connect") }

func setSecretCookie(r *console.Request, value string, seconds int) {
	//nolint:gosec // Secure follows the connection: a local installation serves plain HTTP on loopback.
	http.SetCookie(r.W, &http.Cookie{Name: secretCookie, Value: value, Path: console.HomePath, MaxAge: seconds,
		HttpOnly: true, Secure: r.HTTP.TLS != nil, SameSite: http.SameSiteStrictMode})
}

func passSecret(r *console.Request, id, secret string) {
	setSecretCookie(r, base64.RawURLEncoding.EncodeToString([]byte(r.User.ID+"\n"+id+"\n"+secret)), 60)
}

// takeSecret returns the secret that this user has just given the NAS, or "".
func takeSecret(r *console.Request, id string) string {
	cookie, err := r.HTTP.Cookie(secretCookie)
	if err != nil || web.Background(r.HTTP) {
		return ""
	}
	text, _ := base64.RawURLEncoding.DecodeString(cookie.Value) // a damaged one does not match
	secret, ok := strings.CutPrefix(string(text), r.User.ID+"\n"+id+"\n")
	if !ok {
		return ""
	}
	setSecretCookie(r, "", -1)
	return secret
}

// ReadContact asks the region of a NAS about it.
func ReadContact(r *console.Request, id string) (c NASContact, err error) {
	err = r.Get(web.Path("/v1/network/nas", id), &c)
	return c, err
}

func connectPage(r *console.Request) error {
	c, err := ReadContact(r, r.Param("id"))
	if err != nil {
		return err
	}
	title := web.T(r, "Connect NAS {name}", nameOf(r, c.ID))
	return r.Render(title, web.Header(web.Head{Title: title, Back: c.back()}), connectView(Instructions(r, c)))
}

// Instructions shows what to enter in a NAS, and follows whether it has sent its first packet.
func Instructions(r *console.Request, c NASContact) templ.Component {
	secret := takeSecret(r, c.ID)
	only, several := c.servers()[0], len(c.Servers) > 1
	shown := web.Text(web.T(r, "It was shown only once. To set a new one, edit the NAS."))
	if secret != "" {
		shown = web.ID(secret).WithNote(web.T(r, "Copy it now. It is not shown again."))
	}
	facts := []web.Fact{
		{Label: web.T(r, "RADIUS server"), Value: web.ID(only.address()), Hide: several},
		{Label: web.T(r, "Authentication port"), Value: web.ID(only.auth()), Hide: several},
		{Label: web.T(r, "Accounting port"), Value: web.ID(only.acct()), Hide: several},
		{Label: web.T(r, "CoA port of the NAS"), Value: web.ID(c.coaPort()), Hide: c.CoA == ""},
		{Label: web.T(r, "Shared secret"), Value: shown},
	}
	return instructionsView(c, facts, c.settings(secret), []web.Action{
		{Label: web.T(r, "Edit"), Href: web.Path("/console/nas", c.ID, "edit"), Hide: !r.Can(access.NASWrite)},
		{Label: web.T(r, "Login log"), Href: web.URL("/console/logins", "region", c.Region), Hide: !r.Can(access.SessionsRead)},
	})
}

func contactNotice(ctx context.Context, c NASContact) templ.Component {
	switch {
	case c.Gap != nil:
		return web.Notice(web.Warn, "", gapText(ctx, *c.Gap))
	case c.Heard():
		return web.Notice(web.OK, web.T(ctx, "The NAS is connected."), web.T(ctx, "Last packet: {ago}", web.Ago(web.RealTime(ctx), c.LastHeard)))
	case c.Diameter != nil:
		return web.Notice(web.Info, web.T(ctx, "Waiting for the first packet."), web.T(ctx, "Refused connections appear in the login log."))
	case c.Dropped > 0:
		return web.Notice(web.Bad, web.T(ctx, "Packets arrive, but are not valid."), web.T(ctx, "Check that the NAS has the same shared secret."))
	}
	return web.Notice(web.Info, web.T(ctx, "Waiting for the first packet."),
		web.T(ctx, "Enter these settings in the NAS, and try any login. Packets from an address other than {address} appear in the login log.",
			web.LTR(ctx, c.Address)))
}

// vendorHint says where a vendor's settings go, and what they leave to the user.
func vendorHint(ctx context.Context, vendor string) string {
	return web.T(ctx, cmp.Or(map[string]string{
		"mikrotik":    web.Mark("Paste these lines into the router's terminal."),
		"accel-ppp":   web.Mark("Add these lines to accel-ppp.conf, and load the modules radius and shaper."),
		"pppd":        web.Mark("Add these lines to the two files in /etc/radiusclient. The manual’s page on PPPoE has the rest."),
		"coovachilli": web.Mark("Add these lines to chilli.conf."),
		"pfsense": web.Mark("Enter these values as an authentication server. In the captive portal, " +
			"choose Interim updates, and use the RADIUS attributes for timeout, quota and bandwidth."),
		"cisco":   web.Mark("These lines are for IOS XE. They replace the default methods for PPP."),
		"juniper": web.Mark("These lines replace the router's access profile. Speeds also need the dynamic profile rate-limit."),
		"huawei":  web.Mark("Then use this server group in the subscribers' domain, with RADIUS authentication and accounting."),
		"nokia":   web.Mark("These lines are for the classic CLI. Then use both policies for the subscribers' interfaces and profiles."),
	}[vendor], web.Mark("Enter these values as the RADIUS server of the NAS, and turn on accounting with interim updates.")))
}
