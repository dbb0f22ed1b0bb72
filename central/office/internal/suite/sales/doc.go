// Package sales holds the tests of the sales area that need a running centre: leads, dealers, the plan advisor,
// orders, applicant checks, contracts, equipment, terminations and acquired branches.
package sales
