package collections

import (
	"context"
	"strings"

	"meridian/central/office/db"
	"meridian/central/office/feature"
	"meridian/central/office/internal/tz"
	"meridian/central/office/invoices"
	"meridian/central/store"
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
	if d.Promised || d.onHold || d.held() == HeldByMinimum {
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
