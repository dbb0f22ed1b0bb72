package journal

// DetailGarden is the Detail of a KindQuarantine entry for usage in the walled garden. Such usage is free, and is
// recorded only to show who had an address.
const DetailGarden = "walled garden"
