package provider

import "testing"

func TestPaymobsCheckoutIsThatOfItsCountry(t *testing.T) {
	for api, want := range map[string]string{
		"":                        "https://eg.checkout.paymob.com/",
		"https://oman.paymob.com": "https://om.checkout.paymob.com/",
		"https://ksa.paymob.com/": "https://ksa.checkout.paymob.com/",
		"https://uae.paymob.com":  "https://uae.checkout.paymob.com/",
		"https://pay.example":     "https://pay.example/unifiedcheckout/",
	} {
		var p Paymob
		p.APIURL = api
		if got := p.checkout(); got != want {
			t.Errorf("%q: %s, want %s", api, got, want)
		}
	}
}
