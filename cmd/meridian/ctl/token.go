package ctl

import (
	"crypto/rand"
	"errors"
	"net/http"
	"os"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/client/apiclient"
)

// newTokenFlag makes cmd read a new token from standard input, or with --new-token-file generate one.
// Call it after the action is set.
func newTokenFlag(cmd *cobra.Command, token *string) {
	file := cmd.Flags().String("new-token-file", "", "generate the token and save it in this new `file`, instead of reading standard input")
	cmd.PreRunE = func(cmd *cobra.Command, args []string) error {
		if *file != "" {
			return nil
		}
		return secretTo(token, "new user's token")(cmd, args)
	}
	action := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if *file == "" {
			return action(cmd, args)
		}
		// The file comes first: the centre keeps only a hash, so a token that was not saved is lost.
		*token = rand.Text()
		f, err := os.OpenFile(*file, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
		if err != nil {
			return exitcode.Misuse("--new-token-file: %w: name a file that does not exist yet", err)
		}
		_, err = f.WriteString(*token + "\n")
		if err = errors.Join(err, f.Sync(), f.Close()); err != nil {
			return exitcode.Misuse("--new-token-file: %w", err)
		}
		err = action(cmd, args)
		var refused *apiclient.APIError
		if errors.As(err, &refused) && refused.Status < http.StatusInternalServerError {
			return errors.Join(err, os.Remove(*file)) // after any other error the token may be valid
		}
		return err
	}
}
