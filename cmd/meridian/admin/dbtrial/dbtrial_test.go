package dbtrial

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"meridian/cmd/meridian/cli/exitcode"
)

func TestTheScratchURLNeverNamesTheUsersDatabase(t *testing.T) {
	t.Setenv("PGDATABASE", "billing")
	for _, url := range []string{
		"postgresql://anna:p%2Fw@db.example:26257/billing?options=-c%20x%3Dy",
		"postgres://anna:p%2Fw@db.example:26257?options=-c%20x%3Dy",
		"postgresql://anna:p%2Fw@db.example:26257,db2.example:26257/other?dbname=billing&options=-c%20x%3Dy&pool_max_conns=4",
		"host=db.example port=26257 dbname=billing user=anna password=p/w options='-c x=y'",
	} {
		s, err := newScratch(url)
		if err != nil {
			t.Fatalf("%s: %v", url, err)
		}
		got := fmt.Sprintln(s.home.Database, s.own.Database, s.own.Host, s.own.Port, s.own.User, s.own.Password, s.own.RuntimeParams)
		if want := "billing " + s.name + " db.example 26257 anna p/w map[options:-c x=y]\n"; got != want {
			t.Errorf("%s: got %s", url, got)
		}
	}
}

func TestWhichErrorsAreListed(t *testing.T) {
	server := func(code string) error {
		return fmt.Errorf("wrapped: %w", &pgconn.PgError{Severity: "ERROR", Code: code, Message: "no"})
	}
	var r refusals
	r.begin("passed")
	r.add("-- why\nunknown\n\tfunction", server("42883"))
	r.add("duplicate", server("23505"))
	r.add("SET create_table_with_schema_locked = off", server("42704"))
	r.add("misread", pgx.ScanArgError{FieldName: "n", Err: errors.New("no")})
	r.begin("failed")
	r.add("unknown function", server("42883"))
	r.add("slow", server("57014"))
	r.add("retried", server("40001"))
	r.add("follows", server("25P02"))
	r.add("cancelled", context.Canceled)
	r.add("fine", nil)
	r.add("ALTER ROLE x WITH LOGIN PASSWORD 'secret'", server("42501"))
	var got []string
	for _, one := range r.list([]string{"failed"}) {
		got = append(got, oneLine(one.String()))
	}
	want := `Refused during passed, failed: unknown function ERROR: no (SQLSTATE 42883)
Refused during passed: misread can't scan into dest[0] (col: n): no
Refused during failed: slow ERROR: no (SQLSTATE 57014)
Refused during failed: ALTER ROLE x WITH LOGIN PASSWORD '…' ERROR: no (SQLSTATE 42501)`
	if strings.Join(got, "\n") != want {
		t.Errorf("got:\n%s", strings.Join(got, "\n"))
	}
}

func TestARefusalInTheBackgroundFailsTheTrial(t *testing.T) {
	finished := trial{Config: Config{Out: io.Discard}}
	if err := finished.verdict(false, 1, true); exitcode.Of(err) != exitcode.Failed {
		t.Errorf("the verdict is %v", err)
	}
}
