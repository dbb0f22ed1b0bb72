package main

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"meridian/internal/testkit/archtest"
)

// sqlVariable names the directory in which central/database/cockroach records the SQL that it sends.
const sqlVariable = "TEST_SQL_DIR"

// databaseVariable names the directory in which central/database/testdb keeps a migrated server for the whole run.
const databaseVariable = "TEST_DATABASE_DIR"

// databaseDir goes by the directory of the SQL, so it also has the same name again after a clean run.
func databaseDir(sqlDir string) string { return sqlDir + "-database" }

// newSQLDir makes an empty directory for one run's SQL.
//
// go test reuses a result only if the variable has the same value. So a checkout gets the same name again after a clean
// run, and another name while a directory with violations is kept. A cached result then hides no violation.
func newSQLDir() (string, error) {
	checkout, err := os.Getwd()
	if err != nil {
		return "", err
	}
	sum := sha256.Sum256([]byte(checkout))
	for n := 1; ; n++ {
		dir := filepath.Join(os.TempDir(), fmt.Sprintf("executed-sql-%x-%d", sum[:4], n))
		if err := os.Mkdir(dir, 0o700); !errors.Is(err, fs.ErrExist) {
			return dir, err
		}
	}
}

// checkSQL returns a report with every violation in a directory of recorded SQL, and whether there is none.
func checkSQL(dir string) (text string, clean bool) {
	statements, violations, err := archtest.CheckExecuted(dir)
	if err != nil {
		return fmt.Sprintln("\ntestrun:", err), false
	}
	text = fmt.Sprintf("\nexecuted SQL: %d distinct statements, %d violations\n", statements, len(violations))
	if len(violations) == 0 {
		return text, true
	}
	for _, v := range violations {
		text += fmt.Sprintln("   ", v)
	}
	return text + "To check the statements again: go run ./internal/testkit/testrun -sql " + dir + "\n", false
}
