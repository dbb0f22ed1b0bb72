package collections

import (
	"context"
	"strings"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/tz"
)

// importedStep, followed by a subscription, is the key of a suspension that another billing system made for a debt.
const importedStep = "imported/"

// ImportSuspension records that a service is suspended for the debts of its account that are due now. Collections then
// lift the suspension like one of their own. It returns the id that the caller must give the pause, or "" if nothing is due.
func ImportSuspension(ctx context.Context, tx store.Tx, env *feature.Env, account, subscription string) (string, error) {
	today := invoices.Day(env.Now().In(tz.Of(env.Installation)))
	debts, err := db.Exec(ctx, tx, "store an imported suspension", `INSERT INTO collection_steps
		(account, at, invoice, step, action, amount, detail)
		SELECT account, $2::TIMESTAMPTZ, id, $3::TEXT, $4::TEXT, open, '' FROM published.invoices
		WHERE account = $1 AND open > 0 AND due_date <= $5::DATE`,
		account, env.Now(), importedStep+subscription, string(Suspend), today)
	if err != nil {
		return "", err
	}
	if debts == 0 {
		return "", nil
	}
	r := restriction{Account: account, Subscription: subscription, Pause: PausePrefix + env.NewID()}
	w := work{tx: tx, d: &debtor{restrictions: map[string]restriction{subscription: r}}}
	return r.Pause, w.saveRestrictions(ctx)
}

// suspendedElsewhere lists the services that another billing system has suspended for the debt.
func (v *debt) suspendedElsewhere() (subscriptions []string) {
	for key := range v.done {
		if id, ok := strings.CutPrefix(key, importedStep); ok {
			subscriptions = append(subscriptions, id)
		}
	}
	return subscriptions
}

func (v *debt) hasImportedStep() bool { return len(v.suspendedElsewhere()) > 0 }

// importedSuspensions returns those whose debts are still owed. They need no policy.
func (d *debtor) importedSuspensions() map[string]restriction {
	out := map[string]restriction{}
	if d.reprieve() != "" {
		return out
	}
	for _, v := range d.debts {
		for _, id := range v.suspendedElsewhere() {
			if v.owed() > 0 && d.live[id] {
				out[id] = restriction{Pause: unplaced}
			}
		}
	}
	return out
}

// importedDebtors lists the next accounts that still owe a debt for which another billing system suspended them.
func importedDebtors(ctx context.Context, tx store.Tx, after string) ([]string, error) {
	return db.Values[string](ctx, tx, "list imported debtors", `SELECT DISTINCT s.account
		FROM collection_steps AS s JOIN published.invoices AS i ON i.id = s.invoice
		WHERE s.account > $1 AND s.step LIKE $2 AND i.open > 0 ORDER BY s.account LIMIT $3`, after, importedStep+"%", batch)
}

// reprieve returns why the account may not be suspended now, or "". For an import, a missing policy is no reason.
func (d *debtor) reprieve() string {
	switch {
	case d.policy != nil || !d.imported:
		return d.held()
	case d.Promised:
		return HeldByPromise
	case d.onHold:
		return HeldByStaff
	}
	return ""
}
