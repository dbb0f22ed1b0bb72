// Package testkit starts a real centre on a real database for the tests of the office's features.
//
// A package that uses it runs its tests through Main.
package testkit
