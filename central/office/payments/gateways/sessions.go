package gateways

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/payments/gateways/provider"
)

const (
	closeJob = "cards.close"

	sessionLife = day           // then an Expirer closes a checkout by itself
	inquiryLife = 3 * time.Hour // an Inquirer's checkouts last an hour
)

// session is a checkout that may still be open at its gateway.
type session struct {
	Account, Ref, Gateway, Link, Session string
	Replaced                             bool
	OpenedAt                             time.Time
}

const selectSessions = `SELECT account, ref, gateway, link, session, replaced, opened_at FROM card_sessions `

// addSession stores a link's new checkout, and has its earlier ones closed.
func (s *service) addSession(ctx context.Context, tx store.Tx, l link, opened provider.Session, now time.Time) error {
	if opened.ID == "" {
		return nil
	}
	_, err := db.Exec(ctx, tx, "replace checkouts", `UPDATE card_sessions SET replaced = true WHERE account = $1 AND link = $2`, l.Account, l.ID)
	if err == nil {
		err = s.closeSessions(ctx, tx, l)
	}
	if err == nil {
		_, err = db.Exec(ctx, tx, "store an open checkout", `INSERT INTO card_sessions (account, ref, gateway, link, session, opened_at)
			VALUES ($1, $2, $3, $4, $5, $6) ON CONFLICT (account, ref, gateway) DO NOTHING`, l.Account, opened.Ref, l.Gateway, l.ID, opened.ID, now)
	}
	return err
}

func dropSession(ctx context.Context, tx store.Tx, account, ref, gateway string) error {
	_, err := db.Exec(ctx, tx, "forget a checkout", `DELETE FROM card_sessions WHERE account = $1 AND ref = $2 AND gateway = $3`, account, ref, gateway)
	return err
}

// closeSessions starts a job if a link or its invoice has open checkouts. The poll finds those that nothing here closes.
func (s *service) closeSessions(ctx context.Context, tx store.Tx, l link) error {
	open, err := db.Value[bool](ctx, tx, "find open checkouts", `SELECT EXISTS (SELECT 1 FROM card_sessions AS s JOIN card_links AS l ON l.id = s.link
		WHERE s.account = $1 AND (l.id = $2 OR l.invoice <> '' AND l.invoice = $3))`, l.Account, l.ID, l.Invoice)
	if err == nil && open {
		_, err = s.Jobs.Enqueue(ctx, tx, jobs.Request{Kind: closeJob, Args: l.Account})
	}
	return err
}

// closeUnwanted follows up an account's checkouts. After a gateway's failure the poll tries again.
func (s *service) closeUnwanted(ctx context.Context, r *jobs.Run) error {
	var account string
	if err := r.Decode(&account); err != nil {
		return err
	}
	list, err := store.Read(ctx, s.DB, "cards.sessions", func(ctx context.Context, tx store.Tx) ([]session, error) {
		return db.Rows[session](ctx, tx, "list an account's checkouts", selectSessions+`WHERE account = $1 ORDER BY ref, gateway`, account)
	})
	for _, x := range list {
		g, err := s.loadGateway(ctx, x.Gateway)
		if err != nil {
			return err
		}
		if failure := s.followUp(ctx, r, g, x); failure != nil {
			s.observe(ctx, g.ID, activityPoll, failure)
			break
		}
	}
	return err
}

// followUp closes a checkout that nobody should pay any more, or asks whether it was paid.
func (s *service) followUp(ctx context.Context, r *jobs.Run, g gateway, x session) error {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	if err := renew(ctx, r); err != nil {
		return err
	}
	age := s.Now().Sub(x.OpenedAt)
	switch p := s.provider(g).(type) {
	case provider.Expirer:
		if age > sessionLife {
			break
		}
		v, err := store.Read(ctx, s.DB, "cards.link", func(ctx context.Context, tx store.Tx) (visit, error) { return s.readVisit(ctx, tx, x.Link) })
		if err != nil || v.state == stateOpen && !x.Replaced {
			return err
		}
		if err := p.Expire(ctx, x.Session); err != nil {
			return err
		}
	case provider.Inquirer:
		n, err := p.Inquire(ctx, x.Session)
		if err == nil && n.Kind != provider.Declined { // an old decline says nothing about the link's newest checkout
			err = s.book(ctx, g.ID, n)
		}
		if err != nil || age <= inquiryLife {
			return err
		}
	}
	return s.DB.Do(ctx, "cards.closed", func(ctx context.Context, tx store.Tx) error {
		// The link opens again if its invoice does, and must then not lead to this checkout.
		if _, err := db.Exec(ctx, tx, "forget a link's checkout", `UPDATE card_links SET checkout_url = ''
			WHERE id = $1 AND opened_at = $2`, x.Link, x.OpenedAt); err != nil {
			return err
		}
		return dropSession(ctx, tx, x.Account, x.Ref, x.Gateway)
	})
}
