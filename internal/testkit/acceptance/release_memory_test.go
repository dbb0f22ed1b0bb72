//go:build release

package acceptance

import "testing"

// TestReleaseRefusalsStayUnder300MiB starts a centre for each bank format. It needs a machine with no other work,
// because the peak depends on how soon the garbage collector runs.
func TestReleaseRefusalsStayUnder300MiB(t *testing.T) {
	c := &capped{host: newHost(t)}
	for i, in := range largeStatements {
		up := c.serve(cappedUp)
		if i == 0 {
			c.signIn()
		}
		c.refuseStatement(in)
		c.peakBelow(children(t, up)["centre"], 300<<20, "a large file of "+in.name)
		up.stop(t, patience)
	}
}
