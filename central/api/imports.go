package api

import (
	"context"
	"fmt"
	"net/http"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/accounts/imports"
	"meridian/internal/pure/money"
)

// importRoutes adds the routes of `ctl import`, if the backend supports imports.
func (a *API) importRoutes() {
	if a.Imports == nil {
		return
	}
	op := Op{Path: "/v1/imports/subscribers", Permission: access.CustomersImport, Scope: ByRef, MaxBody: MaxSubscribers, Refs: Refs{
		"rows.region": RegionRef, "rows.customer_id": CustomerRef, "rows.account_id": AccountRef,
		"rows.subscription_id": SubscriptionRef, "rows.login": loginRef,
	}}
	op.And = []access.Permission{access.PersonalRead, access.MoneyRead} // its errors quote stored values
	a.post(op, permitOpenings("rows.balance", a.importBatch))
	op.Path += "/check"
	a.add(a.describe(&Route{Op: op, Method: http.MethodPost, read: a.checkBatch}))
}

type importRequest struct {
	Rows []imports.Row `json:"rows"`
}

// importBatch stores the good rows of a batch and reports the bad ones.
func (a *API) importBatch(ctx context.Context, tx store.Tx, r request) (outcome, error) {
	var in importRequest
	if err := decode(r.body, &in); err != nil {
		return outcome{}, err
	}
	result, err := a.Imports.ImportTx(ctx, tx, in.Rows)
	counted := map[string]bool{} // the rows of one account may repeat its balance
	for _, row := range result.Imported {
		if balance, err := money.Parse(in.Rows[row.Row].Balance); err == nil && balance != 0 && !counted[row.Account] {
			counted[row.Account] = true
			Count(ctx, Value{Limit: openedBy(balance), Account: row.Account, Amount: balance})
		}
	}
	return outcome{object: fmt.Sprintf("subscribers/%d", len(result.Imported)), after: result}, err
}

// checkBatch is the dry run of importBatch. Its transaction is read-only, so it needs no
// idempotency key and leaves no audit row.
func (a *API) checkBatch(r *http.Request, req request) (any, error) {
	var in importRequest
	if err := decode(req.body, &in); err != nil {
		return nil, err
	}
	return store.Read(r.Context(), a.Runner, "check import", func(ctx context.Context, tx store.Tx) (imports.Result, error) {
		return a.Imports.CheckTx(ctx, tx, in.Rows)
	})
}

// importedBalanceBody is the part of the account view that only imported accounts have.
type importedBalanceBody struct {
	OpeningBalance    string `json:"opening_balance,omitempty"`     // negative for a debt
	OpeningDebtUnpaid string `json:"opening_debt_unpaid,omitempty"` // the part of that debt that is still owed
}

func (a *API) importedBalanceOf(ctx context.Context, tx store.Tx, account string) (importedBalanceBody, error) {
	var out importedBalanceBody
	if a.Imports == nil {
		return out, nil
	}
	found, err := a.Imports.OpeningsTx(ctx, tx, []string{account})
	if opening, ok := found[account]; ok {
		out.OpeningBalance = opening.Balance.String()
		if opening.Balance < 0 {
			out.OpeningDebtUnpaid = opening.Unpaid.String()
		}
	}
	return out, err
}
