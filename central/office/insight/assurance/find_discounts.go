package assurance

import (
	"context"
	"fmt"
	"time"

	"meridian/central/office/customers/discounts"
	"meridian/internal/pure/contract"
)

// A service is nearly free if discounts take so many percent off its fees for over three months.
const nearlyFreePercent = 90

// givenDiscount is a personal discount with the login of the employee who gave it.
type givenDiscount struct {
	contract.Discount
	By string `json:"by"`
}

// nearlyFree adds up the time of a service's large discounts from a year ago on, so a chain of short ones is found too.
func (s *scan) nearlyFree(ctx context.Context) (out []finding, _ error) {
	services, err := query[struct {
		finding
		Offering  string
		Discounts []givenDiscount
	}](ctx, s, `SELECT l.id AS subject, l.home AS region, a.customer, a.currency, l.offering, d.discounts::JSONB AS discounts
		FROM published.service_discounts AS d JOIN published.subscriptions AS l ON l.id = d.subscription AND l.home = d.region
		JOIN published.accounts AS a ON a.id = l.account WHERE NOT l.terminated`)
	yearAgo := s.now.AddDate(-1, 0, 0).Unix()
	for i := range services {
		f, seconds := services[i].finding, int64(0)
		for _, d := range services[i].Discounts {
			live := d.AppliesTo(services[i].Offering) && d.Until > s.now.Unix()
			p := s.plan(d.Offering)
			if live {
				p = s.plan(services[i].Offering)
			}
			off := rounded(discounts.MonthlyOff(&p.Offering, &d.Discount), p.Currency)
			if off == 0 || off < scale(p.fee, nearlyFreePercent, 100) {
				continue
			}
			seconds += max(d.Until-max(d.From, yearAgo), 0)
			if live {
				f.Employee, f.Since, f.Amount = d.By, new(time.Unix(d.From, 0).UTC()), off
				f.Key = fmt.Sprint(d.From) // accepting one discount must not hide the next
			}
		}
		if f.Amount > 0 && seconds > discounts.ThreeMonths {
			out = append(out, f)
		}
	}
	return out, err
}
