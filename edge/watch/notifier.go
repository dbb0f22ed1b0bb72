package watch

import "meridian/internal/setting/alerting/notifier"

// The delivery of alarms, which the centre shares.
type (
	// Notifier sends the changes of a node's alarms to the region's receivers.
	Notifier = notifier.Notifier
	// Message is the body of a webhook.
	Message = notifier.Message
	// Change is one piece of news.
	Change = notifier.Change
)

// States of a Change.
const (
	Raised  = notifier.Raised
	Cleared = notifier.Cleared
	Test    = notifier.Test
)
