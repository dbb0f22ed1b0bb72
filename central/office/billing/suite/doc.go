// Package suite tests the billing area on a running centre.
// Its tests share one program, because linking the office is slow.
package suite
