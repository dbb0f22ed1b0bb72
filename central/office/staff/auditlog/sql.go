package auditlog

import (
	"context"
	"encoding/json"
	"math"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/cases"
	"golang.org/x/text/language"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
)

const (
	// scanRows bounds the rows that one request reads for the filters that no index serves.
	scanRows = 50_000
	// maxObject is how many characters of an object the column object_start has.
	maxObject = 200
	// maxListedValues is the largest size of before and after, together, that a list carries.
	maxListedValues = 16 << 10
)

// position is a place in the log's order.
type position struct {
	AtUS int64
	ID   string
}

type row struct {
	AtUS                                                int64
	ID, Operator, Origin, Action, Object, Before, After string
	Truncated                                           bool
}

func getRow(ctx context.Context, tx store.Tx, id string) (row, error) {
	return db.Row[row](ctx, tx, "an audit entry", `SELECT id, at_us, operator, origin, action, object, before, after FROM audit_log WHERE id = $1`, id)
}

// filter separates the conditions that narrow an index scan from those that test each row.
type filter struct {
	indexed, all db.Where
	scans        bool
}

func (f *filter) index(condition string, arg any) {
	f.indexed.And(condition, arg)
	f.all.And(condition, arg)
}

func (f *filter) scan(condition string, arg any) {
	f.all.And(condition, arg)
	f.scans = true
}

func (s *service) filterOf(in Search, users []access.Operator, reader access.Principal) *filter {
	f := &filter{}
	since := int64(math.MinInt64)
	if !in.Since.IsZero() {
		since = in.Since.UnixMicro()
	}
	f.index(`at_us >= ?`, since)
	if in.User != "" {
		f.index(`operator = ?`, in.User)
	}
	// Changes of a user's rights name the user by id, and sign-ins by login.
	user := slices.IndexFunc(users, func(u access.Operator) bool { return in.Object == "user/"+u.Login || in.Object == "operator/"+u.ID })
	switch {
	case user >= 0:
		f.index(`object_start = ANY(?::TEXT[])`, []string{"user/" + users[user].Login, "operator/" + users[user].ID})
	case strings.Contains(strings.Trim(in.Object, "/"), "/"):
		f.index(`object_start = ?`, in.Object)
	case in.Object != "":
		f.scan(contains(`object`, in.Object))
	}
	if i := slices.IndexFunc(s.actions(), func(a action) bool { return a.name == in.Action }); i >= 0 {
		f.scan(`action ~ ?::TEXT`, s.actions()[i].pattern.String())
	} else if in.Action != "" {
		f.scan(contains(`action`, in.Action))
	}
	if in.Text != "" {
		columns := `operator || ' ' || origin || ' ' || action || ' ' || object`
		if reader.Can(access.PersonalRead) && reader.Can(access.MoneyRead) { // a match would reveal hidden values
			columns += ` || ' ' || before || ' ' || after`
		}
		f.scan(contains(columns, in.Text))
	}
	return f
}

// contains looks for text, also as JSON writes it. PostgreSQL in the C locale folds the case of
// ASCII only, so other scripts are tried as typed, in lower case, in upper case and capitalised.
func contains(column, text string) (condition string, arg any) {
	escape := strings.NewReplacer(`\`, `\\`, `%`, `\%`, `_`, `\_`)
	var patterns []string
	for _, variant := range []string{text, strings.ToLower(text), strings.ToUpper(text), cases.Title(language.Und).String(text)} {
		variant = strings.Map(func(r rune) rune {
			if r > unicode.MaxASCII {
				return r
			}
			return unicode.ToLower(r)
		}, variant)
		quoted, _ := json.Marshal(variant) // a string always encodes
		patterns = append(patterns, "%"+escape.Replace(variant)+"%", "%"+escape.Replace(string(quoted[1:len(quoted)-1]))+"%")
	}
	slices.Sort(patterns)
	return `lower(` + column + `) LIKE ANY(?::TEXT[])`, slices.Compact(patterns)
}

// find returns up to limit rows before from, newest first. If it read scanRows without reaching
// the start of the log, paused is the last of them.
func (f *filter) find(ctx context.Context, tx store.Tx, from position, limit int) (rows []row, paused *position, err error) {
	f.indexed.And(`(at_us, id) < (?, ?)`, from.AtUS, from.ID)
	f.all.And(`(at_us, id) < (?, ?)`, from.AtUS, from.ID)
	if f.scans {
		offset := f.indexed.Arg(scanRows - 1)
		last, err := db.Rows[position](ctx, tx, "bound an audit search", `SELECT at_us, id FROM audit_log
			WHERE `+f.indexed.SQL()+` ORDER BY at_us DESC, id DESC LIMIT 1 OFFSET `+offset, f.indexed.Args...)
		if err != nil {
			return nil, nil, err
		}
		if len(last) > 0 {
			paused = &last[0]
			f.all.And(`(at_us, id) >= (?, ?)`, paused.AtUS, paused.ID)
		}
	}
	large, most := `octet_length(before) + octet_length(after) > `+f.all.Arg(maxListedValues)+`::INT8`, f.all.Arg(limit)
	rows, err = db.Rows[row](ctx, tx, "search the audit log", `SELECT id, at_us, operator, origin, action, object, `+large+` AS truncated,
			CASE WHEN `+large+` THEN 'null' ELSE before END AS before, CASE WHEN `+large+` THEN 'null' ELSE after END AS after
		FROM audit_log WHERE `+f.all.SQL()+` ORDER BY at_us DESC, id DESC LIMIT `+most, f.all.Args...)
	return rows, paused, err
}
