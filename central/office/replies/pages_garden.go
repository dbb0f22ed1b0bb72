package replies

import (
	"slices"
	"strconv"
	"strings"

	"meridian/central/api"
	"meridian/central/office/console"
	"meridian/internal/nocwords"
	"meridian/internal/reply"
	"meridian/internal/web"
)

// gardensOf returns the user's regions and the gardens of those that have one.
func gardensOf(r *console.Request) ([]web.Option, map[string]*reply.Garden, error) {
	var list api.List[WalledGarden]
	if err := r.Get(GardensPath, &list); err != nil {
		return nil, nil, err
	}
	gardens := map[string]*reply.Garden{}
	for _, g := range list.Items {
		gardens[g.Region] = &g.Garden
	}
	regions, err := regionOptions(r, false)
	return regions, gardens, err
}

func gardensPage(r *console.Request) error {
	regions, gardens, err := gardensOf(r)
	if err != nil {
		return err
	}
	return r.Render(web.T(r, "Walled garden"), gardensView(r, regions, gardens))
}

func editGardenPage(r *console.Request) error {
	regions, gardens, err := gardensOf(r)
	if err != nil {
		return err
	}
	region, g := r.Query("region"), reply.DefaultGarden()
	if !slices.Contains(regions, web.Options(region)[0]) {
		return r.Redirect(gardensHome, "")
	}
	if gardens[region] != nil {
		g = *gardens[region]
	}
	if f := r.Form; !r.Submitted() {
		r.Form = web.NewForm("filter", g.Filter, "nas", strings.Join(g.NAS, "\n"), "attributes", strings.Join(g.Attributes, "\n"),
			"speed_kbps", strconv.FormatInt(g.SpeedKbps, 10), "minutes", strconv.FormatInt(g.Minutes, 10))
		r.Form.Set("reasons", g.Reasons...)
	} else if f.Require(r, "filter", "reasons") {
		g = reply.Garden{Filter: f.Get("filter"), Reasons: f.Values["reasons"], NAS: f.List("nas"), Attributes: splitLines(f.Values.Get("attributes")),
			SpeedKbps: number(r, "speed_kbps"), Minutes: number(r, "minutes")}
		if r.Submit(GardensPath, WalledGarden{GardenRegion{region}, g}, nil) {
			return saved(r, gardensHome)
		}
	}
	var reasons []web.Option
	for _, reason := range reply.GardenReasons() {
		reasons = append(reasons, web.Option{Value: reason, Label: nocwords.Reason(r, reason)})
	}
	title := web.Join(r, web.T(r, "Walled garden"), region)
	return r.Render(title, gardenForm(title, r.Form, reasons))
}
