package idfile

import (
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"

	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/normal"
	"meridian/internal/web"
)

// Kinds of keys beside those of corerows.Owners. Mass changes store them.
const (
	byOpenCustomer = "open_customer" // the id of a customer who was not merged into another
	byIDOrNumber   = "id_or_number"  // of an account
	byContract     = "contract"      // its number in the old system, and optionally ofBranch and the branch's id

	ofBranch = "\x1f" // no cell has a control character
)

// Matches has all that each key may mean.
type Matches map[Key][]corerows.Owner

// One returns the only owner that a key names, or else the reason why its row is skipped.
func (m Matches) One(k Key) (_ corerows.Owner, reason string) {
	switch found := m[k]; {
	case k.Value == "":
		reason = web.Mark("the cell that selects is empty")
	case len(found) == 0:
		reason = web.Mark("it was not found in your regions")
	case len(found) == 1:
		return found[0], ""
	case k.Kind == byContract:
		reason = web.Mark("several accounts have this contract number: add a column branch, or give the account")
	default:
		reason = web.Mark("it is one account's id and another's number: name the column account_id or account_number")
	}
	return corerows.Owner{}, reason
}

// Find looks up some thousand keys at most, in all regions.
func Find(ctx context.Context, tx store.Tx, keys []Key) (Matches, error) {
	byKind := map[string][]string{}
	for _, k := range keys {
		if k.Value != "" {
			byKind[k.Kind] = append(byKind[k.Kind], k.Value)
		}
	}
	matches := Matches{}
	for kind, values := range byKind {
		slices.Sort(values)
		found, err := owners(ctx, tx, kind, slices.Compact(values))
		if err != nil {
			return nil, err
		}
		for _, o := range found {
			if k := (Key{kind, o.Key}); !slices.Contains(matches[k], o) {
				matches[k] = append(matches[k], o)
			}
		}
	}
	return matches, nil
}

func owners(ctx context.Context, tx store.Tx, kind string, values []string) ([]corerows.Owner, error) {
	switch kind {
	case byOpenCustomer:
		return db.Rows[corerows.Owner](ctx, tx, "find customers",
			`SELECT c.id AS key, c.id AS customer, '' AS account, '' AS subscription FROM published.customers AS c
			WHERE c.id = ANY($1::TEXT[]) AND NOT EXISTS (SELECT 1 FROM customer_merges AS m WHERE m.customer = c.id)`, values)
	case byContract:
		return ofContracts(ctx, tx, values)
	case corerows.ByNumber:
		return ofNumbers(ctx, tx, values)
	case byIDOrNumber:
		byID, err := corerows.Owners(ctx, tx, corerows.ByAccount, values)
		if err != nil {
			return nil, err
		}
		byNumber, err := ofNumbers(ctx, tx, values)
		return append(byID, byNumber...), err
	}
	return corerows.Owners(ctx, tx, kind, values)
}

// accountNumber returns the digits of an account number, or "" if the cell has none.
func accountNumber(cell string) string {
	cell = strings.TrimSuffix(strings.TrimSuffix(cell, ".00"), ".0") // of a spreadsheet
	number, ok := normal.AccountNumber(cell)
	if !ok || strings.ContainsAny(cell, ".,") {
		return ""
	}
	return strconv.FormatInt(number, 10)
}

func ofNumbers(ctx context.Context, tx store.Tx, cells []string) (out []corerows.Owner, _ error) {
	spellings := map[string][]string{}
	for _, cell := range cells {
		if number := accountNumber(cell); number != "" {
			spellings[number] = append(spellings[number], cell)
		}
	}
	found, err := corerows.Owners(ctx, tx, corerows.ByNumber, slices.Sorted(maps.Keys(spellings)))
	for _, o := range found {
		for _, cell := range spellings[o.Key] {
			out = append(out, corerows.Owner{Key: cell, Customer: o.Customer, Account: o.Account})
		}
	}
	return out, err
}

// ofContracts compares numbers exactly, unlike the search: nobody checks each row of a file.
func ofContracts(ctx context.Context, tx store.Tx, values []string) ([]corerows.Owner, error) {
	numbers, branches := make([]string, len(values)), make([]string, len(values))
	for i, value := range values {
		numbers[i], branches[i], _ = strings.Cut(value, ofBranch)
	}
	return db.Rows[corerows.Owner](ctx, tx, "find old contracts", `SELECT t.key, a.customer, b.account, '' AS subscription
		FROM unnest($1::TEXT[], $2::TEXT[], $3::TEXT[]) AS t (key, number, branch)
		JOIN published.branch_accounts AS b ON b.number = t.number AND t.branch IN ('', b.branch)
		JOIN published.accounts AS a ON a.id = b.account WHERE NOT b.rolled_back`, values, numbers, branches)
}
