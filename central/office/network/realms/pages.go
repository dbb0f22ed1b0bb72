package realms

import (
	"strconv"
	"strings"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/internal/setting/realm"
	"meridian/internal/web"
)

const textContext = web.Context("realms")

const pagePath = "/console/radius-access"

func (s *service) pages() {
	p := s.env.Console.Pages(textContext)
	p.Get(pagePath, access.NetworkRead, listPage)
	p.Get(pagePath+"/{region}", access.NetworkRead, ofRegion(regionPage))
	p.Get(pagePath+"/{region}/ca", access.NetworkRead, ofRegion(downloadCA))
	p.Form(pagePath+"/{region}/generate", access.RadiusConfigure, ofRegion(generatePage))
	p.Form(pagePath+"/{region}/upload", access.RadiusConfigure, ofRegion(uploadPage))
	p.Form(pagePath+"/{region}/options", access.RadiusConfigure, ofRegion(optionsPage))
	p.Form(pagePath+"/{region}/client-ca", access.RadiusConfigure, ofRegion(clientCAPage))
	p.Form(pagePath+"/{region}/client", access.RadiusConfigure, ofRegion(clientPage))
	p.Form(pagePath+"/{region}/route", access.RadiusConfigure, ofRegion(routePage))
	p.Form(pagePath+"/{region}/remove-route", access.RadiusConfigure, ofRegion(removeRoutePage))
	p.Form(pagePath+"/{region}/copy", access.RadiusConfigure, ofRegion(copyPage))
	p.Form(pagePath+"/{region}/remove-copy", access.RadiusConfigure, ofRegion(removeCopyPage))
}

// ofRegion gives a page the settings of the region in its address.
func ofRegion(page func(*console.Request, RadiusAccess) error) console.Handler {
	return func(r *console.Request) error {
		var a RadiusAccess
		if err := r.Get(web.Path(Path, r.Param("region")), &a); err != nil {
			return err
		}
		return page(r, a)
	}
}

func listPage(r *console.Request) error {
	var list api.List[RadiusAccess]
	if err := r.Get(Path, &list); err != nil {
		return err
	}
	return r.Render(web.T(r, "EAP, RadSec and proxy"), listView(list.Items))
}

func regionPage(r *console.Request, a RadiusAccess) error {
	return r.Render(web.T(r, "EAP, RadSec and proxy"), regionView(a, r.Can(access.RadiusConfigure)))
}

func downloadCA(r *console.Request, a RadiusAccess) error {
	if a.Certificate == nil || a.Certificate.CA == "" {
		return fault.Missing("region", a.Region, "a CA created by Meridian for the region", "get the CA from the certificate's issuer")
	}
	return r.Download("radius-ca-"+a.Region+".crt", "application/x-pem-file", []byte(a.Certificate.CA))
}

// form submits in to a route if the form was sent, and otherwise shows the fields.
func form(r *console.Request, a RadiusAccess, route string, in any, title string, fields ...templ.Component) error {
	if r.Submitted() && r.Submit(web.Path(Path, a.Region)+route, in, nil) {
		return r.Redirect(web.Path(pagePath, a.Region), web.T(r, "Saved. The region's nodes use it as soon as they receive it."))
	}
	return r.Render(title, formView(title, a.Region, r.Form, fields))
}

func generatePage(r *console.Request, a RadiusAccess) error {
	return form(r, a, "/certificate/generate", CertificateOrder{ServerName: r.Form.Get("server_name")}, web.T(r, "Create a certificate"), replaces(a),
		r.Form.Input(web.Field{Name: "server_name", Label: web.T(r, "Server name"), Placeholder: "radius.example.net", Code: true, Required: true,
			Hint: web.T(r, "Devices check this name. It need not exist in DNS.")}))
}

func uploadPage(r *console.Request, a RadiusAccess) error {
	in := CertificateUpload{Chain: r.Form.Get("chain"), Key: r.Form.Get("key")}
	r.Form.Set("key") // never sent back to the browser
	return form(r, a, "/certificate", in, web.T(r, "Upload a certificate"), replaces(a),
		r.Form.TextArea(web.Field{Name: "chain", Label: web.T(r, "Certificate and intermediate certificates (PEM)"), Rows: 8, Code: true, Required: true}),
		r.Form.TextArea(web.Field{Name: "key", Label: web.T(r, "Private key (PEM)"), Rows: 8, Code: true, Required: true}))
}

func optionsPage(r *console.Request, a RadiusAccess) error {
	f := r.Form
	if !r.Submitted() {
		f.Fill(a.Options)
	}
	return form(r, a, "/options", web.Bind(r, f, realm.TLSOptions{}), web.T(r, "Methods and port"),
		f.Checkbox(web.Field{Name: "peap", Label: "PEAP / MS-CHAPv2"}),
		f.Checkbox(web.Field{Name: "ttls", Label: "TTLS / PAP, MS-CHAPv2"}),
		f.Select(web.Field{Name: "mschapv2", Label: web.T(r, "EAP-MSCHAPv2 without a tunnel"), Options: []web.Option{
			{Label: web.T(r, "Only at VPN gateways, while PEAP or TTLS is on")},
			{Value: realm.MSCHAPv2VPN, Label: web.T(r, "Only at VPN gateways, even without a certificate")},
			{Value: realm.MSCHAPv2Off, Label: web.T(r, "Turned off")},
		}, Hint: web.T(r, "IKEv2 clients use it. It is never offered on Wi-Fi.")}),
		f.Checkbox(web.Field{Name: "tls12_only", Label: web.T(r, "Do not use TLS 1.3 for EAP")}),
		f.Input(web.Field{Name: "radsec_port", Label: web.T(r, "RadSec port"), Type: "numeric", Hint: web.T(r, "Usually 2083. 0 turns RadSec off.")}))
}

func clientCAPage(r *console.Request, a RadiusAccess) error {
	f := r.Form
	if !r.Submitted() && a.ClientCA != nil {
		f.Fill(ClientCAChange{Certificates: a.ClientCA.PEM, SkipRevocation: a.ClientCA.SkipRevocation})
	}
	return form(r, a, "/client-ca", web.Bind(r, f, ClientCAChange{}), web.T(r, "Login by certificate (EAP-TLS)"),
		f.TextArea(web.Field{Name: "certificates", Label: web.T(r, "CA that issues the devices' certificates (PEM)"), Rows: 8, Code: true,
			Hint: web.T(r, "A certificate's common name is the subscriber's login. Leave this empty to turn EAP-TLS off.")}),
		f.Checkbox(web.Field{Name: "skip_revocation", Label: web.T(r, "Do not check revocation"),
			Hint: web.T(r, "Otherwise each node needs the CA's current revocation list, as eap.crl in its data directory.")}))
}

func clientPage(r *console.Request, a RadiusAccess) error {
	if !r.Submitted() {
		r.Form.Set("nas", r.Query("nas"))
	}
	return form(r, a, "/radsec-clients", web.Bind(r, r.Form, RadSecClientChange{}), web.T(r, "RadSec client"),
		r.Form.Input(web.Field{Name: "nas", Label: "NAS", Code: true, Required: true}),
		r.Form.TextArea(web.Field{Name: "certificates", Label: web.T(r, "Client certificate (PEM)"), Rows: 8, Code: true,
			Hint: web.T(r, "Give two while one replaces the other. Leave it empty to end this NAS's RadSec access.")}))
}

func routePage(r *console.Request, a RadiusAccess) error {
	f := r.Form
	for _, route := range a.Routes {
		if !r.Submitted() && route.Name == r.Query("name") {
			f.Fill(route)
			f.Set("servers", serverLines(route, "\n"))
		}
	}
	in := web.Bind(r, f, ProxyRoute{Servers: []HomeServer{}})
	for _, line := range f.List("servers") {
		auth, acct, _ := strings.Cut(line, " ")
		in.Servers = append(in.Servers, HomeServer{Auth: auth, Acct: strings.TrimSpace(acct), Secret: f.Values.Get("secret")})
	}
	return form(r, a, "/proxy-routes", in, web.T(r, "Proxy route"),
		f.Input(web.Field{Name: "name", Label: web.T(r, "Route name"), Code: true, Required: true, ReadOnly: r.Query("name") != ""}),
		f.TextArea(web.Field{Name: "realms", Label: web.T(r, "Realms"), Rows: 3, Code: true, Hint: web.T(r, "One on each line, without the @.")}),
		f.Checkbox(web.Field{Name: "unknown", Label: web.T(r, "All unknown logins")}),
		f.TextArea(web.Field{Name: "nas", Label: web.T(r, "Unknown logins of these NAS"), Rows: 3, Code: true}),
		f.TextArea(web.Field{Name: "servers", Label: web.T(r, "Home servers"), Rows: 3, Code: true, Required: true,
			Placeholder: "192.0.2.10:1812 192.0.2.10:1813",
			Hint:        web.T(r, "One on each line: the address for logins, then the one for accounting if it is not the next port.")}),
		f.Input(web.Field{Name: "secret", Label: web.T(r, "Shared secret"), Type: "password", Hint: web.T(r, "Leave it empty to keep the present one.")}),
		f.Input(web.Field{Name: "timeout_ms", Label: web.T(r, "Timeout in milliseconds"), Type: "numeric", Placeholder: strconv.Itoa(defaultTimeoutMS)}),
		f.Checkbox(web.Field{Name: "allow_unsigned", Label: web.T(r, "Accept replies without Message-Authenticator")}))
}

func serverLines(route ProxyRoute, separator string) string {
	lines := make([]string, len(route.Servers))
	for i, server := range route.Servers {
		lines[i] = server.Auth + " " + server.Acct
	}
	return strings.Join(lines, separator)
}

func removeRoutePage(r *console.Request, a RadiusAccess) error {
	back := web.Path(pagePath, a.Region)
	if r.Form.Confirmed() && r.Submit(web.Path(Path, a.Region)+"/proxy-routes/remove", ProxyRouteRemoval{Name: r.Query("name")}, nil) {
		return r.Redirect(back, web.T(r, "The route is removed."))
	}
	title := web.T(r, "Remove the route {name}", r.Query("name"))
	effect := web.T(r, "Its logins will be refused. Accounting of its open sessions will no longer reach the home servers, and is not charged here.")
	return r.Render(title, removeView(title, a.Region, effect, r.Form))
}
