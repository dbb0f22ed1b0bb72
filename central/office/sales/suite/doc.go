// Package suite holds the tests of the sales area that need a running centre: leads, dealers, the plan advisor,
// orders, applicant checks, contracts, equipment and terminations.
package suite
