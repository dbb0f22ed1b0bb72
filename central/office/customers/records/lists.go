package records

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/cockroach"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/payref"
	"meridian/central/office/kit/readtx"
)

const (
	tag = "Customers"
	// maxQuery bounds the text of a search, in bytes.
	maxQuery = 200
	// listedAccounts is how many of a customer's accounts a list shows.
	listedAccounts = 5
)

func (s *Service) listRoutes() {
	op := func(path, id, summary string) api.Op {
		return api.Op{Path: path, ID: id, Summary: summary, Tag: tag, Permission: access.CustomersRead, Scope: api.Filtered}
	}
	api.Get(s.env.API, op("/v1/customers", "list-customers", "List or search customers"),
		s.listWithSessions)
	api.Get(s.env.API, op("/v1/accounts", "list-accounts", "List accounts"),
		readtx.Wrap(s.env.DB, "customers.list_accounts", s.listAccounts))
	api.Get(s.env.API, op("/v1/subscriptions", "list-subscriptions", "List subscriptions"),
		readtx.Wrap(s.env.DB, "customers.list_subscriptions", s.listSubscriptions))
	readtx.Get(s.env, op("/v1/orders", "list-orders", "List orders"), s.listOrders)
	payments := op("/v1/payments", "list-payments", "List payments")
	payments.And = []access.Permission{access.MoneyRead}
	readtx.Get(s.env, payments, s.listPayments)
}

// source is where a list's rows come from.
type source[T any] struct {
	id, from string
	read     func(context.Context, store.Tx, *query) ([]T, error)
	idOf     func(*T) string
}

// list selects a page's ids and then reads only those rows, so that columns such as the balance are
// not computed for rows that are sorted out.
func (src source[T]) list(ctx context.Context, tx store.Tx, q *query, o order, l *Listing) (api.List[T], error) {
	ids, err := q.page(ctx, tx, src.id, src.from, o, l)
	if err != nil {
		return api.List[T]{}, err
	}
	rows, err := src.read(ctx, tx, among(q.user, src.id, ids.Items))
	return api.List[T]{Items: inOrder(ids.Items, rows, src.idOf), Next: ids.Next}, err
}

// Summary is a customer in a list.
type Summary struct {
	Record
	Accounts     []Account `doc:"The first five accounts." json:"accounts" nullable:"false"`
	AccountCount int       `json:"account_count"`
	Regions      []string  `json:"regions"  nullable:"false"`
	Statuses     []string  `doc:"The statuses that the customer's subscriptions have." json:"statuses" nullable:"false"`
	States       []string  `doc:"Their states." json:"states" nullable:"false"`
	MatchedBy    string    `doc:"What q has found." enum:"name,phone,email,document,login,account,id,ip,mac,contract,address,similar_name,field,old_invoice,bank_account" json:"matched_by,omitempty"`

	Services *serviceSummary `doc:"Present if it was asked for." json:"services,omitempty"`
}

// Page is a page of the list of customers.
type Page struct {
	api.List[Summary]
	Incomplete bool `doc:"The search stopped at its limit, and more customers may match. Add a word." json:"incomplete,omitempty"`
	Total      int  `doc:"With count: the matches on all pages, up to a limit. Beyond it, incomplete is set." json:"total,omitempty"`
}

type customerFilter struct {
	Listing
	ServiceFilter
	BalanceFilter
	OwnFilter
	Q       string `doc:"A name in any script, postal address, phone number, e-mail address, document number, login, account number, IP address or MAC address." query:"q"`
	Search  string `doc:"Text that the name contains. It reads all names; prefer q." query:"search"`
	Kind    string `enum:"individual,company" query:"kind"`
	Branch  string `doc:"The id of the acquired branch that the account came from, or - for none." query:"branch"`
	Segment string `query:"segment"`
	Tag     string `query:"tag"`
	Sort    string `doc:"The default is id, and with q the best match first." enum:"id,-id,name,-name,created,-created" query:"sort"`

	Parent   string `doc:"Only the units directly below this company." query:"parent"`
	Current  bool   `doc:"Only customers with a service that has not left, as the report customer-base counts them." query:"current"`
	Services bool   `doc:"Add each customer's plans, and ask the regions who is online." query:"services"`
	Count    bool   `doc:"Return total instead of items. It does not apply with q." query:"count"`
}

func (f *customerFilter) query(user access.Principal) *query {
	q := &query{user: user}
	for _, text := range [...][2]string{{"q", f.Q}, {"search", f.Search}} {
		q.faults.Need(len(text[1]) <= maxQuery, text[0], "", "the search text is too long", "use at most 200 bytes")
	}
	if f.Search != "" {
		q.needs(access.PersonalRead, "search")
		q.And("c.name ~ ?::TEXT", cockroach.AnyCase(f.Search))
	}
	if strings.HasSuffix(f.Sort, "name") {
		q.needs(access.PersonalRead, "sort")
	}
	if q.Filter("c.segment = ?", f.Segment); f.Segment != "" {
		q.suggest(customerID, `SELECT id FROM customers WHERE segment = $1 AND segment <> ''`, f.Segment)
	}
	if q.Filter("c.kind = ?", f.Kind); f.Kind == "company" {
		q.suggest(customerID, `SELECT id FROM customers WHERE kind = 'company'`)
	}
	q.Filter("c.id IN (SELECT customer FROM customer_profiles WHERE parent = ? AND parent <> '')", f.Parent)
	q.tagged(f.Tag)
	f.OwnFilter.apply(q, false)
	f.Listing.apply(q, "c.created_at")
	q.exists(ofCustomer, func() {
		f.ServiceFilter.apply(q)
		if f.Current { // a customer counts in the branch and the region of the service
			q.And(currentSQL)
			q.fromBranch(f.Branch)
			q.inRegions("s.home")
		}
	})
	q.exists(` FROM published.accounts AS a WHERE a.customer = c.id`, func() {
		q.fromBranch(f.Branch)
		if f.BalanceFilter.apply(q); q.narrows() {
			q.visibleAccount()
		}
	})
	q.visibleCustomer()
	return q
}

func (f *customerFilter) order() order {
	return orderBy(cmp.Or(f.Sort, "id"), map[string]order{
		"id": {key: "c.id"}, "name": {key: "c.name", id: "c.id"}, "created": {key: "c.created_at", id: "c.id", numeric: true},
	})
}

func (s *Service) listCustomers(
	ctx context.Context, tx store.Tx, c *api.Call, in customerFilter,
) (out Page, err error) {
	if err := in.resolve(ctx, tx, s); err != nil {
		return out, err
	}
	var ids api.List[string]
	found := &search{s: s, tx: tx, user: c.User, filter: &in}
	if strings.TrimSpace(in.Q) == "" {
		q := in.query(c.User)
		q.And(notMergedSQL)
		if in.Count {
			return q.countCustomers(ctx, tx, &in)
		}
		ids, err = q.page(ctx, tx, customerID, "customers AS c", in.order(), &in.Listing)
	} else {
		ids, err = found.page(ctx)
	}
	if err != nil {
		return out, err
	}
	out.Next, out.Incomplete = ids.Next, found.incomplete
	out.Items, err = s.summaries(ctx, tx, c.User, ids.Items, found.matchedBy)
	if err == nil && in.Services {
		err = s.addServices(ctx, tx, c.User, out.Items)
	}
	return out, err
}

func (q *query) countCustomers(ctx context.Context, tx store.Tx, f *customerFilter) (out Page, _ error) {
	most := 100_000
	if f.State+f.Status != "" || f.BalanceFilter != (BalanceFilter{}) { // these are computed for each customer
		most = 10_000
	}
	if err := q.faults.Err(); err != nil {
		return out, err
	}
	if _, err := q.narrow(ctx, tx, customerID); err != nil {
		return out, err
	}
	n, err := db.Value[int](ctx, tx, "count customers",
		fmt.Sprintf(`SELECT count(*) FROM (SELECT 1 FROM customers AS c WHERE %s LIMIT %d) AS t`, q.SQL(), most+1), q.Args...)
	out.Items, out.Total, out.Incomplete = []Summary{}, min(n, most), n > most
	return out, err
}

func (s *Service) summaries(ctx context.Context, tx store.Tx, user access.Principal, ids []string, matchedBy map[string]string) ([]Summary, error) {
	out := make([]Summary, len(ids))
	if len(ids) == 0 {
		return out, nil
	}
	profiles, err := s.profiles(ctx, tx, ids)
	if err != nil {
		return nil, err
	}
	byID := make(map[string]*Summary, len(ids))
	for i, id := range ids {
		out[i] = Summary{Record: profiles[id].view(), MatchedBy: matchedBy[id], Accounts: []Account{},
			Regions: []string{}, Statuses: []string{}, States: []string{}}
		byID[id] = &out[i]
	}
	accounts, err := readAccounts(ctx, tx, ownedBy(user, ids))
	if err != nil {
		return nil, err
	}
	for _, a := range accounts {
		owner := byID[a.Customer]
		if owner.AccountCount++; owner.AccountCount <= listedAccounts {
			owner.Accounts = append(owner.Accounts, a)
		}
	}
	q := among(user, "a.customer", ids)
	q.inRegions("s.home")
	services, err := db.Rows[struct{ Customer, Home, Status, State string }](ctx, tx, "read statuses", `
		SELECT DISTINCT a.customer, s.home, `+statusSQL+` AS status, `+stateSQL+` AS state
		FROM published.accounts AS a JOIN published.subscriptions AS s ON s.account = a.id WHERE `+q.SQL(), q.Args...)
	for _, row := range services {
		owner := byID[row.Customer]
		owner.Regions, owner.Statuses = addSorted(owner.Regions, row.Home), addSorted(owner.Statuses, row.Status)
		owner.States = addSorted(owner.States, row.State)
	}
	return out, err
}

func addSorted(set []string, value string) []string {
	if i, found := slices.BinarySearch(set, value); !found {
		return slices.Insert(set, i, value)
	}
	return set
}

type accountFilter struct {
	Listing
	ServiceFilter
	BalanceFilter
	Customer string `query:"customer"`
	Branch   string `doc:"The id of the acquired branch that the account came from, or - for none." query:"branch"`
	Currency string `query:"currency"`
	Tag      string `doc:"A tag of the customer." query:"tag"`
	Balances string `doc:"false leaves the balances out." query:"balances"`
	Sort     string `default:"id" enum:"id,-id,number,-number,balance,-balance,created,-created" query:"sort"`
}

func (f *accountFilter) query(user access.Principal) *query {
	q := &query{user: user, few: f.Customer != ""}
	q.Filter("a.customer = ?", f.Customer)
	q.Filter("a.currency = ?", f.Currency)
	q.And(payref.NotReplaced("a.id"))
	q.fromBranch(f.Branch)
	q.tagged(f.Tag)
	f.Listing.apply(q, "a.created_at")
	q.exists(ofAccount, func() { f.ServiceFilter.apply(q) })
	f.BalanceFilter.apply(q)
	q.visibleAccount()
	switch strings.TrimPrefix(f.Sort, "-") {
	case "balance":
		q.needs(access.MoneyRead, "sort")
	case "number":
		q.And("a.number IS NOT NULL")
	}
	return q
}

// page sorts by balance among the accounts at that end of the scale first. If they fill the page, no other is on it.
func (f *accountFilter) page(ctx context.Context, tx store.Tx, user access.Principal) (api.List[Account], error) {
	o := orderBy(f.Sort, map[string]order{
		"id": {key: "a.id"}, "number": {key: "a.number", numeric: true},
		"balance": {key: balanceSQL, id: "a.id", numeric: true}, "created": {key: "a.created_at", id: "a.id", numeric: true},
	})
	accounts := source[Account]{accountID, accountsFrom, readAccounts, func(a *Account) string { return a.ID }}
	if q := f.query(user); o.key == balanceSQL && !q.few {
		if out, err := pageByIndex(ctx, tx, accounts, q, o, &f.Listing); err != nil || out.Next != "" {
			return out, err
		}
	}
	return accounts.list(ctx, tx, f.query(user), o, &f.Listing)
}

func (s *Service) listAccounts(
	ctx context.Context, tx store.Tx, c *api.Call, in accountFilter,
) (api.List[Account], error) {
	out, err := in.page(ctx, tx, c.User)
	if in.Balances == "false" {
		for i := range out.Items {
			out.Items[i].Balance, out.Items[i].Available = "", ""
		}
	}
	return out, err
}

type subscriptionFilter struct {
	Listing
	ServiceFilter
	BalanceFilter
	OwnFilter
	Branch   string `doc:"The id of the acquired branch that the account came from, or - for none." query:"branch"`
	Login    string `query:"login"`
	Account  string `query:"account"`
	Customer string `query:"customer"`
	Tag      string `doc:"A tag of the customer." query:"tag"`
	Sort     string `doc:"The default is login, and id for a user without personal:read." enum:"login,-login,id,-id,created,-created" query:"sort"`
}

func (s *Service) listSubscriptions(
	ctx context.Context, tx store.Tx, c *api.Call, in subscriptionFilter,
) (api.List[Subscription], error) {
	q := &query{user: c.User, few: cmp.Or(in.Login, in.Account, in.Customer) != ""}
	if in.Login != "" || strings.HasSuffix(in.Sort, "login") {
		q.needs(access.PersonalRead, "login")
	}
	if in.Sort == "" && c.User.Can(access.PersonalRead) {
		in.Sort = "login"
	}
	if err := in.resolve(ctx, tx, s); err != nil {
		return api.List[Subscription]{}, err
	}
	in.OwnFilter.apply(q, true)
	q.Filter("s.login = ?", in.Login)
	q.Filter("s.account = ?", in.Account)
	q.fromBranch(in.Branch)
	q.Filter("a.customer = ?", in.Customer)
	q.tagged(in.Tag)
	in.Listing.apply(q, "s.created_at")
	in.ServiceFilter.apply(q)
	in.BalanceFilter.apply(q)
	q.inRegions("s.home")
	o := orderBy(cmp.Or(in.Sort, "id"), map[string]order{
		"id": {key: "s.id"}, "login": {key: "s.login"}, "created": {key: "s.created_at", id: "s.id", numeric: true},
	})
	return source[Subscription]{subscriptionID, subscriptionsFrom, readSubscriptions,
		func(s *Subscription) string { return s.ID }}.list(ctx, tx, q, o, &in.Listing)
}

type paymentFilter struct {
	Listing
	ID        string `query:"id"`
	Account   string `query:"account"`
	Customer  string `query:"customer"`
	Region    string `doc:"The home region of the account." query:"region"`
	Method    string `query:"method"`
	Reference string `query:"reference"`
	Tag       string `doc:"A tag of the customer." query:"tag"`
	MinAmount string `query:"min_amount"`
	MaxAmount string `query:"max_amount"`
	Sort      string `default:"-at" enum:"at,-at,amount,-amount" query:"sort"`
}

// customerPayments leaves out the internal payment that repays an offline loan when an account moves.
const customerPayments = "p.lent = 0"

func (s *Service) listPayments(
	ctx context.Context, tx store.Tx, c *api.Call, in paymentFilter,
) (api.List[Payment], error) {
	q := &query{user: c.User, few: cmp.Or(in.ID, in.Account, in.Customer) != ""}
	if in.Reference != "" {
		q.needs(access.PersonalRead, "reference")
		q.suggest(paymentID, corerows.PaymentsByReference, in.Reference)
	}
	q.And(customerPayments)
	q.Filter("p.id = ?", in.ID)
	q.Filter("p.account = ?", in.Account)
	q.Filter("a.customer = ?", in.Customer)
	if q.Filter("p.method = ?", in.Method); in.Method != "" {
		q.suggest(paymentID, corerows.PaymentsByMethod, in.Method)
	}
	q.Filter("p.reference = ?", in.Reference)
	q.tagged(in.Tag)
	if in.MinAmount != "" || in.MaxAmount != "" {
		least, most := int64(math.MinInt64), int64(math.MaxInt64)
		if in.MinAmount != "" {
			least = q.amount("min_amount", in.MinAmount)
		}
		if in.MaxAmount != "" {
			most = q.amount("max_amount", in.MaxAmount)
		}
		q.And("p.amount BETWEEN ? AND ?", least, most)
		q.suggest(paymentID, corerows.PaymentsByAmount, least, most)
	}
	in.apply(q, "p.at_us")
	q.exists(ofAccount, func() { (&ServiceFilter{Region: in.Region}).apply(q) })
	q.visibleAccount()
	o := orderBy(in.Sort, map[string]order{"at": {key: "p.at_us", id: "p.id", numeric: true}, "amount": {key: "p.amount", id: "p.id", numeric: true}})
	return source[Payment]{paymentID, paymentsFrom, readPayments, func(p *Payment) string { return p.ID }}.list(ctx, tx, q, o, &in.Listing)
}

type orderFilter struct {
	Listing
	Subscription string `query:"subscription"`
	Account      string `query:"account"`
	Customer     string `query:"customer"`
	Region       string `query:"region"`
	Action       string `doc:"Such as bar, unbar, change_offering, terminate or debit." query:"action"`
	Status       string `enum:"open,executed,refused" query:"status"`
	NoScheduled  bool   `doc:"Leave out the orders that start or end a pause on a date." query:"no_scheduled"`
	Sort         string `default:"-placed" enum:"placed,-placed" query:"sort"`
}

func (s *Service) listOrders(
	ctx context.Context, tx store.Tx, c *api.Call, in orderFilter,
) (api.List[Order], error) {
	q := &query{user: c.User}
	if in.Subscription != "" { // orders are indexed by account
		id := q.Arg(in.Subscription)
		q.And("o.subscription = " + id + " AND o.account = (SELECT s.account FROM published.subscriptions AS s WHERE s.id = " + id + ")")
	}
	q.Filter("o.account = ?", in.Account)
	q.Filter("a.customer = ?", in.Customer)
	q.Filter("o.region = ?", in.Region)
	q.Filter("o.action = ?", in.Action)
	if in.Status == "open" { // as a constant, for the index orders_open
		q.And("o.status = 'open'")
	} else {
		q.Filter("o.status = ?", in.Status)
	}
	if in.NoScheduled {
		q.And(`NOT (o.action IN ('pause', 'resume') AND o.body LIKE '%"not_before":%')`)
	}
	in.apply(q, "o.placed_at")
	q.inRegions("o.region")
	o := orderBy(in.Sort, map[string]order{"placed": {key: "o.placed_at", id: "o.id", numeric: true}})
	return source[Order]{"o.id", ordersFrom, readOrders, func(o *Order) string { return o.ID }}.list(ctx, tx, q, o, &in.Listing)
}
