package pages

import (
	"time"

	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

// termFact shows a service's minimum term, if one is running.
func termFact(r *console.Request, customer, service string) web.Fact {
	var all struct {
		Terms []struct {
			Subscription string    `json:"subscription"`
			EndsAt       time.Time `json:"ends_at"`
			ExitFee      string    `json:"exit_fee"`
			Currency     string    `json:"currency"`
		} `json:"terms"`
	}
	fact := web.Fact{Label: web.T(r, "Minimum term")}
	if err := r.Get(web.Path("/v1/customers", customer, "service-changes"), &all); err != nil {
		fact.Value = web.Text(r.Explain(err))
	}
	for _, t := range all.Terms {
		if t.Subscription != service {
			continue
		}
		if fact.Value = web.Text(web.T(r, "Until {date}", web.Date(r, t.EndsAt))); t.ExitFee != "" {
			fact.Value.Note = web.T(r, "Leaving early costs {amount}.", web.Money(r, t.ExitFee, t.Currency))
		}
	}
	fact.Hide = fact.Value.Text == ""
	return fact
}
