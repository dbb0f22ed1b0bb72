// Package staff is the area of who may do what: roles, sign-in, approvals and the audit log.
package staff
