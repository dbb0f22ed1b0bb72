// Package platform is the area on which the other features stand: projections of the ledger, regions' settings and
// actions, backups and restores, the sandbox, and the manual.
package platform
