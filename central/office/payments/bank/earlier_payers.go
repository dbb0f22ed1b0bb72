package bank

import (
	"context"
	"regexp"
	"slices"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/payref"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/jobs"
)

// Releases up to 0.5.0 let every payer decide, and did not store which of them staff had confirmed.

// bankName matches the names under which banks and post offices forward their clients' payments.
var bankName = regexp.MustCompile(`(?i)bank|банк|بنك|مصرف|sparkasse|транзит|transit|по[чш]та|` +
	`(?:^|\PL)(?:banc[ao]|banque|post[ae]?|poczta|кб|акб)(?:\PL|$)`)

// ReviewPayers returns the upgrade step for known payers.
func ReviewPayers(env *feature.Env) jobs.Step { return (&service{Env: env}).reviewPayers }

// reviewPayers goes through the payers that have not their customer's name. It forgets banks, and confirms a payer that
// pays for one account only, if staff have assigned one of its transfers to it. It leaves alone a payer that is
// confirmed for any account, because its other rows say that it pays for several.
func (s *service) reviewPayers(ctx context.Context, tx store.Tx, _ *jobs.Job, progress *jobs.Progress) error {
	const unconfirmed = `account <> '' AND payer <> bank_key AND NOT EXISTS (
		SELECT 1 FROM bank_payers AS o WHERE o.payer = bank_payers.payer AND o.confirmed)`
	var payer, account string
	if err := db.ParseCursor(progress.Checkpoint, &payer, &account); err != nil {
		return err
	}
	list, err := s.readPayers(ctx, tx, unconfirmed+` AND (payer, account) > ($1, $2) ORDER BY payer, account LIMIT $3`,
		payer, account, stepLines)
	progress.Finished = len(list) == 0
	if err != nil || progress.Finished {
		return err
	}
	last := list[len(list)-1]
	progress.Checkpoint, progress.Done = db.Cursor(last.ID, last.Account), progress.Done+int64(len(list))
	owners, err := holders(ctx, tx, db.Column(list, func(p Payer) string { return p.Account }))
	if err != nil {
		return err
	}
	for _, p := range list {
		switch {
		case payref.SameName(p.Name, owners[p.Account].Name):
		case bankName.MatchString(p.Name):
			_, err = deletePayer(ctx, tx, p.Account, p.ID)
		default:
			err = s.confirmIfAssigned(ctx, tx, p, owners[p.Account].Customer)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (s *service) confirmIfAssigned(ctx context.Context, tx store.Tx, p Payer, customer string) error {
	assigned, err := s.readLines(ctx, tx, linesOfCustomer+` AND state = 'credited' AND reason = 'person' AND NOT purpose_checked`, customer)
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(assigned, func(l *line) bool { return s.payerHash(&l.Details) == p.ID && l.accounts()[p.Account] > 0 }) {
		return nil
	}
	_, err = db.Exec(ctx, tx, "confirm a payer", `UPDATE bank_payers SET confirmed = true WHERE payer = $1 AND account = $2
		AND NOT EXISTS (SELECT 1 FROM bank_payers AS o WHERE o.payer = $1 AND o.account <> $2)`, p.ID, p.Account)
	return err
}
