package branches

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/jobs"
	"meridian/internal/pure/money"
	"meridian/internal/takeover/pack"
)

// A package holds passwords and personal data. It is stored in sealed chunks, and only while the migration goes on.
const (
	chunkSize    = 512 << 10
	cachedChunks = 8
	sealPurpose  = "branch migration"
	purgeJob     = "branches.purge"

	// KeepPackages is how long a package is kept after the branch's last upload or run.
	KeepPackages = 30 * 24 * time.Hour

	packageColumns = `number, name, state, size, system, currency, extracted_at, history_from, created_at, created_by`
)

func chunkName(branch string, number, start int64) string {
	return fmt.Sprintf("%s/package/%d/%d", branch, number, start)
}

func (s *service) upload(ctx context.Context, c *call, in Upload) (Package, error) {
	content, err := base64.StdEncoding.DecodeString(in.Content)
	switch {
	case err != nil, len(content) == 0 && in.Package == 0:
		return Package{}, fault.Bad("content", "", "the content is empty or not base64", "send the ZIP file in base64")
	case len(content) > MaxPart, in.Offset > MaxPackage-int64(len(content)):
		return Package{}, fault.New(fault.TooLarge, "content", "", "the part or the package is too large", "send parts of at most 8 MiB, and 8 GiB in all")
	}
	p, err := s.uploading(ctx, c, in)
	if err != nil {
		return p, err
	}
	for part := range slices.Chunk(content, chunkSize) {
		sealed, err := s.DataKey.Seal(sealPurpose, chunkName(in.Branch, p.Number, p.Size), part)
		if err != nil {
			return p, err
		}
		if _, err := db.Exec(ctx, c.tx, "store a chunk", `INSERT INTO branch_chunks (branch, package, start, sealed) VALUES ($1, $2, $3, $4)`,
			in.Branch, p.Number, p.Size, sealed); err != nil {
			return p, err
		}
		p.Size += int64(len(part))
	}
	if !in.More {
		if err := s.rememberEncoding(ctx, c, in.Encoding); err != nil {
			return p, err
		}
		err = s.complete(ctx, c, &p)
		if errors.Is(err, pack.ErrNoBranch) {
			err = s.receiveTables(ctx, c, &p, in)
		}
		if err != nil {
			return p, err
		}
	}
	return p, savePackage(ctx, c, &p)
}

func savePackage(ctx context.Context, c *call, p *Package) error {
	_, err := db.Exec(ctx, c.tx, "save a package", `INSERT INTO branch_packages (branch, `+packageColumns+`)
		VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11)
		ON CONFLICT (branch, number) DO UPDATE SET state = excluded.state, size = excluded.size, system = excluded.system, currency = excluded.currency,
			extracted_at = excluded.extracted_at, history_from = excluded.history_from`,
		c.branch.ID, p.Number, p.Name, p.State, p.Size, p.System, string(p.Currency), p.ExtractedAt, p.HistoryFrom,
		p.CreatedAt, p.CreatedBy)
	return err
}

func lastUpload(ctx context.Context, c *call) (Package, error) {
	return db.Row[Package](ctx, c.tx, "read the last upload", `SELECT `+packageColumns+` FROM branch_packages
		WHERE branch = $1 ORDER BY number DESC LIMIT 1`, c.branch.ID)
}

// uploading returns the package that a part begins or continues.
func (s *service) uploading(ctx context.Context, c *call, in Upload) (Package, error) {
	if err := c.branch.idle(); err != nil {
		return Package{}, err
	}
	p, err := lastUpload(ctx, c)
	switch {
	case err != nil && !errors.Is(err, store.ErrNotFound):
		return p, err
	case in.Package == 0:
		p = Package{Number: p.Number + 1, Name: in.Name, State: Uploading, CreatedAt: s.Now().UTC(), CreatedBy: c.User.Login}
	case in.Package != p.Number || p.State != Uploading:
		return p, fault.New(fault.Conflict, "package", fmt.Sprint(in.Package), "this upload has ended, or another has begun", "upload the file again")
	}
	if in.Offset != p.Size {
		return p, fault.New(fault.Conflict, "offset", fmt.Sprint(in.Offset),
			"the part does not follow the previous one", fmt.Sprintf("continue at byte %d", p.Size))
	}
	return p, nil
}

// complete checks a whole package, and deletes those before it.
func (s *service) complete(ctx context.Context, c *call, p *Package) error {
	opened, err := s.open(ctx, c.tx, c.branch.ID, p)
	if err != nil {
		return err
	}
	b := opened.Branch
	p.State, p.System, p.Currency, p.ExtractedAt, p.HistoryFrom = Ready, b.System, money.Currency(b.Currency), &b.ExtractedAt, optional(b.HistoryFrom)
	for _, w := range c.branch.Waves {
		if w.Result.loaded() > 0 && w.State != RolledBack && w.Result.Currency != p.Currency {
			return fault.Bad("content", "", "earlier waves of the branch were in "+string(w.Result.Currency), "extract the package in that currency")
		}
	}
	return s.discard(ctx, c.tx, c.branch.ID, p.Number)
}

func optional(t time.Time) *time.Time {
	if t.IsZero() {
		return nil
	}
	return &t
}

// discard deletes a branch's packages but one. A job removes their content.
func (s *service) discard(ctx context.Context, tx store.Tx, branch string, but int64) error {
	n, err := db.Exec(ctx, tx, "delete packages", `UPDATE branch_packages SET state = 'deleted'
		WHERE branch = $1 AND number <> $2 AND state <> 'deleted'`, branch, but)
	if n > 0 {
		_, err = s.Jobs.Enqueue(ctx, tx, jobs.Request{Kind: purgeJob})
	}
	return err
}

func (s *service) deletePackages(ctx context.Context, c *call, in Ref) (Branch, error) {
	if err := c.branch.idle(); err != nil {
		return Branch{}, err
	}
	if err := s.discard(ctx, c.tx, in.Branch, 0); err != nil {
		return Branch{}, err
	}
	return s.branch(ctx, c.tx, in.Branch)
}

// purge is a step of the job that expires packages, and removes the chunks and lines that nothing shows any more.
func (s *service) purge(ctx context.Context, tx store.Tx, _ *jobs.Job, p *jobs.Progress) error {
	next, err := branchAfter(ctx, tx, p.Checkpoint)
	if p.Finished = len(next) == 0; p.Finished {
		return err
	}
	id := next[0].ID
	if !next[0].Present {
		more, err := deleteRemains(ctx, tx, id)
		if !more {
			p.Checkpoint = id
		}
		return err
	}
	if _, err := db.Exec(ctx, tx, "expire packages", `UPDATE branch_packages SET state = 'deleted' WHERE branch = $1 AND state <> 'deleted' AND created_at < $2
		AND NOT EXISTS (SELECT 1 FROM branch_runs WHERE branch = $1 AND created_at >= $2)`, id, s.Now().Add(-KeepPackages)); err != nil {
		return err
	}
	if n, err := db.Exec(ctx, tx, "remove chunks", `DELETE FROM branch_chunks WHERE branch = $1 AND (package, start) IN (
		SELECT c.package, c.start FROM branch_packages AS p JOIN branch_chunks AS c ON c.branch = p.branch AND c.package = p.number
		WHERE p.branch = $1 AND p.state = 'deleted' LIMIT $2)`, id, chunksAtOnce); n > 0 || err != nil {
		return err
	}
	b, err := s.branch(ctx, tx, id)
	if err != nil {
		return err
	}
	if more, err := purgeAnswers(ctx, tx, &b); more || err != nil {
		return err
	}
	var lists []string
	for i := range b.all {
		switch r := &b.all[i]; {
		case r.Kind == KindRollBack && r.CreatedAt.Add(KeepPackages).Before(s.Now()):
			lists = append(lists, r.list(changeList))
		case r.Kind == KindWave || r.Kind == KindRollBack:
		case r != b.latest(r.Kind):
			lists = append(lists, r.lists()...)
		case b.Package.State == Deleted:
			lists = append(lists, r.personalLists()...)
		}
	}
	more, err := deleteLines(ctx, tx, lists)
	if !more {
		p.Checkpoint = b.ID
	}
	return err
}

type chunk struct {
	Start int64
	Data  []byte
}

// chunkReader reads a stored package, so that it is never on disk in clear text.
type chunkReader struct {
	fetch func(at int64) (chunk, error)
	size  int64

	mu    sync.Mutex
	cache []chunk
}

// storageError is a failure to read a package that is not the package's fault.
type storageError struct{ error }

func (e storageError) Unwrap() error { return e.error }

// ReadAt implements io.ReaderAt.
func (r *chunkReader) ReadAt(b []byte, at int64) (n int, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for n < len(b) {
		from := at + int64(n)
		if from < 0 || from >= r.size {
			return n, io.EOF
		}
		i := slices.IndexFunc(r.cache, func(c chunk) bool { return c.Start <= from && from < c.Start+int64(len(c.Data)) })
		if i < 0 {
			c, err := r.fetch(from)
			if err != nil {
				return n, storageError{err}
			}
			if from >= c.Start+int64(len(c.Data)) {
				return n, io.ErrUnexpectedEOF
			}
			r.cache, i = slices.Insert(r.cache[:min(len(r.cache), cachedChunks)], 0, c), 0
		}
		n += copy(b[n:], r.cache[i].Data[from-r.cache[i].Start:])
	}
	return n, nil
}

// open opens a stored package. With a nil tx, each chunk is read in a transaction of its own.
func (s *service) open(ctx context.Context, tx store.Tx, branch string, p *Package) (*pack.Package, error) {
	own, err := s.ownFieldKinds(ctx, tx)
	if err != nil {
		return nil, err
	}
	opened, err := s.openContent(ctx, tx, branch, p)
	if err == nil {
		opened.OwnFields = own
	}
	return opened, err
}

func (s *service) openContent(ctx context.Context, tx store.Tx, branch string, p *Package) (*pack.Package, error) {
	if p.System == pack.TablesSystem {
		return s.openTables(ctx, tx, branch, p)
	}
	encoding, err := s.encoding(ctx, tx, branch)
	if err != nil {
		return nil, err
	}
	opened, err := pack.ReadIn(s.content(ctx, tx, branch, p), p.Size, encoding)
	if errors.Is(err, pack.ErrNoBranch) {
		return nil, err
	}
	return opened, unreadable(err)
}

func (s *service) content(ctx context.Context, tx store.Tx, branch string, p *Package) io.ReaderAt {
	return &chunkReader{size: p.Size, fetch: func(at int64) (chunk, error) {
		read := func(ctx context.Context, tx store.Tx) (chunk, error) {
			c, err := db.Row[chunk](ctx, tx, "read a chunk", `SELECT start, sealed AS data FROM branch_chunks
				WHERE branch = $1 AND package = $2 AND start <= $3 ORDER BY start DESC LIMIT 1`, branch, p.Number, at)
			if err == nil {
				c.Data, err = s.DataKey.Open(sealPurpose, chunkName(branch, p.Number, c.Start), c.Data)
			}
			return c, err
		}
		if tx != nil {
			return read(ctx, tx)
		}
		return store.Read(ctx, s.DB, "branches.chunk", read)
	}}
}

// unreadable turns an error of a package's content into a fault, which no further attempt can cure.
func unreadable(err error) error {
	if _, storage := errors.AsType[storageError](err); storage || err == nil {
		return err
	}
	return fault.Bad("content", "", err.Error(), "correct the package, and upload it again")
}

// each calls fn for the rows of a table. bad is set for a row that could be read only in part.
func each[T pack.Row](ctx context.Context, p *pack.Package, fn func(row T, bad *pack.RowError) error) error {
	for row, err := range pack.Rows[T](ctx, p) {
		bad, partial := errors.AsType[*pack.RowError](err)
		if err != nil && !partial {
			return unreadable(err)
		}
		if err := fn(row, bad); err != nil {
			return err
		}
	}
	return nil
}
