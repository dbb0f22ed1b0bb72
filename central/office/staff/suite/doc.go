// Package suite holds the tests that run a whole centre for the staff area: roles, sign-in, approvals and
// the audit log.
// They share one binary, because linking the office is slow.
package suite
