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
		"bank":                        "requests; its job uses an api.Allowance",
		"books":                       "api.Count",
		"branches":                    "a wave of a user with a limit waits for approval",
		"cashdesk":                    "requests",
		"equipment":                   "a deposit returns what it took",
		"gateways":                    "the gateway reports the payment",
		"intake":                      "its callers",
		"internal/insight/simulation": "only in a sandbox",
		"invoices":                    "requests; billing and collection runs follow settings",
		"postpaid":                    "requests; a credit class bounds the promised payments of self-care",
		"restored":                    "requests",
		"terminals":                   "requests; the agent reports its own payments",
		"vouchers":                    "requests, and api.Count for a batch, which covers what regions redeem and the use of hotspot cards",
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
		"branches handBack":                  "it moves a balance between billing systems",
		"branches reverse":                   "the same",
		"branches catchUp":                   "the same",
		"branches placeTerms":                "it keeps what the old system has given",
		"care ImportDiscount":                "the same",
		"care saveDiscounts":                 "its callers are checked",
		"care Replace":                       "the same",
		"care Set":                           "the same",
		"care sendDiscountsAhead":            "it copies discounts to another region",
		"care endLive":                       "it ends a discount",
		"care EndSetUp":                      "the same",
		"sales withdrawEffects":              "the same",
		"internal/sales/mass imposeMove":     "announceMove gives the taper",
		"internal/sales/moves giveDiscounts": "the same; a move has no set-up charge by rule",
		"equipment moveDeposit":              "it returns what it took",
		"intake PayOutTx":                    "it returns the customer's own money",
		"invoices adjust":                    "its callers are checked",
		"invoices save":                      "it moves payments between accounts, and reverses write-offs",
		"invoices IssueRefunds":              "it takes back what was credited twice",
		"postpaid BookUsage":                 "it charges",
		"termination chargeFee":              "the same",
		"termination markFees":               "mass changes give the fee when they order the end",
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
