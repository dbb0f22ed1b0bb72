package help

import (
	"context"
	"strconv"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/office/selfcare/portal"
	"meridian/central/office/support/mailbox"
	"meridian/central/office/support/tickets"
	"meridian/internal/web"
)

const (
	surveyPath = "/my/survey"
	surveyLife = 30 * 24 * time.Hour // of the link, from the closing of its ticket
)

// Links returns the addresses of a ticket and of its survey. The survey works also while tickets are switched off.
func (s *Service) Links(ctx context.Context, tx store.Tx, ticket string) (conversation, survey string, err error) {
	secret, err := mailbox.MakeToken(s.env.DataKey, mailbox.SurveyToken, ticket)
	if err != nil {
		return "", "", err
	}
	on, err := s.portal.Offers(ctx, tx, portal.Tickets)
	if on {
		conversation = s.portal.URL(web.Path(ticketsPath, ticket))
	}
	return conversation, s.portal.URL(web.Path(surveyPath, secret)), err
}

type rating struct {
	Ref
	Score   int    `doc:"From 1 (bad) to 5 (good)." example:"5" json:"score"`
	Comment string `json:"comment,omitempty"`
}

func (s *Service) rate(ctx context.Context, tx store.Tx, c *portal.Call, in rating) (tickets.Ticket, error) {
	c.Object = "ticket/" + in.Ticket
	return s.tickets.Rate(ctx, tx, actor(c), in.Ticket, tickets.Rating{Score: in.Score, Comment: in.Comment})
}

func ratingOf(f *web.Form) tickets.Rating {
	score, _ := strconv.Atoi(f.Get("score")) // 0 is refused
	return tickets.Rating{Score: score, Comment: f.Get("comment")}
}

func ratingPage(r *portal.Request, t *tickets.Detail) error {
	if r.Submitted() && r.Submit(web.Path(ticketsAPI, t.ID, "rating"), ratingOf(r.Form), nil) {
		return r.Redirect(web.Path(ticketsPath, t.ID), web.T(r, "Thank you for your rating."))
	}
	return r.Render(web.T(r, "How did we do?"), surveyView(r.Form, t.ID, t.CanRate, t.Rating))
}

// surveyPage serves the link in the closing message. It shows only the ticket's number. It calls the service itself,
// because self-care's API has no writes without a session.
func (s *Service) surveyPage(r *portal.Request) error {
	id := mailbox.FindToken(s.env.DataKey, mailbox.SurveyToken, r.Param("token"))
	if id == "" {
		return fault.New(fault.NotFound, "", "", "this link is not valid", "copy all of it from the message")
	}
	t, err := store.Read(r, s.env.DB, "help.survey", func(ctx context.Context, tx store.Tx) (tickets.Detail, error) {
		return s.tickets.Get(ctx, tx, tickets.Sender(), id)
	})
	if err != nil {
		return err
	}
	if t.Erased || t.ClosedAt != nil && s.env.Now().Sub(*t.ClosedAt) > surveyLife {
		return fault.New(fault.NotFound, "", "", "this link has expired", "")
	}
	if r.Submitted() && r.Check(s.env.DB.Do(r, "help.rate", func(ctx context.Context, tx store.Tx) error {
		_, err := s.tickets.Rate(ctx, tx, tickets.Sender(), id, ratingOf(r.Form))
		return err
	})) {
		return r.Redirect(web.Here(r), "")
	}
	return r.Render(web.T(r, "How did we do?"), surveyView(r.Form, id, t.CanRate, t.Rating))
}
