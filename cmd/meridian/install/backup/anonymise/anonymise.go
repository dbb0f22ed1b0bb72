// Package anonymise replaces the personal data in a copy of the database with invented data.
//
// It works on whole tables, while no centre serves the copy. Erasing each customer would not do: that ends their
// orders, tickets and saved cards, and misses the leads, bank lines and mail that belong to no customer.
// docs/admin/backup.md lists what stays.
package anonymise

import (
	"context"
	"fmt"
	"strings"

	"meridian/central/base/datakey"
	"meridian/central/base/store"
	"meridian/central/database/cockroach"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/customers/records"
	"meridian/cmd/meridian/local/invented"
	"meridian/internal/pure/journal"
)

const (
	customerPage = 500
	pageRows     = 1000
)

// Copy is a copy of an installation's data.
type Copy struct {
	DB           *cockroach.DB
	Key          *datakey.Key
	RegionKeyDir string
	ArchiveDir   string // the copy's own
}

// Run replaces customers' details, their network passwords and the numbers that they called.
func (c Copy) Run(ctx context.Context) error {
	if err := c.replacePasswords(ctx); err != nil {
		return fmt.Errorf("replace network passwords: %w", err)
	}
	called := newNumbers()
	if err := (ledgers{c, called, map[string]journal.Hash{}}).rewrite(ctx); err != nil {
		return fmt.Errorf("replace called numbers: %w", err)
	}
	if err := inPages(ctx, c.DB, "", called.sessions); err != nil {
		return err
	}
	return replaceDetails(ctx, c.DB, c.Key)
}

// replaceDetails replaces customers' names and details, also on their invoices, and removes texts that may be about
// a person.
func replaceDetails(ctx context.Context, runner store.Runner, key *datakey.Key) error {
	for after, done := "", 0; ; done += customerPage {
		ids, err := store.Run(ctx, runner, "anonymise.customers", func(ctx context.Context, tx store.Tx) ([]string, error) {
			return replacePage(ctx, tx, key, after, done)
		})
		if err != nil {
			return err
		}
		if len(ids) < customerPage {
			break
		}
		after = ids[len(ids)-1]
	}
	for _, sql := range statements() {
		err := runner.Do(ctx, "anonymise.texts", func(ctx context.Context, tx store.Tx) error {
			_, err := db.Exec(ctx, tx, sql, sql)
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// replacePage replaces the customers after an id with the people from number n on, and returns their ids.
func replacePage(ctx context.Context, tx store.Tx, key *datakey.Key, after string, n int) ([]string, error) {
	ids, err := db.Values[string](ctx, tx, "list customers", `SELECT id FROM customers WHERE id > $1 ORDER BY id LIMIT $2`,
		after, customerPage)
	if err != nil {
		return nil, err
	}
	records, err := records.ReplacePersonal(ctx, tx, key, ids, func(r *records.Record) {
		invent(r, n)
		n++
	})
	if err != nil {
		return nil, err
	}
	return ids, invoices.ReplaceBuyers(ctx, tx, key, records)
}

// invent makes r the n-th invented person. It gets only the kinds of data that it had, so the same customers receive
// mail and SMS. Countries stay, because electronic invoices need them.
func invent(r *records.Record, n int) {
	p, old := invented.Nth(n), r.Personal
	r.Name, r.Personal = p.Name, records.Personal{}
	if r.Kind == "company" {
		r.Name += " Ltd"
	}
	if len(old.Phones) > 0 {
		r.Phones = []string{p.Phone}
	}
	if len(old.Emails) > 0 {
		r.Emails = []string{strings.Replace(p.Email, "@", fmt.Sprintf(".%d@", n), 1)}
	}
	for _, a := range old.Addresses {
		r.Addresses = append(r.Addresses,
			records.Address{Kind: a.Kind, Street: p.Address, City: "Northgate", Postcode: "00000", Country: a.Country})
	}
	if old.Document != nil {
		r.Document = &records.Document{Kind: old.Document.Kind, Number: fmt.Sprintf("SAMPLE%08d", n)}
	}
	if old.TaxNumber != "" {
		r.TaxNumber = fmt.Sprintf("XX%09d", n)
	}
}

// statements remove the remaining personal data. Where erasure has a form for a row, they use the same.
func statements() []string {
	list := []string{
		`UPDATE invoice_shares SET name = c.name FROM accounts AS a JOIN customers AS c ON c.id = a.customer
			WHERE a.id = invoice_shares.account AND invoice_shares.name <> ''`,
		`UPDATE invoices SET reason = 'Removed' WHERE reason <> ''`,
		`UPDATE accounting_periods SET reason = 'Removed' WHERE reason <> ''`,
		`UPDATE adjustments SET reason = 'Removed' WHERE reason <> ''`,
		`UPDATE giveaways SET reason = 'Removed' WHERE reason <> ''`,
		`UPDATE region_actions SET reason = 'Removed' WHERE reason <> ''`,
		`UPDATE region_actions SET data = '{}' WHERE kind = 'password_reset'`,
		`UPDATE payments SET reference = '' WHERE reference <> ''`,
		`UPDATE claims SET reason = 'Removed' WHERE reason <> ''`,
		`UPDATE centre_movements SET reason = 'Removed' WHERE reason <> ''`,
		`UPDATE collection_holds SET reason = ''`,
		`UPDATE service_fields SET sealed = NULL`,
		`DELETE FROM customer_terms WHERE word LIKE '&%'`, // the hashes of personal own fields
		`UPDATE cash_shifts SET note = ''`,
		`UPDATE bank_imports SET name = 'statement', state = 'done'`,
		`UPDATE bank_lines SET sealed = NULL`,
		`UPDATE agent_payments SET payer = NULL`,
		`DELETE FROM mass_keys`, `DELETE FROM mass_rows`, `DELETE FROM mass_changes`,
		`DELETE FROM plan_forecast_rows`, `DELETE FROM plan_forecasts`,
		`UPDATE agent_differences SET payer = NULL, note = ''`,
		`UPDATE card_links SET checkout_url = ''`, `DELETE FROM ended_card_tokens`,
		`UPDATE notification_recipients SET chat = NULL, link = ''`,
		`UPDATE tickets SET subject = NULL, sender = NULL`,
		`UPDATE ticket_messages SET sealed = NULL`,
		`UPDATE mailbox_messages SET sender_hash = '', sealed = NULL`,
		`UPDATE sales_orders SET sealed = NULL`,
		`UPDATE contracts SET content = NULL`,
		`UPDATE terminations SET note = NULL`,
		`UPDATE dealer_commissions SET note = ''`,
		`UPDATE assurance_cases SET note = ''`,
		`UPDATE branch_accounts SET note = '', label = ''`,
		`UPDATE branch_history SET reference = '', note = ''`,
		`DELETE FROM proposals WHERE id NOT IN (SELECT proposal FROM offering_drafts)`,
		`DELETE FROM proposal_subjects`,
		// These jobs need rows that are deleted here.
		`DELETE FROM jobs WHERE kind IN ('bank.import', 'branches.run', 'mailbox.send')`,
	}
	for table := range strings.FieldsSeq(`audit_chain audit_chain_head audit_log idempotency customer_responses
		region_queries customer_notes bank_import_parts bank_payers bank_terms notifications notification_health webhook_deliveries
		ticket_files lead_history leads blocklist partner_differences credit_checks portal_codes portal_passwords portal_sessions
		portal_devices portal_waits branch_answers branch_awaited_numbers
		branch_chunks branch_lines branch_sessions sandbox_outbox
		notification_bounces late_forks heads_late`) {
		list = append(list, `DELETE FROM `+table)
	}
	return list
}
