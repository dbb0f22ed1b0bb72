package api

import (
	"net/http"

	"meridian/central/base/fault"
	"meridian/central/core/access"
)

// routes registers the settlement core's routes. The office's features add theirs in the same way.
func (a *API) routes() {
	a.accountRoutes()
	a.subscriptionRoutes()
	a.catalogRoutes()
	a.companyRoutes()
	a.networkRoutes()
	a.recoveryRoutes()
	a.importRoutes()
	a.mux.HandleFunc("GET /healthz", func(w http.ResponseWriter, _ *http.Request) {
		reply(w, http.StatusOK, map[string]string{"status": "ok"})
	})
	a.mux.HandleFunc("GET /readyz", a.readyz)
	a.mux.HandleFunc("GET /openapi.json", a.serveOpenAPI)
	a.mux.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		a.fail(w, r, fault.Missing("path", r.URL.Path, "the resource or method", "check the path and the HTTP method"))
	})
}

func (a *API) accountRoutes() {
	Get(a, Op{
		Path: "/v1/accounts/{id}", ID: "get-account", Tag: "Accounts",
		Summary:    "Get an account with its balance and subscriptions",
		Permission: access.MoneyRead, Scope: ByRef, Refs: Refs{"id": AccountRef},
	}, a.getAccount)
	Get(a, Op{
		Path: "/v1/accounts/{id}/statement", ID: "get-statement", Tag: "Accounts", Summary: "Get a statement",
		Description: "It lists the payments and charges between two RFC 3339 times, up to 10 000 lines.",
		Permission:  access.MoneyRead, Scope: ByRef, Refs: Refs{"id": AccountRef},
	}, a.getStatement)
	Get(a, Op{
		Path: "/v1/accounts/{id}/period", ID: "get-period", Tag: "Accounts",
		Summary:    "List the regions that may still report usage before a time",
		Permission: access.MoneyRead, Scope: ByRef, Refs: Refs{"id": AccountRef},
	}, a.getPeriod)
	Get(a, Op{
		Path: "/v1/entries/{id}/why", ID: "explain-charge", Tag: "Accounts", Summary: "Explain a charge",
		Description: "The id is the source of a statement line, with its slashes escaped.",
		Permission:  access.MoneyRead, Scope: ByRef, Refs: Refs{"id": EntryRef},
		And: []access.Permission{access.PersonalRead}, // its sentence quotes called numbers and payment references
	}, a.getWhy)
	Post(a, Op{
		Path: "/v1/accounts", ID: "open-account", Tag: "Accounts", Summary: "Open an account",
		Permission: access.CustomersWrite, Scope: ByRef, Refs: Refs{"customer": CustomerRef},
	}, a.openAccount)
	Post(a, Op{
		Path: "/v1/accounts/overdue", ID: "set-overdue", Tag: "Accounts", Summary: "Mark an account as overdue",
		Description: "An empty since clears the mark.",
		Permission:  access.BalancesAdjust, Scope: ByRef, Refs: Refs{"account": AccountRef},
	}, a.setOverdue)
	Post(a, Op{
		Path: "/v1/chargebacks", ID: "reverse-payment", Tag: "Payments", Summary: "Reverse a payment",
		Description: "Without an amount, all of it is reversed.",
		Permission:  access.PaymentsReverse, Scope: ByRef, Refs: Refs{"payment": PaymentRef}, Amount: "amount",
	}, a.chargeback)
}

func (a *API) subscriptionRoutes() {
	Get(a, Op{
		Path: "/v1/subscriptions/{id}", ID: "get-subscription", Tag: "Subscriptions", Summary: "Get a subscription",
		Permission: access.CustomersRead, Scope: ByRef, Refs: Refs{"id": SubscriptionRef},
	}, a.getSubscription)
	Get(a, Op{
		Path: "/v1/subscriptions/{id}/live", ID: "get-subscription-live", Tag: "Subscriptions",
		Summary:    "Ask the home region for sessions, balances and refused logins",
		Permission: access.CustomersRead, Scope: ByRef, Refs: Refs{"id": SubscriptionRef},
	}, a.getLive)
	Get(a, Op{
		Path: "/v1/orders/{id}", ID: "get-order", Tag: "Subscriptions", Summary: "Get an order and its result",
		Permission: access.CustomersRead, Scope: ByRef, Refs: Refs{"id": OrderRef},
	}, a.getOrder)
	Post(a, Op{
		Path: "/v1/subscriptions", ID: "subscribe", Tag: "Subscriptions", Summary: "Create a subscription",
		Permission: access.ServicesWrite, Scope: ByRef,
		Refs: Refs{"account": AccountRef, "home": RegionRef, "referred_by": AccountRef},
	}, a.subscribe)
	Post(a, Op{
		Path: "/v1/subscriptions/password", ID: "set-subscription-password", Tag: "Subscriptions",
		Summary:    "Set a subscription's password",
		Permission: access.ServicesWrite, Scope: ByRef, Refs: Refs{"subscription": SubscriptionRef},
	}, a.setPassword)
	Post(a, Op{
		Path: "/v1/subscriptions/address", ID: "set-fixed-address", Tag: "Subscriptions",
		Summary:    "Set or clear a fixed IP address",
		Permission: access.ServicesWrite, Scope: ByRef, Refs: Refs{"subscription": SubscriptionRef},
	}, a.setAddress)
	Post(a, Op{
		Path: "/v1/subscriptions/birthday", ID: "set-birthday", Tag: "Subscriptions",
		Summary:    "Set the birthday that promotions use, as MM-DD",
		Permission: access.ServicesWrite, Scope: ByRef, Refs: Refs{"subscription": SubscriptionRef},
	}, a.setBirthday)
	Post(a, Op{
		Path: "/v1/orders", ID: "place-order", Tag: "Subscriptions", Summary: "Place an order",
		Description: "The subscription's home region carries it out, so read the order again for its result.",
		Permission:  access.ServicesWrite, Scope: ByRef, Refs: Refs{"subscription": SubscriptionRef}, Amount: "amount",
		Or: []access.Permission{access.BalancesAdjust}, refine: refineOrder,
	}, a.placeOrder)
}

func (a *API) catalogRoutes() {
	Get(a, Op{
		Path: "/v1/offerings", ID: "list-offering-versions", Tag: "Catalog",
		Summary:    "List published versions of offerings",
		Permission: access.CatalogRead, Scope: Shared,
	}, a.getOfferings)
	Get(a, Op{
		Path: "/v1/offerings/{id}/budgets", ID: "get-budgets", Tag: "Catalog",
		Summary:    "Get what is left of an offering's promotion budgets",
		Permission: access.CatalogRead, Scope: National, And: []access.Permission{access.MoneyRead},
	}, a.getBudgets)
	Get(a, Op{
		Path: "/v1/catalog/status", ID: "get-catalog-status", Tag: "Catalog",
		Summary:    "Show which regions have which version",
		Permission: access.CatalogRead, Scope: Filtered,
	}, a.getCatalogStatus)
	Get(a, Op{
		Path: "/v1/tables", ID: "list-tables", Tag: "Catalog", Summary: "List versions of destination tables",
		Permission: access.CatalogRead, Scope: Shared,
	}, a.getTables)
	Post(a, Op{
		Path: "/v1/offerings", ID: "publish-offerings", Tag: "Catalog", Summary: "Publish a catalog file",
		Description: "To publish within the lead time, give the reason in urgent. " +
			"To cancel a scheduled version, set cancel_scheduled to true.",
		Permission: access.CatalogWrite, Scope: National, MaxBody: MaxCatalog, Unpacks: true,
	}, a.publish)
	Post(a, Op{
		Path: "/v1/tables", ID: "publish-table", Tag: "Catalog", Summary: "Publish a destination table",
		Description: "Its columns are prefix and zone.",
		Permission:  access.CatalogWrite, Scope: National, MaxBody: MaxTable, Unpacks: true,
	}, a.publishTable)
}

func (a *API) companyRoutes() {
	Get(a, Op{
		Path: "/v1/taxes", ID: "list-tax-rates", Tag: "Books", Summary: "List tax codes and rates",
		Permission: access.CatalogRead, Scope: Shared,
	}, a.getTaxes)
	Get(a, Op{
		Path: "/v1/partners", ID: "get-partner-shares", Tag: "Books",
		Summary:    "Sum partners' revenue shares between two days",
		Permission: access.BooksRead, Scope: National, And: []access.Permission{access.MoneyRead},
	}, a.getPartners)
	Get(a, Op{
		Path: "/v1/usage", ID: "list-usage", Tag: "Books", Summary: "Export a region's usage records",
		Permission: access.BooksRead, Scope: ByRef, Refs: Refs{"region": RegionRef},
		And: []access.Permission{access.MoneyRead},
	}, a.getUsage)
	Get(a, Op{
		Path: "/v1/reviews", ID: "list-reviews", Tag: "Books", Summary: "List ledger entries that need review",
		Permission: access.BooksRead, Scope: National, And: []access.Permission{access.MoneyRead},
	}, a.getReviews)
	Get(a, Op{
		Path: "/v1/audit", ID: "list-audit", Tag: "Staff", Summary: "Read the audit log, oldest first",
		Description: "Pass the last line's at and id as after and after_id, or tail=true for the last lines.",
		Permission:  access.AuditRead, Scope: National,
	}, a.getAudit)
	Get(a, Op{
		Path: "/v1/installation", ID: "get-installation", Tag: "Staff",
		Summary:    "Get the default currency and time zone",
		Permission: access.SignedIn, Scope: Shared,
	}, a.getInstallation)
	Post(a, Op{
		Path: "/v1/taxes", ID: "set-tax-rate", Tag: "Books", Summary: "Set a tax rate",
		Permission: access.TaxesWrite, Scope: National,
	}, a.setTax)
	Post(a, Op{
		Path: "/v1/rerate", ID: "rerate", Tag: "Books", Summary: "Re-rate usage",
		Description: "It is a dry run unless propose is true, or run names an approved proposal.",
		Permission:  access.BooksCorrect, Scope: National,
	}, a.rerate)
	Post(a, Op{
		Path: "/v1/proposals/decide", ID: "decide-proposal", Tag: "Approvals", Summary: "Approve or reject a proposal",
		Description: "The outcome is approved or rejected.",
		Permission:  access.ApprovalsDecide, Scope: Filtered,
	}, a.decide)
}

func (a *API) networkRoutes() {
	Get(a, Op{
		Path: "/v1/nas", ID: "list-nas", Tag: "Network", Summary: "List NAS",
		Permission: access.NetworkRead, Scope: Filtered, Refs: Refs{"region": RegionRef},
	}, a.getNAS)
	Post(a, Op{
		Path: "/v1/nas", ID: "register-nas", Tag: "Network", Summary: "Register a NAS",
		Permission: access.NASWrite, Scope: ByRef, Refs: Refs{"region": RegionRef, "id": NASRef},
	}, a.registerNAS)
	Post(a, Op{
		Path: "/v1/nas/services", ID: "set-nas-services", Tag: "Network",
		Summary:    "Set the services that a NAS carries",
		Permission: access.NASWrite, Scope: ByRef, Refs: Refs{"nas": NASRef},
	}, a.setNASServices)
	Post(a, Op{
		Path: "/v1/nas/change", ID: "change-nas", Tag: "Network", Summary: "Change a NAS",
		Permission: access.NASWrite, Scope: ByRef, Refs: Refs{"nas": NASRef},
	}, a.changeNAS)
	Post(a, Op{
		Path: "/v1/nas/remove", ID: "remove-nas", Tag: "Network", Summary: "Remove a NAS",
		Permission: access.NASWrite, Scope: ByRef, Refs: Refs{"nas": NASRef},
	}, a.removeNAS)
	Get(a, Op{
		Path: "/v1/regions", ID: "list-regions", Tag: "Network", Summary: "List regions and their links",
		Permission: access.SignedIn, Scope: Filtered,
	}, a.getRegions)
	Get(a, Op{
		Path: "/v1/regions/{name}/nodes", ID: "list-nodes", Tag: "Network",
		Summary:    "List the nodes that joined a region by invitation",
		Permission: access.NetworkRead, Scope: ByRef, Refs: Refs{"name": RegionRef},
	}, a.getNodes)
	Post(a, Op{
		Path: "/v1/regions", ID: "create-region", Tag: "Network", Summary: "Create a region",
		Permission: access.RegionsManage, Scope: National,
	}, a.createRegion)
	Post(a, Op{
		Path: "/v1/regions/invite", ID: "invite-node", Tag: "Network", Summary: "Invite a node to a region",
		Permission: access.RegionsManage, Scope: National,
	}, a.invite)
	Post(a, Op{
		Path: "/v1/regions/reseal", ID: "reseal-region", Tag: "Network",
		Summary:    "Encrypt a page of a region's secrets with its newest key",
		Permission: access.RegionsManage, Scope: National,
	}, a.reseal)
}

func (a *API) recoveryRoutes() {
	Post(a, Op{
		Path: "/v1/regions/release", ID: "release-region", Tag: "Recovery", Summary: "Lift the hold on a region",
		Permission: access.RegionsManage, Scope: National,
	}, a.releaseRegion)
	Post(a, Op{
		Path: "/v1/regions/rebuild", ID: "rebuild-region", Tag: "Recovery",
		Summary:    "Propose to rebuild a region that has lost all nodes, and then prepare it",
		Permission: access.RegionsManage, Scope: National,
	}, a.rebuild)
	Post(a, Op{
		Path: "/v1/regions/close", ID: "close-region", Tag: "Recovery", Summary: "Propose to close a lost region",
		Permission: access.RegionsManage, Scope: National,
	}, a.closeRegion)
	Post(a, Op{
		Path: "/v1/regions/new-epoch", ID: "start-epoch", Tag: "Recovery",
		Summary:    "Propose a new ledger for a rebuilt region, and then prepare it",
		Permission: access.RegionsManage, Scope: National,
	}, a.newEpoch)
	Post(a, Op{
		Path: "/v1/regions/release-suspense", ID: "release-suspense", Tag: "Recovery",
		Summary:    "Return the balances that a lost region held",
		Permission: access.RegionsManage, Scope: National,
	}, a.releaseSuspense)
	Post(a, Op{
		Path: "/v1/regions/take-release", ID: "take-release", Tag: "Recovery",
		Summary:    "Propose to finish an account's interrupted move",
		Permission: access.RegionsManage, Scope: National,
	}, a.takeRelease)
	Post(a, Op{
		Path: "/v1/regions/late", ID: "upload-late-entries", Tag: "Recovery",
		Summary:    "Upload entries from a recovered disk",
		Permission: access.RegionsManage, Scope: National, MaxBody: MaxLate,
	}, a.takeLate)
	Get(a, Op{
		Path: "/v1/regions/late", ID: "preview-late-entries", Tag: "Recovery",
		Summary:    "Preview the settlement of late entries",
		Permission: access.BooksRead, Scope: ByRef, Refs: Refs{"region": RegionRef},
		And: []access.Permission{access.MoneyRead},
	}, a.getLate)
	Post(a, Op{
		Path: "/v1/regions/late/reconcile", ID: "reconcile-late-entries", Tag: "Recovery",
		Summary:    "Propose to settle late entries",
		Permission: access.RegionsManage, Scope: National,
	}, a.reconcileLate)
	Post(a, Op{
		Path: "/v1/regions/late/settle", ID: "settle-late-entries", Tag: "Recovery",
		Summary:    "Settle a page of approved late entries",
		Permission: access.RegionsManage, Scope: National,
	}, a.settleLate)
}

// importRoutes adds the routes of `ctl import`, if the backend supports imports.
func (a *API) importRoutes() {
	if a.Imports == nil {
		return
	}
	op := Op{
		Path: "/v1/imports/subscribers", ID: "import-subscribers", Tag: "Customers",
		Summary: "Import a batch of subscribers", Description: "Bad rows are reported, and the rest are stored.",
		Permission: access.CustomersImport, Scope: ByRef, MaxBody: MaxSubscribers,
		And: []access.Permission{access.PersonalRead, access.MoneyRead}, // its errors quote stored values
		Refs: Refs{
			"rows.region": RegionRef, "rows.customer_id": CustomerRef, "rows.account_id": AccountRef,
			"rows.subscription_id": SubscriptionRef, "rows.login": loginRef,
		},
	}
	Post(a, op, a.importBatch)
	op.Path, op.ID = op.Path+"/check", "check-import"
	op.Summary, op.Description = "Check a batch of subscribers without storing it", ""
	Query(a, op, a.checkBatch)
}
