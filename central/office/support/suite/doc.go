// Package suite tests the support area on a running centre:
// notifications, tickets and webhooks.
package suite
