package notify

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"meridian/central/base/store"
	"meridian/central/core/orders"
	"meridian/central/office/kit/change"
	"meridian/internal/web"
)

// addNextBills gives the confirmation of a customer's own plan change the bill that its preview has shown. The operator's
// changes come in thousands, and have notices of their own.
func (s *Service) addNextBills(ctx context.Context, tx store.Tx, all []*facts, channels map[Channel]*channel) error {
	changed := map[string]*facts{} // by order
	for _, f := range all {
		if topicOf(f.Event).name == "plan.changed" {
			changed[f.Data["order"]] = f
		}
	}
	sends := slices.ContainsFunc(slices.Collect(maps.Values(channels)), func(c *channel) bool { return c.Enabled })
	if len(changed) == 0 || !sends {
		return nil
	}
	placed, err := s.env.DB.Orders(tx).Get(ctx, slices.Sorted(maps.Keys(changed)))
	if err != nil {
		return fmt.Errorf("read %d plan changes: %w", len(changed), err)
	}
	for i := range placed {
		if o := &placed[i]; o.Cause == orders.ByCustomer {
			if changed[o.ID].nextBill, err = change.NextBillOf(ctx, tx, s.env.Door, o.Account); err != nil {
				return err
			}
		}
	}
	return nil
}

// nextBillWords is empty for nil.
func nextBillWords(ctx context.Context, language string, b *change.NextBill) string {
	if b == nil {
		return ""
	}
	name := "next_bill"
	if b.PlusUsage {
		name = "next_bill_and_usage"
	}
	values := strings.NewReplacer("{amount}", web.Money(ctx, b.Total, b.Currency), "{date}", web.Day(ctx, b.Date))
	return values.Replace(phrase(language, name))
}
