// Package testdb gives tests a real, empty SQL database.
//
// It owns the choice of the server, one server per test process, one database per
// call of New, and those that Used hands from one test to the next. Those of New have
// no schema; those of Used start as copies of a migrated template. The server is, in order:
//
//  1. COCKROACH_BINARY names a binary: a single-node CockroachDB in memory;
//  2. TEST_POSTGRES_URL names a server: databases are created there, by a role
//     that may do so, and dropped again;
//  3. a PostgreSQL is installed: a private one, started by central/database/embedded.
//     Under internal/testkit/testrun it is a copy of one that the run has migrated once.
//
// If there is none, the test fails and says what to run. It never skips: a
// suite that passes without a database would prove nothing.
//
// A package that uses New starts its tests through Main:
//
//	func TestMain(m *testing.M) { testdb.Main(m) }
//
// Transactions are serializable and times are UTC by default on every server.
package testdb
