// Package suite tests the platform area on a running centre.
// Its tests share one program, because linking the office is slow.
package suite
