package branches

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"strconv"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/readtx"
	"meridian/internal/takeover/pack"
	"meridian/internal/takeover/survey"
)

// The tables of a system without a reader are stored as they were uploaded, and are read through a mapping.
const (
	unmapped = "unmapped" // the state of such an upload while its mapping has open questions
	// tableMappings is the kind of the rows of branch_decisions that hold a storedMapping, by package.
	tableMappings = "tables"
)

type storedMapping struct {
	Mapping    pack.Mapping `json:"Mapping"`
	ExportedAt time.Time    `json:"ExportedAt"`
}

// readMapping returns the mapping of a package, or else the latest before it. It is empty if there is none.
func readMapping(ctx context.Context, tx store.Tx, branch string, number int64) (m storedMapping, _ error) {
	texts, err := db.Values[string](ctx, tx, "read a mapping of tables", `SELECT value FROM branch_decisions
		WHERE branch = $1 AND kind = $2 AND key <= $3 ORDER BY key DESC LIMIT 1`, branch, tableMappings, mappingKey(number))
	if err == nil && len(texts) > 0 {
		err = json.Unmarshal([]byte(texts[0]), &m)
	}
	return m, err
}

// mappingKey sorts as the packages' numbers do.
func mappingKey(number int64) string { return strconv.FormatInt(1e9+number, 10) }

func (s *service) openTables(ctx context.Context, tx store.Tx, branch string, p *Package) (_ *pack.Package, err error) {
	var m storedMapping
	read := func(ctx context.Context, tx store.Tx) (storedMapping, error) {
		return readMapping(ctx, tx, branch, p.Number)
	}
	if tx != nil {
		m, err = read(ctx, tx)
	} else {
		m, err = store.Read(ctx, s.DB, "branches.mapping", read)
	}
	if err != nil {
		return nil, err
	}
	tables, err := s.readTables(ctx, tx, branch, p)
	if err == nil {
		err = tables.Apply(&m.Mapping, branch, m.ExportedAt)
	}
	return tables, unreadable(err)
}

func (s *service) survey(ctx context.Context, c *call, p *Package, m pack.Mapping) (found survey.TableSurvey, _ error) {
	tables, err := s.readTables(ctx, c.tx, c.branch.ID, p)
	if err == nil {
		found, err = survey.Run(ctx, tables, m)
	}
	return found, unreadable(err)
}

// receiveTables ends an upload that is no package.
func (s *service) receiveTables(ctx context.Context, c *call, p *Package, in Upload) error {
	m, err := readMapping(ctx, c.tx, in.Branch, p.Number)
	if err != nil {
		return err
	}
	if in.Mapping != "" {
		if m.Mapping, err = pack.ParseMapping([]byte(in.Mapping)); err != nil {
			return fault.Bad("mapping", "", err.Error(), "correct the file, or leave it out")
		}
	}
	if m.ExportedAt = cmp.Or(in.ExportedAt, s.Now()).Truncate(time.Microsecond); m.ExportedAt.After(s.Now().Add(time.Hour)) {
		return fault.Bad("exported_at", "", "the time is in the future", "give the time at which the tables were exported")
	}
	p.State, p.System = unmapped, pack.TablesSystem
	return s.mapTables(ctx, c, p, m, in.Review)
}

// mapTables stores a mapping. The package becomes ready if the mapping leaves no question, and nothing had to be guessed.
func (s *service) mapTables(ctx context.Context, c *call, p *Package, m storedMapping, draft bool) error {
	found, err := s.survey(ctx, c, p, m.Mapping)
	if err != nil {
		return err
	}
	ready := !draft && found.Settled()
	if ready {
		m.Mapping = found.Mapping
	}
	if err := s.remember(ctx, c, tableMappings, jsonText(m), mappingKey(p.Number)); err != nil || !ready {
		return err
	}
	return s.complete(ctx, c, p)
}

// lastTables returns the last upload, which must be of tables, with its mapping.
func lastTables(ctx context.Context, c *call) (Package, storedMapping, error) {
	p, err := lastUpload(ctx, c)
	if errors.Is(err, store.ErrNotFound) || err == nil && p.System != pack.TablesSystem {
		err = conflict("the last upload has no tables to map", "upload the tables first")
	}
	if err != nil {
		return p, storedMapping{}, err
	}
	m, err := readMapping(ctx, c.tx, c.branch.ID, p.Number)
	return p, m, err
}

func (s *service) getTables(ctx context.Context, c *call, _ Ref) (survey.TableSurvey, error) {
	p, m, err := lastTables(ctx, c)
	if err != nil || p.State != unmapped {
		return survey.TableSurvey{Mapping: m.Mapping}, err
	}
	return s.survey(ctx, c, &p, m.Mapping)
}

func (s *service) exportMapping(ctx context.Context, c *api.Call, in Ref) (api.File, error) {
	found, err := readtx.Wrap(s.DB, "branches.read", onBranch(s, s.getTables))(ctx, c, in)
	return api.File{Name: in.Branch + "-mapping.json", Write: func(w io.Writer) error {
		_, err := w.Write(found.Mapping.File())
		return err
	}}, err
}

type tablesRequest struct {
	Ref
	survey.TableAnswers
}

func (s *service) setTables(ctx context.Context, c *call, in tablesRequest) (Package, error) {
	if err := c.branch.idle(); err != nil {
		return Package{}, err
	}
	p, m, err := lastTables(ctx, c)
	if err != nil {
		return p, err
	}
	if p.State != unmapped {
		return p, conflict("the tables are mapped", "upload them again to review the mapping")
	}
	m.Mapping = in.Mapping
	if err := s.mapTables(ctx, c, &p, m, in.Draft); err != nil {
		return p, err
	}
	return p, savePackage(ctx, c, &p)
}
