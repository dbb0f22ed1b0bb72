package web

import (
	"context"

	"github.com/a-h/templ"

	"meridian/internal/process/requests"
)

// RequestID shows the id by which the log knows the request, for an error page. It is nil if there is none.
func RequestID(ctx context.Context) templ.Component {
	id := requests.ID(ctx)
	if id == "" {
		return nil
	}
	return Facts(Fact{Label: T(ctx, "Request ID"), Value: ID(id)})
}
