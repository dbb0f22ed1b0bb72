package ctl

import (
	"bufio"
	"errors"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
)

// maxSecretLine bounds what is read from standard input, in bytes.
const maxSecretLine = 4096

// secretTo reads a secret from standard input before a command runs. what names it in the prompt.
func secretTo(secret *string, what string) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, _ []string) error {
		// Cobra checks these after PreRunE, when the user would have typed the secret in vain.
		if err := errors.Join(cmd.ValidateRequiredFlags(), cmd.ValidateFlagGroups()); err != nil {
			return err
		}
		line, err := readSecret(cmd, what)
		if err != nil && !errors.Is(err, io.EOF) {
			return exitcode.Misuse("cannot read the %s from standard input: %w", what, err)
		}
		if *secret = strings.TrimRight(line, "\r\n"); *secret == "" {
			return exitcode.Misuse("standard input is empty: give the %s as its first line", what)
		}
		return nil
	}
}

// readSecret reads one line. On a terminal it prompts, hides the typing and gives up on Ctrl-C.
func readSecret(cmd *cobra.Command, what string) (string, error) {
	in, ok := cmd.InOrStdin().(*os.File)
	if !ok || !cli.IsTerminal(in) {
		return bufio.NewReader(io.LimitReader(cmd.InOrStdin(), maxSecretLine)).ReadString('\n')
	}
	fd := int(in.Fd())
	before, err := term.GetState(fd)
	if err != nil {
		return "", err
	}
	cmd.PrintErrf("Enter the %s: ", what)
	defer cmd.PrintErrln()
	var line []byte
	done := make(chan error, 1)
	go func() {
		var err error
		line, err = term.ReadPassword(fd)
		done <- err
	}()
	select {
	case err := <-done:
		return string(line), err
	case <-cmd.Context().Done():
		return "", errors.Join(errors.New("interrupted"), term.Restore(fd, before))
	}
}
