package replies

import (
	"slices"

	"meridian/central/api"
	"meridian/central/office/kit/console"
	"meridian/internal/setting/reply"
	"meridian/internal/web"
	"meridian/internal/web/nocwords"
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
		f.Fill(g)
	} else if f.Require(r, "filter", "reasons") {
		g = web.Bind(r, f, reply.Garden{})
		g.Attributes = splitLines(f.Values.Get("attributes"))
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
