// Package suite tests the insight area on a running centre:
// reports, analytics, revenue assurance, churn and campaigns.
package suite
