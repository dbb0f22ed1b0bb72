package offerings

import (
	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/kit/readtx"
)

const tag = "Catalog"

func (s *service) routes() {
	a := s.env.API
	readtx.Get(s.env, api.Op{
		Path: "/v1/catalog/offerings", ID: "list-catalog-offerings", Tag: tag, Permission: access.CatalogRead, Scope: api.Filtered,
		Summary: "List offerings with their prices, speeds and allowances",
	}, s.list)
	readtx.Get(s.env, api.Op{
		Path: "/v1/offerings/{id}", ID: "get-offering", Tag: tag, Permission: access.CatalogRead, Scope: api.Filtered,
		Summary: "Read a published version back as YAML",
	}, s.get)

	readtx.Get(s.env, drafting("/v1/catalog/template", "get-draft-template", "Get the first content of a new offering, a copy or a new version"), s.template)
	api.Query(a, drafting("/v1/catalog/check", "check-draft", "Check a draft, and say what publishing it takes"),
		readtx.Wrap(s.env.DB, "offerings.check", s.check))
	preview := drafting("/v1/catalog/preview", "preview-draft", "Price a month of real usage by a draft")
	preview.Scope = api.Filtered
	api.Query(a, preview, s.preview)

	readtx.Get(s.env, drafting("/v1/catalog/drafts", "list-drafts", "List the saved drafts, the newest first"),
		readtx.Plain(s.listDrafts))
	api.Post(a, drafting("/v1/catalog/drafts", "create-draft", "Save a new draft"), s.createDraft)
	readtx.Get(s.env, drafting("/v1/catalog/drafts/{id}", "get-draft", "Get a draft"), s.getDraft)
	api.Post(a, drafting("/v1/catalog/drafts/{id}", "update-draft", "Change a draft"), s.updateDraft)
	api.Post(a, drafting("/v1/catalog/drafts/{id}/delete", "delete-draft", "Delete a draft"), s.deleteDraft)
	publish := drafting("/v1/catalog/drafts/{id}/publish", "publish-draft", "Publish a draft, or propose it if it needs approval")
	publish.Scope = api.National // every region gets it
	api.Post(a, publish, s.publishDraft)
}

// drafting describes a route for those who write offerings.
func drafting(path, id, summary string) api.Op {
	return api.Op{Path: path, ID: id, Summary: summary, Tag: tag, Permission: access.CatalogWrite, Scope: api.Shared, MaxBody: api.MaxCatalog, Unpacks: true}
}
