package console

import (
	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/internal/web"
)

// BranchFilter is the filter of a list by acquired branch. It is hidden if the user sees no branch, but a link
// can still set it.
func BranchFilter(r *Request, label string) web.Field {
	var known api.List[struct{ ID, Name string }]
	allowed := r.Can(access.CustomersRead) || r.Can(access.CampaignsSend)
	if !allowed || r.Get("/v1/branch-names", &known) != nil || len(known.Items) == 0 {
		return web.Field{Name: "branch", Type: "hidden"}
	}
	field := web.Field{Name: "branch", Label: label}
	for _, b := range known.Items {
		field.Options = append(field.Options, web.Option{Value: b.ID, Label: b.Name})
	}
	return field
}
