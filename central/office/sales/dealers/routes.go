package dealers

import (
	"time"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/kit/tz"
)

// Service keeps dealers and their commission.
type Service struct {
	env  *feature.Env
	zone *time.Location // in which months end
}

// Register adds the routes and pages, the accrual on payments, and the job that closes months.
func Register(env *feature.Env) *Service {
	s := &Service{env: env, zone: tz.Of(env.Installation)}
	s.routes()
	registerPages(env.Console)
	env.Events.Follow(`EXISTS (SELECT 1 FROM dealers WHERE code > '')`, s.followPayments)
	env.Jobs.Schedule(jobs.Kind{Name: "dealers.close", Run: jobs.Steps(s.closeStep)}, s.monthOf)
	return s
}

const (
	dealersRoute    = "/v1/dealers"
	statementsRoute = "/v1/dealer-statements"
)

func op(path, id, summary string) api.Op {
	return api.Op{
		Path: path, ID: id, Summary: summary, Tag: "Dealers", Permission: access.DealersManage,
		And: []access.Permission{access.MoneyRead}, Scope: api.National,
	}
}

func (s *Service) routes() {
	const one = dealersRoute + "/{code}"
	a := s.env.API
	api.Post(a, op(dealersRoute, "create-dealer", "Add a dealer or an affiliate"), s.createDealer)
	readtx.Report(s.env, op(dealersRoute, "list-dealers", "List dealers and affiliates"), s.listDealers)
	readtx.Report(s.env, op(one, "get-dealer", "Get a dealer"), s.getDealer)
	api.Post(a, op(one, "change-dealer", "Replace a dealer's name, state and commission rules"), s.changeDealer)
	readtx.Report(s.env, op(one+"/commissions", "list-commissions", "List the lines of a statement, or those that are on none yet"), listCommissions)
	correct := op(one+"/corrections", "correct-commission", "Add a correction to the dealer's next statement")
	correct.Amount = "amount"
	api.Post(a, correct, s.correct)
	readtx.Report(s.env, op(statementsRoute, "list-dealer-statements", "List dealers' statements, the newest first"), listStatements)
	readtx.Report(s.env, op(one+"/statements/{month}", "get-dealer-statement", "Get a dealer's statement"), getStatement)
	paid := op(one+"/statements/{month}/paid", "pay-dealer-statement", "Record that a statement was paid")
	paid.MayWait = true
	api.Post(a, paid, s.markPaid)
	api.Get(a, api.Op{Path: "/v1/accounts/{id}/referral", ID: "get-referral", Summary: "Get an account's referral code and link", Tag: "Dealers",
		Description: "The code is assigned at the first request, and never changes.",
		Permission:  access.CustomersRead, Scope: api.ByRef, Refs: api.Refs{"id": api.AccountRef}}, s.getReferral)
}
