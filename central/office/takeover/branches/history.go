package branches

import (
	"context"
	"math"
	"slices"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/takeover/branches/internal/changes"
	"meridian/internal/pure/money"
	"meridian/internal/takeover/pack"
)

// insertHistory stores the accounts' entries and sessions. bookedWave is the wave that has booked the entries one by
// one, or 0 if they are part of the opening balance. It notes the accounts as changed for the reports.
func (l *loader) insertHistory(ctx context.Context, tx store.Tx, units []unit, bookedWave int64) error {
	type row struct {
		*oldEntry
		account string
	}
	var history, records []row
	for i := range units {
		u := &units[i]
		for k := range u.entries {
			if e := &u.entries[k]; e.Side == payment || e.Side == charge {
				history = append(history, row{e, u.target.ID})
			} else {
				records = append(records, row{e, u.target.ID})
			}
		}
	}
	args := func(rows []row, more ...any) []any {
		return append([]any{db.Column(rows, func(r row) string { return r.account }), db.Column(rows, func(r row) string { return r.Side }),
			db.Column(rows, func(r row) string { return r.ID }), db.Column(rows, func(r row) string { return l.rowOf(r.Origin) }),
			db.Column(rows, func(r row) time.Time { return r.At }), db.Column(rows, func(r row) int64 { return int64(r.Amount) }),
			db.Column(rows, func(r row) string { return r.Reference })}, more...)
	}
	for rows := range slices.Chunk(history, batchRows) {
		const columns = `account, side, source_id, source, at, amount, reference, kind, offering, employee, note,
			subscription, covers_until`
		if _, err := db.Exec(ctx, tx, "store imported history", `INSERT INTO branch_history (`+columns+`, branch, currency, booked_wave)
			SELECT `+columns+`, $14::TEXT, $15::TEXT, $16::INT8
			FROM unnest($1::TEXT[], $2::TEXT[], $3::TEXT[], $4::TEXT[], $5::TIMESTAMPTZ[], $6::INT8[],
				$7::TEXT[], $8::TEXT[], $9::TEXT[], $10::TEXT[], $11::TEXT[], $12::TEXT[], $13::TIMESTAMPTZ[])
			AS t (`+columns+`)`, args(rows,
			db.Column(rows, func(r row) string { return r.Kind }), db.Column(rows, func(r row) string { return r.offering }),
			db.Column(rows, func(r row) string { return r.Employee }), db.Column(rows, func(r row) string { return r.Note }),
			db.Column(rows, func(r row) string { return r.service }),
			db.Column(rows, func(r row) *time.Time { return optional(r.coversUntil) }),
			l.branch.ID, l.pack.Branch.Currency, bookedWave)...); err != nil {
			return err
		}
	}
	for rows := range slices.Chunk(records, batchRows) {
		const columns = `account, side, source_id, source, at, amount, number, unpaid, due`
		if _, err := db.Exec(ctx, tx, "store imported documents", `INSERT INTO branch_records (`+columns+`) SELECT `+columns+`
			FROM unnest($1::TEXT[], $2::TEXT[], $3::TEXT[], $4::TEXT[], $5::TIMESTAMPTZ[], $6::INT8[], $7::TEXT[],
			$8::INT8[], $9::TIMESTAMPTZ[]) AS t (`+columns+`)`,
			args(rows, db.Column(rows, func(r row) int64 { return int64(r.Open) }),
				db.Column(rows, func(r row) *time.Time { return optional(r.Due) }))...); err != nil {
			return err
		}
	}
	if err := corerows.NoteChanges(ctx, tx, targets(units), corerows.ServicesChanged); err != nil {
		return err
	}
	return l.insertSessions(ctx, tx, units)
}

func (l *loader) insertSessions(ctx context.Context, tx store.Tx, units []unit) error {
	type row struct {
		*pack.Session
		account string
	}
	var all []row
	for i := range units {
		for k := range units[i].sessions {
			all = append(all, row{&units[i].sessions[k], units[i].target.ID})
		}
	}
	for rows := range slices.Chunk(all, batchRows) {
		const columns = `account, started_at, line, source, login, stopped_at, up_bytes, down_bytes, nas, address, mac`
		if _, err := db.Exec(ctx, tx, "store imported sessions", `INSERT INTO branch_sessions (`+columns+`, branch) SELECT `+columns+`, $12::TEXT
			FROM unnest($1::TEXT[], $2::TIMESTAMPTZ[], $3::INT8[], $4::TEXT[], $5::TEXT[], $6::TIMESTAMPTZ[],
			$7::INT8[], $8::INT8[], $9::TEXT[], $10::TEXT[], $11::TEXT[])
			AS t (`+columns+`) ON CONFLICT (account, started_at, line) DO NOTHING`,
			db.Column(rows, func(r row) string { return r.account }), db.Column(rows, func(r row) time.Time { return r.Start }),
			db.Column(rows, func(r row) int64 { return int64(r.Line) }), db.Column(rows, func(r row) string { return l.rowOf(r.Origin) }),
			db.Column(rows, func(r row) string { return r.Login }), db.Column(rows, func(r row) *time.Time { return optional(r.Stop) }),
			db.Column(rows, func(r row) int64 { return r.UpBytes }), db.Column(rows, func(r row) int64 { return r.DownBytes }),
			db.Column(rows, func(r row) string { return r.NAS }), db.Column(rows, func(r row) string { return r.Address }),
			db.Column(rows, func(r row) string { return r.MAC }), l.branch.ID); err != nil {
			return err
		}
	}
	return nil
}

type historyRequest struct {
	Account string `json:"-" path:"id"`
	api.Page
}

type historyReader[T any] func(context.Context, store.Tx, historyRequest) (api.List[T], error)

func imported[T any](s *service, read historyReader[T]) api.Writer[historyRequest, Imported[T]] {
	return func(ctx context.Context, tx store.Tx, _ *api.Call, in historyRequest) (Imported[T], error) {
		if _, err := s.Core.Accounts.Account(ctx, tx, "id", in.Account); err != nil {
			return Imported[T]{}, err
		}
		return withOrigin(ctx, tx, in, read)
	}
}

func withOrigin[T any](ctx context.Context, tx store.Tx, in historyRequest, read historyReader[T]) (Imported[T], error) {
	origins, err := db.Rows[Origin](ctx, tx, "read an account's origin",
		`SELECT a.branch, b.name AS branch_name, a.wave, a.source_id, a.number, a.loaded_at, a.rolled_back, a.note
		FROM branch_accounts AS a JOIN branches AS b ON b.id = a.branch WHERE a.account = $1`, in.Account)
	if len(origins) == 0 {
		return Imported[T]{Items: []T{}}, err
	}
	page, err := read(ctx, tx, in)
	return Imported[T]{Origin: &origins[0], Items: page.Items, Next: page.Next}, err
}

// endOfTime is where a list with the newest first begins.
func endOfTime() time.Time { return time.Date(10001, 1, 1, 0, 0, 0, 0, time.UTC) }

func readEntries(ctx context.Context, tx store.Tx, in historyRequest) (api.List[Entry], error) {
	type row struct {
		Entry
		Micro, Unpaid money.Amount
	}
	after := Entry{At: endOfTime()}
	if err := db.ParseCursor(in.After, &after.At, &after.Side, &after.ID); err != nil {
		return api.List[Entry]{}, err
	}
	rows, err := db.Rows[row](ctx, tx, "read imported history", `SELECT side, source_id AS id, source, at,
		amount AS micro, kind, reference, employee, note, number, unpaid, due,
			(SELECT currency FROM published.accounts WHERE id = $1) AS currency FROM (
		SELECT side, source_id, source, at, amount, kind, reference, employee, note, '' AS number, 0::INT8 AS unpaid,
		NULL::TIMESTAMPTZ AS due FROM branch_history WHERE account = $1
		UNION ALL SELECT side, source_id, source, at, amount, '', '', '', '', number, unpaid, due FROM branch_records
		WHERE account = $1 AND side IN ('invoice', 'credit_note')
		) AS u WHERE (at, side, source_id) < ($2::TIMESTAMPTZ, $3::TEXT, $4::TEXT) ORDER BY at DESC, side DESC, source_id DESC LIMIT $5`,
		in.Account, after.At, after.Side, after.ID, in.Limit+1)
	return api.ListOf(db.Column(rows, func(r row) Entry {
		if r.Amount = r.Micro.String(); r.Unpaid != 0 {
			r.Open = r.Unpaid.String()
		}
		return r.Entry
	}), in.Limit, func(e Entry) string { return db.Cursor(e.At, e.Side, e.ID) }), err
}

func readSessions(ctx context.Context, tx store.Tx, in historyRequest) (api.List[Session], error) {
	after := Session{StartedAt: endOfTime()}
	if err := db.ParseCursor(in.After, &after.StartedAt, &after.Line); err != nil {
		return api.List[Session]{}, err
	}
	rows, err := db.Rows[Session](ctx, tx, "read imported sessions",
		`SELECT source, login, started_at, stopped_at, up_bytes, down_bytes, nas, address, mac, line
		FROM branch_sessions WHERE account = $1 AND (started_at, line) < ($2::TIMESTAMPTZ, $3::INT8) ORDER BY started_at DESC, line DESC LIMIT $4`,
		in.Account, after.StartedAt, after.Line, in.Limit+1)
	return api.ListOf(rows, in.Limit, func(s Session) string { return db.Cursor(s.StartedAt, s.Line) }), err
}

type ownedAccount struct{ Account, SourceID, SourceCustomer, Branch string }

func accountsOf(ctx context.Context, tx store.Tx, customer string) ([]ownedAccount, error) {
	return db.Rows[ownedAccount](ctx, tx, "read a customer's moved accounts", `SELECT b.account, b.source_id, b.source_customer, b.branch
		FROM published.accounts AS a JOIN branch_accounts AS b ON b.account = a.id WHERE a.customer = $1 ORDER BY b.account`, customer)
}

func exportCustomer(ctx context.Context, tx store.Tx, customer string) (any, error) {
	owned, err := accountsOf(ctx, tx, customer)
	out := map[string]any{}
	for _, a := range owned {
		all := historyRequest{a.Account, api.Page{Limit: math.MaxInt32 - 1}}
		entries, err := withOrigin(ctx, tx, all, readEntries)
		if err != nil {
			return nil, err
		}
		sessions, err := readSessions(ctx, tx, all)
		if err != nil {
			return nil, err
		}
		out[a.Account] = map[string]any{"origin": entries.Origin, "entries": entries.Items, "sessions": sessions.Items}
	}
	return out, err
}

// eraseCustomer removes the imported texts and sessions of a customer, and the lines that name them. Amounts stay. A
// package cannot be edited: it expires.
func eraseCustomer(ctx context.Context, tx store.Tx, customer string) error {
	owned, err := accountsOf(ctx, tx, customer)
	if err != nil {
		return err
	}
	if err := execAll(ctx, tx, db.Column(owned, func(a ownedAccount) string { return a.Account }),
		`UPDATE branch_history SET reference = '', note = '' WHERE account = ANY($1::TEXT[])`,
		`UPDATE branch_accounts SET note = '' WHERE account = ANY($1::TEXT[])`,
		`DELETE FROM branch_sessions WHERE account = ANY($1::TEXT[])`); err != nil {
		return err
	}
	for _, a := range owned {
		if err := changes.Forget(ctx, tx, a.Branch, a.Account); err != nil {
			return err
		}
	}
	runs, err := db.Rows[Run](ctx, tx, "list runs with personal data", `SELECT branch, kind, number FROM branch_runs
		WHERE branch > '' AND kind IN ('map', 'check', 'dry-run', 'roll-back')`)
	for _, r := range runs {
		subjects := []string{subject("stored", customer)}
		for _, a := range owned {
			if a.Branch == r.Branch {
				subjects = append(subjects, subject("account", a.SourceID), subject("customer", a.SourceCustomer))
			}
		}
		if _, err := db.Exec(ctx, tx, "erase lines", `DELETE FROM branch_lines WHERE run = ANY($1::TEXT[])
			AND EXISTS (SELECT 1 FROM unnest($2::TEXT[]) AS t (subject) WHERE strpos(subjects, t.subject) > 0)`,
			append(r.personalLists(), r.list(changeList)), subjects); err != nil {
			return err
		}
	}
	return err
}

func execAll(ctx context.Context, tx store.Tx, accounts []string, statements ...string) (err error) {
	for i := 0; i < len(statements) && len(accounts) > 0 && err == nil; i++ {
		_, err = db.Exec(ctx, tx, "remove imported data", statements[i], accounts)
	}
	return err
}
