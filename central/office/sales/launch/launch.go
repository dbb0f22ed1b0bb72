// Package launch takes a marketer from an idea to its results: the gallery of examples, the form with a year of sample
// invoices beside it, and the launch page. Drafts and publishing are those of package offerings. Every price comes from
// internal/trial, and every invoice from package billing. See docs/office/tariffs.md.
package launch

import (
	"cmp"
	"context"
	"strconv"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/billing/runs"
	"meridian/central/office/customers/offerings"
	"meridian/central/office/customers/offerings/outcome"
	"meridian/central/office/customers/warnings"
	"meridian/central/office/kit/console"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/sales/launch/promotions"
	"meridian/internal/pure/tariff"
	"meridian/internal/web"
)

const textContext = web.Context("launch")

const (
	catalogPage = "/console/catalog"
	draftsPage  = catalogPage + "/drafts"
	newPage     = draftsPage + "/new"

	draftsRoute    = "/v1/catalog/drafts"
	checkRoute     = "/v1/catalog/check"
	forecastRoute  = "/v1/catalog/forecast"
	offeringsRoute = "/v1/offerings"
)

type service struct {
	env     *feature.Env
	billing *runs.Service
	meter   *outcome.Meter
}

// Register adds the routes and pages.
func Register(env *feature.Env, invoicing *runs.Service) {
	s := &service{env: env, billing: invoicing, meter: outcome.NewMeter(env, includedTax(env))}
	op := func(path, id, summary string, need access.Permission, scope api.Scope) api.Op {
		return api.Op{Path: path, ID: id, Summary: summary, Tag: "Catalog", Permission: need, Scope: scope}
	}
	forecast := op(forecastRoute, "forecast-draft", "Get the first twelve invoices of sample customers under a draft", access.CatalogWrite, api.Shared)
	forecast.MaxBody, forecast.Unpacks = api.MaxCatalog, true
	api.Query(env.API, forecast, s.forecast)
	readtx.Get(env, op(offeringsRoute+"/{id}/launch", "get-launch",
		"Get the approval and the notice of a published version", access.CatalogRead, api.Shared), s.launch)
	api.Post(env.API, op(offeringsRoute+"/{id}/notice", "send-price-notice",
		"Tell the subscribers about a version's prices, once", access.CatalogWrite, api.National), s.notify)
	results := op(offeringsRoute+"/{id}/results", "get-launch-results",
		"Compare an offering's subscribers with the others since a version started", access.ReportsRead, api.Filtered)
	results.And = []access.Permission{access.CatalogRead, access.MoneyRead}
	api.Get(env.API, results, s.results)

	promotions.Register(env)

	pages := env.Console.Pages(textContext)
	pages.Form(newPage, access.CatalogWrite, newGallery().or(editorPage))
	pages.Form(draftsPage+"/{id}", access.CatalogWrite, editorPage)
	pages.Form(draftsPage+"/{id}/review", access.CatalogWrite, launchPage)
	pages.Post(catalogPage+"/notice", access.CatalogWrite, noticePage)
	console.Extend(pages, offerings.LaunchCards(launchedCards))
}

func includedTax(env *feature.Env) func(context.Context, store.Tx) (outcome.IncludedTax, error) {
	return func(ctx context.Context, tx store.Tx) (outcome.IncludedTax, error) {
		schedule, err := runs.LoadTaxSchedule(ctx, tx, env)
		if err != nil {
			return nil, err
		}
		return schedule.Included, nil
	}
}

// Launch is how a published version was launched.
type Launch struct {
	outcome.LaunchApproval
	Version   uint32               `json:"version"`
	Kept      []uint32             `doc:"The offering's versions that their subscribers keep."           json:"kept_versions,omitempty"`
	NewPrices bool                 `doc:"It changes the fees or usage prices of subscribers who move to it." json:"new_prices"`
	Notice    warnings.PriceNotice `json:"notice"`
}

type launchRequest struct {
	ID      string `path:"id"`
	Version int    `doc:"Default: the newest." minimum:"1" query:"version"`
}

// version returns a published version, the newest for 0, and all versions of its offering.
func (s *service) version(ctx context.Context, tx store.Tx, id string, number int) (*tariff.Offering, []tariff.Offering, error) {
	found, err := offerings.Load(ctx, tx, s.env, id)
	if err != nil {
		return nil, nil, err
	}
	if len(found) == 0 {
		return nil, nil, fault.Missing("id", id, "the offering", "choose one of the published offerings")
	}
	all := found[0].Versions
	if number < 0 || number > len(all) {
		return nil, nil, fault.Missing("version", strconv.Itoa(number), "the version", "use 1 to "+strconv.Itoa(len(all)))
	}
	return &all[cmp.Or(number, len(all))-1], all, nil
}

func (s *service) launch(ctx context.Context, tx store.Tx, _ *api.Call, in launchRequest) (out Launch, err error) {
	o, all, err := s.version(ctx, tx, in.ID, in.Version)
	if err != nil {
		return out, err
	}
	out.Version, out.NewPrices = o.Version, o.Version > 1 && warnings.Announces(&all[o.Version-2], o)
	for i := range all {
		if all[i].Grandfathered {
			out.Kept = append(out.Kept, all[i].Version)
		}
	}
	if out.LaunchApproval, err = outcome.Approval(ctx, tx, o); err != nil {
		return out, err
	}
	out.Notice, err = warnings.ReadPriceNotice(ctx, tx, s.env, o.ID, o.Version)
	return out, err
}

type priceNoticeRequest struct {
	ID      string `json:"-"                    path:"id"`
	Version int    `doc:"Default: the newest." json:"version,omitempty" minimum:"1"`
}

func (s *service) notify(ctx context.Context, tx store.Tx, c *api.Call, in priceNoticeRequest) (warnings.PriceNotice, error) {
	o, all, err := s.version(ctx, tx, in.ID, in.Version)
	if err != nil {
		return warnings.PriceNotice{}, err
	}
	number := strconv.Itoa(int(o.Version))
	if o.Version == 1 || !warnings.Announces(&all[o.Version-2], o) {
		return warnings.PriceNotice{}, fault.New(fault.Conflict, "version", number,
			"this version changes no subscriber's fees or usage prices", "use a campaign to tell customers about it")
	}
	if int(o.Version) < len(all) {
		return warnings.PriceNotice{}, fault.New(fault.Conflict, "version", number, "a newer version is published", "send the notice of the newest version")
	}
	c.Object = "offering/" + o.ID
	return warnings.SendPriceNotice(ctx, tx, s.env, o.ID, o.Version)
}

func (s *service) results(ctx context.Context, c *api.Call, in launchRequest) (outcome.LaunchResults, error) {
	o, err := store.Read(ctx, s.env.DB, "launch.version", func(ctx context.Context, tx store.Tx) (*tariff.Offering, error) {
		o, _, err := s.version(ctx, tx, in.ID, in.Version)
		return o, err
	})
	if err != nil {
		return outcome.LaunchResults{}, err
	}
	return s.meter.Results(ctx, c.User, o)
}
