package api

import (
	"encoding/json"

	"meridian/central/core/regions/enrolment"
	"meridian/central/core/statements/usage"
)

// Responses of the core's routes. Their names are also those of OpenAPI schemas.

type offeringsResponse struct {
	Offerings []offeringBody `json:"offerings"`
}

type budgetsResponse struct {
	Budgets []budgetBody `json:"budgets"`
}

type tablesResponse struct {
	Tables []tableBody `json:"tables"`
}

type catalogStatusResponse struct {
	TZData   string       `doc:"The version of the time zone data." json:"tzdata"`
	Zone     string       `json:"zone"`
	LeadTime int64        `json:"lead_time_seconds"`
	Regions  []feedBody   `json:"regions"`
	Versions []statusBody `json:"versions"`
}

type ratesResponse struct {
	Rates []RateBody `json:"rates"`
}

type partnersResponse struct {
	Partners []partnerBody `json:"partners"`
}

type regionsResponse struct {
	Regions []regionBody `json:"regions"`
}

type nodesResponse struct {
	Items []enrolment.Node `json:"items"`
}

type nasResponse struct {
	NAS []nasBody `json:"nas"`
}

type periodResponse struct {
	Account string        `json:"account"`
	Until   string        `json:"until"`
	Closed  bool          `doc:"No region can still report usage before until." json:"closed"`
	Awaits  []awaitedBody `json:"awaits"`
}

type usageResponse struct {
	Usage   []usage.Event `json:"usage"`
	Skipped int           `doc:"Records whose offering version the catalog lacks." json:"skipped"`
	Next    string        `json:"next,omitempty"`
}

type reviewsResponse struct {
	Reviews []reviewLine `json:"reviews"`
}

type reviewLine struct {
	Region string `json:"region"`
	Epoch  uint64 `json:"epoch"`
	Seq    uint64 `json:"seq"`
	At     string `json:"at"`
	Reason string `json:"reason"`
}

type auditResponse struct {
	Audit []auditLine `json:"audit"`
}

type auditLine struct {
	ID       string          `json:"id"`
	At       string          `json:"at"`
	Operator string          `json:"operator"`
	From     string          `json:"from"`
	Action   string          `json:"action"`
	Object   string          `json:"object"`
	Before   json.RawMessage `json:"before" needs:"personal:read,money:read"`
	After    json.RawMessage `json:"after" needs:"personal:read,money:read"`
}

type decidedBody struct {
	Proposal *proposalBody `json:"proposal"`
	Did      any           `doc:"The result of an approved proposal." json:"did,omitempty"`
}
