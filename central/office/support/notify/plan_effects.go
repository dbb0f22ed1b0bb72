package notify

import (
	"context"
	"strconv"
	"strings"

	"meridian/internal/web"
)

// planEffects words what a plan change of the operator changes besides the price.
func planEffects(ctx context.Context, language string, data map[string]string) string {
	var sentences []string
	for _, name := range []string{
		"down_bps", "up_bps", "fair_use_bps", "discount_ends", "add_ons", "detached", "in_advance", "renews",
	} {
		value := data[name]
		switch {
		case value == "":
			continue
		case name == "renews":
			value = web.Day(ctx, value)
		case strings.HasSuffix(name, "_bps"):
			speed, _ := strconv.ParseInt(value, 10, 64)
			value = web.Speed(ctx, speed)
		}
		sentences = append(sentences, strings.ReplaceAll(phrase(language, "effect_"+name), "{value}", value))
	}
	return strings.Join(sentences, " ")
}

// withPlaceholder appends a placeholder that the customer must see to a template that does not place it itself.
func withPlaceholder(t NotificationTemplate, placeholder string) NotificationTemplate {
	for _, text := range []*string{&t.Text, &t.SMS} {
		if !strings.Contains(*text, placeholder) {
			*text += " " + placeholder
		}
	}
	return t
}
