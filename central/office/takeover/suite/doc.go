// Package suite holds the tests of the takeover area that need a running centre: acquired branches, and merging
// their duplicate customers.
package suite
