// Package suite tests the billing area on a running centre: entities, invoices, invoiceforms, billing, postpaid and
// collections.
package suite
