package invoices

import (
	"time"

	"meridian/internal/pure/money"
)

// InvoiceSummary is a document in a list. The amounts of a credit note are negative.
type InvoiceSummary struct {
	ID            string `json:"id"`
	Number        string `doc:"Empty on a draft." json:"number"`
	Kind          Kind   `doc:"The last four are open items that are no documents. Lists leave them out." enum:"invoice,credit_note,debit_note,pro_forma,chargeback,opening_debt,deposit,other_debt" json:"kind"`
	State         State  `enum:"draft,issued,partly_paid,paid,overdue,credited,written_off" json:"state"`
	Entity        string `json:"entity"`
	Customer      string `json:"customer"`
	CustomerName  string `json:"customer_name,omitempty" needs:"personal:read"`
	Account       string `doc:"The account that pays." json:"account"`
	AccountNumber string `json:"account_number,omitempty"`
	Region        string `json:"region,omitempty"`
	Date          string `format:"date" json:"date"`
	DueDate       string `format:"date" json:"due_date"`
	PeriodFrom    string `format:"date" json:"period_from,omitempty"`
	PeriodTo      string `doc:"The last day of the period." format:"date" json:"period_to,omitempty"`
	Run           string `doc:"The billing run that made it." json:"run,omitempty"`
	Corrects      string `doc:"The id of the invoice that a note refers to." json:"corrects,omitempty"`
	Currency      string `json:"currency"`
	Net           string `json:"net,omitempty" needs:"money:read"`
	Tax           string `json:"tax,omitempty" needs:"money:read"`
	Total         string `json:"total,omitempty" needs:"money:read"`
	Open          string `doc:"What is still to pay." json:"open,omitempty" needs:"money:read"`

	cursor string
}

// InvoiceDetail is a whole document.
type InvoiceDetail struct {
	InvoiceSummary
	Language       string `json:"language"`
	SellerName     string `json:"seller_name"`
	BuyerName      string `doc:"As at issue. The address is only on the printed forms." json:"buyer_name,omitempty" needs:"personal:read"`
	Reason         string `json:"reason,omitempty" needs:"personal:read"`
	CorrectsNumber string `json:"corrects_number,omitempty"`

	Forms   []string        `doc:"The values of form that its PDF can be had in. The first is the default." json:"forms,omitempty"`
	Missing []MissingDetail `doc:"What its tax forms lack." json:"missing_details,omitempty"`

	PreviousBalance string `doc:"What was owed after the previous invoice. Negative for credit." json:"previous_balance,omitempty" needs:"money:read"`
	Payments        string `doc:"Received since the previous invoice." json:"payments,omitempty" needs:"money:read"`
	Adjustments     string `doc:"Other changes of the debt since then." json:"adjustments,omitempty" needs:"money:read"`
	AmountDue       string `doc:"As printed. On an invoice it includes earlier debt." json:"amount_due,omitempty" needs:"money:read"`
	Paid            string `json:"paid,omitempty" needs:"money:read"`
	Credited        string `json:"credited,omitempty" needs:"money:read"`
	WrittenOff      string `json:"written_off,omitempty" needs:"money:read"`
	Creditable      string `doc:"The most that a further credit note can credit." json:"creditable,omitempty" needs:"money:read"`

	Lines       []InvoiceLine       `json:"lines,omitempty" needs:"money:read"`
	Taxes       []InvoiceTax        `json:"taxes,omitempty" needs:"money:read"`
	Accounts    []InvoiceShare      `doc:"The subtotal of each account." json:"accounts,omitempty" needs:"money:read"`
	Allocations []InvoiceAllocation `doc:"What settles it." json:"allocations,omitempty" needs:"money:read"`
	Notes       []InvoiceSummary    `doc:"The notes that refer to it." json:"notes,omitempty"`
}

// InvoiceLine is a printed line.
type InvoiceLine struct {
	Line         int    `doc:"Its number, from 1." json:"line"`
	Account      string `json:"account"`
	Subscription string `json:"subscription,omitempty"`
	Service      string `json:"service,omitempty"`
	Kind         string `json:"kind"`
	Description  string `json:"description,omitempty"`
	PeriodFrom   string `format:"date" json:"period_from,omitempty"`
	PeriodTo     string `format:"date" json:"period_to,omitempty"`
	Quantity     int64  `json:"quantity,omitempty"`
	Unit         string `json:"unit,omitempty"`
	Discount     string `json:"discount,omitempty"`
	Price        string `doc:"The amount before the discount." json:"price"`
	Amount       string `doc:"After the discount. It includes tax unless net_price is true." json:"amount"`
	NetPrice     bool   `json:"net_price,omitempty"`
	TaxCategory  string `json:"tax_category"`
	TaxPercent   string `json:"tax_percent"`
	Net          string `json:"net"`
	Tax          string `json:"tax"`
	Creditable   string `doc:"What is left to credit, with tax." json:"creditable,omitempty"`
	HasCharges   bool   `doc:"The line sums charges of the ledger, which its route charges lists." json:"has_charges,omitempty"`
	Login        string `doc:"Of the service, as at issue." json:"login,omitempty" needs:"personal:read"`
}

// InvoiceTax is the sum of one rate.
type InvoiceTax struct {
	Code      string `json:"code,omitempty"`
	Category  string `doc:"S standard, Z zero-rated, E exempt, AE reverse charge, O outside tax." json:"category"`
	Percent   string `json:"percent"`
	Exemption string `json:"exemption,omitempty"`
	Net       string `json:"net"`
	Tax       string `json:"tax"`
}

// InvoiceShare is one account's subtotal.
type InvoiceShare struct {
	Account string `json:"account"`
	Number  string `json:"number,omitempty"`
	Name    string `doc:"The branch." json:"name,omitempty" needs:"personal:read"`
	Total   string `json:"total"`
	Open    string `json:"open"`
}

// InvoiceAllocation is money that settles a document.
type InvoiceAllocation struct {
	Kind      string    `doc:"other is bonuses, transfers and returned deposits." enum:"payment,credit,write_off,other" json:"kind"`
	Source    string    `doc:"The id of the payment, credit note or write-off." json:"source,omitempty"`
	Reference string    `doc:"The payment's reference, the note's number or the write-off's reason." json:"reference,omitempty" needs:"personal:read"`
	At        time.Time `json:"at"`
	Amount    string    `json:"amount"`
}

func (v *Invoice) text(a money.Amount) string { return AmountText(a, v.Currency) }

func (v *Invoice) unlessZero(a money.Amount) string {
	if a == 0 {
		return ""
	}
	return v.text(a)
}

func (v *Invoice) summary(today time.Time) InvoiceSummary {
	return InvoiceSummary{ID: v.ID, Number: v.Number, Kind: v.Kind, State: v.StateOn(today), Entity: v.Entity, Customer: v.Customer, Account: v.Account,
		AccountNumber: v.AccountNumber(), Region: v.Region, Date: dateText(v.Date), DueDate: dateText(v.Due),
		PeriodFrom: dateText(v.From), PeriodTo: dateText(v.To),
		Run: v.Run, Corrects: v.Corrects, Currency: string(v.Currency), Net: v.text(v.Net), Tax: v.text(v.Tax), Total: v.text(v.Total), Open: v.text(v.Open)}
}

// detail has no allocations and notes. left is nil for a preview.
func (v *Invoice) detail(today time.Time, left remainders) InvoiceDetail {
	d := InvoiceDetail{InvoiceSummary: v.summary(today), Language: v.Language, SellerName: v.Seller.Name, BuyerName: v.Buyer.Name, Reason: v.Reason,
		CorrectsNumber: v.CorrectsNumber, AmountDue: v.text(v.AmountDue()), Credited: v.unlessZero(v.Credited), WrittenOff: v.unlessZero(v.WrittenOff),
		Creditable: v.unlessZero(left.creditable(v))}
	if v.isDebt() {
		d.Paid = v.text(v.Paid())
	}
	if v.isDebt() && v.Kind == KindInvoice {
		d.PreviousBalance, d.Payments, d.Adjustments = v.text(v.PreviousBalance), v.text(v.Payments), v.text(v.Adjustments)
	}
	for i := range v.Lines {
		l := &v.Lines[i]
		line := InvoiceLine{Line: i + 1, Account: l.Account, Subscription: l.Subscription, Service: l.Service, Kind: l.Kind, Description: l.Description,
			PeriodFrom: dateText(l.From), PeriodTo: dateText(l.To), Quantity: l.Quantity, Unit: l.Unit, Login: l.Login,
			Discount: v.unlessZero(l.Discount), Amount: v.text(l.Amount),
			Price:    v.text(l.Amount + l.Discount),
			NetPrice: l.NetPrice, TaxCategory: l.TaxCategory, TaxPercent: RateText(l.TaxRate), Net: v.text(l.Net), Tax: v.text(l.Tax),
			HasCharges: v.State != Draft && v.fromLedger() && l.Kind != LineRounding && l.Kind != LineManual && l.Ref == ""}
		if left.creditable(v) > 0 {
			line.Creditable = v.unlessZero(max(left[i].gross(), 0))
		}
		d.Lines = append(d.Lines, line)
	}
	for _, t := range v.Taxes {
		d.Taxes = append(d.Taxes, InvoiceTax{t.Code, t.Category, RateText(t.Rate), t.Exemption, v.text(t.Net), v.text(t.Tax)})
	}
	for _, s := range v.Shares {
		d.Accounts = append(d.Accounts, InvoiceShare{s.Account, s.Number, s.Name, v.text(s.Total), v.text(floor(s.Open, v.Currency.MinorUnit()))})
	}
	return d
}
