package plant

// Launch starts a binary as a child that appends to logFile and gets SIGTERM when
// this process dies.
func Launch(binary, name, logFile string, args ...string) (*Process, error) {
	return launch(binary, name, logFile, args...)
}

// ExitError describes how the process exited, with the end of its log. Call it only
// after Done is closed.
func (p *Process) ExitError() error { return p.ending() }
