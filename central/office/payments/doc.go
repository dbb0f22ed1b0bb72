// Package payments is the area of money that comes in, and of the books. Every channel books its payments through
// intake.
package payments
