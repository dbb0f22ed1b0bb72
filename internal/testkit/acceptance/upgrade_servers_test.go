package acceptance

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// sideBySide starts a server of the new build beside the old one, which keeps the region's link. Both take payments, and
// follow the ledger that the old one settles.
func (u *upgrade) sideBySide() *process {
	t := u.t
	t.Helper()
	moved := strings.NewReplacer(u.net+".0.1:", u.net+".0.2:", "audit.checkpoint", "audit-2.checkpoint")
	config := filepath.Join(u.dir, "centre-2.yaml")
	if err := os.WriteFile(config, []byte(moved.Replace(readFile(t, u.dir, "centre.yaml"))), 0o600); err != nil {
		t.Fatal(err)
	}
	server := startBuild(t, u.next, "central", "--config", config)
	u.all = append(u.all, server)
	for round := range 2 {
		eventually(t, time.Minute, func() error {
			status, err := deposit(moved.Replace(u.url("/v1/deposits")), u.token, fmt.Sprint("beside-", round))
			if err == nil && status != http.StatusCreated {
				err = fmt.Errorf("a deposit at the new server has the status %d", status)
			}
			return err
		})
		u.settles()
	}
	return server
}
