package vouchers

import (
	"context"
	"net/url"
	"strings"

	"meridian/central/office/kit/console"
	"meridian/internal/format/pdf"
	"meridian/internal/web"
)

const (
	maxNetwork   = 32 // bytes of an SSID
	maxLoginPage = 60 // a longer address makes the QR code too fine to print
)

// branding is what hotspot cards show besides their terms. Each part is optional.
type branding struct {
	network, loginPage string
	logo               *pdf.Image
}

// checkBranding must pass before the codes are issued, because they can be printed only once.
func checkBranding(r *console.Request) bool {
	if len(r.Form.Get("network")) > maxNetwork {
		r.Form.Fail("network", web.T(r, "The name of a Wi-Fi network has at most 32 bytes."))
		return false
	}
	page := r.Form.Get("login_page")
	u, err := url.Parse(page)
	valid := err == nil && (u.Scheme == "http" || u.Scheme == "https") && u.Host != "" && !strings.ContainsAny(page, "?#")
	if page != "" && (!valid || len(page) > maxLoginPage) {
		r.Form.Fail("login_page", web.T(r, "Enter an address of up to 60 characters, such as http://wifi.example/login."))
		return false
	}
	return true
}

func brandingOf(r *console.Request) branding {
	brand := branding{network: r.Form.Get("network"), loginPage: r.Form.Get("login_page")}
	var logo struct{ Image []byte }
	if r.Get("/v1/entities/default/logo", &logo) == nil {
		brand.logo, _ = pdf.NewImage(logo.Image) // the codes are issued by now, so they are printed without it
	}
	return brand
}

// scanned is the text of a card's QR code. It logs in, or else joins the network, or else is the code.
func (brand branding) scanned(code string) string {
	switch {
	case brand.loginPage != "":
		return brand.loginPage + "?username=" + url.QueryEscape(code) + "&password="
	case brand.network != "":
		escape := strings.NewReplacer(`\`, `\\`, `;`, `\;`, `,`, `\,`, `:`, `\:`, `"`, `\"`)
		return "WIFI:T:nopass;S:" + escape.Replace(brand.network) + ";;"
	}
	return code
}

func (brand branding) writeCard(
	ctx context.Context, d *pdf.Document, x, y, width float64, b *Batch, card Card, sample string,
) {
	const side, logoWidth = 21 * pdf.MM, 13 * pdf.MM
	t, small, beside := &b.Hotspot.HotspotTerms, pdf.Style{Size: 7, Figure: true}, width-side+2*pdf.MM
	if qr, err := pdf.NewQR(brand.scanned(card.Code)); err == nil { // checkBranding has bounded the text
		d.QR(x+beside, y+pdf.MM, side, qr)
	}
	d.Text(x, y+2.5*pdf.MM, beside, pdf.Style{Size: 8, Figure: true}, b.Name)
	d.Text(x, y+6.3*pdf.MM, beside, pdf.Style{Size: 13, Bold: true, Figure: true}, gives(ctx, t))
	d.Text(x, y+12.7*pdf.MM, beside, small, web.Join(ctx, web.Money(ctx, b.Amount, b.Currency), conditions(ctx, t)))
	if brand.network != "" {
		d.Text(x, y+16.7*pdf.MM, beside, pdf.Style{Size: 8, Bold: true, Figure: true},
			web.T(ctx, "Wi-Fi: {name}", brand.network))
	}
	d.Text(x, y+21.3*pdf.MM, width, pdf.Style{Size: 13, Bold: true, Figure: true}, web.LTR(ctx, card.Code))
	if sample != "" {
		d.Text(x, y+27.3*pdf.MM, width, pdf.Style{Size: 7, Bold: true}, sample)
	} else {
		d.Text(x, y+27.3*pdf.MM, width, small, web.T(ctx, "Enter it as the login. No password is needed."))
	}
	if brand.logo != nil {
		width -= logoWidth + pdf.MM
		d.Image(x+width+pdf.MM, y+31.3*pdf.MM, logoWidth, 6*pdf.MM, brand.logo)
	}
	until := web.T(ctx, "Valid through {date}", web.Day(ctx, b.Expires))
	if t.Hours != "" {
		until = web.T(ctx, "Start by {date}", web.Day(ctx, b.Expires))
	}
	d.Text(x, y+30.8*pdf.MM, width, small, until)
	d.Text(x, y+34*pdf.MM, width, small, web.T(ctx, "Serial number {serial}", web.LTR(ctx, card.Serial)))
}
