package branches

import (
	"context"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/accounts/imports"
	"meridian/central/database/db"
	"meridian/central/office/customers/records"
	"meridian/central/office/network/loginrules"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/setting/reply"
)

// batch handles some accounts in one transaction with the run's position, so that a kill repeats and loses nothing.
func (l *loader) batch(ctx context.Context, m mode, fresh, moved []unit, next int) error {
	err := l.commit(ctx, func(ctx context.Context, tx store.Tx, r *Run) error {
		units := slices.Clone(fresh) // the transaction may be repeated
		records, err := l.prepare(ctx, tx, units)
		if err != nil {
			return err
		}
		var compared []line
		var found map[string]*tally
		switch good := slices.DeleteFunc(slices.Clone(units), func(u unit) bool { return u.blocked() }); {
		case m == rehearsal:
			units = slices.DeleteFunc(units, func(u unit) bool { return !u.blocked() })
		case m == dryRun:
			found = planned(good, records)
			if compared, err = l.compareBills(ctx, r, units); err != nil {
				return err
			}
		case len(good) > 0:
			if err := l.write(ctx, tx, good, records); err != nil {
				return err
			}
			if err := l.writeSideRecords(ctx, tx, units); err != nil {
				return err
			}
			if err := l.rememberFacts(ctx, tx, good); err != nil {
				return err
			}
			if err := l.sendLetters(ctx, tx, r, good); err != nil {
				return err
			}
			if found, err = l.stored(ctx, tx, good); err != nil {
				return err
			}
		}
		lines, err := r.reconcile(units, found)
		if err != nil {
			return err
		}
		more, err := l.catchUp(ctx, tx, r, m, slices.Clone(moved))
		if err != nil {
			return err
		}
		if m != rehearsal {
			r.nextAccount = int64(next)
		}
		return l.insertLines(ctx, tx, r, slices.Concat(lines, compared, more))
	})
	l.done.Store(l.run.Result.loaded() + l.run.Result.Counts[Blocked])
	return err
}

// prepare checks accounts against the stored data, and builds the core's records of those that are not blocked.
func (l *loader) prepare(ctx context.Context, tx store.Tx, units []unit) (*imports.Records, error) {
	var logins []string
	for i := range units {
		logins = append(logins, db.Column(units[i].subscriptions, func(s oldSubscription) string { return s.Login })...)
	}
	taken, err := l.takenLogins(ctx, tx, logins)
	if err != nil {
		return nil, err
	}
	checkPayers(units)
	if err := l.checkSIMs(ctx, tx, units); err != nil {
		return nil, err
	}
	if err := l.checkCashbacks(ctx, tx, units); err != nil {
		return nil, err
	}
	if err := checkEquipment(ctx, tx, units); err != nil {
		return nil, err
	}
	if err := checkOwnFields(ctx, tx, units); err != nil {
		return nil, err
	}
	migration := imports.Migration{Region: l.branch.Region, Currency: l.run.Result.Currency}
	var offered []*unit
	for i := range units {
		u := &units[i]
		u.target.Subscriptions = slices.Clone(u.target.Subscriptions)
		for k := range u.target.Subscriptions {
			sub := &u.target.Subscriptions[k]
			if here, is := taken[sub.Login]; here {
				u.note(Error, u.subscriptions[k].Origin, "the login is in use in the same region",
					"rename one of the two, or after a roll-back wait until the region confirms it")
			} else if is {
				sub.Login = l.branch.uniqueLogin(sub.Login)
			}
		}
		if !u.blocked() {
			migration.Accounts, offered = append(migration.Accounts, l.barUntilPaused(u)), append(offered, u)
		}
	}
	records, refusals, err := l.Core.Imports.PrepareMigrationTx(ctx, tx, migration)
	for _, r := range refusals {
		u := offered[r.Account]
		row := u.Origin
		if r.Subscription >= 0 {
			row = u.subscriptions[r.Subscription].Origin
		}
		u.note(Error, row, r.Field+": "+r.Message, r.Remedy)
	}
	return records, err
}

// link is an element of branch_accounts.subscriptions.
type link struct {
	Source string `json:"source"`
	ID     string `json:"id"`
	Alias  bool   `json:"alias,omitempty"` // its login is Branch.uniqueLogin of the old one
}

// renamed reports whether the subscription's old login becomes an alias of another.
func (s *oldSubscription) renamed(login string) bool { return s.Login != "" && s.Login != login }

func (u *unit) links() []link {
	out := make([]link, len(u.subscriptions))
	for i, sub := range u.target.Subscriptions {
		out[i] = link{Source: u.subscriptions[i].ID, ID: sub.ID, Alias: u.subscriptions[i].renamed(sub.Login)}
	}
	return out
}

func (l *loader) write(ctx context.Context, tx store.Tx, units []unit, rows *imports.Records) error {
	if err := l.Core.Imports.WriteMigrationTx(ctx, tx, rows); err != nil {
		return err
	}
	if err := writeProfiles(ctx, tx, units); err != nil {
		return err
	}
	if err := l.scheduleMissedInvoices(ctx, tx, units); err != nil {
		return err
	}
	if err := l.customers.AddPersonal(ctx, tx, db.Column(units, func(u unit) records.Person {
		id := u.target.Customer.ID
		return records.Person{ID: id, Personal: u.personal, Language: u.language, New: rows.Creates(id)}
	})); err != nil {
		return err
	}
	fields := db.Column(units, func(u unit) []imports.FieldValues { return u.fields })
	if err := l.Core.Imports.AddFieldsTx(ctx, tx, slices.Concat(fields...)); err != nil {
		return err
	}
	if err := l.writeSIMs(ctx, tx, units); err != nil {
		return err
	}
	if err := l.writePayers(ctx, tx, units); err != nil {
		return err
	}
	if err := l.keepApart(ctx, tx, units); err != nil {
		return err
	}
	for i := range units {
		for k, sub := range units[i].target.Subscriptions {
			if err := l.identify(ctx, tx, &units[i].subscriptions[k], &sub.NewSubscription); err != nil {
				return err
			}
		}
		if err := l.placeSteps(ctx, tx, &units[i]); err != nil {
			return err
		}
	}
	text := func(get func(unit) string) []string { return db.Column(units, get) }
	if _, err := db.Exec(ctx, tx, "store moved accounts", `INSERT INTO branch_accounts
			(branch, wave, loaded_at, as_of, account, source_id, source_customer, number, label, subscriptions, note, opening, old_balance)
		SELECT $1::TEXT, $2::INT8, $3::TIMESTAMPTZ, $4::TIMESTAMPTZ, account, source_id, source_customer, number, label, subscriptions, note, opening, opening
		FROM unnest($5::TEXT[], $6::TEXT[], $7::TEXT[], $8::TEXT[], $9::TEXT[], $10::TEXT[], $11::TEXT[], $12::INT8[])
			AS t (account, source_id, source_customer, number, label, subscriptions, note, opening)`,
		l.branch.ID, l.run.Number, l.Now(), l.pack.Branch.ExtractedAt, targets(units), text(func(u unit) string { return u.ID }),
		text(func(u unit) string { return u.Customer }), text(func(u unit) string { return u.Number }), text(func(u unit) string { return u.Group }),
		text(func(u unit) string { return jsonText(u.links()) }), text(func(u unit) string { return u.people[0].Note }),
		db.Column(units, func(u unit) int64 { return int64(u.Balance) })); err != nil {
		return err
	}
	if err := l.arriveNumbers(ctx, tx, units); err != nil {
		return err
	}
	if err := l.succeed(ctx, tx, units); err != nil {
		return err
	}
	if err := l.storeDates(ctx, tx, units); err != nil {
		return err
	}
	if err := l.storeServices(ctx, tx, units); err != nil {
		return err
	}
	return l.insertHistory(ctx, tx, units, 0)
}

func targets(units []unit) []string {
	return db.Column(units, func(u unit) string { return u.target.ID })
}

// identify lets a subscriber log in as before: by the old login, only from the bound device, and with the old reply.
func (l *loader) identify(ctx context.Context, tx store.Tx, old *oldSubscription, sub *accounts.NewSubscription) (err error) {
	if old.renamed(sub.Login) {
		err = loginrules.SetAlias(ctx, l.Env, tx, l.branch.Region, old.Login, sub.ID)
	}
	if old.MAC != "" && err == nil {
		err = loginrules.BindMAC(ctx, l.Env, tx, sub.ID, old.MAC)
	}
	if len(old.Attributes) > 0 && err == nil {
		ref := regionsettings.Ref{Kind: reply.KindSubscription, Key: sub.ID}
		err = regionsettings.Put(ctx, l.Env, tx, ref, reply.Extra{Attributes: old.Attributes})
	}
	return err
}
