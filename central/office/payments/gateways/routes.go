package gateways

import (
	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/kit/readtx"
)

const (
	tag           = "Card payments"
	gatewaysRoute = "/v1/card-gateways"
	noticesRoute  = "/v1/card-notices"
)

type byAccount struct {
	Account string `json:"-" path:"id"`
}

func (s *service) routes() {
	national := func(path, id, summary string, need access.Permission, and ...access.Permission) api.Op {
		return api.Op{Path: path, ID: id, Summary: summary, Tag: tag, Permission: need, And: and, Scope: api.National}
	}
	readtx.Get(s.Env, national(gatewaysRoute, "list-card-gateways", "List the card gateways", access.ChannelsManage), s.listGateways)
	api.Post(s.API, national(gatewaysRoute, "save-card-gateway", "Add or change a card gateway", access.ChannelsManage), s.saveGateway)
	api.Query(s.API, national(gatewaysRoute+"/{id}/test", "test-card-gateway",
		"Test a card gateway's settings, without moving money", access.ChannelsManage), s.test)
	readtx.Get(s.Env, national(noticesRoute, "list-card-notices", "List the gateways' notices that are not booked",
		access.PaymentsReverse, access.MoneyRead), listProblems)
	api.Post(s.API, national(noticesRoute+"/dismiss", "dismiss-card-notice", "Mark a notice as dealt with", access.PaymentsReverse), dismissProblem)
	api.Post(s.API, national("/v1/card-payment-runs", "run-card-payments", "Charge saved cards for due invoices now", access.ChannelsManage), s.startRun)
	readtx.Get(s.Env, national(checkRoute, "get-card-check", "Get the state of the gateways' check after a restore", access.BooksRead), s.getCheck)
	api.Post(s.API, national(checkRoute, "start-card-check",
		"After a restore, book what the gateways have charged since the backup", access.ChannelsManage), s.startCheck)

	account := func(path, id, summary string) api.Op {
		return api.Op{Path: "/v1/accounts/{id}" + path, ID: id, Summary: summary, Tag: tag,
			Permission: access.PaymentsTake, And: []access.Permission{access.MoneyRead},
			Scope: api.ByRef, Refs: api.Refs{"id": api.AccountRef}}
	}
	readtx.Get(s.Env, account("/card-payments", "get-card-payments", "Get an account's saved card, payment links and automatic payments"), s.overview)
	api.Post(s.API, account("/payment-links", "create-payment-link", "Create a payment link for an account or one of its invoices"), s.createLink)
	api.Post(s.API, account("/payment-links/{link}/cancel", "cancel-payment-link",
		"Cancel a payment link, or an automatic payment whose outcome is unknown"), s.cancelLink)
	api.Post(s.API, account("/saved-card/remove", "remove-saved-card", "Forget the saved card and stop automatic payments"), s.removeCardRoute)
	api.Post(s.API, account("/test-card", "save-test-card",
		"In a sandbox, save a card whose charges are approved, declined or disputed"), s.saveTestCard)
	reversal := account("/payment-links/{link}/test-reversal", "reverse-test-payment",
		"In a sandbox, dispute or refund a card payment")
	reversal.Permission = access.PaymentsReverse
	api.Post(s.API, reversal, s.reverseTest)
}
