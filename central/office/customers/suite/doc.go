// Package suite holds the tests of customers, care, pauses, warnings and offerings that run a whole centre.
package suite
