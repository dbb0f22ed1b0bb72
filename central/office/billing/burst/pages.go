package burst

import (
	"context"
	"time"

	"github.com/a-h/templ"

	"meridian/central/core/access"
	"meridian/central/office/customers/care/frame"
	carepages "meridian/central/office/customers/care/pages"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

// maxCharts is how many lines have their chart on the customer's overview. The others have a link.
const maxCharts = 2

func registerPages(c *console.Console) {
	p := c.Pages(textContext)
	p.Get("/console/customers/{id}/burst", access.CustomersRead, carepages.OnService(periodPage))
	console.Extend(p, frame.Card(overviewCard))
}

func read(r *console.Request, subscription, at string) (p BurstPeriod, err error) {
	err = r.Get(web.URL(web.Path("/v1/subscriptions", subscription, "burst"), "at", at, "chart", "true"), &p)
	return p, err
}

// earlier links the period before.
func earlier(ctx context.Context, customer string, p *BurstPeriod) web.Action {
	return web.Action{Label: web.T(ctx, "Previous period"), Hide: p.Previous.IsZero(),
		Href: frame.Link(customer, "burst", "service", p.Subscription, "at", p.Previous.Format(time.RFC3339))}
}

func overviewCard(ctx context.Context, r *console.Request, o *status.Overview) templ.Component {
	var cards []templ.Component
	var others []web.Fact
	for i := range o.Services {
		s := &o.Services[i]
		if !s.Plan.Burstable {
			continue
		}
		if len(cards) == maxCharts || s.State == status.Terminated {
			others = append(others, web.Fact{
				Label: web.T(ctx, "Burstable line"),
				Value: web.Link(frame.ServiceName(r, s), frame.Link(o.ID, "burst", "service", s.ID)),
			})
		} else if p, err := read(r, s.ID, ""); err != nil {
			cards = append(cards, web.Notice(web.Warn, "", r.Explain(err)))
		} else {
			cards = append(cards, p.Card(ctx, s.Login, earlier(ctx, o.ID, &p)))
		}
	}
	if len(others) > 0 {
		cards = append(cards, linksCard(others))
	}
	return web.Group(cards...)
}

func periodPage(r *console.Request, o *status.Overview, s *status.Service) error {
	p, err := read(r, s.ID, r.Query("at"))
	if err != nil {
		return err
	}
	head := web.Head{Title: frame.ServiceName(r, s), Back: web.Action{Label: frame.Title(r, o), Href: frame.Link(o.ID, "")}}
	return r.Render(head.Title, web.Header(head), p.Card(r, s.Login, earlier(r, o.ID, &p)))
}

// Card shows a period with its chart. login may be empty.
func (p *BurstPeriod) Card(ctx context.Context, login string, actions ...web.Action) templ.Component {
	f := p.Figure(ctx)
	facts := []web.Fact{{Label: web.T(p.words(ctx), "Period"), Value: web.Text(f.Days)}}
	for _, fact := range f.Facts {
		facts = append(facts, web.Fact{Label: fact[0], Value: web.Text(fact[1])})
	}
	return periodCard(web.Join(ctx, f.Title, login), &f, facts, actions)
}
