// Testrun runs `go test` over groups of packages and reports on the run as a whole. While it runs, it prints one line
// for each package, the output of failed tests, and its progress. Then it lists the slowest tests, the skipped ones, the
// required ones that did not run, and the failed ones. The last line counts the tests that passed and failed.
//
//	testrun [-required FILE] [-slowest N] -suite everyday|deep [-race] [-area NAME]
//	testrun [-required FILE] [-slowest N] [-beside] -- FLAGS AND PACKAGES [-- MORE]...
//	testrun -sql DIRECTORY
//
// With -suite, the tests declare where they belong, and each test of the suite is required. A declaration in a test's
// doc comment applies to that test. Above the package clause of a test file, it applies to the whole package.
//
//   - //meridian:deep moves a test or a package from the everyday suite to the deep one.
//   - //meridian:simulation moves a package too, and runs it last, beside what is left of the other tests.
//   - //meridian:everyday keeps one test of such a package in the everyday suite.
//   - //meridian:norace keeps a package, or a deep test, out of -race. A package that is deep as a whole is never in it.
//
// Otherwise each group after a `--` is one run of `go test -json`, in order; a group that
// fails does not stop the next. With -beside the first, of tests that wait more than
// they compute, runs while the others do. A test that skips itself proves nothing, so with
// CI=true in the environment a skipped test, and a required one that did not
// run, fails the run.
//
// Each run records the SQL that the product sends, and fails if internal/testkit/archtest finds a violation in it. The directory
// with the statements is then kept, and -sql checks it again without running a test.
//
// It does not set up the machine or rerun anything.
package main
