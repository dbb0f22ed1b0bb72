package inbox

import (
	"slices"
	"time"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/core/access/approvals"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

// maxNotices keeps a page readable.
const maxNotices = 3

// Requests are the proposals about one record, the waiting ones first.
type Requests []Approval

// About reads the proposals about a customer, or about one of their records, such as tickets/12. It returns none for a
// user who may not see money, and after a failure: the page is still useful without them.
func About(r *console.Request, customer, subject string) Requests {
	var list api.List[Approval]
	if customer != "" && r.Can(access.MoneyRead) {
		_ = r.Get(web.URL(web.Path("/v1/customers", customer, "approvals"), "about", subject), &list)
	}
	return slices.DeleteFunc(list.Items, func(a Approval) bool { return a.Status == withdrawn })
}

// Wait reports whether a request of a kind waits.
func (list Requests) Wait(kind string) bool {
	return slices.ContainsFunc(list, func(a Approval) bool { return a.Kind == kind && a.Status == waiting })
}

// Since keeps those that wait, and those that were decided or expired after an instant.
func (list Requests) Since(at time.Time) Requests {
	return slices.DeleteFunc(slices.Clone(list), func(a Approval) bool {
		return a.Status == expired && a.ExpiresAt.Before(at) || !a.DecidedAt.IsZero() && a.DecidedAt.Before(at)
	})
}

// Notices says what waits, and who has decided the rest.
func (list Requests) Notices(r *console.Request) templ.Component {
	var out []templ.Component
	for i := range list[:min(len(list), maxNotices)] {
		a := &list[i]
		tone, lead := web.Neutral, web.T(r, "Not decided in time:")
		switch a.Status {
		case waiting:
			tone, lead = web.Warn, web.T(r, "Waits for approval:")
		case string(approvals.Approved):
			tone, lead = web.OK, web.T(r, "Approved by {user}:", a.DecidedBy)
		case string(approvals.Rejected):
			lead = web.T(r, "Rejected by {user}:", a.DecidedBy)
		}
		text := a.Title(r) + ". " + web.T(r, "Asked by {user} on {date}.", a.ProposedBy, web.Date(r, a.ProposedAt))
		if a.Answer != "" {
			text += " " + web.T(r, "Reason: {reason}", a.Answer)
		}
		open := web.Action{Label: web.T(r, "Open the request"), Href: web.Path(inboxPath, a.ID), Hide: !a.CanOpen}
		out = append(out, web.Notice(tone, lead, text, open))
	}
	return web.Group(out...)
}
