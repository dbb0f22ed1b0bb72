package anonymise

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// replacedInGo are changed through their owners' functions.
const replacedInGo = `customers customer_profiles customer_terms`

// kept hold no personal data, or only what docs/admin/backup.md lists as kept.
const kept = `
	account_checkpoints account_credit account_mappings account_number_slots accounting_periods accounts
	agent_registries archive_files archived_usage assurance_days assurance_rules bank_mappings billing_accounts
	billing_profiles billing_run_items billing_run_parts billing_runs billing_settings book_cursors book_lines
	book_totals branch_decisions branch_packages branch_records branch_runs branches buckets calendars campaign_members
	campaigns card_checkouts card_gateways card_notices card_tokens cash_entries channel_reversals checkpoint_cursors
	churn_models churn_scores collection_policies collection_restrictions collection_steps contract_numbers
	contract_templates corrections credit_classes credit_policy daily_charges daily_movements daily_promotions
	daily_traffic data_key dealer_sales dealer_statements dealers destination_table_texts destination_tables
	entity_logos epoch_closings epoch_openings epochs equipment_items equipment_rentals events feed_heads feed_marks
	feed_pending feed_pruning feed_rows heads_checked heads_late heads_pending invitations invoice_allocations
	money_rules transfer_gifts invoice_lines invoice_targets invoice_taxes journals lapses late_entries late_forks late_ledgers lead_settings
	leases ledger_balances ledger_entries legal_entities login_refusals mailbox nas nas_removed network_sessions
	notification_channels notification_topics number_series offering_drafts offerings operators orders outage_tickets
	outages partner_payouts payment_agents payment_duplicates portal_activity portal_settings postings
	projection_cursors projection_state referral_codes region_closings region_contacts region_holds region_nodes
	region_settings regional_grants regions restore_findings revenue reviews roles sales_holds sales_processes sandbox
	sandbox_state saved_reports schema_lease schema_migrations session_addresses session_retention staff_credentials
	staff_tickets subscription_status subscriptions tax_rates terminated_services throttles ticket_disputes
	ticket_penalties ticket_settings usage_counted voucher_batches vouchers warning_marks webhook_endpoints
	webhook_leases`

// TestEveryTableIsClassified makes the author of a new table decide what an anonymised sandbox may hold of it.
func TestEveryTableIsClassified(t *testing.T) {
	owners, err := os.ReadFile("../../../../central/office/tables.txt")
	if err != nil {
		t.Fatal(err)
	}
	var tables []string
	for _, line := range regexp.MustCompile(`(?m)^\w+: (.*)$`).FindAllStringSubmatch(string(owners), -1) {
		tables = append(tables, strings.Fields(line[1])...)
	}
	classified := strings.Fields(replacedInGo + kept)
	for _, sql := range statements() {
		classified = append(classified, regexp.MustCompile(`^(?:UPDATE|DELETE FROM) (\w+)`).FindStringSubmatch(sql)[1])
	}
	for _, table := range tables {
		if !slices.Contains(classified, table) && !strings.HasPrefix(table, "analytics.") { // those are views
			t.Errorf("table %s: remove its personal data in statements, or list it as kept", table)
		}
	}
	for _, table := range classified {
		if !slices.Contains(tables, table) {
			t.Errorf("table %s does not exist", table)
		}
	}
}
