package pages

import (
	"strings"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

// findInvoices links the documents whose number begins with the search text. Text without a digit is a name.
func findInvoices(r *console.Request, q string) (cells []web.Cell) {
	if !r.Can(access.InvoicesRead) || !strings.ContainsAny(q, "0123456789") {
		return nil
	}
	var found api.List[invoices.InvoiceSummary]
	_ = r.Get(web.URL("/v1/invoices", "number", q, "limit", "5"), &found) // the search for customers reports failures
	if len(found.Items) == 0 && strings.Count(q, "-") >= 2 {              // lists leave out the open items that are no documents
		var item invoices.InvoiceSummary
		if r.Get(web.Path(apiPath, strings.ToUpper(q)), &item) == nil {
			found.Items = append(found.Items, item)
		}
	}
	for i := range found.Items {
		v := &found.Items[i]
		cells = append(cells, web.Link(v.Number, web.Path("/console/invoices", v.ID)).WithNote(web.Join(r, v.CustomerName, web.Day(r, v.Date))))
	}
	return cells
}
