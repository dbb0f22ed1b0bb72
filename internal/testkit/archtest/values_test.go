package archtest

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"strings"
	"testing"
)

// Amount limits see what the core books during a staff request. They do not see a job, a public route, or a journal
// that a feature posts itself. So each feature that books money says here how it is limited.
func TestFeaturesThatBookMoneySayHowItIsLimited(t *testing.T) {
	limited := map[string]string{
		"payments/bank":      "requests; its job uses an api.Allowance",
		"payments/books":     "api.Count",
		"takeover/branches":  "a wave of a user with a limit waits for approval",
		"payments/cashdesk":  "requests",
		"sales/changes":      "a correction restores the credit limit that a termination has removed",
		"sales/equipment":    "a deposit returns what it took",
		"payments/gateways":  "the gateway reports the payment",
		"payments/intake":    "its callers",
		"insight/simulation": "only in a sandbox",
		"billing/invoices":   "requests; billing and collection runs follow settings",
		"billing/postpaid":   "requests; a credit class bounds the promised payments of self-care",
		"platform/restored":  "requests",
		"payments/terminals": "requests; the agent reports its own payments",
		"payments/vouchers":  "requests, and api.Count for a batch, which covers what regions redeem and the use of hotspot cards",
	}
	books := regexp.MustCompile(`Payments\.(Deposit|Adjust|Chargeback|SetCreditLimit|SetPromised|WriteOff)\w*\(|` +
		`intake\.(Receive|Reverse|PayOut)\w*\(|\.Post\(ctx, tx|Imports\.(Import|Write)\w*\(`)
	office, found := os.DirFS("../../../central/office"), map[string]bool{}
	err := fs.WalkDir(office, ".", func(name string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") {
			return err
		}
		text, err := fs.ReadFile(office, name)
		if books.Match(text) {
			if found[path.Dir(name)] = true; limited[path.Dir(name)] == "" {
				t.Errorf("%s books money: outside a staff request, use api.Allowance or api.Count; then list the feature in this test", name)
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	for feature := range limited {
		if !found[feature] {
			t.Errorf("%s books no money: take it off the list", feature)
		}
	}
}

// A function of the office that can lower what a customer pays passes that through giveaway.Give, or says here why not.
func TestNothingIsGivenAroundTheGate(t *testing.T) {
	exempt := map[string]string{
		"takeover/branches handBack":        "it moves a balance between billing systems",
		"takeover/branches reverse":         "the same",
		"takeover/branches catchUp":         "the same",
		"takeover/branches placeTerms":      "it keeps what the old system has given",
		"customers/care ImportDiscount":     "the same",
		"customers/care saveDiscounts":      "its callers are checked",
		"customers/care Replace":            "the same",
		"customers/care Set":                "the same",
		"customers/care sendDiscountsAhead": "it copies discounts to another region",
		"customers/care PassDiscounts":      "it moves discounts to the subscription that continues a service",
		"customers/care adoptDiscount":      "it keeps a discount of an earlier release at its worth",
		"sales/termination Forgive":         "the customer had withdrawn the order that its region carried out",
		"customers/care endLive":            "it ends a discount",
		"customers/care EndSetUp":           "the same",
		"sales/changes withdrawEffects":     "the same",
		"sales/mass imposeMove":             "announceMove gives the taper",
		"sales/changes/moves giveDiscounts": "the same; a move has no set-up charge by rule",
		"sales/equipment moveDeposit":       "it returns what it took",
		"sales/equipment moveDeposits":      "it moves a deposit between billing systems, and the balance stays",
		"payments/intake PayOutTx":          "it returns the customer's own money",
		"billing/invoices adjust":           "its callers are checked",
		"billing/invoices save":             "it moves payments between accounts, and reverses write-offs",
		"billing/invoices IssueRefunds":     "it takes back what was credited twice",
		"billing/postpaid BookUsage":        "it charges",
		"sales/termination chargeFee":       "the same",
		"sales/termination markFees":        "mass changes give the fee when they order the end",
	}
	lowers := regexp.MustCompile(`Payments\.(Adjust|WriteOff)\w*\(|\bs\.adjust\(|saveDiscounts\(|Put\(.*discountsRef\(|` +
		`dropFees\(|iscounts\.(Set|Replace)\(|ImportDiscount\(`)
	function := regexp.MustCompile(`(?ms)^func (?:\([^)]*\) )?(\w+)[^\n]*?(?:\{\n|\(\n)(.*?)^}`)
	office, found := os.DirFS("../../../central/office"), map[string]bool{}
	err := fs.WalkDir(office, ".", func(name string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") {
			return err
		}
		text, err := fs.ReadFile(office, name)
		for _, m := range function.FindAllStringSubmatch(string(text), -1) {
			if !lowers.MatchString(m[2]) || strings.Contains(m[2], "giveaway.Give(") {
				continue
			}
			key := path.Dir(name) + " " + m[1]
			if found[key] = true; exempt[key] == "" {
				t.Errorf("%q can lower what a customer pays: call giveaway.Give, or list it in this test", key)
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	for key := range exempt {
		if !found[key] {
			t.Errorf("%q gives nothing around the gate: take it off the list", key)
		}
	}
}
