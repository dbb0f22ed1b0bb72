package audit

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"meridian/central/core/access"
	"meridian/central/core/access/auditchain"
	"meridian/internal/pure/verify"
)

// LogCheck is the id of the audit log's finding. It is not V10, which a search for V1 would match.
const LogCheck = "A1"

// CheckLog checks the rows that were sealed after a position, and moves the position to the chain's end.
func (b *Books) CheckLog(
	ctx context.Context, key *access.Key, checkpointFile string, at *auditchain.Position,
) (verify.Finding, error) {
	chain := auditchain.Chain{Runner: b.db, Stores: b.db.AuditChain, Key: key, CheckpointFile: checkpointFile}
	r, err := chain.VerifyAfter(ctx, *at)
	f := verify.Finding{ID: LogCheck, OK: err == nil, Checked: r.Checked}
	if errors.Is(err, auditchain.ErrBroken) {
		f.Detail = err.Error()
		return f, nil
	}
	if err != nil {
		return f, fmt.Errorf("check the audit log: %w", err)
	}
	f.Detail = "no sealed row of the audit log was edited or deleted"
	if at.Seq > 0 {
		f.Detail = "no row of the audit log that was sealed after the checkpoint was edited or deleted"
	}
	*at = r.Last
	if len(r.BeforeRestores) > 0 {
		f.Detail += ", except that rows were lost in a restore of the database: see " + strings.Join(r.BeforeRestores, ", ")
	}
	if r.Unsealed > 0 {
		f.Detail += fmt.Sprintf("; rows not sealed yet: %d", r.Unsealed)
	}
	if r.Checkpoint == 0 {
		f.Detail += "; without a checkpoint file, a chain that was replaced as a whole is not detected"
	}
	return f, nil
}
