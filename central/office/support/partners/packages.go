package partners

import (
	"context"
	"maps"
	"regexp"
	"slices"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/offerings"
	"meridian/central/office/kit/jobs"
	"meridian/internal/pure/tariff"
	"meridian/internal/setting/entitlement"
)

const applyJob = "partners.apply"

var packageCode = regexp.MustCompile(`^[\pL\pN_][\pL\pN_.+/-]{0,63}$`)

// PartnerPackages is what an offering gives on a platform.
type PartnerPackages struct {
	Platform     string   `json:"platform"`
	PlatformName string   `json:"platform_name"`
	Packages     []string `json:"packages"`
	Devices      int      `json:"devices,omitempty"`
	AddOn        bool     `doc:"While the offering gives nothing, this is the default." json:"add_on"`
}

func (p *PartnerPackages) given() bool { return len(p.Packages) > 0 || p.Devices > 0 }

type partnerPackagesChange struct {
	Offering string   `json:"-" path:"id"`
	Platform string   `json:"platform" maxLength:"100"`
	Packages []string `doc:"The platform's codes. Without packages and devices, the offering gives nothing." json:"packages,omitempty" maxItems:"100"`
	Devices  int      `doc:"How many may be used at once; 0 is no limit. An add-on adds its number." json:"devices,omitempty" maximum:"1000" minimum:"0"`
	AddOn    *bool    `doc:"It adds to another service of the account. By default it does if it requires an offering that has packages on the platform." json:"add_on,omitempty"`
}

// readGrants returns what the offerings give, by platform and offering. A company's own price without a row gives what
// its plan gives. With an empty row it gives nothing.
func readGrants(ctx context.Context, tx store.Tx) (map[string]map[string]entitlement.Grant, error) {
	rows, err := db.Rows[struct {
		Platform, Offering string
		entitlement.Grant
	}](ctx, tx, "read offerings' packages", `SELECT platform, offering, packages, devices, add_on FROM partner_packages WHERE platform > ''`)
	out := map[string]map[string]entitlement.Grant{}
	for _, r := range rows {
		if out[r.Platform] == nil {
			out[r.Platform] = map[string]entitlement.Grant{}
		}
		out[r.Platform][r.Offering] = r.Grant
	}
	if err != nil || len(rows) == 0 {
		return out, err
	}
	prices, err := readOwnPrices(ctx, tx)
	for _, grants := range out {
		for _, price := range prices {
			if _, own := grants[price.ID]; !own {
				grants[price.ID] = grants[price.Plan]
			}
		}
		maps.DeleteFunc(grants, func(_ string, g entitlement.Grant) bool { return len(g.Packages) == 0 && g.Devices == 0 })
	}
	return out, err
}

func packagesOf(o *tariff.Offering, p *platform, grants map[string]entitlement.Grant) PartnerPackages {
	g, ok := grants[o.ID]
	if !ok {
		granted := func(id string) bool { _, ok := grants[id]; return ok }
		g.AddOn = slices.ContainsFunc(slices.Concat(o.Requires, o.RequiresOneOf), granted)
	}
	return PartnerPackages{Platform: p.ID, PlatformName: p.Name, Packages: append([]string{}, g.Packages...), Devices: g.Devices, AddOn: g.AddOn}
}

func (s *service) listPackages(ctx context.Context, tx store.Tx, _ *api.Call, in byID) (out api.List[PartnerPackages], _ error) {
	o, err := s.Core.Catalog.Latest(ctx, tx, "id", in.ID)
	if err != nil {
		return out, err
	}
	platforms, err := readPlatforms(ctx, tx)
	if err != nil {
		return out, err
	}
	grants, err := readGrants(ctx, tx)
	out.Items = make([]PartnerPackages, len(platforms))
	for i := range platforms {
		out.Items[i] = packagesOf(&o, &platforms[i], grants[platforms[i].ID])
	}
	return out, err
}

func (s *service) setPackages(ctx context.Context, tx store.Tx, c *api.Call, in partnerPackagesChange) (out PartnerPackages, _ error) {
	o, err := s.Core.Catalog.Latest(ctx, tx, "id", in.Offering)
	if err != nil {
		return out, err
	}
	platforms, err := readPlatforms(ctx, tx)
	if err != nil {
		return out, err
	}
	i := slices.IndexFunc(platforms, func(p platform) bool { return p.ID == in.Platform })
	if i < 0 {
		return out, fault.Missing("platform", in.Platform, "the platform", "choose one from the list of partner platforms")
	}
	grants, err := readGrants(ctx, tx)
	if err != nil {
		return out, err
	}
	out = packagesOf(&o, &platforms[i], grants[in.Platform])
	c.Object, c.Before = "offering/"+o.ID, out
	out.Packages, out.Devices = append([]string{}, slices.Compact(slices.Sorted(slices.Values(in.Packages)))...), in.Devices
	if in.AddOn != nil {
		out.AddOn = *in.AddOn
	}
	var faults fault.Collector
	for _, code := range out.Packages {
		faults.Need(packageCode.MatchString(code), "packages", code, "this is not a package code", "use up to 64 letters, digits and the signs _ . + / -")
	}
	faults.Need(len(out.Packages) > 0 || out.AddOn || out.Devices == 0, "packages", "",
		"only an add-on can give devices without packages", "name a package, or clear the devices too")
	if err := faults.Err(); err != nil {
		return out, err
	}
	if err := storePackages(ctx, tx, o.ID, &out, grants[in.Platform][o.PriceOf]); err != nil {
		return out, err
	}
	if err := s.applyWithOwnPrices(ctx, tx, o.ID); err != nil {
		return out, err
	}
	return out, s.tellRegions(ctx, tx, &platforms[i])
}

// storePackages keeps a row only for packages that differ from the inherited ones.
func storePackages(ctx context.Context, tx store.Tx, offering string, p *PartnerPackages, inherited entitlement.Grant) (err error) {
	same := slices.Equal(p.Packages, inherited.Packages) && p.Devices == inherited.Devices
	if same && (!p.given() || p.AddOn == inherited.AddOn) {
		_, err = db.Exec(ctx, tx, "remove an offering's packages", `DELETE FROM partner_packages WHERE platform = $1 AND offering = $2`, p.Platform, offering)
		return err
	}
	_, err = db.Exec(ctx, tx, "save an offering's packages",
		`INSERT INTO partner_packages (platform, offering, packages, devices, add_on) VALUES ($1, $2, $3, $4, $5)
		ON CONFLICT (platform, offering) DO UPDATE SET packages = excluded.packages, devices = excluded.devices, add_on = excluded.add_on`,
		p.Platform, offering, p.Packages, p.Devices, p.AddOn)
	return err
}

// applyPackages is a step of the job that brings an offering's subscribers in line with its packages.
func (s *service) applyPackages(ctx context.Context, tx store.Tx, job *jobs.Job, p *jobs.Progress) error {
	var offering string
	if err := job.Decode(&offering); err != nil {
		return err
	}
	accounts, next, err := offerings.SubscribedAccounts(ctx, tx, offering, p.Checkpoint, batch)
	if err != nil {
		return err
	}
	p.Checkpoint, p.Done, p.Finished = next, p.Done+int64(len(accounts)), next == ""
	return s.refresh(ctx, tx, accounts)
}
