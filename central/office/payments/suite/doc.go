// Package suite tests the payments area on a running centre.
// Its tests share one program, because linking the office is slow.
package suite
