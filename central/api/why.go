package api

import (
	"cmp"
	"context"

	"meridian/internal/pure/why"
)

// getWhy says why an entry of the books is what it is. The id's slashes are escaped:
// entry%2Fnorth%2F1%2F17.
func (a *API) getWhy(ctx context.Context, _ *Call, in whyQuery) (why.Answer, error) {
	return a.Explain.Of(ctx, in.ID, why.Language(cmp.Or(in.Lang, string(why.English))))
}
