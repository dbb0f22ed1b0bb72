package bank

import (
	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/kit/readtx"
	"meridian/internal/format/bankfile"
)

type byID struct {
	ID string `json:"-" path:"id"`
}

// op describes a route. A bank account serves all regions.
func op(path, id, summary string) api.Op {
	return api.Op{Path: "/v1/bank" + path, ID: id, Summary: summary, Tag: "Bank statements",
		Permission: access.BankImport, And: []access.Permission{access.MoneyRead}, Scope: api.National}
}

func mayWait(o api.Op) api.Op {
	o.MayWait = true
	return o
}

func (s *service) routes() {
	upload := op("/imports", "upload-bank-statement", "Upload a statement file")
	upload.Description = "camt.052, camt.053, camt.054, MT940, MT942, OFX, 1C ClientBankExchange, CSV, XLSX, or a " +
		"ZIP archive of them, of at most 32 MiB. It stays a draft until it is started."
	upload.MaxBody, upload.Unpacks = bankfile.MaxBytes/3*4+api.MaxBody, true
	api.Post(s.API, upload, s.upload)
	readtx.Get(s.Env, op("/imports", "list-bank-imports", "List imports, the newest first"), s.listImports)
	readtx.Get(s.Env, op("/imports/{id}", "get-bank-import", "Get an import with its statements and totals"), s.getImport)
	readtx.Get(s.Env, op("/imports/{id}/preview", "preview-bank-import", "Show what a draft would book"), s.preview)
	api.Post(s.API, op("/imports/{id}/start", "start-bank-import", "Import a draft in the background"), s.start)
	api.Post(s.API, op("/imports/{id}/discard", "discard-bank-import", "Delete a draft"), s.discard)
	readtx.Get(s.Env, op("/imports/{id}/transactions", "list-bank-transactions", "List the transactions that an import added"), s.listImportLines)

	readtx.Get(s.Env, op("/unidentified", "list-unidentified-payments", "List the transactions that wait for a person, the oldest first"), s.listQueue)
	readtx.Get(s.Env, op("/transactions/{id}", "get-bank-transaction", "Get a transaction with suggestions"), s.getLine)
	readtx.Get(s.Env, op("/accounts", "find-payment-account", "Find the account that a payment is for"), findAccounts)
	api.Post(s.API, mayWait(op("/transactions/{id}/assign", "assign-bank-transaction", "Credit a transaction to one or several accounts")), s.assign)
	api.Post(s.API, op("/transactions/{id}/ignore", "ignore-bank-transaction", "Mark a transaction as not a customer's payment"), s.ignore)
	api.Post(s.API, mayWait(op("/transactions/{id}/reverse", "reverse-by-bank-transaction", "Book a debit as the reversal of a payment")), s.reverse)
	api.Post(s.API, mayWait(op("/transactions/{id}/undo", "undo-bank-transaction", "Reverse a transaction's payments and put it back into the queue")), s.undo)

	likely := op("/suggestions", "list-bank-suggestions", "List the waiting transfers that have one clear suggestion")
	likely.Description = "A page looks at up to 200 waiting transfers, so it may be empty and still have a next page."
	readtx.Get(s.Env, likely, s.listLikely)
	api.Post(s.API, mayWait(op("/suggestions/accept", "accept-bank-suggestions", "Credit many transfers at once")), s.acceptMatches)

	readtx.Get(s.Env, op("/payers", "list-bank-payers", "List the agents, or an account's known payers"), s.listPayers)
	api.Post(s.API, op("/agents", "add-bank-agent", "Add a bank account whose transfers are never credited"), s.addAgent)
	api.Post(s.API, op("/payers/{id}/forget", "forget-bank-payer", "Remove an agent or a known payer"), forgetPayer)

	readtx.Get(s.Env, op("/branch-accounts", "list-branch-bank-accounts", "List your bank accounts that belong to a branch"),
		listBranchAccounts)
	api.Post(s.API, op("/branch-accounts", "set-branch-bank-account", "Say to which branch a bank account of yours belongs"),
		setBranchAccount)

	readtx.Get(s.Env, op("/mappings", "list-bank-mappings", "List the saved column mappings"), listMappings)
	api.Post(s.API, op("/mappings", "save-bank-mapping", "Save a column mapping"), saveMapping)
	api.Post(s.API, op("/mappings/delete", "delete-bank-mapping", "Delete a column mapping"), deleteMapping)
}
