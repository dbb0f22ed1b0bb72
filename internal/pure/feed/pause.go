package feed

// Causes of a pause, in Order.To of ActionPause.
const (
	PauseHoliday = "holiday" // the customer asked for it
	PauseDebt    = "debt"    // the service is suspended for debt
)

// Cancelled is the reason with which a region refuses an order that a resume order has made needless.
const Cancelled = "cancelled"

// MaxPauses is the most pauses that can run for one subscription at once.
const MaxPauses = 8

// Pause is a running pause of a subscription. Service resumes when the last one has ended.
type Pause struct {
	Order string `json:"order"` // that started it
	Cause string `json:"cause"`
	Since int64  `json:"since"`           // Unix seconds of region time
	Until int64  `json:"until,omitempty"` // planned end, Unix seconds; 0 = open
}

// PauseEnd is the id of the order that ends a pause at its planned end. The region keeps that order until it is due,
// so service resumes without the centre.
func PauseEnd(pause string) string { return pause + "/end" }
