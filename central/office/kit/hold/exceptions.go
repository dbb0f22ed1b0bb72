package hold

import (
	"slices"
	"sync"
)

// Continues reports whether a kind of job, or a loop, goes on after a restore.
func Continues(work string) bool { return slices.Contains(exceptions(), work) }

// exceptions is the work that ends no service and moves no money, or must not wait. docs/admin/recovery.md sums it up.
var exceptions = sync.OnceValue(func() []string {
	return []string{
		// Incoming payments, and what they settle and resume.
		"bank.import", "cards.check", "cards.close", "cards.poll", "invoices.allocate", "book the regions' actions",
		"check unpaid subscriptions",

		// Work that only records or withdraws what the regions do by themselves.
		"follow mass changes", "hold the mass changes of disabled users", "withdraw held discounts",
		"sales.prices", "sales.renewals", "sales.review",
		"tell the regions who gets no emergency credit", "take expired vouchers from the regions",
		"take lost hotspot cards from the regions", "branches.keep_logins",
		"outages.tell", "work out viewers' states",

		// Work that has a hold of its own, or only queues what has one.
		"start scheduled billing runs", "deliver notifications", "deliver webhooks", "deliver viewers' states",
		"poll the support mailbox", "reports.schedule", "find warnings for customers", "warnings.short",
		"warnings.price", "outages.answer",

		// Books, projections, reports, previews and checks.
		"book journals", "advance the projections", "projection.rebuild", "subscriptions.sweep", "events.backfill",
		"labels.backfill", "balances.compare", "derive unpaid spells", "unpaid.backfill",
		"index addresses", "find duplicate customers", "advance the accounts' checkpoints",
		"roll up days for reports", "roll up services for reports", "roll up months for reports",
		"refresh the months for reports", "check the reports' roll-ups", "sample refused logins",
		"sample open sessions", "assurance.run", "churn.train", "campaigns.measure", "mass.preview", "mass.forecast",
		"mass.prepare",
		"outages.survey", "outages.recheck", "resume surveys of outages", "collect proxied logins for shadow mode",
		"check the clocks of tickets", "books.compare",

		// Erasure of personal data.
		"compare erasure_file with the database", "customers.erase_responses", "logins.erase_identifiers",
		"clear exported towns and tags", "partners.forget",

		// The installation itself.
		"read the roster", "renew the server's lease", "load the installation's settings",
		"read the receivers of alarms", "store the regions' heartbeats", "sample the NAS", "delete expired throttles",
		"delete old notifications", "archive.run", "archive.restore", "series.years",
		"store the versions of servers and nodes", "refresh statistics after imports",
		"summarise the regions' offline periods", "upgrade.steps",
	}
})
