// Package meridian holds the manual's text, because only a package at the root can embed all of it.
//
// Import it only from cmd/meridian and from the tests of /help. Every importer is compiled again when a page changes.
package meridian

import (
	"embed"
	"io/fs"
)

//go:embed docs/*.md docs/start docs/office docs/network docs/analysis docs/admin docs/reference docs/development
//go:embed docs/images ops/runbooks CHANGELOG.md CONTRIBUTING.md
var manual embed.FS

// Manual returns the Markdown files and pictures of the manual, under their paths in the repository.
func Manual() fs.FS { return manual }
