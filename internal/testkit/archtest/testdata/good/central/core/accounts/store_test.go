package accounts_test

import (
	"testing"

	"meridian/central/database/cockroach"
	"meridian/central/database/testdb"
)

func TestStore(t *testing.T) { _, _ = cockroach.New, testdb.New }
