package runs

import (
	"cmp"
	"context"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/billing/entities"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/billing/postpaid"
	"meridian/central/office/billing/runs/losttime"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/platform/giveaway"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

// shareCredit divides a credit among its fees, and returns those that are not done. None gets more than is left of it.
func (s *Service) shareCredit(ctx context.Context, tx store.Tx, c *losttime.Credit) ([]*lostFee, error) {
	fees, err := s.lostFees(ctx, tx, c.Subscription, c.Lost)
	if err != nil {
		return nil, err
	}
	var worth money.Amount
	for _, f := range fees {
		worth += f.worth
	}
	total := cmp.Or(c.Fixed, c.Currency.Round(worth))
	shares := invoices.Spread(total, db.Column(fees, func(f *lostFee) money.Amount {
		return f.worth
	}), c.Currency.MinorUnit())
	rest, setOff := max(total-c.Given, 0), c.SetOff
	var open []*lostFee
	for i, f := range fees {
		if slices.Contains(c.Invoices, f.line.Invoice) {
			continue
		}
		room, err := f.room(ctx, tx, open)
		if err != nil {
			return nil, err
		}
		share := min(shares[i], rest, room)
		f.capped = room < min(shares[i], rest)-c.Currency.MinorUnit()
		f.setOff = min(share, setOff)
		f.credit = share - f.setOff
		rest, setOff = rest-share, setOff-f.setOff
		open = append(open, f)
	}
	return open, nil
}

// room is the most that can be credited of a fee beside some others.
func (f *lostFee) room(ctx context.Context, tx store.Tx, others []*lostFee) (money.Amount, error) {
	whole := f.payer.Plan.Currency.Round(f.left)
	if f.document == nil {
		return whole, nil
	}
	lines, ofDocument, err := invoices.ChargesLeft(ctx, tx, f.document)
	if err != nil {
		return 0, err
	}
	ofLine := max(lines[f.line.N-1], 0)
	for _, other := range others {
		if other.document == f.document {
			ofDocument -= other.credit
		}
		if other.document == f.document && other.line.N == f.line.N {
			ofLine -= other.credit
		}
	}
	return min(whole, ofLine, ofDocument), nil
}

// paidByDebitNote reports whether the fee is carried value that was credited and then debited again.
func (f *lostFee) paidByDebitNote() bool {
	for i := range f.payer.Lines {
		if f.payer != f.period && f.payer.Reused(&f.payer.Lines[i]) > 0 {
			return true
		}
	}
	return false
}

// PriceLostTime sets the pending amount of a new credit, and reports whether all of its fees are invoiced.
func (s *Service) PriceLostTime(ctx context.Context, tx store.Tx, c *losttime.Credit) (invoiced bool, _ error) {
	if err := checkProjections(ctx, tx); err != nil {
		return false, err
	}
	fees, err := s.shareCredit(ctx, tx, c)
	for _, f := range fees {
		if f.capped && f.paidByDebitNote() {
			return false, fault.New(fault.Conflict, "", "",
				web.Mark("a debit note has paid for this time, so credit that note by hand"), "")
		}
		c.Pending += f.credit
	}
	return !slices.ContainsFunc(fees, func(f *lostFee) bool { return f.line.Invoice == "" }), err
}

// CreditLostTime issues the notes of a stored credit for the fees that are invoiced. The others get theirs with their
// invoice, which with invoiceNow is issued at once, if the account can have one.
func (s *Service) CreditLostTime(ctx context.Context, tx store.Tx, c *losttime.Credit, invoiceNow bool) error {
	if !invoiceNow {
		return s.issueCredit(ctx, tx, c)
	}
	b, err := s.planOffCycle(ctx, tx, access.Principal{}, c.Account, s.now())
	if fault.Is(err, fault.Conflict) || fault.Is(err, fault.Invalid) {
		return s.issueCredit(ctx, tx, c)
	} else if err != nil {
		return err
	}
	if b.bills[0].outcome != issued {
		return s.issueCredit(ctx, tx, c)
	}
	return s.apply(ctx, tx, b) // it issues the credit after the invoice
}

// issuePendingCredits issues the notes that have waited for the accounts' invoices.
func (s *Service) issuePendingCredits(ctx context.Context, tx store.Tx, accounts []string) error {
	credits, err := losttime.Pending(ctx, tx, accounts)
	if err != nil || len(credits) == 0 {
		return err
	}
	if confirmed, err := entities.Confirmed(ctx, tx, entities.CreditNote); err != nil || !confirmed {
		return err
	}
	for i := range credits {
		if err := s.issueCredit(ctx, tx, &credits[i]); err != nil {
			return err
		}
	}
	return nil
}

func (s *Service) issueCredit(ctx context.Context, tx store.Tx, c *losttime.Credit) error {
	ctx, err := giveaway.Resume(ctx, tx, giveaway.Outage, giveaway.OutageOf(c.Outage, c.Subscription), c.Account)
	if err != nil {
		return err
	}
	fees, err := s.shareCredit(ctx, tx, c)
	if err != nil {
		return err
	}
	c.Pending = 0
	for _, f := range fees {
		if f.line.Invoice == "" {
			c.Pending += f.credit
			continue
		}
		c.Given, c.SetOff = c.Given+f.credit, c.SetOff-f.setOff
		if slices.Contains(c.Invoices, f.line.Invoice) {
			continue
		}
		c.Invoices = append(c.Invoices, f.line.Invoice)
		if f.line.Invoice == timeline.PaidElsewhere {
			err = s.giveGoodwill(ctx, tx, c, fees)
		} else {
			err = s.issueOutageNote(ctx, tx, f.document, fees)
		}
		if err != nil {
			return err
		}
	}
	return c.Save(ctx, tx)
}

// issueOutageNote credits those of the fees that are on an invoice.
func (s *Service) issueOutageNote(ctx context.Context, tx store.Tx, v *invoices.Invoice, fees []*lostFee) error {
	fees = slices.DeleteFunc(slices.Clone(fees), func(f *lostFee) bool { return f.document != v || f.credit <= 0 })
	if len(fees) == 0 {
		return nil
	}
	credits := lineCredits{}
	for _, f := range fees {
		credits.add(f.line.N, f.credit, f.period, f.lost.Hull())
	}
	return s.issueForDays(ctx, tx, v, credits, outageReason(s.inLanguage(ctx, v.Language), fees))
}

// giveGoodwill credits the time that another billing system or holder has charged. No invoice of the account has that
// fee, so it is a manual credit, which is never paid out.
func (s *Service) giveGoodwill(ctx context.Context, tx store.Tx, c *losttime.Credit, fees []*lostFee) error {
	payer, err := loadPayer(ctx, tx, c.Account)
	if err != nil {
		return err
	}
	v, err := s.blank(ctx, tx, payer)
	if err != nil {
		return err
	}
	tax, err := loadDefaultTax(ctx, tx)
	if err != nil {
		return err
	}
	for _, f := range fees {
		if f.line.Invoice != timeline.PaidElsewhere || f.credit <= 0 {
			continue
		}
		credit := postpaid.Unbilled{ID: s.env.NewID(), Account: c.Account, Amount: -f.credit}
		named, _ := f.payer.Plan.Earning(f.line.Part)
		credit.TaxCode = tax.OfPrice(f.payer.Plan.ID, named)
		credit.Description = outageReason(s.inLanguage(ctx, v.Language), []*lostFee{f})
		if err := postpaid.BookGoodwill(ctx, tx, s.env, &credit, c.Currency); err != nil {
			return err
		}
	}
	return nil
}

func outageReason(ctx context.Context, fees []*lostFee) string {
	lost := lostTimeOf(fees)
	first, _ := fees[0].period.Dates(lost.Hull())
	length := web.Duration(ctx, time.Duration(lost.Seconds())*time.Second)
	return web.Plain(web.T(ctx, "Outage on {date}. Time without service: {duration}", web.Date(ctx, first), length))
}
