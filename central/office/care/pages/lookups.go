package pages

import (
	"cmp"
	"context"

	"meridian/central/office/care/frame"
	"meridian/central/office/console"
	"meridian/internal/web"
)

func customerLink(ctx context.Context, id, name, accountNumber string) web.Cell {
	if name == "" && accountNumber != "" {
		name = web.T(ctx, "Account {number}", accountNumber)
	}
	return web.Link(cmp.Or(name, web.T(ctx, "Customer")), frame.Link(id, ""))
}

// region is what these pages need of GET /v1/regions.
type region struct {
	Name    string `json:"name"`
	Revoked bool   `json:"revoked"`
}

func readRegions(r *console.Request) ([]region, error) {
	var list struct {
		Regions []region `json:"regions"`
	}
	err := r.Get("/v1/regions", &list)
	return list.Regions, err
}
