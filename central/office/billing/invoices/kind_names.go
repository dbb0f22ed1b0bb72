package invoices

import (
	"context"

	"meridian/internal/web"
)

// Name is what pages call a document or an open item of the kind.
func (k Kind) Name(ctx context.Context) string {
	return web.T(ctx, map[Kind]string{
		KindInvoice: web.Mark("Invoice"), KindCreditNote: web.Mark("Credit note"),
		KindDebitNote: web.Mark("Debit note"), KindProForma: web.Mark("Pro-forma"),
		KindChargeback: web.Mark("Reversed payment"), KindOpeningDebt: web.Mark("Debt brought forward"),
		KindDeposit: web.Mark("Equipment deposit"), KindOtherDebt: web.Mark("Other debt"),
	}[k])
}
