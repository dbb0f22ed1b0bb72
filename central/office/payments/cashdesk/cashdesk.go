// Package cashdesk takes cash at a counter: cashiers' shifts, numbered receipts, and their reversal by two people.
// See docs/office/cash-desk.md.
//
// A shift's row holds its totals and its last receipt number. Every receipt updates that row, so the numbers have no
// gaps, nothing is added to a closed shift, and cashiers do not wait for each other.
package cashdesk

import (
	"time"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/kit/tz"
	"meridian/central/office/payments/intake"
)

// Channel is the channel of the payments that cash desks take.
const Channel = "cashdesk"

type service struct {
	*feature.Env
	intake *intake.Service
	zone   *time.Location // of the times on receipts
}

// Register adds the routes and pages.
func Register(env *feature.Env, payments *intake.Service) {
	s := &service{Env: env, intake: payments, zone: tz.Of(env.Installation)}
	env.Core.Changes.Subscribe(guardReversals)
	s.routes()
	registerPages(env.Console)
}

func op(path, id, summary string, refs api.Refs) api.Op {
	o := api.Op{Path: "/v1/cash" + path, ID: id, Summary: summary, Tag: "Cash desk", Permission: access.PaymentsTake,
		And: []access.Permission{access.MoneyRead}, Scope: api.Filtered, Refs: refs}
	if refs != nil {
		o.Scope = api.ByRef
	}
	return o
}

func supervised(o api.Op) api.Op {
	o.Or = []access.Permission{access.CashSupervise}
	return o
}

func (s *service) routes() {
	api.Post(s.API, op("/shifts", "open-cash-shift", "Open your shift", nil), s.openShift)
	list := supervised(op("/shifts", "list-cash-shifts", "List shifts, the newest first", nil))
	list.Description = "Without cash:supervise, only your own."
	readtx.Get(s.Env, list, listShifts)
	readtx.Get(s.Env, op("/current-shift", "get-current-cash-shift", "Get your open shift, if you have one", nil), currentShift)
	readtx.Get(s.Env, supervised(op("/shifts/{number}", "get-cash-shift", "Get a shift with its totals", nil)), getShift)
	readtx.Get(s.Env, supervised(op("/shifts/{number}/entries", "list-cash-entries", "List a shift's receipts and reversals", nil)), listEntries)
	api.Post(s.API, supervised(op("/shifts/{number}/close", "close-cash-shift", "Close a shift with the counted cash", nil)), s.closeShift)

	day := supervised(op("/day", "get-cash-day", "Sum a day's cash by shift, and the cash outside a shift", nil))
	day.Description = "Without cash:supervise, only your own shifts. Users who are limited to regions do not see the cash outside a shift."
	readtx.Get(s.Env, day, s.dayReport)

	account, receipt := api.Refs{"account": api.AccountRef}, api.Refs{"id": api.PaymentRef}
	readtx.Get(s.Env, op("/accounts/{account}/unpaid", "get-unpaid-invoices", "Sum an account's unpaid invoices", account), unpaidInvoices)
	take := op("/receipts", "take-cash", "Take cash in your open shift", account)
	take.Amount = "amount"
	api.Post(s.API, take, s.take)
	payOut := op("/payouts", "pay-out-cash", "Pay out a credit balance from your open shift's drawer", account)
	payOut.Permission, payOut.And, payOut.Amount = access.BalancesAdjust, append(payOut.And, access.PaymentsTake), "amount"
	api.Post(s.API, payOut, s.payOut)
	readtx.Get(s.Env, supervised(op("/receipts/{id}", "get-cash-receipt", "Get a receipt by its payment's id", receipt)), getReceipt)
	api.GetFile(s.API, supervised(op("/receipts/{id}/pdf", "get-cash-receipt-pdf", "Get a receipt as PDF", receipt)),
		"application/pdf", s.printer("pdf", writePDF))
	api.GetFile(s.API, supervised(op("/receipts/{id}/html", "get-cash-receipt-html", "Get a receipt as a page for a receipt printer", receipt)),
		"text/html; charset=utf-8", s.printer("html", writeHTML))

	// A cashier may ask, and the second person needs the route's main permission.
	reverse := op("/receipts/{id}/reverse", "reverse-cash-receipt", "Reverse a cash receipt", receipt)
	reverse.Permission, reverse.Or, reverse.DualApproval = access.PaymentsReverse, []access.Permission{access.PaymentsTake}, true
	reverse.Description = "A second person with payments:reverse must approve it. The cash leaves the receipt's shift or, if that is closed, your open one."
	api.Post(s.API, reverse, s.reverse)
}
