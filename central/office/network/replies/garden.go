package replies

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/setting/reply"
)

// GardenRegion names a walled garden.
type GardenRegion struct {
	Region string `json:"region" minLength:"1"`
}

func (g GardenRegion) ref() regionsettings.Ref {
	return regionsettings.Ref{Kind: reply.KindGarden, Region: g.Region, Key: reply.GardenKey}
}

// WalledGarden is the garden of a region.
type WalledGarden struct {
	GardenRegion
	reply.Garden
}

func listGardens(ctx context.Context, tx store.Tx, c *api.Call, _ struct{}) (api.List[WalledGarden], error) {
	out := api.List[WalledGarden]{Items: []WalledGarden{}}
	stored, err := regionsettings.List[reply.Garden](ctx, tx, reply.KindGarden)
	for _, g := range stored {
		if c.User.InRegion(g.Region) {
			out.Items = append(out.Items, WalledGarden{GardenRegion{g.Region}, g.Value})
		}
	}
	return out, err
}

// completeGarden fills in the defaults and checks the values.
func completeGarden(g *reply.Garden) error {
	usual := reply.DefaultGarden()
	if g.SpeedKbps, g.Minutes = cmp.Or(g.SpeedKbps, usual.SpeedKbps), cmp.Or(g.Minutes, usual.Minutes); len(g.Reasons) == 0 {
		g.Reasons = usual.Reasons
	}
	for _, reason := range g.Reasons {
		if !slices.Contains(reply.GardenReasons(), reason) {
			return fault.Bad("reasons", reason, "a garden cannot replace this refusal", "use "+strings.Join(reply.GardenReasons(), ", "))
		}
	}
	switch {
	case strings.ContainsFunc(g.Filter, func(r rune) bool { return r <= ' ' || r > '~' }):
		return fault.Bad("filter", g.Filter, "this cannot be used", "use Latin letters, digits and punctuation, without spaces")
	case g.SpeedKbps < 8 || g.SpeedKbps > 1_000_000:
		return fault.Bad("speed_kbps", fmt.Sprint(g.SpeedKbps), "the number is out of range", "give 8 to 1000000")
	case g.Minutes < 1 || g.Minutes > 1440:
		return fault.Bad("minutes", fmt.Sprint(g.Minutes), "the number is out of range", "give 1 to 1440")
	}
	return nil
}

func (s service) setGarden(ctx context.Context, tx store.Tx, c *api.Call, in WalledGarden) (WalledGarden, error) {
	c.Object = "walled-garden/" + in.Region
	if err := completeGarden(&in.Garden); err != nil {
		return in, err
	}
	known, err := db.Values[string](ctx, tx, "NAS of a garden", `SELECT id FROM nas WHERE id = ANY($1::TEXT[]) AND region = $2`, in.NAS, in.Region)
	if err != nil {
		return in, err
	}
	for _, id := range in.NAS {
		if !slices.Contains(known, id) {
			return in, fault.Bad("nas", id, "the region has no such NAS", "register it first, or check its name")
		}
	}
	if err := checkLines(ctx, tx, in.Attributes); err != nil {
		return in, err
	}
	return in, regionsettings.Put(ctx, s.Env, tx, in.ref(), in.Garden)
}

func (s service) removeGarden(ctx context.Context, tx store.Tx, c *api.Call, in GardenRegion) (GardenRegion, error) {
	c.Object = "walled-garden/" + in.Region
	return in, s.remove(ctx, tx, in.ref(), "region", in.Region, "the walled garden")
}
