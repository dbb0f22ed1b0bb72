package branches

import (
	"context"
	"strings"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/internal/format/charset"
	"meridian/internal/takeover/pack"
)

// fileEncoding is the kind of the row of branch_decisions that holds the encoding of a branch's files. Its key is empty.
const fileEncoding = "encoding"

// rememberEncoding stores the encoding that an upload names, if any.
func (s *service) rememberEncoding(ctx context.Context, c *call, name string) error {
	if name == "" {
		return nil
	}
	encoding, err := charset.Named(name)
	if err != nil {
		return fault.Bad("encoding", name, "this is not an encoding", err.Error())
	}
	return s.remember(ctx, c, fileEncoding, encoding.String(), "")
}

// encoding returns the remembered encoding, or "". With a nil tx, it reads in a transaction of its own.
func (s *service) encoding(ctx context.Context, tx store.Tx, branch string) (string, error) {
	read := func(ctx context.Context, tx store.Tx) (string, error) {
		names, err := db.Values[string](ctx, tx, "read a branch's encoding",
			`SELECT value FROM branch_decisions WHERE branch = $1 AND kind = $2 AND key = ''`, branch, fileEncoding)
		return strings.Join(names, ""), err
	}
	if tx != nil {
		return read(ctx, tx)
	}
	return store.Read(ctx, s.DB, "branches.encoding", read)
}

// readTables opens the exported tables of an upload.
func (s *service) readTables(ctx context.Context, tx store.Tx, branch string, p *Package) (*pack.Package, error) {
	encoding, err := s.encoding(ctx, tx, branch)
	if err != nil {
		return nil, storageError{err}
	}
	tables, err := pack.ReadTables(s.content(ctx, tx, branch, p), p.Size)
	if err == nil {
		tables.Encoding = encoding
	}
	return tables, err
}

// AdoptEncodings is an upgrade step. Releases up to 0.5.0 guessed the encoding of a branch's files, and named it in the
// notes of each run. The branch remembers the last such name for its current package.
func AdoptEncodings(ctx context.Context, tx store.Tx) error {
	guessed := []string{"windows-1251", "windows-1252", "windows-1256", "koi8-r", "ibm866"}
	_, err := db.Exec(ctx, tx, "remember the branches' encodings", `INSERT INTO branch_decisions
		(branch, kind, key, value, decided_by, decided_at)
		SELECT DISTINCT ON (r.branch) r.branch, $1::TEXT, '', e.name, r.created_by, r.created_at
		FROM branch_runs AS r JOIN branch_packages AS p ON p.branch = r.branch AND p.number = r.package
		JOIN unnest($2::TEXT[]) AS e (name) ON r.result LIKE '%not UTF-8 and was read as ' || e.name || '%'
		WHERE p.state = $3::TEXT ORDER BY r.branch, r.created_at DESC, e.name
		ON CONFLICT (branch, kind, key) DO NOTHING`, fileEncoding, guessed, Ready)
	return err
}
