package changes

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
)

const (
	sealPurpose = "branch extract facts"
	openClass   = "open" // of the lines of records with a change
)

// entry is a fact of the latest extract. The other fields are set while it has a change that is not settled.
type entry struct {
	Fact
	Was     *Value `json:"Was,omitempty"`  // in the last extract with which Meridian agreed
	Seen    *Value `json:"Seen,omitempty"` // in Meridian, when the change was found
	Applied bool   `json:"Applied,omitempty"`
	Command string `json:"Command,omitempty"` // the command or sales order that applies it
	After   string `json:"After,omitempty"`   // the day of the last extract without the change, if one is recorded
}

func (e *entry) key(account string) string {
	return fmt.Sprintf("%s/%s/%s/%s%s", account, e.Service, e.Kind, e.Now.Text, e.Now.Until)
}

// record is what the extracts have said about an account. It is a sealed line of a list that belongs to no run.
type record struct {
	Account string    `json:"Account"`
	AsOf    time.Time `json:"AsOf"`
	Zone    string    `json:"Zone"`
	Entries []entry   `json:"Entries"`
}

func (r *record) open() bool {
	return slices.ContainsFunc(r.Entries, func(e entry) bool { return e.Was != nil })
}

func listOf(branch string) string { return branch + "/moved" }

// lineOf returns the number of an account's line.
func lineOf(account string) int64 {
	sum := sha256.Sum256([]byte(account))
	return int64(binary.BigEndian.Uint64(sum[:]) >> 1)
}

func (s Service) load(ctx context.Context, tx store.Tx, branch string, accounts []string) (map[string]*record, error) {
	lines, err := db.Values[[]byte](ctx, tx, "read what extracts have said",
		`SELECT sealed FROM branch_lines WHERE run = $1 AND n = ANY($2::INT8[])`, listOf(branch), db.Column(accounts, lineOf))
	if err != nil {
		return nil, err
	}
	out := make(map[string]*record, len(lines))
	for _, sealed := range lines {
		text, err := s.DataKey.Open(sealPurpose, branch, sealed)
		if err != nil {
			return nil, err
		}
		var r record
		if err := json.Unmarshal(text, &r); err != nil {
			return nil, fmt.Errorf("decode the facts of a moved account: %w", err)
		}
		out[r.Account] = &r
	}
	return out, nil
}

func (s Service) save(ctx context.Context, tx store.Tx, branch string, records ...*record) error {
	classes, sealed := make([]string, len(records)), make([][]byte, len(records))
	for i, r := range records {
		text, err := json.Marshal(r)
		if err != nil {
			return fmt.Errorf("encode the facts of account %s: %w", r.Account, err)
		}
		if sealed[i], err = s.DataKey.Seal(sealPurpose, branch, text); err != nil {
			return err
		}
		if r.open() {
			classes[i] = openClass
		}
	}
	accounts := db.Column(records, func(r *record) string { return r.Account })
	_, err := db.Exec(ctx, tx, "store what an extract says", `INSERT INTO branch_lines (run, n, class, topic, key, subjects, sealed)
		SELECT $1::TEXT, n, class, '', key, '', sealed
		FROM unnest($2::INT8[], $3::TEXT[], $4::TEXT[], $5::BYTEA[]) AS t (n, class, key, sealed)
		ON CONFLICT (run, n) DO UPDATE SET class = excluded.class, sealed = excluded.sealed`,
		listOf(branch), db.Column(accounts, lineOf), classes, accounts, sealed)
	return err
}

// Forget deletes what the extracts have said about accounts.
func Forget(ctx context.Context, tx store.Tx, branch string, accounts ...string) error {
	_, err := db.Exec(ctx, tx, "delete what extracts have said",
		`DELETE FROM branch_lines WHERE run = $1 AND n = ANY($2::INT8[])`, listOf(branch), db.Column(accounts, lineOf))
	return err
}

// Mark implements mass.Branches.
func (s Service) Mark(ctx context.Context, tx store.Tx, branch, account, key, command string, applied bool) error {
	records, err := s.load(ctx, tx, branch, []string{account})
	if err != nil {
		return err
	}
	r := records[account]
	if r == nil {
		return nil
	}
	for i := range r.Entries {
		if e := &r.Entries[i]; e.key(account) == key {
			e.Applied, e.Command = applied, command
			if e.Was == nil && !applied { // a run has settled the order that is now withdrawn
				e.Was = &Value{}
			}
		}
	}
	return s.save(ctx, tx, branch, r)
}

// Changed lists accounts that may have open changes. after is the last one of the page before.
func Changed(ctx context.Context, tx store.Tx, branch, after string, limit int) ([]string, error) {
	from := int64(-1)
	if after != "" {
		from = lineOf(after)
	}
	return db.Values[string](ctx, tx, "list changed accounts", `SELECT key FROM branch_lines
		WHERE run = $1 AND class = $2 AND n > $3 ORDER BY n LIMIT $4`, listOf(branch), openClass, from, limit)
}
