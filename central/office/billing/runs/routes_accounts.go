package runs

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/billing/entities"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/kit/settings"
	"meridian/internal/format/taxdoc"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/web"
	"meridian/internal/web/lang"
)

// Anchors of a cycle.
const (
	Calendar    = "calendar"
	Anniversary = "anniversary"
)

// AccountBilling is an account's billing profile, with the defaults filled in.
type AccountBilling struct {
	Account      string     `json:"account"`
	Customer     string     `json:"customer"`
	Currency     string     `json:"currency"`
	Entity       string     `doc:"The legal entity that issues the invoices." json:"entity"`
	Cycle        string     `enum:"half_monthly,monthly,quarterly,yearly" json:"cycle"`
	Anchor       string     `enum:"calendar,anniversary" json:"anchor"`
	Anniversary  string     `doc:"A date on which a cycle begins." json:"anniversary,omitempty"`
	Zone         string     `json:"zone"`
	Language     string     `json:"language"`
	TermDays     int        `doc:"Days from an invoice's date to its due date." json:"term_days"`
	Exemption    string     `doc:"Why the account pays no tax." json:"tax_exemption,omitempty"`
	Consolidated bool       `doc:"The account takes one invoice for the company and its branches." json:"consolidated"`
	Defaults     []string   `doc:"The fields that the account has no value of its own for." json:"defaults" nullable:"false"`
	Branches     int        `doc:"How many other accounts are on its invoice." json:"branches,omitempty"`
	BilledBy     string     `doc:"The account whose invoice and profile cover this one." json:"billed_by,omitempty"`
	BilledUntil  *time.Time `json:"billed_until,omitempty"`
	NextInvoice  time.Time  `doc:"The end of the current cycle." json:"cycle_end"`
	Held         string     `doc:"The id of a draft that waits for a person." json:"held_invoice,omitempty"`

	ReverseCharge bool                     `doc:"The exemption is a reverse charge: the customer accounts for the VAT." json:"reverse_charge,omitempty"`
	Missing       []invoices.MissingDetail `doc:"What the tax forms of its next invoice would lack." json:"missing_details,omitempty"`
}

// BillingProfileChange leaves absent fields as they are. An empty text restores a default.
type BillingProfileChange struct {
	ID           string  `json:"-" path:"id"`
	Entity       *string `doc:"Empty for the entity of the account's region." help:"the {id} of the legal entity that issues the invoices" json:"entity,omitempty" maxLength:"100"`
	Cycle        *string `enum:"half_monthly,monthly,quarterly,yearly" help:"the cycle's {length}: half_monthly, monthly, quarterly or yearly" json:"cycle,omitempty"`
	Anchor       *string `enum:"calendar,anniversary" help:"{when} cycles begin: calendar or anniversary" json:"anchor,omitempty"`
	Anniversary  *string `doc:"A date on which a cycle begins. The default is the day on which the account was opened." help:"a {date} on which a cycle begins" json:"anniversary,omitempty" maxLength:"30"`
	Zone         *string `doc:"An IANA time zone. Empty for the installation's." help:"the time {zone} of the cycle" json:"zone,omitempty" maxLength:"100"`
	Language     *string `doc:"A language's code, such as en. Empty for the customer's." help:"the {language} of invoices, such as en" json:"language,omitempty" maxLength:"20"`
	TermDays     *int    `doc:"-1 for the default." help:"the payment term in {days}; -1 for the installation's" json:"term_days,omitempty" maximum:"365" minimum:"-1"`
	Exemption    *string `doc:"The reason, which invoices print. Empty for no exemption." help:"the {reason} why the account pays no tax" json:"tax_exemption,omitempty" maxLength:"200"`
	Consolidated *bool   `help:"take one invoice for the company and its branches" json:"consolidated,omitempty"`

	ReverseCharge *bool `doc:"Makes the exemption a reverse charge, or ends it. The entity and the customer need VAT numbers." help:"the customer accounts for the VAT; --reverse-charge=false ends that" json:"reverse_charge,omitempty"`
}

// Billed is the document that billing one account has made. Without one, it has only the account and the currency.
type Billed struct {
	Account  string `json:"account"`
	ID       string `json:"id,omitempty"`
	Kind     string `doc:"invoice, credit_note or pro_forma." json:"kind,omitempty"`
	State    string `doc:"draft if the invoice is still held." json:"state,omitempty"`
	Number   string `json:"number,omitempty"`
	Currency string `json:"currency"`
	Total    string `json:"total,omitempty" needs:"money:read"`
}

func billedOf(a *account, v *invoices.Invoice) Billed {
	out := Billed{Account: a.ID, Currency: string(a.Currency)}
	if v != nil {
		out.ID, out.Kind, out.State, out.Number, out.Total = v.ID, string(v.Kind), string(v.State), v.Number, invoices.AmountText(v.Total, v.Currency)
	}
	return out
}

// InvoicePreview is what an off-cycle invoice would hold.
type InvoicePreview struct {
	Until      time.Time     `doc:"Pass it on to issue this invoice." json:"until"`
	Currency   string        `json:"currency"`
	Lines      []PreviewLine `doc:"Empty if there is nothing to bill." json:"lines" nullable:"false"`
	Tax        string        `json:"tax,omitempty" needs:"money:read"`
	Total      string        `doc:"A negative total makes a credit note." json:"total,omitempty" needs:"money:read"`
	Final      bool          `doc:"All of the account's services are terminated." json:"final,omitempty"`
	Incomplete []string      `doc:"Regions that may have more usage before until." json:"incomplete_regions,omitempty"`
}

// PreviewLine is a line of an InvoicePreview.
type PreviewLine struct {
	Account     string `json:"account"`
	Service     string `json:"service,omitempty"`
	Kind        string `json:"kind"`
	Description string `json:"description,omitempty" needs:"money:read"`
	From        string `json:"from,omitempty"`
	To          string `json:"to,omitempty"`
	TaxRate     string `json:"tax_rate"`
	Amount      string `json:"amount" needs:"money:read"`
}

type offCycleRequest struct {
	ID    string `json:"-" path:"id"`
	Until string `doc:"An instant in RFC 3339, or now, which is the default." json:"until,omitempty" maxLength:"50"`
}

// ProFormaRequest is the request for a pro-forma invoice.
type ProFormaRequest struct {
	ID          string `json:"-" path:"id"`
	Amount      string `doc:"What to pay, with tax." help:"the {amount} to pay, with tax" json:"amount" maxLength:"30"`
	Description string `doc:"The text of the line. The default is Prepayment, in the account's language." help:"the {text} of the line (default: Prepayment)" json:"description,omitempty" maxLength:"200"`
	TaxCode     string `doc:"none for no tax. The default is that of the account's offering, or else the default tax." help:"the tax {code}, or none (default: that of the account's offering, or else the default tax)" json:"tax_code,omitempty" maxLength:"32"`
}

func (s *Service) accountRoutes() {
	op := func(path, id, summary string, need access.Permission) api.Op {
		return api.Op{
			Path: "/v1/accounts/{id}" + path, ID: id, Summary: summary, Tag: tag, Permission: need, Scope: api.ByRef,
			Refs: api.Refs{"id": api.AccountRef},
		}
	}
	a := s.env.API
	readtx.Get(s.env, op("/billing-profile", "get-billing-profile", "Get how an account is billed", access.InvoicesRead), s.getProfile)
	api.Post(a, op("/billing-profile", "set-billing-profile", "Change how an account is billed", access.InvoicesIssue), s.setProfile)
	api.Query(a, op("/invoice-preview", "preview-invoice",
		"Collect an account's open usage, and show its invoice up to an instant", access.InvoicesIssue), s.preview)
	api.Post(a, op("/invoices", "issue-off-cycle-invoice",
		"Invoice an account's charges that have reached the centre, outside its cycle", access.InvoicesIssue), s.offCycle)
	api.Post(a, op("/pro-formas", "issue-pro-forma", "Issue a pro-forma invoice for a prepayment", access.InvoicesIssue), s.proForma)
}

// blank returns an account's invoice without lines, and sets its legal entity.
func (s *Service) blank(ctx context.Context, tx store.Tx, a *account) (*invoices.Invoice, error) {
	settings, err := loadSettings(ctx, tx)
	if err != nil {
		return nil, err
	}
	sellers, err := entities.All(ctx, tx)
	return s.document(a, settings, sellers), err
}

func (s *Service) readProfile(ctx context.Context, tx store.Tx, id string) (out AccountBilling, err error) {
	a, err := loadAccount(ctx, tx, id)
	if err != nil {
		return out, err
	}
	v, err := s.blank(ctx, tx, a)
	if err != nil {
		return out, err
	}
	c, err := s.cycleOf(&a.profile)
	if err != nil {
		return out, err
	}
	out = AccountBilling{Account: a.ID, Customer: a.Customer, Currency: string(a.Currency), Entity: v.Entity, Cycle: c.length, Anchor: Calendar,
		Anniversary: a.Anniversary, Zone: c.zone.String(), Language: v.Language,
		TermDays: int(contract.Days(v.Date, v.Due, tariff.Calendar)), Exemption: a.Exemption,
		Consolidated: a.Consolidated, Defaults: []string{}, Branches: len(a.branches), BilledBy: a.billedBy, Held: a.Held}
	_, out.NextInvoice = c.period(s.now())
	if a.Anniversary != "" {
		out.Anchor = Anniversary
	}
	if a.billed() {
		out.BilledUntil = new(a.BilledUntil.UTC())
	}
	for name, unset := range map[string]bool{"entity": a.Entity == "", "zone": a.Zone == "", "language": a.Language == "", "term_days": a.TermDays < 0} {
		if unset {
			out.Defaults = append(out.Defaults, name)
		}
	}
	slices.Sort(out.Defaults)
	if out.ReverseCharge = taxdoc.IsReverseCharge(a.Exemption); a.billedBy == "" {
		out.Missing, err = s.invoices.WouldLack(ctx, tx, v, a.Exemption)
	}
	if fault.Is(err, fault.NotFound) { // a profile that names no existing entity must stay readable, so that it can be repaired
		return out, nil
	}
	return out, err
}

func (s *Service) getProfile(ctx context.Context, tx store.Tx, _ *api.Call, in idRef) (AccountBilling, error) {
	return s.readProfile(ctx, tx, in.ID)
}

func (s *Service) setProfile(ctx context.Context, tx store.Tx, c *api.Call, in BillingProfileChange) (out AccountBilling, err error) {
	a, err := loadAccount(ctx, tx, in.ID)
	if err != nil {
		return out, err
	}
	if err := s.needBranches(ctx, tx, c.User, a); err != nil {
		return out, err
	}
	if c.Before, err = s.readProfile(ctx, tx, in.ID); err != nil {
		return out, err
	}
	c.Object = "account/" + a.ID
	entity, exemption := a.Entity, a.Exemption
	if err := s.changeProfile(a, &in); err != nil {
		return out, err
	}
	if a.Entity != entity || a.Exemption != exemption {
		if err := corerows.NoteChanges(ctx, tx, []string{a.ID}, corerows.SellerChanged); err != nil {
			return out, err
		}
	}
	if err := checkProfile(ctx, tx, a); err != nil {
		return out, err
	}
	if _, err := db.Exec(ctx, tx, "store a billing profile", `INSERT INTO billing_profiles (account, entity, cycle,
		anniversary, zone, language, term_days, exemption, consolidated)
		VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9) ON CONFLICT (account) DO UPDATE SET entity = excluded.entity,
		cycle = excluded.cycle, anniversary = excluded.anniversary,
			zone = excluded.zone, language = excluded.language, term_days = excluded.term_days,
			exemption = excluded.exemption, consolidated = excluded.consolidated`,
		a.ID, a.Entity, a.Cycle, a.Anniversary, a.Zone, a.Language, a.TermDays, a.Exemption, a.Consolidated); err != nil {
		return out, err
	}
	if a, err = loadAccount(ctx, tx, in.ID); err != nil { // the change may have given it branches
		return out, err
	}
	if err := s.needBranches(ctx, tx, c.User, a); err != nil {
		return out, err
	}
	if out, err = s.readProfile(ctx, tx, in.ID); err != nil || in.ReverseCharge == nil || !*in.ReverseCharge {
		return out, err
	}
	var faults fault.Collector
	for _, m := range out.Missing {
		faults.Need(m.Field != taxdoc.SellerTaxID && m.Field != taxdoc.BuyerTaxID, "reverse_charge", "true", m.Message, m.Remedy)
	}
	return out, faults.Err()
}

// withReverseCharge returns the reason for an exemption that is, or is no longer, a reverse charge.
func withReverseCharge(reason string, on bool) string {
	switch {
	case on == taxdoc.IsReverseCharge(reason):
		return reason
	case !on:
		return ""
	}
	return strings.TrimSuffix(taxdoc.ReverseCharge+": "+reason, ": ")
}

// needBranches refuses a user who lacks the region of a branch on the account's invoice.
func (s *Service) needBranches(ctx context.Context, tx store.Tx, user access.Principal, a *account) error {
	refs := db.Column(a.branches, func(b *account) api.Ref { return api.Ref{Kind: api.AccountRef, ID: b.ID} })
	err := s.env.API.CheckScope(ctx, tx, user, refs...)
	if fault.Is(err, fault.Forbidden) { // that error would name the branch's account
		return errForeignBranches(a.ID)
	}
	return err
}

func errForeignBranches(id string) error {
	return fault.New(fault.Conflict, "id", id, "this invoice covers branches outside your regions", "ask a user who has all of them")
}

func (s *Service) changeProfile(a *account, in *BillingProfileChange) error {
	settings.Change(&a.Entity, in.Entity)
	settings.Change(&a.Cycle, in.Cycle)
	settings.Change(&a.Anniversary, in.Anniversary)
	settings.Change(&a.Zone, in.Zone)
	settings.Change(&a.Language, in.Language)
	settings.Change(&a.TermDays, in.TermDays)
	settings.Change(&a.Exemption, in.Exemption)
	settings.Change(&a.Consolidated, in.Consolidated)
	if a.Exemption = strings.TrimSpace(a.Exemption); in.ReverseCharge != nil {
		a.Exemption = withReverseCharge(a.Exemption, *in.ReverseCharge)
	}
	zone, err := s.zone(a.Zone)
	switch {
	case err != nil:
		return fault.Bad("zone", a.Zone, "this time zone is not known", "use an IANA name such as Europe/Berlin")
	case in.Anchor == nil:
	case *in.Anchor == Calendar:
		a.Anniversary = ""
	case a.Anniversary == "":
		a.Anniversary = a.opened().In(zone).Format(time.DateOnly)
	}
	var faults fault.Collector
	faults.Need(a.Anniversary == "" || isDate(a.Anniversary), "anniversary", a.Anniversary, "not a valid date", "write a date such as 2027-01-15")
	faults.Need(a.Language == "" || web.IsLanguage(a.Language), "language", a.Language,
		"invoices are not available in this language", lang.Remedy())
	faults.Need(!a.Consolidated || a.Company, "consolidated", "true", "only a company has branches", "leave it off for an individual")
	return faults.Err()
}

func checkProfile(ctx context.Context, tx store.Tx, a *account) error {
	if _, err := entities.Get(ctx, tx, cmp.Or(a.Entity, entities.DefaultID)); err != nil || !a.Consolidated {
		return err
	}
	others, err := readAccounts(ctx, tx, `a.customer = $1 AND a.currency = $2 AND a.id <> $3 AND p.consolidated`, a.Customer, string(a.Currency), a.ID)
	if err == nil && len(others) > 0 {
		return fault.New(fault.Conflict, "consolidated", "true",
			"another account of this customer takes the company's invoice", "turn it off on account "+others[0].ID+" first")
	}
	return err
}

// planOffCycle plans one account's invoice, or says why it cannot have one.
func (s *Service) planOffCycle(ctx context.Context, tx store.Tx, user access.Principal, id string, until time.Time) (*batch, error) {
	a, err := loadAccount(ctx, tx, id)
	if err != nil {
		return nil, err
	}
	if err := s.needBranches(ctx, tx, user, a); err != nil {
		return nil, err
	}
	switch {
	case a.billedBy != "":
		return nil, fault.New(fault.Conflict, "id", id, "this account is on its company's invoice", "bill the company's account")
	case a.Held != "":
		return nil, fault.New(fault.Conflict, "id", id, "this account has a held invoice", "release or discard it first")
	case until.Before(a.BilledUntil):
		return nil, fault.Bad("until", until.Format(time.RFC3339), "the account is already billed beyond this instant", "use now")
	}
	return s.planOne(ctx, tx, a, until)
}

func (s *Service) preview(ctx context.Context, c *api.Call, in offCycleRequest) (out InvoicePreview, err error) {
	if out.Until, err = s.parseUntil(in.Until); err != nil {
		return out, err
	}
	if out.Incomplete, err = s.collectFor(ctx, in.ID, out.Until); err != nil {
		return out, err
	}
	b, err := store.Read(ctx, s.env.DB, "billing.preview", func(ctx context.Context, tx store.Tx) (*batch, error) {
		return s.planOffCycle(ctx, tx, c.User, in.ID, out.Until)
	})
	if err != nil {
		return out, err
	}
	out.Currency, out.Lines = string(b.bills[0].Currency), []PreviewLine{}
	v := b.bills[0].invoice
	if v == nil {
		return out, nil
	}
	out.Tax, out.Total, out.Final = invoices.AmountText(v.Tax, v.Currency), invoices.AmountText(v.Total, v.Currency), v.Reason != ""
	out.Lines = db.Column(v.Lines, func(l invoices.Line) PreviewLine {
		line := PreviewLine{Account: l.Account, Service: l.Service, Kind: l.Kind, Description: l.Description,
			TaxRate: invoices.RateText(l.TaxRate), Amount: invoices.AmountText(l.Amount, v.Currency)}
		if !l.From.IsZero() {
			line.From, line.To = l.From.Format(time.DateOnly), l.To.Format(time.DateOnly)
		}
		return line
	})
	return out, nil
}

func (s *Service) offCycle(ctx context.Context, tx store.Tx, c *api.Call, in offCycleRequest) (Billed, error) {
	until, err := s.parseUntil(in.Until)
	if err != nil {
		return Billed{}, err
	}
	b, err := s.planOffCycle(ctx, tx, c.User, in.ID, until)
	if err != nil {
		return Billed{}, err
	}
	c.Object = "account/" + in.ID
	err = s.apply(ctx, tx, b)
	return billedOf(b.bills[0].account, cmp.Or(b.bills[0].invoice, cmp.Or(b.notes...))), err
}

func (s *Service) proForma(ctx context.Context, tx store.Tx, c *api.Call, in ProFormaRequest) (Billed, error) {
	a, err := loadAccount(ctx, tx, in.ID)
	if err != nil {
		return Billed{}, err
	}
	amount, err := money.Parse(in.Amount)
	var faults fault.Collector
	faults.Need(err == nil && amount > 0 && amount <= invoices.MaxAmount && amount%a.Currency.MinorUnit() == 0, "amount", in.Amount,
		"not a valid amount", "write an amount above zero with at most "+strconv.Itoa(a.Currency.Places())+" decimals")
	faults.Need(in.TaxCode == "" || tariff.TaxCode(in.TaxCode), "tax_code", in.TaxCode, "not a valid tax code", "use a code from the list of tax rates")
	if err := faults.Err(); err != nil {
		return Billed{}, err
	}
	v, err := s.blank(ctx, tx, a)
	if err != nil {
		return Billed{}, err
	}
	line := invoices.Line{Kind: invoices.LineManual, Quantity: 1, Amount: amount,
		Description: cmp.Or(strings.TrimSpace(in.Description), web.Plain(web.T(s.inLanguage(ctx, v.Language), "Prepayment")))}
	tax, err := s.loadTax(ctx, tx)
	if err != nil {
		return Billed{}, err
	}
	plan, err := s.oldestOffering(ctx, tx, a)
	if err != nil {
		return Billed{}, err
	}
	line.TaxCode = tax.fallback.OfRequest(in.TaxCode)
	if in.TaxCode == "" && plan != nil {
		line.TaxCode = tax.fallback.OfPrice(plan.ID, plan.taxCode)
	}
	if err := tax.apply(&line, a, v.Date); err != nil {
		return Billed{}, err
	}
	v.Kind, v.Lines, c.Object = invoices.KindProForma, []invoices.Line{line}, "account/"+a.ID
	err = s.invoices.Issue(ctx, tx, []*invoices.Invoice{v})
	return billedOf(a, v), err
}

// oldestOffering returns the offering of the account's oldest service, or nil.
func (s *Service) oldestOffering(ctx context.Context, tx store.Tx, a *account) (*offering, error) {
	ids, err := db.Values[string](ctx, tx, "read an account's offering", `SELECT offering FROM published.subscriptions
		WHERE account = $1 ORDER BY terminated, created_at LIMIT 1`, a.ID)
	if err != nil || len(ids) == 0 {
		return nil, err
	}
	found, err := s.loadOfferings(ctx, tx, ids)
	return found[ids[0]], err
}
