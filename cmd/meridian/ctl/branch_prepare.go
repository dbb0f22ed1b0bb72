package ctl

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"meridian/central/office/takeover/branches"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/cli/render"
	"meridian/cmd/meridian/client/branchclient"
	"meridian/cmd/meridian/tools"
	"meridian/internal/format/bounded"
	"meridian/internal/takeover/acquisition"
	"meridian/internal/takeover/shadow"
	"meridian/internal/takeover/survey"
)

func (c *ctl) branchUpload() *cobra.Command {
	var tables *tools.ExportedFlags
	var encoding string
	upload := func(cmd *cobra.Command, b branchclient.Client, args []string) error {
		if info, err := os.Stat(args[0]); err != nil {
			return exitcode.Misuse("%w", err)
		} else if info.Size() > branches.MaxPackage {
			return exitcode.Misuse("%s is larger than %d GiB: extract less history", args[0], branches.MaxPackage>>30)
		}
		in := branches.Upload{Name: filepath.Base(args[0]), ExportedAt: tables.AsOf, Encoding: encoding}
		if m, err := tools.ReadMappingFile(tables.Mapping); err != nil {
			return err
		} else if tables.Mapping != "" {
			in.Mapping = string(m.File())
		}
		content, w := io.Pipe()
		defer func() { _ = content.Close() }() // it ends the writer
		go func() { _ = w.CloseWithError(tools.CopyPackage(w, args[0])) }()
		p, err := b.UploadWith(cmd.Context(), in, content)
		if err != nil {
			return err
		}
		if p.State == branches.Ready {
			return c.printBranch(cmd, b, nil)
		}
		var found survey.TableSurvey
		if err := b.Get(cmd.Context(), "/tables", &found); err != nil {
			return err
		}
		return exitcode.Check("there is no branch.csv, so the tables need a mapping: confirm it in the console, or edit the file of "+
			"meridian ctl branch mapping %s and upload again with --mapping%s", b.Branch, tools.QuestionsOf(&found))
	}
	cmd := c.onBranch("upload BRANCH FILE",
		"Step 1: upload a migration package, or a folder, ZIP or workbook of exported tables", "", upload)
	cmd.Flags().StringVar(&encoding, "encoding", "",
		"the `name` of the files' encoding, unless branch.csv or the mapping has one (default: the branch's last one, or UTF-8)")
	tables = tools.AddExportedFlags(cmd)
	return cmd
}

func (c *ctl) branchMapping() *cobra.Command {
	var out string
	cmd := c.onBranch("mapping BRANCH", "Write the mapping of the uploaded tables, or the proposal for it", "",
		func(cmd *cobra.Command, b branchclient.Client, _ []string) error {
			return saveBranchFile(cmd, b, "/mapping.json", cmp.Or(out, b.Branch+"-mapping.json"))
		})
	cmd.Flags().StringVar(&out, "out", "", "the `file` to write (default: BRANCH-mapping.json)")
	return cmd
}

func (c *ctl) branchShadow() *cobra.Command {
	var in shadow.OldServer
	setUp := func(cmd *cobra.Command, b branchclient.Client, _ []string) error {
		if in.Server == "" && in.AllowUnsigned {
			return exitcode.Misuse("--allow-unsigned changes the route: give --server too")
		}
		if in.Server != "" {
			if err := secretTo(&in.Secret, "old server's shared secret")(cmd, nil); err != nil {
				return err
			}
			if err := b.Post(cmd.Context(), "/shadow", in, nil); err != nil {
				return err
			}
		}
		return c.testOldServer(cmd, b)
	}
	cmd := c.onBranch("shadow BRANCH", "Set up shadow mode, and test the old server; exit 1 unless every node gets an answer", "--server 192.0.2.10", setUp)
	cmd.Long = "With --server, it registers the package's NAS, and proxies their unknown logins to the old server. It reads the shared\n" +
		"secret from standard input. Without --server, it only tests."
	cmd.Flags().StringVar(&in.Server, "server", "", "the old server's IP `address`, with a port unless it is 1812")
	cmd.Flags().BoolVar(&in.AllowUnsigned, "allow-unsigned", false, "accept replies without Message-Authenticator")
	return cmd
}

func (c *ctl) testOldServer(cmd *cobra.Command, b branchclient.Client) error {
	var mode shadow.ShadowMode
	if err := b.Get(cmd.Context(), "/shadow", &mode); err != nil {
		return err
	}
	if mode.Route == "" {
		return exitcode.Check("shadow mode is not set up: give --server")
	}
	var failed error
	text := fmt.Sprintf("The route %s sends unknown logins to %s.\n", mode.Route, mode.Server)
	for _, n := range mode.Nodes {
		text += fmt.Sprintf("%s\t%s\t%s\n", render.Text(n.Node+" "+n.Address), shadow.Advice(n.Outcome), render.Text(n.Detail))
		if n.Outcome != shadow.Answered {
			failed = exitcode.Check("%s: %s", render.Text(n.Node), shadow.Advice(n.Outcome))
		}
	}
	if err := c.printBranchResult(cmd, b, mode, text); err != nil {
		return err
	}
	return failed
}

func (c *ctl) branchStatement() *cobra.Command {
	var flags tools.StatementFlags
	var against string
	compare := func(cmd *cobra.Command, b branchclient.Client, _ []string) error {
		in := acquisition.StatementRequest{QualifyingRule: flags.Rule}
		if against != "" {
			data, err := os.ReadFile(against)
			if err == nil {
				err = bounded.JSON(data, &in.Earlier)
			}
			if err != nil {
				return exitcode.Misuse("--against: %w: give the output of meridian branch statement --json", err)
			}
		}
		run, err := b.Run(cmd.Context(), "/statements", in)
		if err != nil {
			return err
		}
		text, err := flags.Write(run.Result.Statements...)
		if err != nil {
			return err
		}
		return c.printBranchResult(cmd, b, run, text)
	}
	cmd := c.onBranch("statement BRANCH", "Put the acquisition statement of the live branch beside that of its package",
		"--pdf after.pdf", compare)
	flags.AddTo(cmd)
	cmd.Flags().StringVar(&against, "against", "", "compare with the statement in this JSON `file`, by its rule")
	return cmd
}

func (c *ctl) branchRegion() *cobra.Command {
	return c.onBranch("set-region BRANCH REGION", "Give a branch without waves another region", "",
		func(cmd *cobra.Command, b branchclient.Client, args []string) error {
			if err := b.Post(cmd.Context(), "/region", map[string]string{"region": args[0]}, nil); err != nil {
				return err
			}
			return c.printBranch(cmd, b, nil)
		})
}

func (c *ctl) branchDelete() *cobra.Command {
	return c.onBranch("delete BRANCH", "Delete a branch without waves, with its packages and its unused offerings", "",
		func(cmd *cobra.Command, b branchclient.Client, _ []string) error {
			response, err := b.API.Send(cmd.Context(), b.Path("/delete"), newKey(""), struct{}{})
			return c.print(cmd, response, err)
		})
}
