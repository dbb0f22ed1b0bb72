package serve

import (
	"context"
	"errors"
	"fmt"
	"strconv"

	"github.com/spf13/cobra"

	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/replication/kms"
	"meridian/replication/seal"
)

// keyFile is what the commands about a key file share.
type keyFile struct {
	path string
	kms  kms.Config
}

// KeysCommand makes and changes key files. No key is ever printed.
func KeysCommand() *cobra.Command {
	k := &keyFile{}
	cmd := &cobra.Command{
		Use: "keys", Short: "Create and change the key files that encrypt stored data",
		Long: "A key file holds a region's data keys and is the same on all its nodes. The keys can be wrapped (encrypted) by a key\n" +
			"management system: a keyring file, a program or a server, matching data_ring_kms in the nodes' configuration.\n" +
			"Without one of the --kms flags, they are stored in clear text. These commands never print a key.",
		Example: "  meridian keys new --file wrapping.ring\n" +
			"  meridian keys new --file wrapped.ring --kms-keyring wrapping.ring",
		Args: cli.SubcommandOnly, RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	f := cmd.PersistentFlags()
	f.StringVar(&k.path, "file", "", "the key `file`")
	f.StringVar(&k.kms.KeyringFile, "kms-keyring", "", "key `file` whose keys wrap those of --file")
	f.StringArrayVar(&k.kms.Command, "kms-command", nil, "`program` that wraps the keys; repeat the flag for its arguments")
	f.StringVar(&k.kms.Socket, "kms-socket", "", "`path` of the Unix socket of a server that wraps the keys")
	f.DurationVar(&k.kms.Timeout, "kms-timeout", kms.DefaultTimeout, "how long to wait for the program or server")
	cmd.MarkFlagsMutuallyExclusive("kms-keyring", "kms-command", "kms-socket")
	cmd.AddCommand(
		k.with("new", "Create a key file with one random key", "", seal.GenerateBy),
		k.with("add", "Add a random key, to be used from the next rotation on", "", seal.RotateBy),
		k.with("rewrap", "Wrap all keys, including clear-text ones, with the current wrapping key", " --kms-keyring wrapping.ring", k.rewrap),
		k.drop(), k.list())
	return cmd
}

// with is a command that needs whoever wraps.
func (k *keyFile) with(use, short, exampleFlags string, do func(context.Context, string, seal.Keeper) (*seal.Ring, error)) *cobra.Command {
	return &cobra.Command{
		Use: use, Short: short, Args: cobra.NoArgs,
		Example: "  meridian keys " + use + " --file data.ring" + exampleFlags,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := k.named(); err != nil {
				return err
			}
			keeper, err := kms.New(k.kms)
			if err != nil {
				return exitcode.Misuse("%w", err)
			}
			ring, err := do(cmd.Context(), k.path, keeper)
			var exit *exitcode.Error
			if err != nil && !errors.As(err, &exit) {
				err = exitcode.Check("%w", err)
			}
			if err != nil {
				return err
			}
			_, err = fmt.Fprintf(cmd.OutOrStdout(), "%s: keys %v\n", k.path, ring.IDs())
			return err
		},
	}
}

func (k *keyFile) named() error {
	if k.path == "" {
		return exitcode.Misuse("name the key file with --file")
	}
	return nil
}

func (k *keyFile) rewrap(ctx context.Context, path string, keeper seal.Keeper) (*seal.Ring, error) {
	if keeper == nil {
		return nil, exitcode.Misuse("name what wraps the keys: --kms-keyring, --kms-command or --kms-socket")
	}
	return seal.Rewrap(ctx, path, keeper)
}

func (k *keyFile) drop() *cobra.Command {
	return &cobra.Command{
		Use: "drop ID…", Short: "Remove keys that are no longer needed", Args: cobra.MinimumNArgs(1),
		Long: "Data that a removed key encrypted cannot be read again. Check every node first (meridian ctl edge keys), and keep a\n" +
			"copy of the key for as long as you keep backups.",
		Example: "  meridian keys drop --file data.ring 1",
		RunE: func(_ *cobra.Command, args []string) error {
			if err := k.named(); err != nil {
				return err
			}
			var ids []uint32
			for _, a := range args {
				id, err := strconv.ParseUint(a, 10, 32)
				if err != nil {
					return exitcode.Misuse("key id %q: write a whole number", a)
				}
				ids = append(ids, uint32(id))
			}
			if err := seal.Drop(k.path, ids); err != nil {
				return exitcode.Check("%w", err)
			}
			return nil
		},
	}
}

func (k *keyFile) list() *cobra.Command {
	return &cobra.Command{
		Use: "list", Short: "List the ids of a file's keys and what wraps them", Args: cobra.NoArgs,
		Example: "  meridian keys list --file data.ring",
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := k.named(); err != nil {
				return err
			}
			list, err := seal.List(k.path)
			if err != nil {
				return exitcode.Check("%w", err)
			}
			for _, l := range list {
				by := l.By
				if by == "" {
					by = "clear text"
				}
				if _, err := fmt.Fprintf(cmd.OutOrStdout(), "%d\t%s\n", l.ID, by); err != nil {
					return err
				}
			}
			return nil
		},
	}
}
