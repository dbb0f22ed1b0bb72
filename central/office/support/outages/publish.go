package outages

import (
	"cmp"
	"context"
	"strconv"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/tz"
	"meridian/central/office/support/notify"
	"meridian/internal/web"
)

// change is what publish needs beside the outage.
type change struct {
	was    []string // its regions before
	listed []string // the services of a new list of customers
	tell   bool     // send the notice
}

// publish saves an outage, and passes it on to its region and to the survey of its lines, which tells the customers.
func (s *service) publish(ctx context.Context, tx store.Tx, o *Outage, c change) error {
	if err := save(ctx, tx, o); err != nil {
		return err
	}
	if c.listed != nil {
		_, err := db.Exec(ctx, tx, "store listed services", `UPDATE outages SET services = $2::TEXT[] WHERE id = $1`,
			o.ID, c.listed)
		if err != nil {
			return err
		}
	}
	if c.tell {
		if err := replaceMessage(ctx, tx, o.ID); err != nil {
			return err
		}
	}
	if err := s.sendToRegion(ctx, tx, o, c.was); err != nil {
		return err
	}
	if o.ResolvedAt == nil {
		return s.surveys.Start(ctx, tx, o.ID, o.StartedAt)
	}
	// Lines take a while to come back.
	return s.surveys.Start(ctx, tx, o.ID, o.ResolvedAt.Add(15*time.Minute), o.ResolvedAt.Add(2*time.Hour))
}

func messageKey(id string, number int) string { return "outage:" + id + ":" + strconv.Itoa(number) }

// replaceMessage begins an outage's next message, and withdraws what is not sent yet of the last.
func replaceMessage(ctx context.Context, tx store.Tx, id string) error {
	number, err := db.Value[int](ctx, tx, "begin a message",
		`UPDATE outages SET message = message + 1 WHERE id = $1 RETURNING message`, id)
	if err != nil {
		return err
	}
	return notify.Cancel(ctx, tx, messageKey(id, number-1))
}

func (b *Banner) cancelled() bool { return b.ResolvedAt != nil && b.ResolvedAt.Before(b.StartedAt) }

// tell is an impact.Tell.
func (s *service) tell(ctx context.Context, tx store.Tx, id string, people []string) error {
	o, err := db.Row[struct {
		Outage
		Message int
	}](ctx, tx, "read an outage's message", `SELECT `+columns+`, message FROM outages WHERE id = $1`, id)
	if err != nil {
		return err
	}
	n := notify.Notice{Key: messageKey(id, o.Message), Topic: "outage.started"}
	switch {
	case o.cancelled():
		n.Topic = "outage.cancelled"
	case o.ResolvedAt != nil:
		n.Topic = "outage.ended"
	case o.PlannedUntil != nil && o.ExpectedAt != nil:
		n.Topic = "outage.planned"
	}
	zone := tz.Of(s.Installation)
	return s.messages.TellAll(ctx, tx, n, people, func(language string) map[string]string {
		words := web.WithLocale(ctx, web.Locale{Language: language, Zone: zone, Now: time.Unix(0, 0)}) // no "today"
		at := func(t time.Time) string { return web.Plain(web.DateTime(words, t)) + t.In(zone).Format(" MST") }
		return map[string]string{"text": o.Notice.In(language), "from": at(o.StartedAt),
			"until": at(*cmp.Or(o.ExpectedAt, &o.StartedAt))}
	})
}
