// Package suite tests the payments area on a running centre: intake, cashdesk, vouchers, bank, terminals, gateways and
// books.
package suite
