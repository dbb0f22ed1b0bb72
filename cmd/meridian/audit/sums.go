package audit

import (
	"context"
	"errors"
	"fmt"

	"meridian/central/base/datakey"
	"meridian/central/core/ledger/archive"
	"meridian/internal/pure/verify"
)

// SumsCheck is the id of the finding about the archive and the accounts' checkpoints.
const SumsCheck = "S1"

// UseDataKey gives the key that opens the archive files.
func (b *Books) UseDataKey(key *datakey.Key) { b.db.UseArchiveKey(key) }

// CheckSums checks the archive files, the sums that stand for them, and the accounts' checkpoints. It must run before
// the other checks, which read the archive too and cannot run unless readable is true. archiveDir may be empty.
func (b *Books) CheckSums(ctx context.Context, archiveDir string) (f verify.Finding, readable bool, err error) {
	b.db.UseArchive(archiveDir)
	centre, err := b.db.Reader(ctx)
	if err != nil {
		return f, false, err
	}
	defer func() { err = errors.Join(err, centre.Close(context.WithoutCancel(ctx))) }()
	files, err := centre.CheckArchive(ctx)
	f = verify.Finding{ID: SumsCheck, Checked: int64(files)}
	if errors.Is(err, archive.ErrDamaged) {
		f.Detail = err.Error() + "; the other checks need the archive and were not run: see docs/admin/archive.md"
		return f, false, nil
	}
	if err != nil {
		return f, false, fmt.Errorf("check the archive: %w", err)
	}
	account, err := centre.CheckCheckpoints(ctx)
	if err != nil {
		return f, false, fmt.Errorf("check the accounts' checkpoints: %w", err)
	}
	switch f.OK = account == ""; {
	case !f.OK:
		f.Detail = fmt.Sprintf(
			"the checkpoints of account %s differ from its ledger entries, so its statements may be wrong: see docs/admin/archive.md", account)
	case files == 0:
		f.Detail = "the accounts' checkpoints equal the ledgers; nothing is archived"
	default:
		f.Detail = "the archive files are whole and chained; their sums and the accounts' checkpoints equal the ledgers"
	}
	return f, true, nil
}
