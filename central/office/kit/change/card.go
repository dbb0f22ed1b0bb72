package change

import "time"

// CostCard is the whole result of a change for an account. Every preview shows it: see package costcard.
type CostCard struct {
	Currency string    `json:"currency"`
	At       time.Time `doc:"When the last of the lines is due. Absent for at once." json:"at,omitzero"`
	Exact    bool      `doc:"The region computed the service's lines. Otherwise they are the centre's estimate." json:"exact"`

	Lines   []CostLine `doc:"What the change charges and returns, with add-ons and exit fees." json:"lines,omitempty"`
	Total   string     `doc:"Their sum, with tax. Negative if more is returned." json:"total"`
	Carried string     `doc:"The value of unused days that counts towards the new plan's fees." json:"carried,omitempty"`
	Ends    []CostLoss `doc:"What ends with the change." json:"ends,omitempty"`

	FeesUntil    string `doc:"The changed services' fees before a later date, with tax." json:"fees_until,omitempty"`
	Balance      string `json:"balance,omitempty"`
	BalanceAfter string `doc:"Absent for a later date." json:"balance_after,omitempty"`

	NextBill *NextBill `doc:"The account's first bill after the change." json:"next_bill,omitempty"`
	Without  *NextBill `doc:"Its first bill from the same day on, without the change." json:"next_bill_without,omitempty"`
}

// NextBill is an account's next invoice or, if it is prepaid, the next debit of its fees.
type NextBill struct {
	Prepaid   bool       `doc:"The amount is taken from the balance." json:"prepaid,omitempty"`
	Date      string     `json:"date"`
	Lines     []CostLine `json:"lines" nullable:"false"`
	Total     string     `doc:"With tax." json:"total"`
	Currency  string     `json:"currency"`
	PlusUsage bool       `doc:"Further usage and minimum charges can come on top." json:"plus_usage,omitempty"`
}

// Kinds of a CostLine, beside those of a Line.
const (
	AddedTax = "tax"      // on net prices
	Invoiced = "invoiced" // a line of an invoice, with its own text
)

// CostLine is a charge or a refund as people read it.
type CostLine struct {
	Kind     string `enum:"fee,one_time,refund,exit_fee,charged_again,credit,deposit,tax,invoiced" json:"kind"`
	Plan     string `doc:"The plan's name." json:"plan,omitempty"`
	Text     string `doc:"The fee's name, or the text of the invoice's line." json:"text,omitempty"`
	First    string `doc:"The first day that it is for." json:"first_day,omitempty"`
	Last     string `json:"last_day,omitempty"`
	Amount   string `doc:"Negative for what is returned." json:"amount"`
	Discount string `doc:"Already deducted from the amount." json:"discount,omitempty"`
	Counted  string `doc:"Paid by unused days of an earlier plan, and already deducted." json:"counted,omitempty"`
}

// CostLoss is an add-on or a discount that ends.
type CostLoss struct {
	Kind  string `enum:"add_on,discount" json:"kind"`
	Name  string `json:"name"`
	Worth string `doc:"What a discount would have taken off the fees of the following year." json:"worth,omitempty"`
}
