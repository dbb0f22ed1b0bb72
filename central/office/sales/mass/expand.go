package mass

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/customers/records"
	"meridian/central/office/customers/records/idfile"
	"meridian/internal/web"
)

// selectBatch is how many keys, or items of a list, become rows at a time.
const selectBatch = 500

// listPage is the part of the lists' responses that a selection needs.
type listPage struct {
	Items      []struct{ ID string }
	Next       string
	Incomplete bool
}

// list reads a page of a list as the user, so it selects exactly what the list shows.
func (w *worker) list(ctx context.Context, name string, query url.Values, after string) (ids []string, next string, _ error) {
	query.Set("limit", strconv.Itoa(selectBatch))
	query.Set("sort", "id")
	query.Set("after", after)
	var page listPage
	request := api.Local{Method: http.MethodGet, Target: "/v1/" + name + "?" + query.Encode()}
	if _, err := w.API.Do(ctx, w.user, request, &page); err != nil {
		return nil, "", err
	}
	if page.Incomplete {
		return nil, "", refuse("the search has too many matches to select them all")
	}
	return db.Column(page.Items, func(item struct{ ID string }) string { return item.ID }), page.Next, nil
}

func (w *worker) filter() url.Values {
	query, _ := url.ParseQuery(w.Filter) // checkFilter has read it
	return query
}

// nextKeys returns the next part of the selection, and the cursor after it, which is empty at the end.
func (w *worker) nextKeys(ctx context.Context, after string) (keys []key, next string, err error) {
	if w.List != "" {
		ids, next, err := w.list(ctx, w.List, w.filter(), after)
		return db.Column(ids, func(id string) key { return key{Kind: w.List, Value: id} }), next, err
	}
	keys, err = store.Read(ctx, w.DB, "mass.keys", func(ctx context.Context, tx store.Tx) ([]key, error) {
		return firstKeys(ctx, tx, w.ID)
	})
	if len(keys) > 0 {
		next = "more"
	}
	return keys, next, err
}

// holdings is what some keys name, with all that those customers have.
type holdings struct {
	owners   idfile.Matches
	accounts map[string][]records.Account
	services map[string][]records.Subscription
}

func readHoldings(ctx context.Context, tx store.Tx, keys []key) (holdings, error) {
	owners, err := idfile.Find(ctx, tx, db.Column(keys, key.lookup))
	if err != nil {
		return holdings{}, err
	}
	h := holdings{owners, map[string][]records.Account{}, map[string][]records.Subscription{}}
	people := map[string]bool{}
	for _, found := range owners {
		for _, o := range found {
			people[o.Customer] = true
		}
	}
	ids := slices.Sorted(maps.Keys(people))
	owned, err := records.AccountsOfUnits(ctx, tx, ids)
	if err != nil {
		return h, err
	}
	for _, a := range owned {
		h.accounts[a.Customer] = append(h.accounts[a.Customer], a)
	}
	services, err := records.SubscriptionsOfUnits(ctx, tx, ids)
	for i := range services {
		h.services[services[i].Customer] = append(h.services[services[i].Customer], services[i])
	}
	return h, err
}

// visible applies the rule of api.CheckScope: an object is seen in the regions of its services, or everywhere.
func (h holdings) visible(user access.Principal, o corerows.Owner) bool {
	var homes []string
	for _, s := range h.services[o.Customer] {
		if o.Account == "" || o.Account == s.Account {
			homes = append(homes, s.Home)
		}
	}
	if len(homes) == 0 && o.Account != "" {
		return h.visible(user, corerows.Owner{Customer: o.Customer})
	}
	return len(homes) == 0 || slices.ContainsFunc(homes, user.InRegion)
}

// served reports whether a customer has a service that is not terminated.
func (h holdings) served(customer string) bool {
	return slices.ContainsFunc(h.services[customer], func(s records.Subscription) bool { return !s.Terminated })
}

// units lists the things of an owner that the action applies to.
func (w *worker) units(h holdings, o corerows.Owner) (rows []row) {
	if w.action.unit == corerows.ByCustomer {
		return []row{{Unit: o.Customer, Customer: o.Customer}}
	}
	for _, a := range h.accounts[o.Customer] {
		if o.Account != "" && o.Account != a.ID || !h.visible(w.user, corerows.Owner{Customer: o.Customer, Account: a.ID}) {
			continue
		}
		r := row{Unit: a.ID, Customer: o.Customer, Account: a.ID, Region: a.Region, Currency: a.Currency}
		if !w.action.PerService() {
			rows = append(rows, r)
			continue
		}
		for _, s := range h.services[o.Customer] {
			if s.ID == o.Subscription || o.Subscription == "" && s.Account == a.ID && !s.Terminated {
				r.Unit, r.Subscription, r.Offering, r.Region = s.ID, s.ID, s.Offering, s.Home
				rows = append(rows, r)
			}
		}
	}
	return rows
}

// narrow keeps those of a customer's accounts or services that match the filter themselves. A customer is listed under
// a plan if one service has it, and the others must stay as they are.
func (w *worker) narrow(ctx context.Context, customer string, rows []row) ([]row, error) {
	query := w.filter()
	maps.DeleteFunc(query, func(name string, _ []string) bool {
		return !slices.Contains(strings.Fields("region offering status state branch balance min_balance max_balance"), name)
	})
	if len(query) == 0 {
		return rows, nil
	}
	query.Set("customer", customer)
	var matching []string
	for after, more := "", true; more; more = after != "" {
		ids, next, err := w.list(ctx, w.action.unit, query, after)
		if err != nil {
			return nil, err
		}
		matching, after = append(matching, ids...), next
	}
	return slices.DeleteFunc(rows, func(r row) bool { return !slices.Contains(matching, r.Unit) }), nil
}

// rowsOf returns at least one row for a key, so that nothing is left out in silence.
func (w *worker) rowsOf(ctx context.Context, h holdings, k key) (rows []row, err error) {
	o, reason := h.owners.One(k.lookup())
	if reason != "" {
		unit := fmt.Sprintf("line %07d", k.Line)
		return []row{{Unit: unit, Line: k.Line, State: Skipped, Note: reason}}, nil
	}
	rows = w.units(h, o)
	several := len(h.accounts[o.Customer]) > 1 || len(h.services[o.Customer]) > 1
	if several && o.Subscription == "" && w.action.unit != corerows.ByCustomer {
		if rows, err = w.narrow(ctx, o.Customer, rows); err != nil {
			return nil, err
		}
	}
	if len(rows) == 0 {
		r := row{Unit: "none " + cmp.Or(o.Account, o.Customer), Customer: o.Customer, Account: o.Account}
		r.State, r.Note = Skipped, "there is no matching account or service"
		return []row{r}, nil
	}
	for i := range rows {
		rows[i].State, rows[i].Target = Previewing, cmp.Or(k.Target, w.Terms.Offering)
		if !w.action.PerService() && !h.served(o.Customer) {
			rows[i].Note = web.Mark("the customer has left, or has never had a service")
		}
	}
	return rows, nil
}

// expand turns keys into rows.
func (w *worker) expand(ctx context.Context, keys []key) (all []row, _ error) {
	h, err := store.Read(ctx, w.DB, "mass.holdings", func(ctx context.Context, tx store.Tx) (holdings, error) {
		return readHoldings(ctx, tx, keys)
	})
	if err != nil {
		return nil, err
	}
	// A key stays ambiguous if the user sees only one of its owners, because the file may mean the other.
	maps.DeleteFunc(h.owners, func(_ idfile.Key, found []corerows.Owner) bool {
		return !slices.ContainsFunc(found, func(o corerows.Owner) bool { return h.visible(w.user, o) })
	})
	for _, k := range keys {
		rows, err := w.rowsOf(ctx, h, k)
		if err != nil {
			return nil, err
		}
		all = append(all, rows...)
	}
	for i := range all {
		all[i].MassChange = w.ID
	}
	return all, nil
}
