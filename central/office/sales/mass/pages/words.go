package pages

import (
	"context"
	"strings"

	"meridian/central/core/orders"
	"meridian/central/office/sales/mass"
	"meridian/internal/web"
)

var actionNames = map[string]string{
	"change_plan": web.Mark("Change plan"), "terminate": web.Mark("Terminate"), "message": web.Mark("Send a message"),
	"discount": web.Mark("Give a discount"), "end_discount": web.Mark("End the discount"),
	"credit": web.Mark("Credit an amount"), "charge": web.Mark("Charge an amount"),
	"pause": web.Mark("Holiday pause"), "resume": web.Mark("End the pause"),
	"bar": web.Mark("Bar"), "unbar": web.Mark("Unbar"), "tag": web.Mark("Add a tag"), "untag": web.Mark("Remove a tag"),
	mass.CreditLimit: web.Mark("Credit limit"),
	mass.CatchUp:     web.Mark("Changes in the old system"), mass.ConvertBars: web.Mark("Bars to convert"),
	mass.RetirePlan: web.Mark("Retire plans"), mass.Compensate: web.Mark("Compensate an outage"),
	mass.MoveRouter: web.Mark("Move to another region"),
}

func actionName(ctx context.Context, name string) string { return web.T(ctx, actionNames[name]) }

func titleOf(ctx context.Context, c *mass.MassChange) string {
	return web.T(ctx, "Mass change {number}: {action}", c.Number, actionName(ctx, c.Terms.Action))
}

var states = map[string]web.Cell{
	mass.Previewing: web.Tag(web.Info, web.Mark("Being checked")),
	mass.Ready:      web.Tag(web.Info, web.Mark("Not started")),
	mass.Running:    web.Tag(web.Info, web.Mark("In progress")),
	mass.Paused:     web.Tag(web.Warn, web.Mark("On hold")),
	mass.Done:       web.Tag(web.OK, web.Mark("Done")),
	mass.Cancelling: web.Tag(web.Warn, web.Mark("Being withdrawn")),
	mass.Cancelled:  web.Tag(web.Neutral, web.Mark("Cancelled")),
	mass.Failed:     web.Tag(web.Bad, web.Mark("Failed")),
	mass.Skipped:    web.Tag(web.Warn, web.Mark("Skipped")),
	mass.Held:       web.Tag(web.Warn, web.Mark("Region is offline")),
	mass.Sent:       web.Tag(web.Info, web.Mark("Waits for the region")),
	mass.Scheduled:  web.Tag(web.Info, web.Mark("Scheduled")),
}

func stateTag(ctx context.Context, state string) web.Cell {
	return web.Tag(states[state].Tone, web.T(ctx, states[state].Text))
}

func rowStates() []string {
	return []string{mass.Ready, mass.Scheduled, mass.Held, mass.Sent, mass.Done, mass.Skipped, mass.Failed, mass.Cancelled}
}

func noteText(ctx context.Context, note string) string {
	if note == "" {
		return ""
	}
	if first, rest, several := strings.Cut(note, "\n"); several {
		return noteText(ctx, first) + " " + noteText(ctx, rest)
	}
	if days, late := strings.CutPrefix(note, mass.NotBackdated+": "); late {
		return web.Sentence(web.T(ctx, mass.NotBackdated) + ": " + web.LTR(ctx, days))
	}
	text := web.T(ctx, note)
	if reason, detail, found := strings.Cut(note, " ("); found && text == note { // see routermoves.Note
		text = web.T(ctx, reason) + " " + web.LTR(ctx, "("+detail)
	}
	return web.Sentence(text)
}

func channelOptions(ctx context.Context) []web.Option {
	return []web.Option{
		{Value: "email", Label: web.T(ctx, "E-mail")}, {Value: "sms", Label: "SMS"}, {Value: "telegram", Label: "Telegram"},
	}
}

func causeOptions(ctx context.Context) []web.Option {
	return []web.Option{
		{Label: web.None},
		{Value: string(orders.ByOperator), Label: web.T(ctx, "We do: no exit fee")},
		{Value: string(orders.ByCustomer), Label: web.T(ctx, "The customers: exit fees apply")},
		{Value: string(orders.ByCollections), Label: web.T(ctx, "We do, for debt: exit fees apply")},
	}
}

func untilLabel(ctx context.Context, action string) string {
	if action == "pause" {
		return web.T(ctx, "Service resumes on")
	}
	return web.T(ctx, "Last day")
}

func whenText(ctx context.Context, when string) string {
	switch when {
	case mass.Now:
		return web.T(ctx, "Now")
	case mass.PeriodEnd:
		return web.T(ctx, "At the end of each paid period")
	}
	return web.Day(ctx, when)
}
