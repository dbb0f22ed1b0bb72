package why

import (
	"strings"

	"meridian/internal/pure/journal"
)

// PlainDetail rewords the reason that a quarantine or order entry stores. Replicas hash the stored text and the centre
// parses it, so it can be improved only on display. Any other text is returned unchanged.
func PlainDetail(kind journal.Kind, detail string) string {
	if kind != journal.KindQuarantine && kind != journal.KindOrder {
		return detail
	}
	return strings.NewReplacer(
		"older than closed sessions are remembered", "the accounting request is older than the retention of closed sessions",
		"the session was closed, and its counters are beyond what is remembered of one",
		"the session was already closed, and its counters are too large to compare with its stored totals",
		"usage of a session that was closed, reported later than it is charged", "usage of a closed session was reported too late to be charged",
		"no such time: more than 400 days between two reports, or a clock that is wrong",
		"two accounting requests are more than 400 days apart, or the NAS clock is wrong",
		"the price of so much does not fit 64 bits: look at the counters", "the volume is too large to price: check the counters",
		journal.DetailFlows, "its bytes are charged from the flows of its NAS instead",
		"no number is called", "the call has no called number",
		"is not served here any more", "is no longer served by this region",
		"is not served here", "is not served by this region",
		"is not valid here now", "is not in force in this region",
		"is not leased here for this account", "is not leased to this region for this account",
		"the offering was changed this very second", "the offering was already changed in the same second",
		"orders wait here for their time already: place it again", "scheduled orders are already waiting in this region: place it again",
		"of what it was lent while the region was cut off: order it again, the centre repays what it knows of",
		"micro-units of offline credit: order it again, and the centre repays the credit that it knows of",
		"the newcomer has left", "the new customer has left",
		"no such bonus waits here", "no such bonus is pending in this region",
		"no promotion of the account's offerings gives anything for", "no promotion of the account's offerings pays a bonus for",
		"whose payments may still be taken back", "whose payments may still be reversed",
		"the payment was taken back", "the payment was reversed",
		"the account has no money leased here", "the account has no balance in this region",
		"would have too much", "would exceed its maximum",
		"nothing had been given yet", "no bonus had been paid yet",
		"of the bonus is spent or held and stays", "of the bonus is spent or reserved and was not withdrawn",
	).Replace(detail)
}
