// Package accounts sees SQL and the edge.
package accounts

import (
	"database/sql"

	"meridian/central/database/cockroach"
	"meridian/edge/fsm"
)
