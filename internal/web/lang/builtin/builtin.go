// Package builtin holds the catalogs of the built-in languages. It has no other code, so that editing a catalog
// compiles only package lang again.
package builtin

import (
	"embed"
)

// Files has a file CODE.po for each language but English.
//
//go:embed *.po
var Files embed.FS
