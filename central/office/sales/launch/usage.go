package launch

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/customers/offerings"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

// defaultSample is that of POST /v1/catalog/preview.
const defaultSample = 200

// runPreview prices the plan that the user chose. The default is the draft's origin, or else the largest plan.
func (v *launchView) runPreview(r *console.Request) error {
	var list api.List[offerings.Offering]
	if err := r.Get("/v1/catalog/offerings?subscribers=true&limit=1000", &list); err != nil {
		return err
	}
	plans := slices.DeleteFunc(list.Items, func(o offerings.Offering) bool {
		return *o.Subscribers == 0 || o.Currency != v.checked.Summary.Currency
	})
	if len(plans) == 0 {
		return nil
	}
	slices.SortStableFunc(plans, func(a, b offerings.Offering) int { return cmp.Compare(*b.Subscribers, *a.Subscribers) })
	in := offerings.PreviewRequest{Content: *v.draft.Content, Plan: plans[0].ID}
	for _, o := range plans {
		v.plans = append(v.plans, web.Option{Value: o.ID, Label: web.Isolate(r, o.Name) + " (" + web.Number(r, *o.Subscribers) + ")"})
		if o.ID == cmp.Or(r.Query("plan"), in.BasedOn) {
			in.Plan = o.ID
		}
	}
	in.Sample, _ = strconv.Atoi(r.Query("sample")) // otherwise the default
	v.national = r.Can(access.MoneyRead) && !r.User.Limited()
	v.choice = web.NewForm("plan", in.Plan, "sample", strconv.Itoa(cmp.Or(in.Sample, defaultSample)))
	if err := r.Post("/v1/catalog/preview", in, &v.preview); err != nil {
		v.previewErr = r.Explain(err)
	}
	return nil
}

// bandText translates the label of a Band, which internal/trial writes in English.
func bandText(ctx context.Context, label string) string {
	numbers := strings.FieldsFunc(label, func(c rune) bool { return c < '0' || c > '9' })
	share := web.LTR(ctx, strings.Join(numbers, "–")+"%")
	switch {
	case strings.Contains(label, "or more"):
		share = web.LTR(ctx, "≥ "+numbers[0]+"%")
	case strings.Contains(label, "over"):
		share = web.LTR(ctx, "> "+numbers[0]+"%")
	case strings.Contains(label, "up to"):
		share = web.LTR(ctx, "0–"+numbers[0]+"%")
	}
	switch {
	case strings.HasPrefix(label, "less"):
		return web.T(ctx, "{share} less", share)
	case strings.HasPrefix(label, "more"):
		return web.T(ctx, "{share} more", share)
	case label == "the same":
		return web.T(ctx, "The same")
	}
	return web.T(ctx, "Paid nothing before")
}

func monthText(ctx context.Context, p *offerings.Preview) string {
	return web.Month(ctx, p.From.Add(14*24*time.Hour)) // the middle of the month is in it in every zone
}

// bands returns the distribution from its first to its last band with subscribers.
func bands(p *offerings.Preview) []offerings.Band {
	bands := p.Distribution
	for len(bands) > 0 && bands[0].Subscribers == 0 {
		bands = bands[1:]
	}
	for len(bands) > 0 && bands[len(bands)-1].Subscribers == 0 {
		bands = bands[:len(bands)-1]
	}
	return bands
}
