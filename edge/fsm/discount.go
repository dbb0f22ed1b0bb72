package fsm

import (
	"encoding/json"

	"meridian/edge/command"
	"meridian/internal/pure/contract"
)

// discountsOf returns a subscription's personal discounts.
func (s *State) discountsOf(sub *Subscription) []contract.Discount {
	value, ok := s.Setting(contract.DiscountSetting, sub.ID)
	if !ok || s.Level < command.LevelDiscounts {
		return nil
	}
	var list []contract.Discount
	if json.Unmarshal([]byte(value), &list) != nil {
		return nil
	}
	if s.Level < command.LevelSold {
		contract.BindToPlans(list)
	}
	return list
}
