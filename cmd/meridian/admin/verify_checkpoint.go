package admin

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"meridian/central/core/access/auditchain"
	"meridian/cmd/meridian/audit"
	"meridian/cmd/meridian/audit/verified"
	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/internal/pure/verify"
)

// leftToFullCheck are the checks that compare whole tables, or the whole history of each account.
var leftToFullCheck = []string{"P1", "S1", "P2", "H1", "I1", "I2", "I3", "I4", "I5", "I6", "I7", "I8", "I9", "I10", "I11"}

// checkpointRun is one run of verify --checkpoint.
type checkpointRun struct {
	*verifyFlags
	books  *audit.Books
	source audit.Source
	log    *slog.Logger

	changed *verify.Finding // a chain that no longer leads through the checkpoint, which the full check cannot see
}

// checkWithCheckpoint continues from the checkpoint. If it cannot, or finds a difference, the full check decides.
func (v *verifyFlags) checkWithCheckpoint(
	ctx context.Context, books *audit.Books, source audit.Source, log *slog.Logger,
) (*audit.Result, error) {
	if err := verified.CheckWritable(v.checkpointFile); err != nil {
		return nil, exitcode.Misuse("--checkpoint: %w: give a file in a directory that you can write to", err)
	}
	from, err := verified.Read(v.checkpointFile, cli.Version())
	if err != nil && !errors.Is(err, verify.ErrMisfit) {
		return nil, exitcode.Misuse("--checkpoint %s: %w: give another path, or delete the file", v.checkpointFile, err)
	}
	r := &checkpointRun{verifyFlags: v, books: books, source: source, log: log}
	if err != nil {
		return r.full(ctx, err)
	}
	result, err := r.continued(ctx, from)
	switch {
	case errors.Is(err, verify.ErrChanged):
		r.changed = &verify.Finding{ID: "V5", Detail: err.Error()}
		return r.full(ctx, err)
	case errors.Is(err, verify.ErrMisfit):
		return r.full(ctx, err)
	case lacksSchema(err):
		return nil, exitcode.Missing("%w: %s", err, migrateFirst)
	case err != nil:
		return nil, exitcode.Missing("%w", err)
	}
	return result, nil
}

// continued checks what came after a checkpoint. A check that fails is an error that wraps verify.ErrMisfit.
func (r *checkpointRun) continued(ctx context.Context, from *verified.Checkpoint) (*audit.Result, error) {
	next := *from
	next.At = time.Now()
	result, err := r.books.RunAfter(ctx, r.source, r.log, from, &next)
	if err != nil {
		return nil, err
	}
	if r.auditLog.key != nil {
		if next.LogKey = r.logKey(); !bytes.Equal(next.LogKey, from.LogKey) {
			next.Log = auditchain.Position{}
		}
		f, err := r.books.CheckLog(ctx, r.auditLog.key, r.auditLog.checkpoint, &next.Log)
		if err != nil {
			return nil, err
		}
		if !f.OK {
			r.changed = &f
		}
		result.Findings = append(result.Findings, f)
	}
	for _, f := range result.Findings {
		if !f.OK {
			return nil, fmt.Errorf("%w: check %s failed from it: %s", verify.ErrMisfit, f.ID, f.Detail)
		}
	}
	for _, id := range leftToFullCheck {
		r.remarks = append(r.remarks, fmt.Sprintf("%s %-6s %8s  not checked: left to the full check", id, "-", "-"))
	}
	r.remarks = append(r.remarks, fmt.Sprintf("continued from the checkpoint of %s, which goes back to the full check of %s",
		from.At.UTC().Format(time.RFC3339), from.FullAt.UTC().Format(time.RFC3339)))
	return result, r.save(&next)
}

// full runs the full check, and says why.
func (r *checkpointRun) full(ctx context.Context, why error) (*audit.Result, error) {
	now := time.Now()
	next := &verified.Checkpoint{Version: cli.Version(), At: now, FullAt: now, LogKey: r.logKey()}
	ledgers := func() (*audit.Result, error) { return r.books.RunAfter(ctx, r.source, r.log, nil, next) }
	result, err := r.checkAll(ctx, r.books, ledgers, &next.Log)
	if err != nil {
		return nil, err
	}
	r.remarks = append(r.remarks, fmt.Sprintf("this was the full check, because %v", why))
	if f := r.changed; f != nil {
		if i := slices.IndexFunc(result.Findings, func(x verify.Finding) bool { return x.ID == f.ID && x.OK }); i >= 0 {
			f.Detail += fmt.Sprintf(": find out who changed it, then delete %s to accept the change", r.checkpointFile)
			result.Findings[i] = *f
		}
	}
	if !result.OK() {
		r.remarks = append(r.remarks, "the checkpoint was not written, because a check failed")
		return result, nil
	}
	if err := r.save(next); err != nil {
		return nil, exitcode.Missing("%w", err)
	}
	return result, nil
}

// logKey identifies the audit key. A new key starts a new chain.
func (r *checkpointRun) logKey() []byte {
	if r.auditLog.key == nil {
		return nil
	}
	return r.auditLog.key.Sum("verify checkpoint")
}

func (r *checkpointRun) save(next *verified.Checkpoint) error {
	if err := next.Write(r.checkpointFile); err != nil {
		return fmt.Errorf("the checks passed, but the checkpoint cannot be written: %w", err)
	}
	return nil
}
