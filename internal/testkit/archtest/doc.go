// Package archtest holds Meridian's layering and its mechanical rules of style
// as a test.
//
// It owns the order of each root's folders (layers.go), a few special rules (rules.go), and
// the checks of what a reader should be able to take for granted: a core without
// clock, randomness, input, output or floating point; SQL in one place; packages
// that say what they are; files that fit a sitting.
//
// In the office it also checks the owner of each table (tables.go).
//
// It reads source text only (go/parser). It neither builds nor runs anything,
// so it tells about a package that does not compile, too. What needs types, such
// as ranging over a map, is for review and for other tests.
//
// CheckExecuted applies the rules of SQL to the statements that tests have sent (executed.go).
package archtest
