package regionactions

import (
	"cmp"
	"context"

	"meridian/central/core/regions/repairs"
	"meridian/internal/web"
)

// kinds names the kinds of actions. One that is missing here is shown by its code.
func kinds(ctx context.Context) []web.Option {
	return []web.Option{
		{Value: "emergency_credit", Label: web.T(ctx, "Emergency credit")},
		{Value: "voucher", Label: web.T(ctx, "Voucher redeemed")},
		{Value: "voucher_claim", Label: web.T(ctx, "Voucher redeemed at the centre")},
		{Value: "hotspot_start", Label: web.T(ctx, "Hotspot card first used")},
		{Value: "hotspot_tally", Label: web.T(ctx, "Hotspot card's traffic counted")},
		{Value: "nas_added", Label: web.T(ctx, "NAS added")},
		{Value: "nas_changed", Label: web.T(ctx, "NAS changed")},
		{Value: "password_reset", Label: web.T(ctx, "Password reset")},
		{Value: "binding_reset", Label: web.T(ctx, "Binding reset")},
		{Value: "bar_lifted", Label: web.T(ctx, "Bar lifted")},
		{Value: "outage_declared", Label: web.T(ctx, "Outage announced")},
		{Value: "outage_ended", Label: web.T(ctx, "Outage resolved")},
		{Value: "bar_restored", Label: web.T(ctx, "Lift of a bar ended early")},
	}
}

func kindText(ctx context.Context, kind string) string {
	for _, o := range kinds(ctx) {
		if o.Value == kind {
			return o.Label
		}
	}
	return kind
}

// conflictText says what happened, and what applies now.
func conflictText(ctx context.Context, code string) string {
	words := map[string]string{
		repairs.Changed:      web.Mark("The centre changed the same thing meanwhile. Its value applies, and the repair is undone."),
		repairs.AddressTaken: web.Mark("The centre has another NAS at this address. The repair is undone."),
		repairs.Gone:         web.Mark("The NAS was removed, or the service has ended or moved. The repair is undone."),
		repairs.Failed:       web.Mark("The centre cannot decrypt or store these values. The repair is undone: make it again here."),
		repairs.BarredAgain:  web.Mark("The centre barred or paused the service meanwhile. That applies."),
		Unreadable:           web.Mark("The entry cannot be read. Nothing was booked."),

		"over_limit":      web.Mark("The credit exceeds the limits that are in force now."),
		"voucher_spent":   web.Mark("The voucher had been redeemed before. The customer owes its value."),
		"voucher_unknown": web.Mark("The centre does not know the voucher. The customer owes its value."),
		"voucher_refused": web.Mark("The centre refused the payment. The customer owes its value."),
		"voucher_blocked": web.Mark("The voucher was blocked meanwhile. It was credited all the same."),
		"outage_changed":  web.Mark("The centre had resolved or changed the outage. Check its end there."),
		"hotspot_unknown": web.Mark("The centre does not know the card. Nothing was booked."),
		"hotspot_blocked": web.Mark("The card was used although the centre had blocked it."),
		"hotspot_twice":   web.Mark("The card was started again after the region was lost."),
	}
	return cmp.Or(web.T(ctx, words[code]), code)
}
