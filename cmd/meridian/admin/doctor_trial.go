package admin

import (
	"bytes"
	"context"
	"encoding/json"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/admin/dbtrial"
	"meridian/cmd/meridian/cli"
	"meridian/internal/pure/verify"
)

// runTrial prepares this process for doctor --trial, and runs it.
func runTrial(cmd *cobra.Command, url string) error {
	// The trial's node inherits the environment, where a variable could name the user's own data or ports.
	for _, variable := range os.Environ() {
		if name, _, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "MERIDIAN_") {
			if err := os.Unsetenv(name); err != nil {
				return err
			}
		}
	}
	// Neither a closed pipe nor a lost terminal may end the process before it has cleaned up.
	signal.Ignore(syscall.SIGPIPE)
	ctx := cmd.Context()
	if !signal.Ignored(syscall.SIGHUP) {
		var stop context.CancelFunc
		ctx, stop = signal.NotifyContext(ctx, syscall.SIGHUP)
		defer stop()
	}
	return dbtrial.Run(ctx, dbtrial.Config{URL: url, Version: cli.Version(), Out: cmd.OutOrStdout(), Verify: verifyTrial})
}

// verifyTrial runs meridian verify on a directory.
func verifyTrial(ctx context.Context, dir string) (findings []verify.Finding, _ error) {
	var out bytes.Buffer
	cmd := VerifyCommand()
	cmd.SilenceUsage, cmd.SilenceErrors = true, true
	cmd.SetArgs([]string{"--dir", dir, "--json"})
	cmd.SetOut(&out)
	if err := cmd.ExecuteContext(ctx); err != nil {
		return nil, err
	}
	err := json.Unmarshal(out.Bytes(), &findings)
	return findings, err
}
