package launch

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/billing/runs"
	"meridian/central/office/customers/offerings"
	"meridian/central/office/customers/offerings/naming"
	"meridian/central/office/customers/whatif"
	"meridian/central/office/kit/tz"
	"meridian/central/office/platform/projection"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

const forecastMonths = 12

// ForecastRequest asks what new customers would be invoiced under a draft.
type ForecastRequest struct {
	offerings.Content
	Start     string           `doc:"The day on which they join, at noon. Default: the draft's first day, or today." json:"start,omitempty"     maxLength:"30"`
	Region    string           `doc:"It chooses the legal entity, and so the tax rates."                             json:"region,omitempty"    maxLength:"200"`
	Customers []SampleCustomer `doc:"Default: a light, a typical and a heavy user."                                  json:"customers,omitempty" maxItems:"5"`
	Promotion string           `doc:"The id of the promotion that is sold to them. Default: the last one on offer." json:"promotion,omitempty" maxLength:"200"`
}

// SampleCustomer is a customer who uses the same in every month.
type SampleCustomer struct {
	Name  string        `json:"name,omitempty" maxLength:"100"`
	Usage []SampleUsage `json:"usage,omitempty" maxItems:"32"`
	Day   int           `doc:"The day of the month on which all usage happens. Default: it is spread over all days." json:"day,omitempty" maximum:"28" minimum:"1"`
}

// SampleUsage is a month's use of one usage component.
type SampleUsage struct {
	Component string `json:"component"                          maxLength:"64"`
	Quantity  string `doc:"As in a catalog file: 50GB, 300m, 2." json:"quantity" maxLength:"40"`
}

// Forecast is the first invoices of sample customers.
type Forecast struct {
	Currency  string             `json:"currency"`
	Start     string             `json:"start"`
	Customers []ForecastCustomer `json:"customers"`
	Promotion string             `doc:"The name of the promotion that is sold to them." json:"promotion,omitempty"`
}

// ForecastCustomer is a sample customer with their invoices.
type ForecastCustomer struct {
	SampleCustomer
	Invoices []ForecastInvoice `json:"invoices"`
	Total    string            `json:"total"`
	Tax      string            `json:"tax"`
}

// ForecastInvoice is the invoice at the end of a month. One with a total of zero would not be issued.
type ForecastInvoice struct {
	Date     string `doc:"The first day of the next month."   json:"date"`
	Total    string `json:"total"`
	Tax      string `doc:"The tax in the total."              json:"tax"`
	Discount string `doc:"What promotions have taken off it." json:"discount"`
}

// forecaster rates and invoices sample customers.
type forecaster struct {
	plan    tariff.Offering
	prices  *whatif.Plan
	billing *runs.Forecaster
	start   time.Time // in the installation's zone
	ends    []time.Time
	sold    *tariff.Promotion // nil without one
}

func (s *service) forecast(ctx context.Context, _ *api.Call, in ForecastRequest) (Forecast, error) {
	f, err := store.Read(ctx, s.env.DB, "launch.forecast", func(ctx context.Context, tx store.Tx) (*forecaster, error) { return s.prepare(ctx, tx, &in) })
	if err != nil {
		return Forecast{}, err
	}
	out := Forecast{Currency: string(f.plan.Currency), Start: f.start.Format(time.DateOnly)}
	if f.sold != nil {
		out.Promotion = naming.Of(ctx, f.sold.Name, f.sold.Names)
	}
	if len(in.Customers) == 0 {
		in.Customers = usualCustomers(&f.plan)
	}
	for i, c := range in.Customers {
		rows, err := f.rate(ctx, c, fmt.Sprintf("customers[%d]", i))
		if err != nil {
			return out, err
		}
		list, err := f.billing.Invoices(ctx, in.Region, f.ends, rows)
		if err != nil {
			return out, err
		}
		out.Customers = append(out.Customers, f.summarize(c, list))
	}
	return out, nil
}

// prepare reads the draft as publishing would, and the rules of billing.
func (s *service) prepare(ctx context.Context, tx store.Tx, in *ForecastRequest) (*forecaster, error) {
	file := in.YAML
	if in.Form != nil {
		file = in.Form.YAML()
	}
	review, err := s.env.API.ReviewPublishing(ctx, tx, []byte(file))
	if err != nil {
		return nil, err
	}
	if len(review.Offerings) != 1 {
		return nil, fault.Bad("yaml", "", "a draft holds one offering", "give one")
	}
	f, zone := &forecaster{plan: review.Offerings[0]}, tz.Of(s.env.Installation)
	first := time.Unix(max(f.plan.ValidFrom, f.plan.Eligibility.From, s.env.Now().Unix()), 0).In(zone).Format(time.DateOnly)
	if f.start, err = time.ParseInLocation(time.DateTime, cmp.Or(in.Start, first)+" 12:00:00", zone); err != nil ||
		f.start.Year() < 2000 || f.start.Year() > 2200 {
		return nil, fault.Bad("start", in.Start, "not a valid date", "write a date such as 2027-01-01")
	}
	if err := s.sellPromotion(ctx, tx, f, in); err != nil {
		return nil, err
	}
	f.plan.ValidFrom, f.plan.ValidUntil = 0, 0
	tables := map[string]*rating.Prefixes{}
	if err := (offerings.Versioned{Versions: []tariff.Offering{f.plan}}).LoadTables(ctx, tx, s.env, tables); err != nil {
		return nil, err
	}
	if f.prices, err = whatif.Compile(&f.plan, tables, false); err != nil {
		return nil, fault.Bad("yaml", "", err.Error(), "correct the draft")
	}
	if f.billing, err = s.billing.Forecaster(ctx, tx, &f.plan); err != nil {
		return nil, err
	}
	f.ends = f.billing.Ends(f.start, forecastMonths)
	return f, nil
}

// rate returns a customer's charges, as the ledger would hand them to billing.
func (f *forecaster) rate(ctx context.Context, c SampleCustomer, field string) (rows []projection.Unbilled, _ error) {
	end := f.ends[len(f.ends)-1]
	used, err := f.usage(c, field, end)
	if err != nil {
		return nil, err
	}
	story := whatif.Story{Subscribers: []whatif.Subscriber{{Start: f.start}}, Used: slices.Values(used), Last: end}
	if f.sold != nil {
		story.Subscribers[0].Promotion = f.sold.ID
	}
	for charge, err := range f.prices.Price(story) {
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		if err != nil {
			return nil, fault.Bad(field, charge.Component, "the draft cannot price this customer's usage", "enter less usage, or none of this kind")
		}
		rows = append(rows, invoices.RatedCharges(&f.plan, charge)...)
	}
	return rows, nil
}

func (f *forecaster) summarize(c SampleCustomer, list []*invoices.Invoice) ForecastCustomer {
	out := ForecastCustomer{SampleCustomer: c}
	var total, tax money.Amount
	for i, v := range list {
		var discount money.Amount
		v = cmp.Or(v, &invoices.Invoice{})
		for k := range v.Lines {
			discount += v.Lines[k].Discount
		}
		total, tax = total+v.Total, tax+v.Tax
		out.Invoices = append(out.Invoices, ForecastInvoice{
			Date: f.ends[i].Format(time.DateOnly), Total: v.Total.String(), Tax: v.Tax.String(),
			Discount: discount.String(),
		})
	}
	out.Total, out.Tax = total.String(), tax.String()
	return out
}
