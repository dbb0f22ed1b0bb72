package invoices

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"unicode"

	"meridian/internal/money"
)

// Kinds of funds.
const (
	fundPayment  = "payment"   // a payment, opening balance or transfer, less its chargebacks
	fundCredit   = "credit"    // a negative share of a document
	fundWriteOff = "write_off" // of one invoice or of the account
	fundOther    = "other"     // the sum of bonuses, cash taken in a region, payouts, transfers out and expiries
	fundOldDebt  = "old_debt"  // negative: debt that is on no document, such as an imported one or a deposit
)

// fund is a source of money on an account.
type fund struct {
	Account, Kind, Source string
	Free                  money.Amount // not allocated; negative if more is allocated than it has
	At                    int64        // Unix microseconds
	Target                string       // the invoice that it names
	Reference             string       // of a payment

	usable money.Amount // Free, less the account's negative funds
	redo   bool         // a payment whose allocations are all released first
}

// allocation is money of a fund that settles the debtor's share of an invoice.
type allocation struct {
	Account, Kind, Source string
	Invoice, Debtor       string
	Amount                money.Amount
}

// plan allocates the funds of some accounts in memory. It does no I/O.
type plan struct {
	funds   map[string][]*fund       // by account; may lack those that are exactly allocated
	docs    map[string]*Invoice      // the open ones, and those that held refers to
	before  map[string]Invoice       // stored documents as they were read
	held    map[string][]*allocation // by funding account; only for the accounts that mayRelease names
	refunds map[string]money.Amount  // unbilled credit, by account; like held
	frozen  bool                     // the regions' movements are incomplete, so a shortfall proves nothing
	changes []allocation             // negative for a release
}

func newPlan() *plan {
	return &plan{funds: map[string][]*fund{}, docs: map[string]*Invoice{}, before: map[string]Invoice{}, held: map[string][]*allocation{}}
}

// add enters a document that is being issued: its positive shares are debts, and its negative ones funds.
func (p *plan) add(v *Invoice) {
	if v.State = Issued; v.Kind == KindProForma {
		return
	}
	p.docs[v.ID] = v
	for i := range v.Shares {
		s := &v.Shares[i]
		if s.Open = max(s.Total, 0); s.Total < 0 {
			p.funds[s.Account] = append(p.funds[s.Account], &fund{Account: s.Account, Kind: fundCredit, Source: v.ID, Free: -s.Total, At: v.CreatedAt.UnixMicro(), Target: v.Corrects})
		}
	}
	if corrected := p.docs[v.Corrects]; corrected != nil && v.Kind == KindCreditNote {
		corrected.Credited -= v.Total
	}
}

// free is what an account has not allocated, without its old debt. It is negative after money has left the account.
func (p *plan) free(account string) (sum money.Amount) {
	for _, f := range p.funds[account] {
		if f.Kind != fundOldDebt {
			sum += f.Free
		}
	}
	return sum
}

// mayRelease lists the accounts whose existing allocations run needs.
func (p *plan) mayRelease() (accounts []string) {
	for account, funds := range p.funds {
		need := false
		for _, f := range funds {
			need = need || f.Kind == fundPayment && f.Free < 0 || f.redo
			if v := p.docs[f.Target]; v != nil && f.Kind == fundCredit && p.docs[f.Source] != nil {
				need, accounts = true, append(accounts, v.Account)
			}
		}
		if need || p.free(account) < 0 {
			accounts = append(accounts, account)
		}
	}
	slices.Sort(accounts)
	return slices.Compact(accounts)
}

func oldestFirst(a, b *Invoice) int {
	return cmp.Or(a.Date.Compare(b.Date), a.CreatedAt.Compare(b.CreatedAt), cmp.Compare(a.Seq, b.Seq), cmp.Compare(a.ID, b.ID))
}

// run releases what the funds no longer cover, and allocates what is free: first to the invoices that the funds name,
// then to the oldest. A branch's own funds go before those of the account that pays for it.
func (p *plan) run() {
	accounts := slices.Sorted(maps.Keys(p.funds))
	debts := map[string][]*Invoice{} // what an account may pay, oldest first
	for _, v := range slices.SortedFunc(maps.Values(p.docs), oldestFirst) {
		for i := range v.Shares {
			debts[v.Shares[i].Account] = append(debts[v.Shares[i].Account], v)
		}
	}
	for _, held := range p.held {
		slices.SortStableFunc(held, func(a, b *allocation) int { return oldestFirst(p.docs[b.Invoice], p.docs[a.Invoice]) })
	}
	for _, account := range accounts {
		p.applyCorrections(account)
	}
	accounts = slices.Sorted(maps.Keys(p.funds)) // a release may have freed another account's funds
	for _, account := range accounts {
		p.payNamed(account, debts[account])
	}
	for _, forOthers := range []bool{false, true} {
		for _, account := range accounts {
			for _, v := range debts[account] {
				if forOthers != (v.Account == account && len(v.Shares) > 1) {
					continue
				}
				for _, f := range p.funds[account] {
					p.pay(f, v, forOthers)
				}
			}
		}
	}
	for _, v := range p.docs {
		v.restate()
	}
}

// applyCorrections takes back what was charged back, and applies credit notes and write-offs to their invoices.
func (p *plan) applyCorrections(account string) {
	for _, f := range p.funds[account] {
		its := func(a *allocation) bool { return a.Source == f.Source }
		if f.redo {
			p.release(account, MaxAmount, its)
		} else if f.Kind == fundPayment {
			p.release(account, -f.Free, its)
		}
	}
	for _, f := range p.funds[account] {
		if f.Kind != fundCredit && f.Kind != fundWriteOff {
			continue
		}
		own, target := p.docs[f.Source], p.docs[f.Target]
		if own != nil { // a branch's refund that has left its account cannot pay the other shares too
			f.usable = min(f.Free, p.free(account))
			p.pay(f, own, true)
		}
		f.usable = f.Free
		if target == nil {
			continue
		}
		p.pay(f, target, false)
		if own != nil { // a new credit note takes the place of payments, which become free
			for _, payer := range []string{account, target.Account} {
				p.release(payer, f.usable, func(a *allocation) bool { return a.Invoice == target.ID && a.Debtor == account })
				p.pay(f, target, false)
			}
		}
		p.pay(f, target, true)
	}
}

// payNamed sets what each fund can give, and lets payments pay the invoices that they name. Money that has left the
// account is not usable. Old debt is older than any invoice, so it takes what no name has claimed.
func (p *plan) payNamed(account string, debts []*Invoice) {
	var gone, oldDebt money.Amount
	// A refund can be paid out or transferred before its credit note is issued. That takes nothing from paid invoices.
	if short := -p.free(account) - p.refunds[account]; short > 0 && !p.frozen {
		p.release(account, short, func(*allocation) bool { return true })
	}
	funds := p.funds[account]
	slices.SortStableFunc(funds, func(a, b *fund) int { return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Source, b.Source)) })
	for _, f := range funds {
		if f.usable = max(f.Free, 0); f.Kind == fundOldDebt {
			oldDebt -= f.Free
		} else {
			gone -= min(f.Free, 0)
		}
	}
	withhold(funds, gone)
	for _, f := range funds {
		for _, v := range debts {
			if f.Kind == fundPayment && (f.Target == v.ID || f.Target == "" && mentions(f.Reference, v.Number)) {
				p.pay(f, v, true)
			}
		}
	}
	withhold(funds, oldDebt)
}

// withhold makes an amount of the oldest funds unusable.
func withhold(funds []*fund, amount money.Amount) {
	for _, f := range funds {
		part := min(f.usable, amount)
		f.usable, amount = f.usable-part, amount-part
	}
}

// mentions reports whether a payment's reference holds an invoice's number as a whole word, in any letter case.
func mentions(reference, number string) bool {
	if len(reference) < len(number) || number == "" {
		return false
	}
	words := func(s string) string {
		return " " + strings.Join(strings.FieldsFunc(strings.ToUpper(s), func(r rune) bool {
			return !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != '-'
		}), " ") + " "
	}
	return strings.Contains(words(reference), words(number))
}

// pay settles the fund's own account's share of a document, and then the other shares if forOthers is set.
func (p *plan) pay(f *fund, v *Invoice, forOthers bool) {
	for _, own := range []bool{true, false} {
		if f.usable <= 0 || !own && !forOthers {
			return
		}
		for i := range v.Shares {
			s := &v.Shares[i]
			if amount := min(f.usable, s.Open); amount > 0 && own == (s.Account == f.Account) {
				f.Free, f.usable, s.Open = f.Free-amount, f.usable-amount, s.Open-amount
				if f.Kind == fundWriteOff {
					v.WrittenOff += amount
				}
				p.changes = append(p.changes, allocation{f.Account, f.Kind, f.Source, v.ID, s.Account, amount})
			}
		}
	}
}

// release takes back up to an amount of an account's matching allocations, from the newest invoice on.
func (p *plan) release(account string, amount money.Amount, matches func(*allocation) bool) {
	for _, a := range p.held[account] {
		part := min(amount, a.Amount)
		if part <= 0 || !matches(a) {
			continue
		}
		a.Amount, amount = a.Amount-part, amount-part
		shares := p.docs[a.Invoice].Shares
		shares[slices.IndexFunc(shares, func(s Share) bool { return s.Account == a.Debtor })].Open += part
		i := slices.IndexFunc(p.funds[account], func(f *fund) bool { return f.Kind == a.Kind && f.Source == a.Source })
		if i < 0 {
			i, p.funds[account] = len(p.funds[account]), append(p.funds[account], &fund{Account: account, Kind: a.Kind, Source: a.Source})
		}
		p.funds[account][i].Free += part
		p.changes = append(p.changes, allocation{account, a.Kind, a.Source, a.Invoice, a.Debtor, -part})
	}
}

// restate derives Open and State from the shares. Less than a minor unit is no debt.
func (v *Invoice) restate() {
	v.Open = 0
	for i := range v.Shares {
		v.Open += v.Shares[i].Open
	}
	v.Open = floor(v.Open, v.Currency.MinorUnit())
	switch {
	case v.Kind == KindCreditNote || v.Kind == KindProForma:
		v.State = Issued
	case v.Open > 0 && v.Paid() > 0:
		v.State = PartlyPaid
	case v.Open > 0:
		v.State = Issued
	case v.Credited > 0 && v.Credited >= v.Total:
		v.State = Credited
	case v.WrittenOff > 0:
		v.State = WrittenOff
	default:
		v.State = Paid
	}
}

// Paid is the part of an issued invoice or debit note that the customer's funds have settled.
func (v *Invoice) Paid() money.Amount {
	if v.State == Draft || v.Kind == KindProForma {
		return 0
	}
	return max(v.Total-v.Open-v.Credited-v.WrittenOff, 0)
}
