package api

import (
	"context"
	"fmt"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/accounts/imports"
	"meridian/internal/pure/money"
)

type importRequest struct {
	Rows []imports.Row `json:"rows"`
}

// importBatch stores the good rows of a batch and reports the bad ones.
func (a *API) importBatch(ctx context.Context, tx store.Tx, c *Call, in importRequest) (imports.Result, error) {
	if err := permitOpenings(c.User, in.Rows); err != nil {
		return imports.Result{}, err
	}
	result, err := a.Imports.ImportTx(ctx, tx, in.Rows)
	counted := map[string]bool{} // the rows of one account may repeat its balance
	for _, row := range result.Imported {
		if balance, err := money.Parse(in.Rows[row.Row].Balance); err == nil && balance != 0 && !counted[row.Account] {
			counted[row.Account] = true
			Count(ctx, Value{Limit: openedBy(balance), Account: row.Account, Amount: balance})
		}
	}
	c.Object = fmt.Sprintf("subscribers/%d", len(result.Imported))
	return result, err
}

// permitOpenings refuses an import with opening balances that the user has no permission to book.
func permitOpenings(user access.Principal, rows []imports.Row) error {
	if user.Role.Fixed() {
		return nil
	}
	for i := range rows {
		// The import reports a malformed amount with its row.
		if sum, err := money.Parse(rows[i].Balance); err == nil && sum != 0 && !user.Can(openedBy(sum)) {
			return lacks(user, openedBy(sum))
		}
	}
	return nil
}

// openedBy returns the permission that an opening balance needs.
func openedBy(balance money.Amount) access.Permission {
	if balance < 0 {
		return access.BalancesAdjust
	}
	return access.PaymentsTake
}

// checkBatch is the dry run of importBatch. Its transaction is read-only, so it needs no
// idempotency key and leaves no audit row.
func (a *API) checkBatch(ctx context.Context, _ *Call, in importRequest) (imports.Result, error) {
	return store.Read(ctx, a.Runner, "check import", func(ctx context.Context, tx store.Tx) (imports.Result, error) {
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
