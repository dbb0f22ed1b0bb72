package admin

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"meridian/central/base/datakey"
	"meridian/central/core/access/auditchain"
	"meridian/central/database/embedded"
	"meridian/cmd/meridian/audit"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/client/apiclient"
	"meridian/cmd/meridian/config"
	"meridian/cmd/meridian/install"
	"meridian/cmd/meridian/local/plant"
	"meridian/edge/heads"
	"meridian/edge/store"
	"meridian/internal/pure/verify"
	"meridian/ops/logging"
	"meridian/replication/seal"
)

// verifyFlags are the command's flags.
type verifyFlags struct {
	storeURL, ca, token, tokenFile, dir, witness string
	edges                                        []string
	json                                         bool

	archiveDir, dataKeyFile string
	dataKey                 *datakey.Key // opens the archive; from dataKeyFile, or found in dir

	auditKey, auditCheckpoint string
	auditLog                  auditLog // found from the two flags above, or in dir

	checkpointFile string
	remarks        []string // lines about the checkpoint, and the checks that were not run
}

func VerifyCommand() *cobra.Command {
	var v verifyFlags
	cmd := &cobra.Command{
		Use: "verify (--dir DIR | --store-url URL --edge HOST:PORT,… --token-file FILE)", Short: "Check that the centre and the regions agree about all money",
		Long: "Compares the centre's general ledger with the ledgers and live state of the edge nodes, and optionally with a witness\n" +
			"file of acknowledged accounting requests. It prints one line for each invariant (V1 to V9). If one is violated, its\n" +
			"line names the first offending record and the exit status is 1. It also checks that the tables of sessions, traffic\n" +
			"and charges equal the ledgers (P1), that invoices agree with them (I1 to I11), and with the centre's audit key that no\n" +
			"row of the audit log was edited or deleted (A1). S1 checks the archive files and the sums that statements start from.\n" +
			"P2 checks the reports' roll-ups, and H1 the books of hotspot cards. S1, P2, H1 and I1 to I11 are not listed if they pass\n" +
			"with nothing to check.\n\n" +
			"With --checkpoint it continues from the last run that passed, and reads only the history after it. It does not notice\n" +
			"changes to older rows, and lists the checks that it leaves to the full check.",
		Example: "  meridian verify --dir .demo\n" +
			"  meridian verify --dir billing --checkpoint billing/verify.checkpoint\n" +
			"  meridian verify --store-url postgresql://meridian@127.0.0.1:26257/meridian --edge 127.0.1.1:8090,127.0.1.2:8090 --token-file admin.token --ca ca.crt",
		Args: cobra.NoArgs,
		PreRunE: func(cmd *cobra.Command, _ []string) error {
			named := slices.ContainsFunc([]string{"dir", "store-url", "edge"}, cmd.Flags().Changed)
			if dir := os.Getenv(config.EnvDir); dir != "" && !named {
				return cmd.Flags().Set("dir", dir)
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, _ []string) error { return v.run(cmd) },
	}
	f := cmd.Flags()
	f.StringVar(&v.dir, "dir", "", "`directory` of an installation or a demo (or set "+config.EnvDir+")")
	f.StringVar(&v.storeURL, "store-url", "", "`URL` of the centre's database")
	f.StringSliceVar(&v.edges, "edge", nil, "`host:port` of each node's API, separated by commas; write https://host:port for TLS, and set SSL_CERT_FILE for a private CA")
	f.StringVar(&v.token, "token", "", "API `token`; other users can see it in the process list, so prefer --token-file")
	f.StringVar(&v.tokenFile, "token-file", "", "`file` that holds the API token")
	f.StringVar(&v.ca, "ca", "", "CA certificate `file`, to check the signatures of the nodes' checkpoints (default: that of --dir)")
	f.StringVar(&v.witness, "witness", "", "`file` of acknowledged accounting requests, as meridian load writes it")
	f.StringVar(&v.auditKey, "audit-key", "", "the centre's audit key `file`, to check the audit log (default: that of --dir)")
	f.StringVar(&v.auditCheckpoint, "audit-checkpoint", "", "a centre server's audit checkpoint `file` (default: that of --dir)")
	f.StringVar(&v.archiveDir, "archive-dir", "", "`directory` of the archive files (default: archive.dir of --dir, or where they were written)")
	f.StringVar(&v.dataKeyFile, "data-key", "", "the centre's data key `file`, to read the archive (default: that of --dir)")
	f.StringVar(&v.checkpointFile, "checkpoint", "", "`file` to continue from, which is written after a pass; if it is missing, the check is full")
	f.BoolVar(&v.json, "json", false, "print the findings as a JSON array")
	cmd.MarkFlagsOneRequired("dir", "store-url")
	cmd.MarkFlagsMutuallyExclusive("dir", "store-url")
	cmd.MarkFlagsMutuallyExclusive("dir", "edge")
	cmd.MarkFlagsMutuallyExclusive("token", "token-file")
	cmd.MarkFlagsMutuallyExclusive("checkpoint", "witness")
	return cmd
}

func (v *verifyFlags) run(cmd *cobra.Command) error {
	w, err := audit.LoadWitness(v.witness)
	if err != nil {
		return exitcode.Misuse("%w", err)
	}
	log, err := logging.New(os.Stderr, logging.Config{Level: "warn", Format: logging.Text})
	if err != nil {
		return exitcode.Misuse("%w", err)
	}
	if v.auditLog, err = v.findAuditLog(); err != nil {
		return err
	}
	if err := v.loadDataKey(v.dir); err != nil {
		return err
	}
	var result *audit.Result
	if v.dir != "" {
		result, err = v.verifyDir(cmd.Context(), v.dir, w, log)
	} else {
		result, err = v.live(cmd.Context(), w, log)
	}
	if err != nil {
		return err
	}
	return v.print(cmd, result)
}

func (v *verifyFlags) print(cmd *cobra.Command, result *audit.Result) error {
	out := cmd.OutOrStdout()
	if v.json {
		if err := json.NewEncoder(out).Encode(result.Findings); err != nil {
			return exitcode.Check("print the findings: %w", err)
		}
	} else {
		for _, line := range result.Lines() {
			fmt.Fprintln(out, line)
		}
	}
	if v.json {
		out = cmd.ErrOrStderr()
	}
	for _, line := range v.remarks {
		fmt.Fprintln(out, line)
	}
	if v.auditLog.key == nil {
		fmt.Fprintln(out, logNotChecked)
	}
	for _, f := range result.Findings {
		if !f.OK {
			return exitcode.Check("check %s failed: %s", f.ID, f.Detail)
		}
	}
	return nil
}

func (v *verifyFlags) live(ctx context.Context, w *verify.Witness, log *slog.Logger) (*audit.Result, error) {
	token := v.token
	if v.tokenFile != "" {
		data, err := os.ReadFile(v.tokenFile)
		if err != nil {
			return nil, exitcode.Misuse("read the token: %w", err)
		}
		token = strings.TrimSpace(string(data))
	}
	if len(v.edges) > 0 && token == "" {
		return nil, exitcode.Misuse("--edge needs --token-file: give a file that holds an API token")
	}
	source := audit.Fixed(nil)
	if len(v.edges) > 0 {
		source = audit.Live(clients(v.edges, token))
	}
	return v.compare(ctx, v.storeURL, v.ca, source, w, log)
}

func clients(addrs []string, token string) []*apiclient.Client {
	out := make([]*apiclient.Client, len(addrs))
	for i, a := range addrs {
		out[i] = apiclient.New(a, token)
	}
	return out
}

func (v *verifyFlags) compare(ctx context.Context, storeURL, caFile string, source audit.Source, w *verify.Witness, log *slog.Logger) (*audit.Result, error) {
	books, err := audit.OpenBooks(ctx, storeURL, caFile)
	if lacksSchema(err) {
		return nil, exitcode.Missing("%w: %s", err, migrateFirst)
	}
	if err != nil {
		return nil, exitcode.Missing("%w: check that the database is running and the URL is right", err)
	}
	defer books.Close()
	books.UseDataKey(v.dataKey)
	if v.checkpointFile != "" {
		return v.checkWithCheckpoint(ctx, books, source, log)
	}
	ledgers := func() (*audit.Result, error) { return books.Run(ctx, source, w, log) }
	return v.checkAll(ctx, books, ledgers, &auditchain.Position{})
}

// checkAll is the full check. ledgers runs V1 to V9, and logEnd receives the end of the audit log's chain.
func (v *verifyFlags) checkAll(
	ctx context.Context, books *audit.Books, ledgers func() (*audit.Result, error), logEnd *auditchain.Position,
) (*audit.Result, error) {
	sums, readable, err := books.CheckSums(ctx, v.archiveDir)
	if err != nil {
		return nil, exitcode.Missing("%w", err)
	}
	if !readable {
		return &audit.Result{Findings: []verify.Finding{sums}}, nil
	}
	result, err := ledgers()
	if lacksSchema(err) {
		return nil, exitcode.Missing("%w: %s", err, migrateFirst)
	}
	if err != nil {
		return nil, exitcode.Missing("%w", err)
	}
	projections, err := books.CheckProjections(ctx)
	if err != nil {
		return nil, exitcode.Missing("%w", err)
	}
	documents, err := books.CheckInvoices(ctx)
	if err != nil {
		return nil, exitcode.Missing("%w", err)
	}
	rollUps, err := books.CheckRollUps(ctx)
	if err != nil {
		return nil, exitcode.Missing("%w", err)
	}
	cards, err := books.CheckCards(ctx)
	if err != nil {
		return nil, exitcode.Missing("%w", err)
	}
	result.Findings = append(result.Findings, projections)
	for _, f := range append([]verify.Finding{sums, rollUps, cards}, documents...) {
		if !f.OK || f.Checked > 0 { // a script may take a check of nothing for a failure
			result.Findings = append(result.Findings, f)
		}
	}
	if v.auditLog.key != nil {
		finding, err := books.CheckLog(ctx, v.auditLog.key, v.auditLog.checkpoint, logEnd)
		if err != nil {
			return nil, exitcode.Missing("%w", err)
		}
		result.Findings = append(result.Findings, finding)
	}
	return result, nil
}

// verifyDir checks a demo's directory: live when it runs, else from what lies on
// disk, with the store started for the time of the check.
func (v *verifyFlags) verifyDir(ctx context.Context, dir string, w *verify.Witness, log *slog.Logger) (result *audit.Result, err error) {
	if dir, err = filepath.Abs(dir); err != nil {
		return nil, exitcode.Misuse("directory: %w", err)
	}
	if d, err := install.Load(dir); err != nil {
		return nil, err
	} else if d.Kind != "" {
		return v.verifyInstallation(ctx, dir, d, w, log)
	}
	s, err := plant.StateOf(dir)
	if err != nil {
		return nil, err
	}
	unlock, err := plant.Lock(dir)
	if errors.Is(err, plant.ErrRunning) {
		return v.verifyRunning(ctx, s, w, log)
	}
	if err != nil {
		return nil, exitcode.Missing("%w", err)
	}
	defer unlock()
	reports, err := readStoppedRegion(s.NodesDir(), s.DataRingFile())
	if err != nil {
		return nil, err
	}
	if s.SouthFounded {
		south, err := readStoppedRegion([]string{s.SouthDir()}, s.SouthDataRingFile())
		if err != nil {
			return nil, err
		}
		reports = append(reports, south...)
	}
	if _, dir, ring := s.East(); s.EastFounded {
		east, err := readStoppedRegion([]string{dir}, ring)
		if err != nil {
			return nil, err
		}
		reports = append(reports, east...)
	}
	storeURL, err := plant.ReadStoreURL(s)
	if err != nil {
		return nil, exitcode.Missing("%w", err)
	}
	if !s.ExternalStore {
		db, err := plant.StartStore(ctx, s, log)
		if err != nil {
			return nil, exitcode.Missing("%w", err)
		}
		defer func(db *embedded.Store) { err = errors.Join(err, db.Close()) }(db)
		storeURL = db.URL()
	}
	return v.compare(ctx, storeURL, s.AuthorityFile(), audit.Fixed(reports), w, log)
}

func (v *verifyFlags) verifyRunning(ctx context.Context, s plant.State, w *verify.Witness, log *slog.Logger) (*audit.Result, error) {
	token, err := os.ReadFile(s.TokenFile())
	if err != nil {
		return nil, exitcode.Missing("read the token: %w", err)
	}
	storeURL, err := plant.ReadStoreURL(s)
	if err != nil {
		return nil, exitcode.Missing("%w", err)
	}
	source := audit.Live(clients(s.NodesHTTP(), strings.TrimSpace(string(token))))
	if s.SouthFounded {
		source = source.And(audit.Live(clients([]string{s.SouthHTTP()}, strings.TrimSpace(string(token)))))
	}
	if address, _, _ := s.East(); s.EastFounded {
		source = source.And(audit.Live(clients([]string{address}, strings.TrimSpace(string(token)))))
	}
	return v.compare(ctx, storeURL, s.AuthorityFile(), source, w, log)
}

// readStoppedRegion reads the data directories of one region's nodes.
func readStoppedRegion(dirs []string, ringFile string) ([]verify.EdgeReport, error) {
	ring, err := seal.LoadRing(ringFile)
	if err != nil {
		return nil, exitcode.Missing("%w", err)
	}
	reports, err := store.OpenOffline(dirs, ring)
	if err != nil {
		return nil, exitcode.Check("the nodes' data cannot be read: %w", err)
	}
	for i, dir := range dirs { // OpenOffline reports in the order of the directories
		if reports[i].Heads, err = heads.ReadBook(filepath.Join(dir, heads.File)); err != nil {
			return nil, exitcode.Check("node %s: %w: compare with the other nodes' checkpoint files", reports[i].Node, err)
		}
	}
	return reports, nil
}

const migrateFirst = "if the database is of an earlier release, verify it with that release, " +
	"or start this version's centre once to migrate it"

// lacksSchema reports whether a table or a column is missing, or a statement followed one that failed.
func lacksSchema(err error) bool {
	var failure interface{ SQLState() string }
	return errors.As(err, &failure) && slices.Contains([]string{"42P01", "42703", "25P02"}, failure.SQLState())
}
