package suite_test

import (
	"bytes"
	"fmt"
	"image"
	"image/png"
	"strings"
	"testing"

	"meridian/central/core/access"
	"meridian/central/office/payments/vouchers"
	"meridian/central/office/testkit"
	"meridian/internal/format/pdf/pdftest"
)

//meridian:deep
func TestAHotspotCardHasAQRCodeTheNetworkAndTheLogo(t *testing.T) {
	t.Parallel()
	w := vouchersWorld{World: testkit.Start(t)}
	w.finance = w.User("fin", access.Finance)
	var logo bytes.Buffer
	testkit.Must(t, png.Encode(&logo, image.NewGray(image.Rect(0, 0, 60, 20))))
	w.Post("/v1/entities/default/logo", testkit.Body{"image": logo.Bytes()}, nil)
	for _, c := range []struct{ language, network, page, qr string }{
		{"en", "Harbour; guests", "", `WIFI:T:nopass;S:Harbour\; guests;;`},
		{"ar", "Harbour", "http://wifi.example/login", "http://wifi.example/login?username=CODE&password="},
		{"ru", "", "", "CODE"},
	} {
		var b vouchers.Batch
		w.finance.Post(batches, vouchers.NewBatch{Name: "Day pass", Amount: "5", Currency: "EUR", Size: 1, Expires: w.day(9),
			Region: "north", Hotspot: &vouchers.HotspotTerms{Hours: "24", Gigabytes: "1.5", Devices: 2, DownMbps: "10"}}, &b)
		issue := fmt.Sprintf("/console/vouchers/batches/%d/issue", b.Number)
		w.Contains(w.SubmitPage(w.finance, issue, "format", "pdf", "login_page", "wifi").Text(), "Enter an address")
		sheet := w.SubmitPage(w.finance, issue+"?lang="+c.language, "format", "pdf", "network", c.network,
			"login_page", c.page).Body
		file := pdftest.Open(t, "hotspot-"+c.language, []byte(sheet))
		text := file.Pages()[0]
		w.Contains(text, c.network)
		w.Contains(sheet, "/Width 60")
		w.Equal("the QR code", file.QR(1), strings.Replace(c.qr, "CODE", codePattern.FindString(text), 1))
	}
}
