// Package moneytest checks that the features which touch money agree with each other. It holds only tests. They run
// the built program as a sandbox, and know it only through its HTTP API and its network protocols.
//
// TestCases has worked examples of the rules in docs/development/design/billing.md, and TestPlanChanges of those in
// docs/office/plan-changes.md. TestRandomSequences takes a sandbox and a small model of an account through seeded months
// of random actions, and compares them after every step. The model is integer arithmetic in the files model_*_test.go,
// and shares no code with the product. Its outages end with a restore of the centre, a crash of the node, or nothing.
// TestLostRegion is a worked example, because the model has no epochs.
//
// TestWorkedExamples plays the examples of the manual, and compares the results with the text of its pages.
//
// TestPairs and the tests in twins_test.go need no model. They compare a line with a twin that must cost the same.
// TestLaws needs none either: it checks laws about previews, volume and messages on random stories with usage.
// TestEachActionSurvivesARestoreOfTheCentre runs their actions on an ordinary installation, because a sandbox holds nothing.
package moneytest
