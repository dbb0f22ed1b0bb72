package console

import (
	"slices"

	"github.com/a-h/templ"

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

// BranchField is a form's choice of an acquired branch, or of none. It is left out if there is nothing to choose.
func BranchField(r *Request, hint string) templ.Component {
	field := BranchFilter(r, web.T(r, "Branch"))
	chosen := r.Form.Get("branch")
	if chosen != "" && !slices.ContainsFunc(field.Options, func(o web.Option) bool { return o.Value == chosen }) {
		field.Options = append(field.Options, web.Option{Value: chosen, Label: chosen})
	}
	if len(field.Options) == 0 {
		return templ.NopComponent
	}
	options := append([]web.Option{{Label: web.T(r, "None")}}, field.Options...)
	return r.Form.Select(web.Field{Name: "branch", Label: web.T(r, "Branch"), Hint: hint, Options: options})
}
