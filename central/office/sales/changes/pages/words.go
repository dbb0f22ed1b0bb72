package pages

import (
	"context"
	"strconv"

	"meridian/central/office/sales/changes"
	"meridian/internal/web"
)

func processName(ctx context.Context, p changes.Process) string {
	return web.T(ctx, map[changes.Process]string{
		changes.NewConnection: web.Mark("New connection"), changes.PlanChange: web.Mark("Plan change"),
		changes.Relocation: web.Mark("Relocation"), changes.Termination: web.Mark("Termination"),
		changes.Repair: web.Mark("Repair visit"),
	}[p])
}

// stepName names the step that changes the service for what it does.
func stepName(ctx context.Context, p changes.Process, s changes.Step) string {
	if s == changes.Activation && p != changes.NewConnection || p == changes.Repair {
		return processName(ctx, p)
	}
	return web.T(ctx, map[changes.Step]string{
		changes.Application: web.Mark("Application"), changes.Identity: web.Mark("Identity check"), changes.Credit: web.Mark("Credit check"),
		changes.Offer: web.Mark("Offer"), changes.Contract: web.Mark("Contract"), changes.Installation: web.Mark("Installation"),
		changes.Provisioning: web.Mark("Provisioning"), changes.Activation: web.Mark("Activation"), changes.Welcome: web.Mark("Welcome message"),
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

func orderName(ctx context.Context, o *changes.Order) string {
	return web.T(ctx, "Order {number}", strconv.FormatInt(o.Number, 10))
}

func stateTag(ctx context.Context, o *changes.Order) web.Cell {
	switch {
	case o.State == changes.Done:
		return web.Tag(web.OK, web.T(ctx, "Completed"))
	case o.State == changes.Cancelled:
		return web.Tag(web.Neutral, web.T(ctx, "Cancelled"))
	case o.State == changes.Waiting:
		return web.Tag(web.Warn, web.T(ctx, "Waits for confirmation"))
	case o.ScheduledAt != nil:
		return web.Tag(web.Info, web.T(ctx, "Scheduled"))
	case o.DueAt.Before(web.LocaleOf(ctx).Now):
		return web.Tag(web.Bad, web.T(ctx, "Overdue"))
	}
	return web.Tag(web.Info, web.T(ctx, "In progress"))
}

func logText(ctx context.Context, p changes.Process, e changes.LogEntry) string {
	return web.T(ctx, map[string]string{
		changes.LogPassed: web.Mark("{step}: passed"), changes.LogSaved: web.Mark("{step}: saved"), changes.LogSent: web.Mark("{step}: sent to the region"),
		changes.LogRefused: web.Mark("{step}: refused by the region"), changes.LogAssigned: web.Mark("{step}: assignee changed"),
		changes.LogSentBack: web.Mark("Sent back to: {step}"), changes.LogCancelled: web.Mark("Cancelled at: {step}"),
		changes.LogScheduled: web.Mark("{step}: scheduled"), changes.LogFailed: web.Mark("{step}: not possible on its date"),
	}[e.Action], stepName(ctx, p, e.Step))
}

func languageOptions(unset string) []web.Option {
	out := []web.Option{{Label: unset}}
	for _, l := range web.Languages() {
		out = append(out, web.Option{Value: l.Code, Label: l.Name})
	}
	return out
}
