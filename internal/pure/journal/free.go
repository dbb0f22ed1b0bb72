package journal

import "strings"

// DetailGarden is the Detail of a KindQuarantine entry for usage in the walled garden. Such usage is free, and is
// recorded only to show who had an address.
const DetailGarden = "walled garden"

// BeforeCutOver is the Detail of the unpriced record of what a session had used when its subscription was migrated.
const BeforeCutOver = "used before the cut-over from another billing system"

// BeforeEpoch is the Detail of the unpriced record of what a flat-rate session had used when its region was rebuilt.
const BeforeEpoch = "used on a flat rate before this epoch"

// DetailFiles is the Detail of the unpriced record of a RADIUS session that the CDR files of its NAS charge.
const DetailFiles = "charged from CDR files"

// DetailCredit is the Detail of the unpriced record of a RADIUS session that its NAS also reports by credit control.
const DetailCredit = "charged by Diameter credit control"

// ChargedOtherwise reports whether the Detail of an unpriced record says that another source charges its usage.
func ChargedOtherwise(detail string) bool {
	return detail == DetailFlows || detail == DetailFiles || detail == DetailCredit
}

// DetailHotspot and a serial number are the Detail of the usage of a hotspot card, which was paid for with the card.
const DetailHotspot = "hotspot card "

// IsFreeUsage reports whether a KindQuarantine entry is unpriced on purpose, and so is no lost revenue.
func (e *Entry) IsFreeUsage() bool {
	return e.Detail == DetailGarden || ChargedOtherwise(e.Detail) || e.Detail == BeforeCutOver || e.Detail == BeforeEpoch ||
		strings.HasPrefix(e.Detail, DetailHotspot)
}
