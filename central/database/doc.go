// Package database holds the core's SQL, all migrations, the embedded server, and in db the helpers with which the
// office runs its own SQL.
package database
