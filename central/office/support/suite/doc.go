// Package suite tests the support area on a running centre.
// Its tests share one program, because linking the office is slow.
package suite
