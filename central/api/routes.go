package api

import (
	"net/http"

	"meridian/central/base/fault"
	"meridian/central/core/access"
)

// routes registers the settlement core's routes. Their types and summaries are in described.go.
func (a *API) routes() {
	a.replacedRoutes()
	a.customerRoutes()
	a.catalogRoutes()
	a.networkRoutes()
	a.companyRoutes()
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

func (a *API) post(op Op, fn writer) {
	a.add(a.describe(&Route{Op: op, Method: http.MethodPost, Changes: true, write: fn}))
	a.writes = append(a.writes, op.Path)
}

func (a *API) get(op Op, fn reader) {
	a.add(a.describe(&Route{Op: op, Method: http.MethodGet, read: func(r *http.Request, _ request) (any, error) { return fn(r) }}))
}

// replacedRoutes run only in a program that has the core without the office. In a centre, the office replaces their
// handlers at start, with ReplaceGet and ReplacePost.
func (a *API) replacedRoutes() {
	// Replaced in central/office/customers/records/records.go.
	a.post(Op{Path: "/v1/customers", Permission: access.CustomersWrite, Scope: Shared}, a.createCustomer)
	a.post(Op{Path: "/v1/customers/change", Permission: access.CustomersWrite, Scope: ByRef,
		Refs: Refs{"customer": CustomerRef}}, a.changeCustomer)
	a.get(Op{Path: "/v1/customers/{id}", Permission: access.CustomersRead, Scope: ByRef, Refs: Refs{"id": CustomerRef}}, a.getCustomer)

	// Replaced in central/office/customers/records/lists.go.
	a.get(Op{Path: "/v1/customers", Permission: access.CustomersRead, Scope: National}, a.listCustomers)
	a.get(Op{Path: "/v1/accounts", Permission: access.CustomersRead, Scope: National}, a.listAccounts)
	a.get(Op{Path: "/v1/subscriptions", Permission: access.CustomersRead, Scope: National}, a.listSubscriptions)

	// Replaced in central/office/payments/intake/routes.go.
	a.post(Op{
		Path: "/v1/deposits", Permission: access.PaymentsTake, Scope: ByRef, Refs: Refs{"account": AccountRef},
		Amount: "amount",
	}, a.deposit)
}

func (a *API) customerRoutes() {
	customer, account, subscription := Refs{"customer": CustomerRef}, Refs{"account": AccountRef}, Refs{"subscription": SubscriptionRef}
	a.post(Op{Path: "/v1/accounts", Permission: access.CustomersWrite, Scope: ByRef, Refs: customer}, a.openAccount)
	a.post(Op{Path: "/v1/accounts/overdue", Permission: access.BalancesAdjust, Scope: ByRef, Refs: account}, a.setOverdue)
	a.post(Op{Path: "/v1/subscriptions", Permission: access.ServicesWrite, Scope: ByRef, Refs: Refs{
		"account": AccountRef, "home": RegionRef, "referred_by": AccountRef,
	}}, a.subscribe)
	a.post(Op{Path: "/v1/subscriptions/password", Permission: access.ServicesWrite, Scope: ByRef, Refs: subscription}, a.setPassword)
	a.post(Op{Path: "/v1/subscriptions/address", Permission: access.ServicesWrite, Scope: ByRef, Refs: subscription}, a.setAddress)
	a.post(Op{Path: "/v1/subscriptions/birthday", Permission: access.ServicesWrite, Scope: ByRef, Refs: subscription}, a.setBirthday)
	a.post(Op{Path: "/v1/chargebacks", Permission: access.PaymentsReverse, Scope: ByRef, Refs: Refs{"payment": PaymentRef}, Amount: "amount"}, a.chargeback)
	a.post(Op{
		Path: "/v1/orders", Permission: access.ServicesWrite, Or: []access.Permission{access.BalancesAdjust},
		Scope: ByRef, Refs: subscription, Amount: "amount",
	}, a.placeOrder)
	a.table[len(a.table)-1].refine = refineOrder

	account, subscription = Refs{"id": AccountRef}, Refs{"id": SubscriptionRef}
	a.get(Op{Path: "/v1/accounts/{id}", Permission: access.MoneyRead, Scope: ByRef, Refs: account}, a.getAccount)
	a.get(Op{Path: "/v1/accounts/{id}/statement", Permission: access.MoneyRead, Scope: ByRef, Refs: account}, a.getStatement)
	a.get(Op{Path: "/v1/accounts/{id}/period", Permission: access.MoneyRead, Scope: ByRef, Refs: account}, a.getPeriod)
	a.get(Op{Path: "/v1/subscriptions/{id}", Permission: access.CustomersRead, Scope: ByRef, Refs: subscription}, a.getSubscription)
	a.get(Op{Path: "/v1/subscriptions/{id}/live", Permission: access.CustomersRead, Scope: ByRef, Refs: subscription}, a.getLive)
	a.get(Op{Path: "/v1/orders/{id}", Permission: access.CustomersRead, Scope: ByRef, Refs: Refs{"id": OrderRef}}, a.getOrder)
	// An explanation's sentence quotes called numbers and payment references.
	a.get(Op{
		Path: "/v1/entries/{id}/why", Permission: access.MoneyRead, And: []access.Permission{access.PersonalRead},
		Scope: ByRef, Refs: Refs{"id": EntryRef},
	}, a.getWhy)
}

func (a *API) catalogRoutes() {
	a.post(Op{Path: "/v1/offerings", Permission: access.CatalogWrite, Scope: National, MaxBody: MaxCatalog, Unpacks: true}, a.publish)
	a.post(Op{Path: "/v1/tables", Permission: access.CatalogWrite, Scope: National, MaxBody: MaxTable, Unpacks: true}, a.publishTable)
	a.post(Op{Path: "/v1/taxes", Permission: access.TaxesWrite, Scope: National}, a.setTax)
	a.get(Op{Path: "/v1/offerings", Permission: access.CatalogRead, Scope: Shared}, a.getOfferings)
	a.get(Op{Path: "/v1/offerings/{id}/budgets", Permission: access.CatalogRead, And: []access.Permission{access.MoneyRead}, Scope: National}, a.getBudgets)
	a.get(Op{Path: "/v1/tables", Permission: access.CatalogRead, Scope: Shared}, a.getTables)
	a.get(Op{Path: "/v1/catalog/status", Permission: access.CatalogRead, Scope: Filtered}, a.getCatalogStatus)
	a.get(Op{Path: "/v1/taxes", Permission: access.CatalogRead, Scope: Shared}, a.getTaxes)
}

func (a *API) networkRoutes() {
	nas := Refs{"nas": NASRef}
	a.post(Op{Path: "/v1/nas", Permission: access.NASWrite, Scope: ByRef, Refs: Refs{"region": RegionRef, "id": NASRef}}, a.registerNAS)
	a.post(Op{Path: "/v1/nas/services", Permission: access.NASWrite, Scope: ByRef, Refs: nas}, a.setNASServices)
	a.post(Op{Path: "/v1/nas/change", Permission: access.NASWrite, Scope: ByRef, Refs: nas}, a.changeNAS)
	a.post(Op{Path: "/v1/nas/remove", Permission: access.NASWrite, Scope: ByRef, Refs: nas}, a.removeNAS)
	manage := func(path string, limit int64, fn writer) {
		a.post(Op{Path: path, Permission: access.RegionsManage, Scope: National, MaxBody: limit}, fn)
	}
	manage("/v1/regions", MaxBody, a.createRegion)
	manage("/v1/regions/invite", MaxBody, a.invite)
	manage("/v1/regions/release", MaxBody, a.releaseRegion)
	manage("/v1/regions/reseal", MaxBody, a.reseal)
	manage("/v1/regions/close", MaxBody, a.closeRegion)
	manage("/v1/regions/new-epoch", MaxBody, a.newEpoch)
	manage("/v1/regions/release-suspense", MaxBody, a.releaseSuspense)
	manage("/v1/regions/take-release", MaxBody, a.takeRelease)
	manage("/v1/regions/late", MaxLate, a.takeLate)
	manage("/v1/regions/late/reconcile", MaxBody, a.reconcileLate)
	manage("/v1/regions/late/settle", MaxBody, a.settleLate)
	a.get(Op{Path: "/v1/regions", Permission: access.SignedIn, Scope: Filtered}, a.getRegions)
	a.get(Op{Path: "/v1/regions/{name}/nodes", Permission: access.NetworkRead, Scope: ByRef, Refs: Refs{"name": RegionRef}}, a.getNodes)
	a.get(Op{Path: "/v1/nas", Permission: access.NetworkRead, Scope: Filtered, Refs: Refs{"region": RegionRef}}, a.getNAS)
}

func (a *API) companyRoutes() {
	region, money := Refs{"region": RegionRef}, []access.Permission{access.MoneyRead}
	a.post(Op{Path: "/v1/proposals/decide", Permission: access.ApprovalsDecide, Scope: Filtered}, a.decide)
	a.post(Op{Path: "/v1/rerate", Permission: access.BooksCorrect, Scope: National}, a.rerate)
	a.get(Op{Path: "/v1/installation", Permission: access.SignedIn, Scope: Shared}, a.getInstallation)
	a.get(Op{Path: "/v1/regions/late", Permission: access.BooksRead, And: money, Scope: ByRef, Refs: region}, a.getLate)
	a.get(Op{Path: "/v1/reviews", Permission: access.BooksRead, And: money, Scope: National}, a.getReviews)
	a.get(Op{Path: "/v1/usage", Permission: access.BooksRead, And: money, Scope: ByRef, Refs: region}, a.getUsage)
	a.get(Op{Path: "/v1/partners", Permission: access.BooksRead, And: money, Scope: National}, a.getPartners)
	a.get(Op{Path: "/v1/audit", Permission: access.AuditRead, Scope: National}, a.getAudit)
}
