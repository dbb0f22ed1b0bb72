package cli

import (
	"os"
	"regexp"
	"strings"

	"golang.org/x/term"
)

// Program returns this program as the user called it.
func Program() string { return ShellWord(os.Args[0]) }

var plainWord = regexp.MustCompile(`^[\w./:@%+=,-]+$`)

// ShellWord quotes s for a POSIX shell where that is needed.
func ShellWord(s string) string {
	if plainWord.MatchString(s) {
		return s
	}
	return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
}

// IsTerminal reports whether a stream is a terminal.
func IsTerminal(stream any) bool {
	f, ok := stream.(*os.File)
	return ok && term.IsTerminal(int(f.Fd()))
}
