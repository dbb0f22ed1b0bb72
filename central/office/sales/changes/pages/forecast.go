package pages

import (
	"slices"
	"time"

	"meridian/central/core/access"
	"meridian/central/office/customers/care"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/kit/console"
	"meridian/central/office/sales/changes"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

// maxForecast bounds the scheduled orders that a page has priced. They are the earliest ones.
const maxForecast = 10

// forecast adds the services that are still to start, and names the plan that charges each next fee. If an order cannot
// be priced, no fee is shown rather than a wrong one.
func forecast(r *console.Request, customer string, services []status.Service) []status.Service {
	if !r.Can(access.MoneyRead) {
		return services
	}
	all, err := readOutlook(r, customer)
	for k := 0; err == nil && k < min(len(all.Scheduled), maxForecast); k++ {
		x := &all.Scheduled[k]
		i := slices.IndexFunc(services, func(s status.Service) bool { return s.ID == x.Subscription })
		switch {
		case x.Process == changes.NewConnection:
			services = append(services, status.Service{ID: x.Order})
			err = price(r, &services[len(services)-1], x, web.Path("/v1/customers", customer, "service-preview"), "account", x.Account, "region", x.Region)
		case i >= 0 && !services[i].NextFeeAt.Before(x.At):
			services[i].Plan.Name = x.Plan
		}
	}
	for i := 0; err != nil && i < len(services); i++ {
		services[i].NextFee = ""
	}
	return services
}

// price sets a service's next fee to what the order charges on its date, or else to the first fee after that.
func price(r *console.Request, s *status.Service, x *changes.Scheduled, route string, pairs ...string) error {
	var p care.Preview
	if err := r.Get(web.URL(route, append(pairs, "offering", x.Offering, "sales_order", x.Order, "at", x.At.Format(time.RFC3339))...), &p); err != nil {
		return err
	}
	s.Plan, s.NextFee, s.NextFeeAt = p.Plan, p.NextFee, p.NextFeeAt
	if total, err := money.Parse(p.Total); err == nil && total > 0 {
		s.NextFee, s.NextFeeAt = p.Total, x.At
	}
	return nil
}
