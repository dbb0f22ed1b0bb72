package assurance

import (
	"context"
	"time"

	"meridian/internal/takeover/check"
	"meridian/internal/web"
)

// Rules beside those of package check.
const (
	NASTotals      = "nas-totals"
	FlowGap        = "flow-gap"
	UnchargedUsage = "uncharged-usage"
	NeverInvoiced  = "never-invoiced"
	CashDifference = "cash-difference"
	TwoPlaces      = "login-in-two-places"

	RefundedTooMuch = "refunded-too-much"
	PaidOutTooMuch  = "paid-out-too-much"

	overchargedFees  = "overcharged-fees"
	underchargedFees = "undercharged-fees"
	imposedTerm      = "imposed-term"
	wrongEntity      = "wrong-entity"
	nearlyFree       = "nearly-free"
	unexplained      = "unexplained"
	falseWrap        = "false-wrap"

	misdirectedTransfer = "misdirected-transfer"
	doubledTransfer     = "doubled-transfer"

	PartnerDifference = "partner-difference"

	OutageConflict   = "outage-conflict"
	OutageUnreviewed = "outage-unreviewed"
)

const (
	day   = 24 * time.Hour
	week  = 7 * day
	month = 30 * day
	grace = check.UnbilledAfter - month
)

// rule is one check. Its texts are in English.
type rule struct {
	name    string
	find    func(*scan, context.Context) ([]finding, error)
	subject string // what CaseEvidence.Subject names
	title   string
	effect  string // what the amount means
	advice  string
}

func rules() []rule {
	line, account, payment := web.Mark("Service"), web.Mark("Account"), web.Mark("Payment")
	fee, paid, estimate := web.Mark("One month's fee"), web.Mark("The amount paid"), web.Mark("Estimated at the region's average price of traffic")
	compare := web.Mark("Compare the sessions. If the login is shared or stolen, change its password.")
	return []rule{
		{check.OnlineNotBilled, (*scan).onlineNotBilled, line, web.Mark("Online but not billed"), web.Mark("Fees for the days online"),
			web.Mark("Check that the NAS ends sessions when told to, and has no local user with this login.")},
		{UnchargedUsage, (*scan).unchargedUsage, web.Mark("Service or NAS"), web.Mark("Usage acknowledged but not charged"), estimate,
			web.Mark("The region's console gives the cause. Add the missing login or rate, or charge late usage by re-rating.")},
		{NASTotals, (*scan).nasTotals, "NAS", web.Mark("NAS totals differ from the records"), estimate,
			web.Mark("Ask an admin to verify the ledger. If only the centre lacks traffic, rebuild its usage data.")},
		{FlowGap, (*scan).flowGap, "NAS", web.Mark("Flows are missing or differ from RADIUS"), estimate,
			web.Mark("Check that the router exports each subscriber's flows once, before NAT and without sampling, and that they reach a node.")},
		{NeverInvoiced, (*scan).neverInvoiced, account, web.Mark("Charges never invoiced"), web.Mark("The charges"),
			web.Mark("Look for a held or failed invoice in the billing runs, or invoice the account now.")},
		{invoiceMissed, (*scan).invoiceMissed, account, web.Mark("Scheduled invoice not issued"), web.Mark("The charges"),
			web.Mark("Look for a held or failed invoice in the billing runs, or invoice the account now.")},
		{check.BalanceMismatch, (*scan).balanceMismatch, account, web.Mark("Balance differs from its history"),
			web.Mark("The balance less what its history gives"),
			web.Mark("Ask an admin to verify the ledger, and to check who can write to the database.")},
		{RefundedTooMuch, (*scan).refundedTooMuch, account, web.Mark("Refunded too much"), web.Mark("Refunded beyond the charges"),
			web.Mark("Credit notes, refunds and write-offs exceed what these invoices charged. Issue a debit note, or accept the loss.")},
		{PaidOutTooMuch, (*scan).paidOutTooMuch, account, web.Mark("Paid out too much"), web.Mark("Paid out beyond the money that had come in"),
			web.Mark("Find out what credit was paid out. Charge it to the account, or accept the loss.")},
		{overchargedFees, (*scan).overchargedFees, account, web.Mark("Fees charged too high"), web.Mark("Charged too much"),
			web.Mark("Issue a credit note for the amount. Terminate an add-on that has no plan. Then close the case as accepted.")},
		{underchargedFees, (*scan).underchargedFees, account, web.Mark("Fees charged too low"), web.Mark("Charged too little"),
			web.Mark("Charge the amount to the account, or accept the loss. Then close the case as accepted.")},
		{imposedTerm, (*scan).imposedTerm, line, web.Mark("Minimum term begun by a mass change"), web.Mark("Fee for leaving early"),
			web.Mark("The customer did not agree to this term. Waive the fee, or credit it if it was charged. Then close the case as accepted.")},
		{wrongEntity, (*scan).wrongEntity, account, web.Mark("Booked in the wrong legal entity"), web.Mark("The amount of the journal"),
			web.Mark("A month-end entry moves the amount to the right entity. If you have moved it by hand, reverse that. Then close the case as accepted.")},
		{CashDifference, (*scan).cashDifference, web.Mark("Shift"), web.Mark("Cash desk difference"), web.Mark("Expected less counted cash"),
			web.Mark("Go through the shift's receipts with the cashier.")},
		{check.DuplicatePayment, (*scan).duplicatePayment, payment, web.Mark("Payment booked twice"), paid,
			web.Mark("Check whether the money arrived twice. If not, reverse this payment.")},
		{doubledTransfer, (*scan).doubledTransfers, payment, web.Mark("Transfer entered manually and imported too"), paid,
			web.Mark("Check whether the money arrived twice. If not, reverse this payment.")},
		{misdirectedTransfer, (*scan).misdirectedTransfers, web.Mark("Bank transaction"),
			web.Mark("Transfer whose purpose names somebody else"), paid,
			web.Mark("Read the purpose. If the money is another customer's, undo the transaction and credit it to them.")},
		{check.PaymentToClosed, (*scan).paymentToClosed, account, web.Mark("Payment to a closed account"), web.Mark("The part that settled no debt"),
			web.Mark("Find out whom the money was meant for, or return it.")},
		{check.PaymentToUnknown, (*scan).paymentToUnknown, web.Mark("Bank transaction"), web.Mark("Payment to an unknown account"), paid,
			web.Mark("Find out whom the money was meant for, or return it.")},
		{check.ForeignBankAccount, (*scan).foreignBankAccount, web.Mark("Bank account"), web.Mark("Payment to another bank account"), paid,
			web.Mark("No legal entity has the account of this statement. Confirm with the bank that it is the company's.")},
		{check.AdjustmentCluster, (*scan).adjustmentCluster, web.Mark("Employee"),
			web.Mark("One employee gives far more than the others"), web.Mark("Given without approval"),
			web.Mark("Read the reasons in the report from list price to cash, and check who gained.")},
		{check.BilledNeverOnline, (*scan).billedNeverOnline, line, web.Mark("Billed but never online"), fee,
			web.Mark("Ask the customer whether the line works, and check that the NAS sends accounting.")},
		{check.BelowListPrice, (*scan).belowListPrice, web.Mark("Plan"), web.Mark("Zero or below-list price"),
			web.Mark("Lost each month against the list price"),
			web.Mark("Check who approved these terms, and whether they still apply.")},
		{beyondSpeed, (*scan).beyondSpeeds, line, web.Mark("Charged for more than the line can carry"),
			web.Mark("Charged too much"),
			web.Mark("Compare the session with the log of its NAS, and credit the amount. Then close the case as accepted.")},
		{check.SpeedAbovePlan, (*scan).speedAbovePlan, line, web.Mark("Speed above the plan"), web.Mark("The extra monthly fee of a plan that is fast enough"),
			web.Mark("Check that the NAS applies the plan's speed limit.")},
		{check.EndlessCredit, (*scan).endlessCredit, account, web.Mark("Endless credit"), web.Mark("The overdue debt"),
			web.Mark("The service works despite an old debt. Check the credit limit and any hold on collection.")},
		{check.EndlessFreePeriod, (*scan).endlessFreePeriod, line, web.Mark("Endless free period"), fee,
			web.Mark("Check who approved these terms, and whether they still apply.")},
		{TwoPlaces, (*scan).twoPlaces, line, web.Mark("One login in two places"), fee, compare},
		{check.SharedMAC, (*scan).sharedMAC, line, web.Mark("Shared MAC address"), fee, compare},
		{check.SharedAddress, (*scan).sharedAddress, line, web.Mark("Shared IP address"), fee, compare},
		{PartnerDifference, (*scan).partnerDifference, line, web.Mark("A partner's platform differs"), fee,
			web.Mark("The centre sends a known service's state again. Ask the partner for the cause, and have unknown viewers switched off.")},
		{OutageConflict, (*scan).outageConflicts, web.Mark("Account or voucher"), web.Mark("Conflict after an outage"),
			web.Mark("The credit, or the voucher's value"),
			web.Mark("The list of actions gives the conflict. Find out who had the voucher or gave the credit, and collect the debt.")},
		{OutageUnreviewed, (*scan).outageUnreviewed, web.Mark("Employee or region"), web.Mark("Actions during an outage not reviewed"),
			web.Mark("Emergency credit, and the fees for the time of lifted bars"),
			web.Mark("Read the reasons in the list of actions, check who gained, and mark the actions as reviewed.")},
		{staffSignIn, (*scan).staffSignIns, line, web.Mark("The plan signs in to routers"), fee,
			web.Mark("If the holder is your staff, close the case as accepted. If not, change the plan and check the routers' logs.")},
		{check.TestAccount, (*scan).testAccount, line, web.Mark("Test account in service"), fee,
			web.Mark("Find out who uses it. Terminate it if the test is over.")},
		{nearlyFree, (*scan).nearlyFree, line, web.Mark("Nearly free by a personal discount"),
			web.Mark("Lost each month against the list price"),
			web.Mark("Check who approved these terms, and whether they still apply.")},
		{unexplained, (*scan).unexplained, line, web.Mark("A fee is missing from the books"), web.Mark("Due less booked"),
			web.Mark("Compare the service's timeline with its statement, and ask an admin to verify the ledger. Charge what was missed.")},
		{falseWrap, (*scan).falseWraps, line, web.Mark("Charged for a counter that did not wrap"), web.Mark("Charged too much"),
			web.Mark("Compare the session with the log of its NAS, and credit the amount. Then close the case as accepted.")},
	}
}

// ruleNamed gives a rule of another version its name as the title, and no find.
func ruleNamed(name string) rule {
	for _, r := range rules() {
		if r.name == name {
			return r
		}
	}
	return rule{name: name, title: name}
}
