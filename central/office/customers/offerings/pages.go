package offerings

import (
	"cmp"
	"context"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

const textContext = web.Context("offerings")

const (
	catalogPage = "/console/catalog"
	draftsPage  = catalogPage + "/drafts"
	newPage     = draftsPage + "/new"
	draftsRoute = "/v1/catalog/drafts"
)

func registerPages(pages console.Pages) {
	pages.Get(catalogPage, access.CatalogRead, listPage)
	pages.Get(catalogPage+"/{id}", access.CatalogRead, offeringPage)
	pages.Form(draftsPage+"/{id}/delete", access.CatalogWrite, deletePage)
}

func listPage(r *console.Request) error {
	writes, seesMoney := r.Can(access.CatalogWrite), r.Can(access.MoneyRead)
	list := console.List[Offering]{
		Title: web.T(r, "Catalog"), Path: "/v1/catalog/offerings?subscribers=true",
		Empty: web.T(r, "Nothing is published yet. Create the first plan."),
		Actions: []web.Action{
			{Label: web.T(r, "New plan"), Href: newPage, Primary: true, Hide: !writes},
		},
		Filters: []web.Field{
			{Name: "q", Label: web.T(r, "Name or ID"), Type: "search"},
			{Name: "state", Label: web.T(r, "Status"), Options: []web.Option{
				{Value: string(OnSale), Label: stateTag(r, OnSale).Text}, {Value: string(Scheduled), Label: stateTag(r, Scheduled).Text},
				{Value: string(Withdrawn), Label: stateTag(r, Withdrawn).Text},
			}},
		},
		Columns: []web.Column[Offering]{
			{Title: web.T(r, "Plan"), Cell: func(o Offering) web.Cell { return web.Link(o.Name, web.Path(catalogPage, o.ID)).WithNote(o.ID) }},
			{Title: web.T(r, "Fee"), Hide: !seesMoney, Cell: func(o Offering) web.Cell { return firstPart(r, feeParts(r, &o.Summary, o.Fees)) }},
			{Title: web.T(r, "Speed"), Cell: func(o Offering) web.Cell {
				if o.DownBps == 0 {
					return web.Cell{}
				}
				return web.Text(web.Speed(r, o.DownBps))
			}},
			{Title: web.T(r, "Allowance"), Cell: func(o Offering) web.Cell { return firstPart(r, allowanceParts(r, &o.Summary)) }},
			{Title: web.T(r, "Usage price"), Hide: !seesMoney, Cell: func(o Offering) web.Cell { return firstPart(r, usageParts(r, &o.Summary)) }},
			{Title: web.T(r, "Subscribers"), Numeric: true, Cell: func(o Offering) web.Cell {
				return web.Cell{Text: web.Number(r, *o.Subscribers), Export: strconv.FormatInt(*o.Subscribers, 10)}
			}},
			{Title: web.T(r, "Status"), Cell: func(o Offering) web.Cell {
				if o.ChangesAt.IsZero() {
					return stateTag(r, o.State)
				}
				return stateTag(r, o.State).WithNote(web.T(r, "version {version} from {time}", o.Latest, web.Date(r, o.ChangesAt)))
			}},
		},
	}
	list.Above = Tabs(r, catalogPage)
	if writes {
		var drafts api.List[Draft]
		if err := r.Get(draftsRoute, &drafts); err != nil {
			return err
		}
		list.Above = web.Group(list.Above, draftsCard(drafts.Items))
	}
	return list.Serve(r)
}

// PromotionsPage is the catalog's second tab.
const PromotionsPage = "/console/promotions"

// Tabs shows the tabs of the catalog on the page of one of them.
func Tabs(ctx context.Context, page string) templ.Component {
	const forecastsPage = "/console/plan-forecasts"
	r, ok := ctx.(*console.Request)
	forecasts := ok && r.Can(access.MoneyRead) && !r.User.Limited()
	return web.Tabs(web.T(ctx, "Catalog"), web.NavLink{Label: web.T(ctx, "Plans"), Href: catalogPage, Current: page == catalogPage},
		web.NavLink{Label: web.T(ctx, "Promotions"), Href: PromotionsPage, Current: page == PromotionsPage},
		web.NavLink{Label: web.T(ctx, "Forecasts"), Href: forecastsPage, Current: page == forecastsPage, Hide: !forecasts})
}

// versionStatus is an item of GET /v1/catalog/status.
type versionStatus struct {
	Version   uint32     `json:"version"`
	ValidFrom time.Time  `json:"valid_from"`
	Stage     string     `json:"stage"`
	Regions   []delivery `json:"regions"`
}

type delivery struct {
	Region string `json:"region"`
	State  string `json:"state"`
}

// LaunchCards is the extension that continues a version's launch on the offering's page. It returns the cards at the top
// of the wide and of the narrow column.
type LaunchCards func(r *console.Request, version *Published) (wide, narrow templ.Component, err error)

// inWords renders content with the translations of the feature that added it.
func inWords(cards console.Extension[LaunchCards], content templ.Component) templ.Component {
	return templ.ComponentFunc(func(ctx context.Context, w io.Writer) error { return content.Render(cards.Words(ctx), w) })
}

// offeringView is what the page of an offering shows.
type offeringView struct {
	Published
	wide, narrow templ.Component // of LaunchCards

	versions   []versionStatus // the newest first
	deliveries []delivery      // of the version shown
	writes     bool
	approvals  bool // the user may open the approvals inbox
}

func offeringPage(r *console.Request) error {
	v := offeringView{writes: r.Can(access.CatalogWrite), approvals: r.CanOpen("/console/approvals")}
	if err := r.Get(web.URL(web.Path("/v1/offerings", r.Param("id")), "version", r.Query("version")), &v.Published); err != nil {
		return err
	}
	if r.Query("download") != "" && v.YAML != "" {
		return r.Download(strings.ReplaceAll(v.ID, "/", "-")+"-v"+strconv.Itoa(int(v.Version))+".yaml", "application/yaml", []byte(v.YAML))
	}
	for _, cards := range console.Extensions[LaunchCards](r) {
		wide, narrow, err := cards.Part(r, &v.Published)
		if err != nil {
			return err
		}
		v.wide, v.narrow = web.Group(v.wide, inWords(cards, wide)), web.Group(v.narrow, inWords(cards, narrow))
	}
	var status struct {
		Versions []versionStatus `json:"versions"`
	}
	if err := r.Get(web.URL("/v1/catalog/status", "offering", v.ID, "limit", strconv.Itoa(min(int(v.Latest), 500))), &status); err != nil {
		return err
	}
	for _, s := range slices.Backward(status.Versions) {
		if v.versions = append(v.versions, s); s.Version == v.Version {
			v.deliveries = slices.DeleteFunc(s.Regions, func(d delivery) bool { return !r.User.InRegion(d.Region) })
		}
	}
	return r.Render(v.Name, offeringContent(&v), pageCards(r, v.ID))
}

func (v *offeringView) page(version uint32) string {
	return web.URL(web.Path(catalogPage, v.ID), "version", strconv.Itoa(int(version)))
}

func (v *offeringView) editor(pairs ...string) string {
	return web.URL(newPage, append([]string{"from", v.ID, "version", strconv.Itoa(int(v.Version))}, pairs...)...)
}

func (v *offeringView) undelivered() bool {
	return slices.ContainsFunc(v.deliveries, func(d delivery) bool { return d.State != "applied" })
}

// inForce returns the number of the version that applies now, or 0.
func (v *offeringView) inForce() uint32 {
	if i := slices.IndexFunc(v.versions, func(s versionStatus) bool { return s.Stage == "in_force" }); i >= 0 {
		return v.versions[i].Version
	}
	return 0
}

func deletePage(r *console.Request) error {
	route := web.Path(draftsRoute, r.Param("id"))
	if r.Submitted() && r.Submit(route+"/delete", nil, nil) {
		return r.Redirect(catalogPage, web.T(r, "The draft was deleted."))
	}
	var d Draft
	if err := r.Get(route, &d); err != nil {
		return err
	}
	return r.Render(web.T(r, "Delete draft"), deleteContent(d, r.Form))
}

func draftName(ctx context.Context, d Draft) string {
	return cmp.Or(d.Name, d.Offering, web.T(ctx, "Untitled"))
}
