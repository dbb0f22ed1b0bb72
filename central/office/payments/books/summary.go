package books

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
)

// BookAccount is one of Meridian's accounts, and the account of the accounting program that it is exported to.
type BookAccount struct {
	Account    string `json:"account"`
	Name       string `json:"name"`
	Code       string `doc:"The account's code in the accounting program." json:"code"`
	ExportName string `doc:"Its name there, if one was entered." json:"export_name,omitempty"`
}

// AccountMapping sets where an account is exported to.
type AccountMapping struct {
	Account    string `json:"account" maxLength:"100"`
	Code       string `doc:"Empty restores the suggested code." json:"code,omitempty" maxLength:"40"`
	ExportName string `json:"export_name,omitempty" maxLength:"100"`
}

type mappingRequest struct {
	Accounts []AccountMapping `doc:"Accounts that are not named keep their mapping." json:"accounts" maxItems:"200" minItems:"1"`
}

func readAccounts(ctx context.Context, tx store.Tx) ([]BookAccount, error) {
	stored, err := db.Rows[AccountMapping](ctx, tx, "read the account mapping", `SELECT account, code, name AS export_name FROM account_mappings`)
	return db.Column(chart(), func(a chartAccount) BookAccount {
		out := BookAccount{Account: a.account, Name: a.name, Code: a.code}
		if i := slices.IndexFunc(stored, func(m AccountMapping) bool { return m.Account == a.account }); i >= 0 {
			out.Code, out.ExportName = cmp.Or(stored[i].Code, a.code), stored[i].ExportName
		}
		return out
	}), err
}

func (s *service) accounts(ctx context.Context, tx store.Tx, _ *api.Call, _ struct{}) (api.List[BookAccount], error) {
	items, err := readAccounts(ctx, tx)
	return api.List[BookAccount]{Items: items}, err
}

func (s *service) mapAccounts(ctx context.Context, tx store.Tx, c *api.Call, in mappingRequest) (out api.List[BookAccount], err error) {
	before, err := readAccounts(ctx, tx)
	if err != nil {
		return out, err
	}
	var faults fault.Collector
	for i, m := range in.Accounts {
		field := fmt.Sprintf("accounts[%d].", i)
		faults.Need(slices.ContainsFunc(before, func(a BookAccount) bool { return a.Account == m.Account }), field+"account", m.Account,
			"there is no such account", "use an account from GET /v1/books/accounts")
		faults.Need(!strings.ContainsFunc(m.Code, unicode.IsControl), field+"code", m.Code, "it has a control character", "write it on one line")
		faults.Need(!strings.ContainsFunc(m.ExportName, unicode.IsControl), field+"export_name", m.ExportName,
			"it has a control character", "write it on one line")
	}
	if err := faults.Err(); err != nil {
		return out, err
	}
	for _, m := range in.Accounts {
		if _, err := db.Exec(ctx, tx, "map an account", `INSERT INTO account_mappings (account, code, name) VALUES ($1, $2, $3)
			ON CONFLICT (account) DO UPDATE SET code = excluded.code, name = excluded.name`, m.Account,
			strings.TrimSpace(m.Code), strings.TrimSpace(m.ExportName)); err != nil {
			return out, err
		}
	}
	out.Items, err = readAccounts(ctx, tx)
	c.Object, c.Before = "books/accounts", api.List[BookAccount]{Items: before}
	return out, err
}

// SummaryLine is a period's net movement on one account of the accounting program. The lines of one legal entity and
// currency are a journal that balances.
type SummaryLine struct {
	Currency   string `json:"currency"`
	Date       string `doc:"The period's last day." json:"date,omitempty"`
	Reference  string `doc:"The same for all lines of one journal." json:"reference,omitempty"`
	Entity     string `json:"entity,omitempty"`
	EntityName string `json:"entity_name,omitempty"`
	Code       string `json:"code,omitempty"`
	Name       string `json:"name,omitempty"`
	Debit      string `json:"debit"`
	Credit     string `json:"credit"`
	Branch     string `doc:"On deferred revenue: the acquired branch." json:"branch,omitempty"`
	BranchName string `json:"branch_name,omitempty"`
	Opening    bool   `doc:"It belongs to the opening entry of deferrals and accruals." json:"opening,omitempty"`
}

// movements returns the net movement by currency, entity and code. It is the rounded closing balance less the rounded
// opening balance, so the exports of consecutive periods add up to the rounded balance. What is left over in a journal
// goes to the rounding account.
func movements(totals []total, codeOf func(account string) string) map[summaryKey]sum {
	opening, closing := map[summaryKey]sum{}, map[summaryKey]sum{}
	for _, t := range totals {
		k := summaryKey{t.Currency, t.Entity, codeOf(rolledUp(t.Account)), t.Branch, t.Kind == openingKind && !t.Before}
		if closing[k] = closing[k].plus(t.balance()); t.Before {
			opening[k] = opening[k].plus(t.balance())
		}
	}
	out := map[summaryKey]sum{}
	move := func(k summaryKey, amount sum) {
		rest := summaryKey{k.currency, k.entity, codeOf(roundingAccount), "", k.opening}
		out[k] = out[k].plus(amount)
		out[rest] = out[rest].minus(amount)
	}
	for _, k := range slices.Collect(maps.Keys(closing)) {
		if own, amount := k, closing[k]; k.opening { // the month's own line starts from the opening entry
			own.opening = false
			move(k, opening[own].plus(amount).rounded(k.currency).minus(opening[own].rounded(k.currency)))
			opening[own], closing[own] = opening[own].plus(amount), closing[own].plus(amount)
			delete(closing, k)
		}
	}
	for k := range closing {
		move(k, closing[k].rounded(k.currency).minus(opening[k].rounded(k.currency)))
	}
	maps.DeleteFunc(out, func(_ summaryKey, a sum) bool { return a.sign() == 0 })
	return out
}

// summaryKey names a line of the summary journal.
type summaryKey struct {
	currency, entity, code, branch string
	opening                        bool
}

// compare puts each entity's opening entry before its other lines.
func (k summaryKey) compare(o summaryKey) int {
	order := func(k summaryKey) []string {
		return []string{k.currency, k.entity, strconv.FormatBool(!k.opening), k.code, k.branch}
	}
	return slices.Compare(order(k), order(o))
}

func (s *service) summary(ctx context.Context, _ *api.Call, in entityQuery) (Report[SummaryLine], error) {
	out, err := begin[SummaryLine](ctx, s, in.DateRange)
	if err != nil {
		return out, err
	}
	accounts, err := store.Read(ctx, s.DB, "books.accounts", readAccounts)
	if err != nil {
		return out, err
	}
	codes, entered, own := map[string]string{}, map[string]string{}, map[string]string{}
	for _, a := range accounts {
		codes[a.Account], entered[a.Code] = a.Code, cmp.Or(entered[a.Code], a.ExportName)
		if own[a.Code] == "" || a.Account == "liability/prepaid" { // it follows the assets that are netted against it
			own[a.Code] = a.Name
		}
	}
	v, err := view(ctx, s, &out, in)
	moved, totals := movements(v.totals, func(account string) string { return cmp.Or(codes[account], account) }), map[string]turnover{}
	branches := map[string]string{}
	for _, t := range v.totals {
		branches[t.Branch] = max(branches[t.Branch], t.BranchName)
	}
	for _, k := range slices.SortedFunc(maps.Keys(moved), summaryKey.compare) {
		currency, entity, code := k.currency, k.entity, k.code
		debit, credit := moved[k].sides()
		totals[currency] = totals[currency].plus(debit, credit)
		out.Items = append(out.Items, SummaryLine{Currency: currency, Date: out.Through,
			Reference: strings.Join([]string{entity, currency, out.From, out.Through}, "_"),
			Entity:    entity, EntityName: entityName(v.directory, entity), Code: code,
			Name:  cmp.Or(entered[code], own[code], code),
			Debit: debit.text(currency), Credit: credit.text(currency),
			Branch: k.branch, BranchName: branches[k.branch], Opening: k.opening})
	}
	for _, currency := range slices.Sorted(maps.Keys(totals)) {
		out.Totals = append(out.Totals, SummaryLine{
			Currency: currency, Debit: totals[currency].debit.text(currency),
			Credit: totals[currency].credit.text(currency),
		})
	}
	return out, err
}
