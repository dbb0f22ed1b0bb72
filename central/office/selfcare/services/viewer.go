package services

import (
	"context"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/office/selfcare/portal"
	"meridian/central/office/support/partners"
)

func (s *service) listViewerTokens(ctx context.Context, tx store.Tx, c *portal.Call, in serviceRef) (api.List[partners.ViewerToken], error) {
	list, err := partners.Tokens(ctx, s.Env, tx, in.Subscription)
	if c.Viewing {
		for i := range list.Items {
			list.Items[i].Token = ""
		}
	}
	return list, err
}

// viewerTokens leaves the cards out if they cannot be read, so that the rest of the page still works.
func viewerTokens(p *page) templ.Component {
	var list api.List[partners.ViewerToken]
	if p.Get(p.route("viewer-tokens"), &list) != nil {
		list.Items = nil
	}
	return tokenCards(list.Items)
}
