package embedded

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// Versions are major versions of PostgreSQL.
type Versions struct {
	Data      int  // that wrote a store's data; 0 if the store has no PostgreSQL
	Installed bool // the programs of that version are on this machine
	Newest    int  // on this machine; 0 if there is none
}

// VersionsOf examines the store in dir, which need not run.
func VersionsOf(dir string) Versions {
	var v Versions
	text, err := os.ReadFile(filepath.Join(dir, "postgres", "data", "PG_VERSION"))
	if err != nil {
		return v
	}
	major := strings.TrimSpace(string(text))
	v.Data, _ = strconv.Atoi(major)
	v.Installed = findPostgres(debianPostgres, major) != ""
	if bin := findPostgres(debianPostgres, ""); bin != "" {
		v.Newest, _ = strconv.Atoi(postgresMajor(bin))
	}
	return v
}
