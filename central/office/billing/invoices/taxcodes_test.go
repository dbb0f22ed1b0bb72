package invoices

import (
	"slices"
	"testing"

	"meridian/internal/web"
)

func TestTheListHasTodaysRates(t *testing.T) {
	rates := []rate{
		{Code: "VAT", Percent: "16"}, {Code: "VAT", From: "2027-01-01", Percent: "19"},
		{Code: "VAT", From: "2027-07-01", Percent: "21"},
		{Code: "NEW", From: "2027-07-01", Percent: "5"},
		{Code: "LOW", Percent: "7"}, {Entity: "austria", Code: "LOW", Percent: "10"},
	}
	var got []string
	for _, o := range optionsOf(web.WithLocale(t.Context(), web.Locale{Language: "en"}), rates, "2027-03-01") {
		got = append(got, o.Value+"="+web.Plain(o.Label))
	}
	if want := []string{"LOW=LOW", "VAT=VAT · 19%", "=No tax"}; !slices.Equal(got, want) {
		t.Errorf("the options are %q, want %q", got, want)
	}
}
