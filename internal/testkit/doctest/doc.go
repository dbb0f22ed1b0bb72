// Package doctest holds the tests of the project's Markdown files: every relative link and anchor resolves, the pages
// that code and scripts name exist, the index of runbooks is complete, and the etcd settings that the manual installs
// compact the history. It has no code but its tests.
package doctest
