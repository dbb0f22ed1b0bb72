package api

import (
	"maps"
	"reflect"
	"strings"

	"meridian/central/core/accounts/imports"
	"meridian/central/core/regions/enrolment"
	"meridian/internal/pure/invariant"
	"meridian/internal/pure/why"
)

// description documents a route of the core, whose handler reads its request itself.
type description struct {
	id, summary string
	in, out     reflect.Type
	// fields names the JSON fields that are required, and for a GET or an upload the query
	// parameters, of which a required one ends with "!".
	fields string
	upload string // the media type of a body that is not JSON
}

func posted[In, Out any](id, summary, required string) description {
	return description{id: id, summary: summary, in: reflect.TypeFor[In](), out: reflect.TypeFor[Out](), fields: required}
}

func fetched[Out any](id, summary, query string) description {
	return description{id: id, summary: summary, out: reflect.TypeFor[Out](), fields: query}
}

func uploaded[Out any](id, summary, query, mediaType string) description {
	return description{id: id, summary: summary, out: reflect.TypeFor[Out](), fields: query, upload: mediaType}
}

// describe adds a core route's summary and types.
func (a *API) describe(r *Route) *Route {
	for tag, routes := range a.described {
		if d, ok := routes[r.Pattern()]; ok {
			r.ID, r.Tag, r.In, r.Out, r.core = d.id, tag, d.in, d.out, &d
			r.Summary, r.Description, _ = strings.Cut(d.summary, ". ")
		}
	}
	invariant.Check(r.core != nil, "%s is not described", r.Pattern())
	return r
}

// descriptions lists the core's routes by tag and pattern.
func descriptions() map[string]map[string]description {
	out := customerDescriptions()
	maps.Copy(out, companyDescriptions())
	maps.Copy(out, networkDescriptions())
	return out
}

func customerDescriptions() map[string]map[string]description {
	return map[string]map[string]description{
		"Customers": {
			"GET /v1/customers":         fetched[listBody[customerBody]]("list-customers", "List customers", "search limit after"),
			"GET /v1/customers/{id}":    fetched[customerView]("get-customer", "Get a customer", ""),
			"POST /v1/customers":        posted[customerBody, customerBody]("create-customer", "Create a customer", "kind name"),
			"POST /v1/customers/change": posted[changeCustomerRequest, customerBody]("rename-customer", "Change a customer's name or segment", "customer"),
			"POST /v1/imports/subscribers": posted[importRequest, imports.Result]("import-subscribers",
				"Import a batch of subscribers. Bad rows are reported, and the rest are stored.", "rows"),
			"POST /v1/imports/subscribers/check": posted[importRequest, imports.Result]("check-import",
				"Check a batch of subscribers without storing it", "rows"),
		},
		"Accounts": {
			"GET /v1/accounts":      fetched[listBody[accountItem]]("list-accounts", "List accounts", "customer balances limit after"),
			"GET /v1/accounts/{id}": fetched[accountView]("get-account", "Get an account with its balance and subscriptions", ""),
			"GET /v1/accounts/{id}/statement": fetched[statementBody]("get-statement",
				"Get a statement. It lists the payments and charges between two RFC 3339 times, up to 10 000 lines.", "from to"),
			"GET /v1/accounts/{id}/period": fetched[periodResponse]("get-period", "List the regions that may still report usage before a time", "until!"),
			"GET /v1/entries/{id}/why": fetched[why.Answer]("explain-charge",
				"Explain a charge. The id is the source of a statement line, with its slashes escaped.", "lang"),
			"POST /v1/accounts": posted[accountBody, accountBody]("open-account", "Open an account", "customer"),
			"POST /v1/accounts/overdue": posted[setOverdueRequest, accountBody]("set-overdue",
				"Mark an account as overdue. An empty since clears the mark.", "account"),
		},
		"Payments": {
			"POST /v1/deposits": posted[depositRequest, paymentBody]("take-payment", "Book a payment", "account amount method"),
			"POST /v1/chargebacks": posted[chargebackRequest, claimBody]("reverse-payment",
				"Reverse a payment. Without an amount, all of it is reversed.", "payment reason"),
		},
		"Subscriptions": {
			"GET /v1/subscriptions": fetched[listBody[subscriptionItem]]("list-subscriptions",
				"List subscriptions", "login account region offering limit after"),
			"GET /v1/subscriptions/{id}":      fetched[subscriptionBody]("get-subscription", "Get a subscription", ""),
			"GET /v1/subscriptions/{id}/live": fetched[liveBody]("get-subscription-live", "Ask the home region for sessions, balances and refused logins", ""),
			"GET /v1/orders/{id}":             fetched[orderBody]("get-order", "Get an order and its result", ""),
			"POST /v1/subscriptions": posted[subscribeRequest, subscriptionBody]("subscribe",
				"Create a subscription", "account home login password offering"),
			"POST /v1/subscriptions/password": posted[setPasswordRequest, passwordBody]("set-subscription-password",
				"Set a subscription's password", "subscription password"),
			"POST /v1/subscriptions/address": posted[setAddressRequest, subscriptionBody]("set-fixed-address",
				"Set or clear a fixed IP address", "subscription"),
			"POST /v1/subscriptions/birthday": posted[setBirthdayRequest, subscriptionBody]("set-birthday",
				"Set the birthday that promotions use, as MM-DD", "subscription"),
			"POST /v1/orders": posted[placeOrderRequest, orderBody]("place-order",
				"Place an order. The subscription's home region carries it out, so read the order again for its result.", "subscription action"),
		},
	}
}

func companyDescriptions() map[string]map[string]description {
	return map[string]map[string]description{
		"Catalog": {
			"GET /v1/offerings":              fetched[offeringsResponse]("list-offering-versions", "List published versions of offerings", "limit after"),
			"GET /v1/offerings/{id}/budgets": fetched[budgetsResponse]("get-budgets", "Get what is left of an offering's promotion budgets", ""),
			"GET /v1/catalog/status": fetched[catalogStatusResponse]("get-catalog-status",
				"Show which regions have which version", "offering limit after"),
			"GET /v1/tables": fetched[tablesResponse]("list-tables", "List versions of destination tables", "after"),
			"POST /v1/offerings": uploaded[publishedBody]("publish-offerings",
				"Publish a catalog file. To publish within the lead time, give the reason in urgent. "+
					"To cancel a scheduled version, set cancel_scheduled to true.", "urgent cancel_scheduled", "application/yaml"),
			"POST /v1/tables": uploaded[tableBody]("publish-table", "Publish a destination table. Its columns are prefix and zone.", "id!", "text/csv"),
		},
		"Books": {
			"GET /v1/taxes":    fetched[ratesResponse]("list-tax-rates", "List tax codes and rates", ""),
			"GET /v1/partners": fetched[partnersResponse]("get-partner-shares", "Sum partners' revenue shares between two days", "from to"),
			"GET /v1/usage":    fetched[usageResponse]("list-usage", "Export a region's usage records", "region! from to by_report unpriced after"),
			"GET /v1/reviews":  fetched[reviewsResponse]("list-reviews", "List ledger entries that need review", "limit"),
			"POST /v1/taxes":   posted[rateBody, rateBody]("set-tax-rate", "Set a tax rate", "code percent"),
			"POST /v1/rerate": posted[rerateBody, rerateReport]("rerate",
				"Re-rate usage. It is a dry run unless propose is true, or run names an approved proposal.", ""),
		},
		"Approvals": {
			"POST /v1/proposals/decide": posted[decideRequest, decidedBody]("decide-proposal",
				"Approve or reject a proposal. The outcome is approved or rejected.", "id outcome"),
		},
		"Staff": {
			"GET /v1/audit": fetched[auditResponse]("list-audit",
				"Read the audit log, oldest first. Pass the last line's at and id as after and after_id, or tail=true for the last lines.",
				"limit after after_id tail"),
			"GET /v1/installation": fetched[Installation]("get-installation", "Get the default currency and time zone", ""),
		},
	}
}

func networkDescriptions() map[string]map[string]description {
	return map[string]map[string]description{
		"Network": {
			"GET /v1/nas":                  fetched[nasResponse]("list-nas", "List NAS", "region limit after"),
			"POST /v1/nas":                 posted[registerNASRequest, nasBody]("register-nas", "Register a NAS", "region address vendor secret"),
			"POST /v1/nas/change":          posted[changeNASRequest, nasBody]("change-nas", "Change a NAS", "nas"),
			"POST /v1/nas/services":        posted[setNASServicesRequest, nasBody]("set-nas-services", "Set the services that a NAS carries", "nas"),
			"POST /v1/nas/remove":          posted[removeNASRequest, nasBody]("remove-nas", "Remove a NAS", "nas"),
			"GET /v1/regions":              fetched[regionsResponse]("list-regions", "List regions and their links", ""),
			"GET /v1/regions/{name}/nodes": fetched[nodesResponse]("list-nodes", "List the nodes that joined a region by invitation", ""),
			"POST /v1/regions":             posted[createRegionRequest, regionBody]("create-region", "Create a region", "name"),
			"POST /v1/regions/invite":      posted[inviteRequest, enrolment.Invited]("invite-node", "Invite a node to a region", "region secret_sha256"),
			"POST /v1/regions/reseal": posted[resealRequest, resealedBody]("reseal-region",
				"Encrypt a page of a region's secrets with its newest key", "region"),
		},
		"Recovery": {
			"POST /v1/regions/release": posted[releaseRegionRequest, releaseBody]("release-region", "Lift the hold on a region", "region reason"),
			"POST /v1/regions/close":   posted[regionReason, closingBody]("close-region", "Propose to close a lost region", "region reason"),
			"POST /v1/regions/new-epoch": posted[regionReason, newEpochResponse]("start-epoch",
				"Propose a new ledger for a rebuilt region, and then prepare it", "region reason"),
			"POST /v1/regions/release-suspense": posted[regionReason, releaseSuspenseResponse]("release-suspense",
				"Return the balances that a lost region held", "region reason"),
			"POST /v1/regions/take-release": posted[regionReason, closingBody]("take-release",
				"Propose to finish an account's interrupted move", "region reason"),
			"POST /v1/regions/late": posted[lateBatchBody, takenBody]("upload-late-entries",
				"Upload entries from a recovered disk", "region epoch first previous entries"),
			"GET /v1/regions/late": fetched[lateReportBody]("preview-late-entries",
				"Preview the settlement of late entries", "region! epoch after"),
			"POST /v1/regions/late/reconcile": posted[regionReason, closingBody]("reconcile-late-entries",
				"Propose to settle late entries", "region reason through hash"),
			"POST /v1/regions/late/settle": posted[regionReason, lateReportBody]("settle-late-entries",
				"Settle a page of approved late entries", "region reason"),
		},
	}
}
