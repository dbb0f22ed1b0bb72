package cli

import (
	_ "embed"
	"runtime/debug"
	"strings"
)

// release is the number of this release. Between releases it is that of the next one, with -dev.
//
//go:embed VERSION
var release string

// Version is the release's number. Between releases it also names the commit.
func Version() string {
	number := strings.TrimSpace(release)
	info, ok := debug.ReadBuildInfo()
	if !ok || !strings.HasSuffix(number, "-dev") {
		return number
	}
	for _, s := range info.Settings {
		if s.Key == "vcs.revision" {
			return number + "+" + s.Value[:min(12, len(s.Value))]
		}
	}
	return number
}
