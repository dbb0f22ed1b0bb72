package restored

import (
	"slices"
	"strconv"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/central/office/kit/hold"
	"meridian/internal/web"
)

const seriesRoute = "/v1/number-series"

// series is an item of seriesRoute.
type series struct {
	hold.LastNumber
	Unconfirmed bool `json:"unconfirmed"`
}

func mayFinish(r *console.Request) bool {
	return r.Can(access.RegionsManage) && r.Can(access.BillingConfigure)
}

func unconfirmedSeries(r *console.Request) (all []series, _ error) {
	for after := ""; ; {
		var page api.List[series]
		if err := r.Get(web.URL(seriesRoute, "after", after), &page); err != nil {
			return nil, err
		}
		all = append(all, slices.DeleteFunc(page.Items, func(s series) bool { return !s.Unconfirmed })...)
		if after = page.Next; after == "" {
			return all, nil
		}
	}
}

func (s series) field(r *console.Request) web.Field {
	kind := map[string]string{
		"invoice": web.Mark("Invoices"), "credit_note": web.Mark("Credit notes"),
		"debit_note": web.Mark("Debit notes"), "pro_forma": web.Mark("Pro-forma invoices"),
	}[s.Kind]
	year := ""
	if s.Year != 0 {
		year = strconv.Itoa(s.Year)
	}
	return web.Field{Name: "last-" + s.Entity + "-" + s.Kind + year, Label: web.Join(r, web.T(r, kind), year, s.Entity),
		Hint: web.T(r, "The database's last number is {number}.", strconv.FormatInt(s.Last, 10))}
}

// submitFinish sends the form that ends all holds, and reports success.
func submitFinish(r *console.Request, waiting []series) bool {
	f := r.Form
	in := FinishRequest{NoOther: f.Checked("no_other_documents"), Discard: new(f.Checked("discard")), Force: f.Checked("force")}
	for _, s := range waiting {
		name := s.field(r).Name
		if f.Get(name) == "" {
			continue
		}
		last, err := strconv.ParseInt(f.Get(name), 10, 64)
		if err != nil || last < s.Last {
			f.Fail(name, web.T(r, "Enter a whole number from {number}, without the prefix.", strconv.FormatInt(s.Last, 10)))
		}
		in.Series = append(in.Series, hold.LastNumber{Entity: s.Entity, Kind: s.Kind, Last: last, Year: s.Year})
	}
	return blockUsed(r) && r.Submit(finishPath, in, nil)
}
