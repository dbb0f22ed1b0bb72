package extract

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"iter"
	"net"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/stdlib"
)

const connectTimeout = 20 * time.Second

// database is one read-only transaction, so that balances and history are of the same moment.
type database struct {
	mysql  bool
	query  func(statement string) (*sql.Rows, error)
	close  func()
	tables map[string]*table // by lower-case name, as are the columns
}

type table struct {
	name, engine string
	columns      map[string]column
}

type column struct{ name, kind, charset, collation string }

// sourceURL never quotes the text, which may hold a password.
func sourceURL(text string) (*url.URL, error) {
	u, err := url.Parse(text)
	if err != nil || !slices.Contains([]string{"mysql", "postgres", "postgresql"}, u.Scheme) || u.Hostname() == "" || len(u.Path) < 2 {
		return nil, errors.New(
			"--from is not a database URL: write mysql://USER@HOST:PORT/DATABASE or the same with postgres://; load a dump into a server first")
	}
	for name := range u.Query() {
		if u.Scheme == "mysql" && name != "tls" {
			return nil, errors.New("--from has a parameter other than tls: remove it")
		}
	}
	return u, nil
}

func connect(u *url.URL, password string) (*sql.DB, error) {
	if u.Scheme != "mysql" {
		config, err := pgx.ParseConfig(u.String())
		if err != nil {
			return nil, err
		}
		config.Password, config.ConnectTimeout = cmp.Or(password, config.Password), connectTimeout
		config.RuntimeParams["timezone"], config.RuntimeParams["datestyle"], config.RuntimeParams["client_encoding"] = "UTC", "ISO", "UTF8"
		if config.DefaultQueryExecMode == pgx.QueryExecModeSimpleProtocol { // it would run several statements
			config.DefaultQueryExecMode = pgx.QueryExecModeExec
		}
		return stdlib.OpenDB(*config, stdlib.OptionAfterConnect(func(ctx context.Context, conn *pgx.Conn) (err error) {
			if stored := conn.PgConn().ParameterStatus("server_encoding"); stored == "SQL_ASCII" || stored == "LATIN1" {
				_, err = conn.Exec(ctx, "SET client_encoding = "+stored) // the bytes as they are
			}
			return err
		})), nil
	}
	config := mysql.NewConfig()
	inURL, _ := u.User.Password()
	config.User, config.Passwd, config.DBName = u.User.Username(), cmp.Or(password, inURL), u.Path[1:]
	config.Net, config.Addr, config.Timeout = "tcp", net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), "3306")), connectTimeout
	config.TLSConfig, config.Logger = cmp.Or(u.Query().Get("tls"), "preferred"), &mysql.NopLogger{}
	config.Params = map[string]string{"time_zone": "'+00:00'", "character_set_results": "utf8mb4", "character_set_connection": "utf8mb4"}
	connector, err := mysql.NewConnector(config)
	if err != nil {
		return nil, err
	}
	return sql.OpenDB(connector), nil
}

func openDatabase(ctx context.Context, o Options) (*database, error) {
	u, err := sourceURL(o.Source)
	if err != nil {
		return nil, err
	}
	pool, err := connect(u, o.Password)
	if err != nil {
		return nil, err
	}
	greeting, cancel := context.WithTimeout(ctx, connectTimeout) // a server of another kind would never send one
	defer cancel()
	if err := pool.PingContext(greeting); err != nil {
		return nil, errors.Join(err, pool.Close())
	}
	tx, err := pool.BeginTx(ctx, &sql.TxOptions{Isolation: sql.LevelRepeatableRead, ReadOnly: true})
	if err != nil {
		return nil, errors.Join(err, pool.Close())
	}
	db := &database{mysql: u.Scheme == "mysql", tables: map[string]*table{},
		query: func(statement string) (*sql.Rows, error) { return tx.QueryContext(ctx, statement) }, //nolint:sqlclosecheck // scan closes them
		close: func() { _, _ = tx.Rollback(), pool.Close() },                                        // nothing was written
	}
	if err := db.readCatalog(); err != nil {
		db.close()
		return nil, err
	}
	return db, nil
}

func (db *database) readCatalog() error {
	schema := "current_schema()"
	if db.mysql {
		schema = "DATABASE()"
	}
	err := db.scan(
		"SELECT table_name, column_name, data_type, character_set_name, collation_name FROM information_schema.columns WHERE table_schema = "+schema, 5,
		func(cells []sql.NullString) bool {
			name := strings.ToLower(cells[0].String)
			if db.tables[name] == nil {
				db.tables[name] = &table{name: cells[0].String, columns: map[string]column{}}
			}
			db.tables[name].columns[strings.ToLower(cells[1].String)] = column{cells[1].String, cells[2].String, cells[3].String, cells[4].String}
			return true
		})
	if err != nil || !db.mysql {
		return err
	}
	return db.scan("SELECT table_name, engine FROM information_schema.tables WHERE table_schema = DATABASE()", 2, func(cells []sql.NullString) bool {
		if t := db.tables[strings.ToLower(cells[0].String)]; t != nil {
			t.engine = cells[1].String
		}
		return true
	})
}

func (db *database) scan(statement string, width int, visit func([]sql.NullString) bool) error {
	rows, err := db.query(statement)
	if err != nil {
		return err
	}
	defer func() { _ = rows.Close() }() // Err has its error
	return scanRows(rows, width, visit)
}

func scanRows(rows *sql.Rows, width int, visit func([]sql.NullString) bool) error {
	cells, pointers := make([]sql.NullString, width), make([]any, width)
	for i := range cells {
		pointers[i] = &cells[i]
	}
	for rows.Next() {
		if err := rows.Scan(pointers...); err != nil {
			return err
		}
		if !visit(cells) {
			break
		}
	}
	return rows.Err()
}

func (db *database) has(name string) bool { return db.tables[name] != nil }

func (db *database) hasColumn(table, column string) bool {
	return db.has(table) && db.tables[table].columns[column].name != ""
}

// ignoresCase reports whether the old system compared this column without case.
func (db *database) ignoresCase(table, column string) bool {
	return db.has(table) && strings.HasSuffix(db.tables[table].columns[column].collation, "_ci")
}

func (db *database) quote(name string) string {
	mark := `"`
	if db.mysql {
		mark = "`"
	}
	return mark + strings.ReplaceAll(name, mark, mark+mark) + mark
}

// asText selects a column as text, so that no amount passes through a float. A column that is declared latin1 often
// holds something else, so its bytes are taken as they are.
func (db *database) asText(c column) string {
	switch {
	case !db.mysql:
		return db.quote(c.name) + "::text"
	case c.kind == "float": // by itself it has only six digits
		return "CAST(" + db.quote(c.name) + " + 0e0 AS BINARY)"
	case c.charset == "" || c.charset == "latin1":
		return "CAST(" + db.quote(c.name) + " AS BINARY)"
	}
	return db.quote(c.name)
}

// optional is rows for a table that a site may not have.
func (x *extraction) optional(name, columns string) iter.Seq[*row] {
	if !x.db.has(name) {
		return func(func(*row) bool) {}
	}
	return x.rows(name, columns)
}

// rows streams the columns of a table. The first is its key. Those before a | must exist; a missing one after it is
// empty. A row that has a malformed value is listed, whether or not the caller asks ok.
func (x *extraction) rows(name, columns string) iter.Seq[*row] {
	return func(yield func(*row) bool) {
		t := x.db.tables[name]
		if t == nil {
			x.fail(fmt.Errorf("the database has no table %s: check --system, the database's name, and that the user may read it", name))
			return
		}
		r, required := &row{x: x, table: t, index: map[string]int{}}, true
		var selected []string
		for wanted := range strings.FieldsSeq(columns) {
			switch c, has := t.columns[wanted]; {
			case wanted == "|":
				required = false
			case has:
				r.index[wanted], selected = len(selected), append(selected, x.db.asText(c))
			case required:
				x.fail(fmt.Errorf("table %s has no column %s: check --system, and that the user may read it", name, wanted))
			default:
				r.index[wanted] = -1
			}
		}
		if x.err != nil {
			return
		}
		x.noteEngine(t)
		statement := "SELECT " + strings.Join(selected, ", ") + " FROM " + x.db.quote(t.name) + " t"
		if key, _, _ := strings.Cut(columns, " "); key == "id" || key == "uid" {
			statement += " ORDER BY t." + x.db.quote(t.columns[key].name)
		}
		err := x.db.scan(statement, len(selected), func(cells []sql.NullString) bool {
			r.cells, r.problem, r.listed = cells, "", false
			more := yield(r)
			r.ok("", 0)
			return more && x.err == nil
		})
		if err != nil {
			x.fail(fmt.Errorf("read table %s: %w", name, err))
		}
	}
}

func (x *extraction) noteEngine(t *table) {
	if t.engine == "MyISAM" || t.engine == "Aria" {
		x.note("Some tables are %s, which has no snapshots. Stop the old system's writes, or extract from a copy.", t.engine)
	}
}

// names reads a table that gives a name to each key.
func (x *extraction) names(table, key, name string) map[string]string {
	names := map[string]string{}
	for r := range x.optional(table, key+" | "+name) {
		names[r.raw(key)] = r.text(name)
	}
	return names
}

func ignoreRow([]sql.NullString) bool { return true }
