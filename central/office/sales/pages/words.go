package pages

import (
	"context"
	"strconv"

	"meridian/central/office/sales"
	"meridian/internal/web"
)

func processName(ctx context.Context, p sales.Process) string {
	return web.T(ctx, map[sales.Process]string{
		sales.NewConnection: web.Mark("New connection"), sales.PlanChange: web.Mark("Plan change"),
		sales.Relocation: web.Mark("Relocation"), sales.Termination: web.Mark("Termination"),
		sales.Repair: web.Mark("Repair visit"),
	}[p])
}

// stepName names the step that changes the service for what it does.
func stepName(ctx context.Context, p sales.Process, s sales.Step) string {
	if s == sales.Activation && p != sales.NewConnection || p == sales.Repair {
		return processName(ctx, p)
	}
	return web.T(ctx, map[sales.Step]string{
		sales.Application: web.Mark("Application"), sales.Identity: web.Mark("Identity check"), sales.Credit: web.Mark("Credit check"),
		sales.Offer: web.Mark("Offer"), sales.Contract: web.Mark("Contract"), sales.Installation: web.Mark("Installation"),
		sales.Provisioning: web.Mark("Provisioning"), sales.Activation: web.Mark("Activation"), sales.Welcome: web.Mark("Welcome message"),
	}[s])
}

// fieldName names a field that an admin can make required.
func fieldName(ctx context.Context, field string) string {
	return web.T(ctx, map[string]string{
		"phone": web.Mark("Phone"), "email": web.Mark("E-mail"), "address": web.Mark("Service address"), "code": web.Mark("Dealer or referral code"),
		"note": web.Mark("Note"), "document": web.Mark("Identity document"), "tax_number": web.Mark("Tax number"), "appointment": web.Mark("Appointment"),
		"installer": web.Mark("Installer"), "equipment": web.Mark("Equipment"), "ip_address": web.Mark("Fixed IP address"),
	}[field])
}

func orderName(ctx context.Context, o *sales.Order) string {
	return web.T(ctx, "Order {number}", strconv.FormatInt(o.Number, 10))
}

func stateTag(ctx context.Context, o *sales.Order) web.Cell {
	switch {
	case o.State == sales.Done:
		return web.Tag(web.OK, web.T(ctx, "Completed"))
	case o.State == sales.Cancelled:
		return web.Tag(web.Neutral, web.T(ctx, "Cancelled"))
	case o.State == sales.Waiting:
		return web.Tag(web.Warn, web.T(ctx, "Waits for confirmation"))
	case o.ScheduledAt != nil:
		return web.Tag(web.Info, web.T(ctx, "Scheduled"))
	case o.DueAt.Before(web.LocaleOf(ctx).Now):
		return web.Tag(web.Bad, web.T(ctx, "Overdue"))
	}
	return web.Tag(web.Info, web.T(ctx, "In progress"))
}

func logText(ctx context.Context, p sales.Process, e sales.LogEntry) string {
	return web.T(ctx, map[string]string{
		sales.LogPassed: web.Mark("{step}: passed"), sales.LogSaved: web.Mark("{step}: saved"), sales.LogSent: web.Mark("{step}: sent to the region"),
		sales.LogRefused: web.Mark("{step}: refused by the region"), sales.LogAssigned: web.Mark("{step}: assignee changed"),
		sales.LogSentBack: web.Mark("Sent back to: {step}"), sales.LogCancelled: web.Mark("Cancelled at: {step}"),
		sales.LogScheduled: web.Mark("{step}: scheduled"), sales.LogFailed: web.Mark("{step}: not possible on its date"),
	}[e.Action], stepName(ctx, p, e.Step))
}

func languageOptions(unset string) []web.Option {
	out := []web.Option{{Label: unset}}
	for _, l := range web.Languages() {
		out = append(out, web.Option{Value: l.Code, Label: l.Name})
	}
	return out
}
