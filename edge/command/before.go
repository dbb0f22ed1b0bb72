package command

import "meridian/internal/pure/rating"

// Before returns the old rules of charging and contracts that hold at a feature level.
func Before(level uint64) rating.Before {
	if level >= LevelSold { // the last level that replaced such a rule
		return rating.Before{}
	}
	return rating.Before{
		LongTurns:   level < LevelTurns,
		AnchorByDay: level < LevelAnniversary,

		Unrounded:          level < LevelWholeFees,
		ArrearsEndAtChange: level < LevelWholeFees,

		Unversioned:         level < LevelPaidDays,
		ChangeWithoutCarry:  level < LevelPaidDays,
		ArrearsByUsedDays:   level < LevelPaidDays,
		RefundsUsedPeriod:   level < LevelPaidDays,
		PromotionsByCharges: level < LevelPaidDays,

		CarryInListedOrder:   level < LevelKeptValue,
		RefundsLastBarredDay: level < LevelKeptValue,
		ImportedAtListPrice:  level < LevelKeptValue,
		ForgetsPause:         level < LevelKeptValue,
		ForgetsPromotions:    level < LevelKeptValue,
		ForgetsWaitingFee:    level < LevelKeptValue,

		PromotionsByLastAnchor: level < LevelSold,
		RefundsPauseAhead:      level < LevelPaidPause,
		ImportedAtNewestPrice:  level < LevelSold,
		DaysByHour:             level < LevelPaidPause,
	}
}
