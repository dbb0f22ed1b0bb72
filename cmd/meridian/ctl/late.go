package ctl

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strconv"

	"github.com/spf13/cobra"

	"meridian/central/api"
	"meridian/cmd/meridian/audit/latefile"
	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/edge/heads"
	"meridian/edge/store"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/verify"
	"meridian/replication/seal"
)

// Bounds of a batch of an upload.
const (
	lateEntries = 1000
	lateHeads   = 300
	lateOctets  = 4 << 20
)

func (c *ctl) late() *cobra.Command {
	return cli.Group("late", "Settle ledger entries that were found after their epoch ended",
		c.lateExport(), c.lateUpload(), c.lateShow(), c.lateReconcile(), c.lateSettle())
}

// lateSource is where late entries are read from.
type lateSource struct {
	file, dir, key, edge, previous string
	epoch                          uint64
}

func (s *lateSource) flags(cmd *cobra.Command, file bool) {
	f := cmd.Flags()
	if file {
		f.StringVar(&s.file, "file", "", "`file` written by late export")
	}
	f.StringVar(&s.dir, "dir", "", "data `directory` of a stopped node")
	f.StringVar(&s.key, "key-file", "", "key `file` that encrypts the node's data, for --dir")
	f.StringVar(&s.edge, "edge", "", "`URL` of a running node that the centre refuses")
	f.Uint64Var(&s.epoch, "epoch", 0, "`number` of the ended epoch (default: the latest in the directory)")
	f.StringVar(&s.previous, "previous", "", "`hash` of the entry before the directory's first; needed for an epoch that the node has since left")
	names := []string{"dir", "edge"}
	if file {
		names = append(names, "file")
	}
	cmd.MarkFlagsOneRequired(names...)
	cmd.MarkFlagsMutuallyExclusive(names...)
}

func (s *lateSource) read(ctx context.Context, c *ctl) (l latefile.Ledger, err error) {
	switch {
	case s.file != "":
		f, err := os.Open(s.file)
		if err != nil {
			return l, exitcode.Misuse("%w", err)
		}
		l, err = latefile.Read(f)
		if err = errors.Join(err, f.Close()); err != nil {
			return l, exitcode.Check("%s: %w", s.file, err)
		}
	case s.edge != "":
		node, err := c.clientOf(s.edge)
		if err != nil {
			return l, err
		}
		if _, err := node.StartAudit(ctx); err != nil {
			return l, exitcode.Missing("ask node %s for its ledger: %w", s.edge, err)
		}
		report, err := node.Audit(ctx)
		if err != nil {
			return l, exitcode.Missing("read the ledger of node %s: %w", s.edge, err)
		}
		l = latefile.Of(&report)
	default:
		if l, err = s.readDir(); err != nil {
			return l, exitcode.Check("%s: %w", s.dir, err)
		}
		book, _ := heads.ReadBook(filepath.Join(s.dir, heads.File)) // of a damaged one what can be read
		l.Sign(book)
	}
	if len(l.Entries) == 0 {
		return l, exitcode.Check("there are no late entries: the centre has acknowledged everything this node wrote")
	}
	return l, nil
}

// readDir reads a stopped node's directory: the epoch that it is in, whose log says
// which hash its entries follow, or one that it has left.
func (s *lateSource) readDir() (l latefile.Ledger, err error) {
	ring, err := seal.LoadRing(s.key)
	if err != nil {
		return l, err
	}
	reports, err := store.OpenOffline([]string{filepath.Clean(s.dir)}, ring)
	if err == nil && (s.epoch == 0 || s.epoch == reports[0].Epoch) {
		return latefile.Of(&reports[0]), nil
	}
	if s.epoch == 0 {
		return l, fmt.Errorf("%w: if only ledger segments are left, give their --epoch", err)
	}
	l.Epoch = s.epoch
	err = store.ReadEnded(s.dir, ring, s.epoch, func(e verify.RawEntry) error {
		if len(l.Entries) == 0 {
			x, err := journal.DecodeEntry(e.Raw)
			if err != nil {
				return fmt.Errorf("entry %d: %w", e.Seq, err)
			}
			l.Region, l.First = x.Region, e.Seq
		}
		l.Entries = append(l.Entries, e.Raw)
		return nil
	})
	if err != nil || l.First == 1 {
		return l, err
	}
	hash, err := hex.DecodeString(s.previous)
	if err != nil || len(hash) != len(l.Previous) {
		return l, fmt.Errorf("the first entry is %d, and the hash of the entry before it is not stored here: give it with --previous", l.First)
	}
	l.Previous = journal.Hash(hash)
	return l, nil
}

func (c *ctl) lateExport() *cobra.Command {
	var s lateSource
	var out string
	cmd := &cobra.Command{
		Use: "export", Short: "Save a node's unsent ledger entries to a file", Args: cobra.NoArgs,
		Long:    "Use this when the node's disk cannot be brought to a machine that reaches the centre. The data directory is only read.",
		Example: "  meridian ctl region late export --dir /mnt/found/north-2 --key-file data.keys --out north-2.late",
	}
	s.flags(cmd, false)
	cmd.Flags().StringVar(&out, "out", "", "`file` to write")
	cli.MustMark(cmd, "out")
	cmd.RunE = func(cmd *cobra.Command, _ []string) (err error) {
		l, err := s.read(cmd.Context(), c)
		if err != nil {
			return err
		}
		f, err := os.OpenFile(out, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
		if err != nil {
			return exitcode.Misuse("%w", err)
		}
		err = errors.Join(latefile.Write(f, &l), f.Sync(), f.Close())
		if err != nil {
			return exitcode.Missing("write %s: %w", out, err)
		}
		head := l.Head()
		_, err = fmt.Fprintf(cmd.OutOrStdout(), "%d entries of region %s, epoch %d, from %d on, up to hash %x\n", len(l.Entries), l.Region, l.Epoch, l.First, head[:])
		return err
	}
	return cmd
}

func (c *ctl) lateUpload() *cobra.Command {
	var s lateSource
	var key string
	cmd := &cobra.Command{
		Use: "upload", Short: "Upload a node's unsent ledger entries to the centre", Args: cobra.NoArgs,
		Long: "The centre stores the entries separately and posts nothing until that is approved (meridian ctl region late reconcile).\n" +
			"Each entry's hash must chain to the last accepted one. Entries that diverge are kept as evidence, and the exit status\n" +
			"is then 1. Uploading again, or from a second disk, adds only new entries.\n\n" +
			"Here --dir is the node's data directory. Name the centre with MERIDIAN_DIR, or with --url and --token-file.",
		Example: "  meridian ctl region late upload --dir /mnt/found/north-2 --key-file data.keys --token-file .demo/keys/admin.token\n" +
			"  meridian ctl region late upload --edge http://127.0.1.1:8090 --token-file .demo/keys/admin.token",
	}
	s.flags(cmd, true)
	cmd.Flags().StringVar(&key, "key", "", keyUsage)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		l, err := s.read(cmd.Context(), c)
		if err != nil {
			return err
		}
		return c.sendLate(cmd, &l, newKey(key))
	}
	return cmd
}

// sendLate sends a ledger in batches and says what became of them.
func (c *ctl) sendLate(cmd *cobra.Command, l *latefile.Ledger, key string) error {
	client, err := c.client()
	if err != nil {
		return err
	}
	parts := ""
	previous, heads := l.Previous, l.Heads
	for at := 0; at < len(l.Entries) || len(heads) > 0; {
		n, octets := 0, 0
		for at+n < len(l.Entries) && n < lateEntries && (n == 0 || octets+len(l.Entries[at+n]) <= lateOctets) {
			octets += len(l.Entries[at+n])
			n++
		}
		body := api.LateBatchBody{
			Region: l.Region, Epoch: l.Epoch, First: l.First + uint64(at), Previous: hex.EncodeToString(previous[:]),
			Entries: l.Entries[at : at+n], Heads: heads[:min(len(heads), lateHeads)],
		}
		heads = heads[len(body.Heads):]
		answer, err := client.Send(cmd.Context(), "/v1/regions/late", fmt.Sprintf("%s-%d-%d", key, body.First, len(heads)), body)
		if err := c.print(cmd, answer, err); err != nil {
			return err
		}
		var got struct {
			Parts string `json:"parts"`
		}
		if err := json.Unmarshal([]byte(answer), &got); err != nil {
			return exitcode.Check("the response is not JSON: %w", err)
		}
		if parts == "" {
			parts = got.Parts
		}
		for _, raw := range l.Entries[at : at+n] {
			previous = journal.Chain(previous, raw)
		}
		at += n
	}
	if parts != "" {
		return exitcode.Check("this disk diverges from the ledger, %s: the later entries are kept as evidence and will not be settled; check the other disks first", parts)
	}
	return nil
}

func (c *ctl) lateShow() *cobra.Command {
	var b api.RegionReason
	cmd := &cobra.Command{
		Use: "show", Short: "Preview the settlement of an ended epoch's late entries", Args: cobra.NoArgs,
		Long: "Shows up to which entry the nodes' signed checkpoints confirm the ledger, and any node that signed a different one.\n\n" +
			"For each account and bucket, it then shows the amount in suspense; what the late entries spent, credited and\n" +
			"borrowed; how much of that is charged, written off or void; and what is refunded. Entries that do not count in full\n" +
			"are listed with the reason.",
		Example: "  meridian ctl region late show --dir .demo --region north --epoch 1",
	}
	requestFlags(cmd, &b, "region", "epoch")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		client, err := c.client()
		if err != nil {
			return err
		}
		for {
			q := url.Values{"region": {b.Region}, "after": {b.After}}
			if b.Epoch != 0 {
				q.Set("epoch", strconv.FormatUint(b.Epoch, 10))
			}
			answer, err := client.Raw(cmd.Context(), "/v1/regions/late?"+q.Encode())
			if err := c.print(cmd, answer, err); err != nil {
				return err
			}
			page, err := readPage(answer)
			if err != nil || !page.More {
				return err
			}
			b.After = page.After
		}
	}
	return cmd
}

func (c *ctl) lateReconcile() *cobra.Command {
	var b api.RegionReason
	cmd := &cobra.Command{
		Use: "reconcile", Short: "Propose to settle late entries as previewed", Args: cobra.NoArgs,
		Long: "Take --through and --hash from meridian ctl region late show. Once another admin has approved the proposal, run\n" +
			"meridian ctl region late settle. Entries that are uploaded later need a proposal of their own.\n\n" +
			"Entries that contradict signed checkpoints are refused. Either settle only up to the last confirmed entry, or find\n" +
			"out which is right and give the number of contradicting checkpoints with --contradicted.",
		Example: "  meridian ctl region late reconcile --dir .demo --region north --epoch 1 --through 1200 --hash HASH --reason 'the disk of north-2 was found'",
	}
	requestFlags(cmd, &b, "region", "reason", "epoch", "through", "hash", "contradicted")
	return c.write(cmd, "/v1/regions/late/reconcile", &b)
}

func (c *ctl) lateSettle() *cobra.Command {
	var b api.RegionReason
	cmd := &cobra.Command{
		Use: "settle", Short: "Settle approved late entries and refund the remaining suspense", Args: cobra.NoArgs,
		Long:    "Works page by page until done. Each entry is settled once, so an interrupted run can be repeated.",
		Example: "  meridian ctl region late settle --dir .demo --region north --epoch 1 --reason 'the disk of north-2 was found'",
	}
	requestFlags(cmd, &b, "region", "reason", "epoch")
	c.writePages(cmd, "/v1/regions/late/settle", &b, &b.After)
	return cmd
}
