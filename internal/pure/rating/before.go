package rating

// Before has a flag for each rule of charging and contracts that a later feature level replaced. The zero value means
// today's rules. The old ones stay, because stored logs must replay unchanged. edge/command derives it from a level.
type Before struct {
	// Below level 4.

	// LongTurns lets a bucket pay to the end of an accounting request where another could take over. An allowance also
	// pays again for the rest of a step that money has begun.
	LongTurns bool
	// AnchorByDay restores an anniversary on the right day whatever its time of day, so the next period may be short.
	AnchorByDay bool

	// Below level 7.

	// Unrounded keeps fees, discounts and refunds in micro-units.
	Unrounded bool
	// ArrearsEndAtChange ends a fee in arrears at the instant of a plan change, not with the last day that it charges.
	ArrearsEndAtChange bool

	// Below level 8.

	// Unversioned applies a new version of an offering at once. The contract does not record its version.
	Unversioned bool
	// ChangeWithoutCarry changes a plan without carrying value over.
	ChangeWithoutCarry bool
	// ArrearsByUsedDays charges only the used days of a fee in arrears that began late and is not prorated.
	ArrearsByUsedDays bool
	// RefundsUsedPeriod applies a fee's refund rule also to a period whose last day has begun.
	RefundsUsedPeriod bool
	// PromotionsByCharges counts a promotion's periods by its charges, not by the calendar.
	PromotionsByCharges bool

	// Below level 9.

	// CarryInListedOrder lets carried value pay the fees in the offering's order, refundable or not.
	CarryInListedOrder bool
	// RefundsLastBarredDay refunds a barred service's last paid day when its plan changes at the period's end.
	RefundsLastBarredDay bool
	// ImportedAtListPrice values the days that another billing system has charged without its discount.
	ImportedAtListPrice bool
	// ForgetsPause recovers a contract without what its pause has settled.
	ForgetsPause bool
	// ForgetsPromotions recovers a contract without the promotions of earlier plans and of one-time charges.
	ForgetsPromotions bool
	// ForgetsWaitingFee recovers a contract without the fee that waits for its hour after a paid period.
	ForgetsWaitingFee bool

	// Below level 10.

	// PromotionsByLastAnchor recovers the end of a promotion by the anniversary to which a late renewal has moved its fee.
	PromotionsByLastAnchor bool
	// RefundsPauseAhead refunds the rest of a paid period when a pause starts, and charges it again after the pause.
	RefundsPauseAhead bool
	// DaysByHour begins the days of a fee by anniversary at the hour of its sale.
	DaysByHour bool
	// ImportedAtNewestPrice values the days that another billing system has charged by the version in force.
	ImportedAtNewestPrice bool
}
