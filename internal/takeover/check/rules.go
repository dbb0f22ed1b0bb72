package check

import (
	"strings"
	"time"
	"unicode"
)

// Severities of a finding.
const (
	Critical = "critical" // money is missing or invented
	Warning  = "warning"
)

// Names of the rules.
const (
	OnlineNotBilled    = "online-not-billed"
	BilledNeverOnline  = "billed-never-online"
	BelowListPrice     = "below-list-price"
	SpeedAbovePlan     = "speed-above-plan"
	EndlessCredit      = "endless-credit" //nolint:gosec // not a credential
	EndlessFreePeriod  = "endless-free-period"
	BalanceMismatch    = "balance-mismatch"
	DuplicatePayment   = "duplicate-payment"
	PaymentToClosed    = "payment-to-closed-account"
	PaymentToUnknown   = "payment-to-unknown-account"
	ForeignBankAccount = "foreign-bank-account"
	AdjustmentCluster  = "adjustment-cluster"
	SharedMAC          = "shared-mac"
	SharedAddress      = "shared-address"
	TestAccount        = "test-account"
	BadRow             = "bad-row"
	ChangedRow         = "changed-row"
	UnknownSpeed       = "unknown-speed"
	UnreadColumn       = "unread-column"
	FeeNotKept         = "fee-not-kept"
)

const (
	day   = 24 * time.Hour
	month = 30 * day
)

// Thresholds of the rules.
const (
	UnbilledAfter   = month + grace    // online this long after a monthly fee is not billed
	IdleAfter       = 60 * day         // without a session
	EndlessAfter    = 366 * day        // a credit or free period that ends later has no end
	DuplicateWithin = 10 * time.Minute // for payments without a reference
	ClusterMin      = 10               // adjustments by one employee
	ClusterPercent  = 70               // of all employees' adjustments, by amount
	CreditMonths    = 3                // monthly fees that a credit without an end may cover

	grace           = 5 * day
	referenceWithin = 20 * day // less than a month: some payers quote the same reference every time
	clusterTimes    = 5        // the other employees' average
	minSessionSpan  = 21 * day // of history, to call a login idle
)

// Rule describes one rule.
type Rule struct {
	Name, Severity, Title string
	Effect                string // what a finding's amount means
}

// Rules lists the rules in the order of a report.
func Rules() []Rule {
	return []Rule{
		{OnlineNotBilled, Critical, "Online but not billed", "fees not charged"},
		{BalanceMismatch, Critical, "Balance differs from its history", "balance less history"},
		{DuplicatePayment, Critical, "Payment booked twice", "credited again"},
		{ForeignBankAccount, Critical, "Payment to another bank account", "paid elsewhere"},
		{AdjustmentCluster, Critical, "Adjustments clustered on one employee", "credited by the employee"},
		{UnreadColumn, Critical, "Column that is not read", "not known"},
		{FeeNotKept, Critical, "Fee that is lost or changed", "the row's amount"},
		{PaymentToUnknown, Warning, "Payment to an unknown account", "paid"},
		{PaymentToClosed, Warning, "Payment to a closed account", "paid"},
		{BilledNeverOnline, Warning, "Billed but never online", "monthly revenue at risk"},
		{BelowListPrice, Warning, "Zero or below-list price", "lost each month"},
		{SpeedAbovePlan, Warning, "Speed above the plan", "lost each month"},
		{EndlessCredit, Warning, "Endless credit", "the limit, or the debt if greater"},
		{EndlessFreePeriod, Warning, "Endless free period", "lost each month"},
		{SharedMAC, Warning, "Shared MAC address", "monthly fees of all logins but the first"},
		{SharedAddress, Warning, "Shared IP address", "monthly fees of all logins but the first"},
		{TestAccount, Warning, "Test account in service", "monthly list price"},
		{BadRow, Warning, "Row that cannot be carried over", "the row's amount"},
		{ChangedRow, Warning, "Value that is unknown or not carried over", "the rows' amount"},
		{UnknownSpeed, Warning, "Plan whose speed is unknown", "the plan's price"},
	}
}

// LooksLikeTest reports whether a login or a name has a word such as test or demo. Testa and Demopoulos do not.
func LooksLikeTest(text string) bool {
	text, _, _ = strings.Cut(text, "@") // a realm says nothing about one subscriber
	for word := range strings.FieldsFuncSeq(strings.ToLower(text), func(r rune) bool { return !unicode.IsLetter(r) }) {
		switch word {
		case "test", "testing", "testuser", "demo", "dummy", "тест", "тестовый", "тестовая", "демо", "تجربة", "تجريبي", "اختبار":
			return true
		}
	}
	return false
}
