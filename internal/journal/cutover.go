package journal

// BeforeCutOver is the Detail of the unpriced record of what a session had used when its subscription was migrated.
const BeforeCutOver = "used before the cut-over from another billing system"
