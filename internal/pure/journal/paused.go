package journal

import (
	"strings"

	"meridian/internal/pure/money"
)

// From feature level 10 on, a pause leaves its period paid. Two KindBegun entries note when the fee's days stop and
// start again. The paused days are then refunded or carried over by entries whose Quantity has their seconds.
const (
	// PausedDetail is the detail of the entry at the start of a pause.
	PausedDetail = "paused"

	staysPaidPrefix = "stays paid "
)

// ResumedDetail is the detail of the entry at the end of paused days. paid is the value of the period's later days,
// and counted the part of it that a carried amount has paid.
func ResumedDetail(paid, counted money.Amount) string {
	return staysPaidPrefix + paid.String() + "; " + CountedDetail(counted)
}

// BeginsPause reports whether the entry notes the start of a fee's paused days.
func (e *Entry) BeginsPause() bool { return e.Kind == KindBegun && e.Detail == PausedDetail }

// EndsPause reports whether the entry notes their end.
func (e *Entry) EndsPause() bool {
	return e.Kind == KindBegun && strings.HasPrefix(e.Detail, staysPaidPrefix)
}

// StaysPaid undoes ResumedDetail.
func (e *Entry) StaysPaid() (paid, counted money.Amount) {
	first, second, _ := strings.Cut(e.Detail, "; ")
	paid, _ = amountAfter(staysPaidPrefix, first)
	counted, _ = ReadCounted(second)
	return paid, counted
}

// ReturnsPausedDays reports whether the entry refunds paused days or carries them over. Their period goes on.
func (e *Entry) ReturnsPausedDays() bool {
	return e.Quantity > 0 && (e.Kind == KindCredit || e.Carried() > 0)
}
