package offerings

import (
	"meridian/central/access"
	"meridian/central/api"
)

const tag = "Catalog"

func (s *service) routes() {
	a := s.env.API
	api.Get(a, api.Op{
		Path: "/v1/catalog/offerings", ID: "list-catalog-offerings", Tag: tag, Permission: access.CatalogRead, Scope: api.Filtered,
		Summary: "List offerings with their prices, speeds and allowances",
	}, s.list)
	api.Get(a, api.Op{
		Path: "/v1/offerings/{id}", ID: "get-offering", Tag: tag, Permission: access.CatalogRead, Scope: api.Filtered,
		Summary: "Read a published version back as YAML",
	}, s.get)
}
