// Package doctest holds the tests of the project's Markdown files: every relative link and anchor resolves, the pages
// that code and scripts name exist, and the index of runbooks is complete. It has no code but its tests.
package doctest
