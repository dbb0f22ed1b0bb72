// Package suite holds the tests of the portal and of its features that run a whole centre.
package suite
