package tickets

import (
	"context"

	"meridian/central/office/support/tickets/sla"
	"meridian/internal/web"
)

const textContext = web.Context("tickets")

// speaking returns a context that translates into a customer's language.
func (s *Service) speaking(ctx context.Context, language string) context.Context {
	if !web.IsLanguage(language) {
		language = "en"
	}
	return web.WithLocale(ctx, web.Locale{Language: language, Context: textContext})
}

// StepPriority is the kind of an entry whose value is the new priority.
const StepPriority = "priority"

const (
	stepClosed    = "closed"
	stepReopened  = "reopened"
	stepRated     = "rated"
	stepAssigned  = "assigned"
	stepAttached  = "attached"
	stepEscalated = "escalated"
	stepSilent    = "no_answer"
	stepGranted   = "penalty_granted"
	stepDeclined  = "penalty_declined"

	stepImported   = "imported" // its value is Imported.Source
	stepHandedBack = "handed_back"
)

// StepText describes an entry that is neither a reply nor a note.
func StepText(ctx context.Context, kind string) string {
	return web.T(ctx, map[string]string{
		stepClosed:           web.Mark("Ticket closed"),
		stepReopened:         web.Mark("Ticket reopened"),
		stepRated:            web.Mark("Ticket rated"),
		stepAssigned:         web.Mark("Assignee changed"),
		stepAttached:         web.Mark("Attached to the customer"),
		stepEscalated:        web.Mark("Escalated"),
		stepSilent:           web.Mark("No answer for 7 days"),
		stepGranted:          web.Mark("A credit for the delay was granted"),
		stepDeclined:         web.Mark("A credit for the delay was declined"),
		stepImported:         web.Mark("Taken over from the old system"),
		stepHandedBack:       web.Mark("Handed back to the old system"),
		StepPriority:         web.Mark("Priority changed"),
		Queue:                web.Mark("Queue changed"),
		Category:             web.Mark("Category changed"),
		"response_warning":   web.Mark("The response is due soon"),
		"resolution_warning": web.Mark("The resolution is due soon"),
		"response_breach":    web.Mark("The response is overdue"),
		"resolution_breach":  web.Mark("The resolution is overdue"),
		"dispute_credited":   web.Mark("Dispute accepted"),
		"dispute_refused":    web.Mark("Dispute refused"),
		"dispute_withdrawn":  web.Mark("Dispute withdrawn"),
	}[kind])
}

// StateTag shows a ticket's state.
func StateTag(ctx context.Context, state string) web.Cell {
	switch state {
	case Open:
		return web.Tag(web.Info, web.T(ctx, "In progress"))
	case Waiting:
		return web.Tag(web.Warn, web.T(ctx, "Waiting for the customer"))
	}
	return web.Tag(web.Neutral, web.T(ctx, "Closed"))
}

// DisputeTag shows a dispute's state.
func DisputeTag(ctx context.Context, state string) web.Cell {
	switch state {
	case Open:
		return web.Tag(web.Warn, web.T(ctx, "Under review"))
	case Credited:
		return web.Tag(web.OK, StepText(ctx, "dispute_"+state))
	}
	return web.Tag(web.Neutral, StepText(ctx, "dispute_"+state))
}

// ClockCell shows an SLA clock, alike to staff and to the customer.
func ClockCell(ctx context.Context, c sla.Clock) web.Cell {
	switch {
	case c.State == sla.Paused:
		return web.Tag(web.Neutral, web.T(ctx, "Clock paused"))
	case c.Due == nil:
		return web.Tag(web.OK, web.T(ctx, "On time"))
	}
	due := web.TimeCell(ctx, *c.Due)
	cell := web.Cell{Text: web.Ago(ctx, *c.Due), Note: due.Text, Export: due.Export, NoWrap: true}
	switch {
	case c.State == sla.Breached:
		cell.Tone, cell.Text = web.Bad, web.T(ctx, "Deadline missed")
	case c.Warning:
		cell.Tone = web.Warn
	}
	return cell
}

// FilesHint states the limits of a message's attachments.
func FilesHint(ctx context.Context) string { return web.T(ctx, "Up to 5 files, 3 MB in all.") }
