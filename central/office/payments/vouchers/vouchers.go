// Package vouchers issues prepaid vouchers in batches, and redeems each once. See docs/office/cash-desk.md.
//
// A code leaves the centre only in the response that issues its batch. The database has its keyed hash.
package vouchers

import (
	"time"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/database/corerows"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/hold"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/kit/revocation"
	"meridian/central/office/kit/throttle"
	"meridian/central/office/kit/tz"
	"meridian/central/office/payments/intake"
)

// Channel is the channel of the payments that vouchers make. A payment's id in it is the voucher's serial number.
const Channel = "voucher"

// The states of a batch or a voucher.
const (
	stateNew      = "new"
	stateActive   = "active"
	stateExpired  = "expired"
	stateBlocked  = "blocked"
	stateRedeemed = "redeemed"
)

type service struct {
	*feature.Env
	intake *intake.Service
	guard  *throttle.Guard
	zone   *time.Location // in which a batch's last day ends
}

// Register adds the routes and pages.
func Register(env *feature.Env, payments *intake.Service, guard *throttle.Guard) {
	s := &service{Env: env, intake: payments, guard: guard, zone: tz.Of(env.Installation)}
	s.routes()
	payments.CheckEntered = s.refuseEnteredAgain
	env.Holds.Add(hold.Kind{Name: hold.Vouchers, Waiting: s.countHeld})
	revocation.On(env.Revocations, usedNumbers, corerows.SkipNumbers)
	registerPages(env.Console)
}

func (s *service) today() string { return s.Now().In(s.zone).Format(time.DateOnly) }

func op(path, id, summary string) api.Op {
	return api.Op{Path: path, ID: id, Summary: summary, Tag: "Vouchers", Permission: access.VouchersManage,
		And: []access.Permission{access.MoneyRead}, Scope: api.National}
}

const (
	batchesRoute  = "/v1/voucher-batches"
	vouchersRoute = "/v1/vouchers"
)

func (s *service) routes() {
	create := op(batchesRoute, "create-voucher-batch", "Create a batch of vouchers, without codes")
	create.Amount = "amount"
	api.Post(s.API, create, s.createBatch)
	readtx.Get(s.Env, op(batchesRoute, "list-voucher-batches", "List batches of vouchers, the newest first"), s.listBatches)
	readtx.Get(s.Env, op(batchesRoute+"/{number}", "get-voucher-batch", "Get a batch of vouchers"), s.getBatch)
	issue := op(batchesRoute+"/{number}/issue", "issue-voucher-batch", "Generate a batch's codes")
	issue.Description = "Only the first response has the codes. A repeat with the same idempotency key has none."
	api.Post(s.API, issue, s.issue)
	api.Post(s.API, op(batchesRoute+"/{number}/block", "block-voucher-batch", "Block a batch's unused vouchers permanently"), s.blockBatch)
	readtx.Get(s.Env, op(batchesRoute+"/{number}/vouchers", "list-vouchers", "List a batch's vouchers, without their codes"), s.listVouchers)
	readtx.Get(s.Env, op(vouchersRoute+"/{serial}", "get-voucher", "Get a voucher by its serial number"), s.getVoucher)
	api.Post(s.API, op(vouchersRoute+"/{serial}/block", "block-voucher", "Block a voucher permanently"), s.blockVoucher)
	api.Post(s.API, op(vouchersRoute+"/block", "block-vouchers", "Block a list of vouchers permanently"), s.blockMany)

	redeem := op(vouchersRoute+"/redeem", "redeem-voucher", "Pay a voucher's value into an account")
	redeem.Permission, redeem.Scope, redeem.Refs = access.PaymentsTake, api.ByRef, api.Refs{"account": api.AccountRef}
	redeem.Description = "After too many unknown codes for one account or from one user, the status is 429."
	redeem.MayWait = true
	api.Post(s.API, redeem, s.redeem)
}
