package record

import (
	"fmt"
	"path"
	"regexp"
	"runtime"
	"strings"
)

var (
	// carriers are the files that pass on the statements and transactions of others.
	carriers = regexp.MustCompile(`^central/(database/cockroach/(tx|pipeline|office|portions|reports|reuse|reuse_rows)\.go|` +
		`database/internal/record/(record|sender)\.go|(base/store|database/db)/\w+\.go)$`)

	// migrating matches the functions that run any migrations, a test's too. Migrate gives them the product's.
	migrating = regexp.MustCompile(`^meridian/central/database/cockroach\.(\(\*migrator\)\.|\(\*DB\)\.MigrateWith$|exec[A-Z])`)

	// fixtures are the tests, their helpers, and the code that makes up data for benchmarks.
	fixtures = regexp.MustCompile(`_test\.go$|/(\w+test|testdb|workload)/|^central/office/testkit/|^cmd/meridian/bench/`)
)

// sender returns the place that sent the running statement or began the running transaction, and whether that place is
// part of the product.
func sender() (place string, product bool) {
	var callers [64]uintptr
	frames := runtime.CallersFrames(callers[:runtime.Callers(1, callers[:])])
	for more := true; more; {
		var frame runtime.Frame
		frame, more = frames.Next()
		file, ours := sourceFile(frame)
		if !ours {
			continue
		}
		place = fmt.Sprintf("%s:%d", file, frame.Line)
		if fixtures.MatchString(file) {
			return place, false
		}
		if !carriers.MatchString(file) && !migrating.MatchString(frame.Function) {
			break
		}
	}
	return place, true
}

// sourceFile returns a frame's file from the root of the repository, and whether it belongs to this module.
func sourceFile(frame runtime.Frame) (file string, ours bool) {
	if name, trimmed := strings.CutPrefix(frame.File, "meridian/"); trimmed {
		return name, true
	}
	// Without -trimpath, only the function's name tells the package.
	function, ours := strings.CutPrefix(frame.Function, "meridian/")
	dir, _, _ := strings.Cut(function, ".")
	return dir + "/" + path.Base(frame.File), ours
}
