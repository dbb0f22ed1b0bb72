package suite_test

import (
	"bytes"
	"context"
	"image"
	"image/gif"
	"image/jpeg"
	"image/png"
	"net/http"
	"strings"
	"testing"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/billing/entities"
	"meridian/central/office/testkit"
)

func TestDetailsAndLogo(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t)
	var e entities.Entity
	c.Post("/v1/entities", `{"id":"west","name":" <script>West ","regions":["south"],"address":{"country":"de"},`+
		`"bank":{"iban":"de89 3704 0044 0532 0130 00","bic":"cobadeffxxx"}}`, &e)
	if e.Name != "<script>West" || e.Address.Country != "DE" || e.Bank.IBAN != "DE89370400440532013000" {
		t.Errorf("stored %+v", e)
	}
	const russian = `"bik":"044525225","correspondent_account":"30101810400000000225","account":"40702810938000000001"`
	c.Post("/v1/entities/default", `{"name":"ООО «Связь»","bank":{`+russian+`}}`, nil)
	for field, details := range map[string]string{
		"bank.iban": `"bank":{"iban":"DE89370400440532013001"}`, "bank.bic": `"bank":{"bic":"COBA"}`, "bank.bik": `"bank":{"bik":"4452"}`,
		"bank.account":               `"bank":{` + strings.Replace(russian, "0001", "0002", 1) + `}`,
		"bank.correspondent_account": `"bank":{` + strings.Replace(russian, "0225", "0226", 1) + `}`,
		"address.country":            `"address":{"country":"UK"}`, "email": `"email":"west"`, "tax_id": `"tax_id":"1\n2"`, "regions": `"regions":["south"]`,
	} {
		if got := c.Refused(http.StatusBadRequest, http.MethodPost, "/v1/entities/default", `{"name":"A",`+details+`}`); got.Field != field {
			t.Errorf("%s: %+v", details, got)
		}
	}
	c.Refused(http.StatusBadRequest, http.MethodPost, "/v1/entities", `{"id":"east","name":"A","regions":["east"]}`)
	c.Refused(http.StatusConflict, http.MethodPost, "/v1/entities", `{"id":"west","name":"A"}`)

	var asPNG, asJPEG, asGIF, wide bytes.Buffer
	picture := image.NewGray16(image.Rect(0, 0, 40, 20))
	png.Encode(&asPNG, picture)
	jpeg.Encode(&asJPEG, picture, nil)
	gif.Encode(&asGIF, picture, nil)
	png.Encode(&wide, image.NewGray(image.Rect(0, 0, 2001, 1)))
	const logoPath = "/v1/entities/west/logo"
	for _, bad := range [][]byte{[]byte(`<svg onload="alert(1)"/>`), asGIF.Bytes(), asPNG.Bytes()[:50]} {
		c.Refused(http.StatusBadRequest, http.MethodPost, logoPath, map[string]any{"image": bad})
	}
	for _, large := range [][]byte{wide.Bytes(), append(bytes.Clone(asPNG.Bytes()), make([]byte, 512<<10)...)} {
		c.Refused(http.StatusRequestEntityTooLarge, http.MethodPost, logoPath, map[string]any{"image": large})
	}
	c.Post(logoPath, map[string]any{"image": asJPEG.Bytes()}, &e)
	c.Post(logoPath, map[string]any{"image": append(asPNG.Bytes(), "<script>alert(1)</script>"...)}, nil)
	c.Post("/v1/entities/west", `{"name":"<script>West"}`, nil) // the logo stays
	farid := c.User("farid", access.Finance)
	served := c.Page(farid, "/console/entities/west/logo/image")
	if _, err := png.Decode(strings.NewReader(served.Body)); err != nil || strings.Contains(served.Body, "script") ||
		served.Header.Get("Content-Type") != "image/png" {
		t.Errorf("the logo: %v, %v", err, served.Header)
	}
	if page := c.Page(farid, "/console/entities/west"); !strings.Contains(page.Body, "&lt;script&gt;West") || !strings.Contains(page.Body, "logo/image") {
		t.Error(page.Body)
	}
	c.SubmitPage(farid, "/console/entities/west/logo", "remove", "true")
	c.Refused(http.StatusNotFound, http.MethodGet, logoPath, nil)
	old, err := store.Read(t.Context(), c.Env.DB, "logo", func(ctx context.Context, tx store.Tx) (entities.Logo, error) {
		return entities.LoadLogo(ctx, tx, e.Logo)
	})
	if err != nil || old.ContentType != "image/jpeg" {
		t.Errorf("the logo of earlier documents: %s, %v", old.ContentType, err)
	}
}
