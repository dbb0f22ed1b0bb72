package invoices

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"unicode"

	"meridian/internal/pure/money"
)

// Kinds of funds.
const (
	fundPayment  = "payment"   // a payment, opening balance or transfer, less its chargebacks
	fundCredit   = "credit"    // a negative share of a document
	fundWriteOff = "write_off" // of one invoice or of the account, less what was reversed
	fundDeposit  = "deposit"   // a deposit that was returned
	fundOther    = "other"     // the sum of bonuses, cash taken in a region, payouts, transfers out and expiries
	fundOwed     = "owed"      // negative: debt that is no open item yet; its source is the item's Kind
)

// fund is a source of money on an account.
type fund struct {
	Account, Kind, Source string
	Free                  money.Amount // not allocated; negative if more is allocated than it has
	At                    int64        // Unix microseconds
	Target                string       // the invoice that it names
	Reference             string       // of a payment

	reserved     money.Amount // the part of Free that is a money allowance, and settles nothing yet
	hasAllowance bool

	usable money.Amount // Free, less what is reserved and the account's negative funds
	redo   bool         // a payment whose allocations are all released first
	freed  bool         // a release has given some of it back
	fresh  bool         // it has just arrived or been assigned, so it may pay a debt that was written off
}

// allocation is money of a fund that settles the debtor's share of an invoice.
type allocation struct {
	Account, Kind, Source string
	Invoice, Debtor       string
	Amount                money.Amount
}

// plan allocates the funds of some accounts in memory. It does no I/O.
type plan struct {
	funds     map[string][]*fund       // by account; may lack those that are exactly allocated
	docs      map[string]*Invoice      // the open ones, and those that held refers to
	before    map[string]Invoice       // stored documents as they were read
	held      map[string][]*allocation // by funding account; only for the accounts that unsettled names
	positions map[string]position      // like held
	arrived   map[string]int64         // when the payments in held came in, by id
	frozen    bool                     // the regions' movements are incomplete, so a shortfall proves nothing
	refunded  bool                     // the accounts have just had refunds
	newItem   func(a position, kind Kind, amount money.Amount, at int64) *Invoice

	changes  []allocation // negative for a release
	items    []*Invoice   // the open items that it has added
	reversed []allocation // of write-offs
}

func newPlan() *plan {
	return &plan{funds: map[string][]*fund{}, docs: map[string]*Invoice{}, before: map[string]Invoice{},
		held: map[string][]*allocation{}, positions: map[string]position{}, arrived: map[string]int64{}}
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
			p.funds[s.Account] = append(p.funds[s.Account], &fund{
				Account: s.Account, Kind: fundCredit, Source: v.ID, Free: -s.Total, At: v.CreatedAt.UnixMicro(),
				Target: v.Corrects,
			})
		}
	}
	if corrected := p.docs[v.Corrects]; corrected != nil && v.Kind == KindCreditNote {
		corrected.Credited -= v.Total
	}
}

// fund returns one of an account's funds, and adds it if it was exactly allocated.
func (p *plan) fund(account, kind, source string) *fund {
	i := slices.IndexFunc(p.funds[account], func(f *fund) bool { return f.Kind == kind && f.Source == source })
	if i < 0 {
		f := &fund{Account: account, Kind: kind, Source: source, At: p.arrived[source]}
		i, p.funds[account] = len(p.funds[account]), append(p.funds[account], f)
	}
	return p.funds[account][i]
}

// free is what an account has not allocated. It is negative after money has left the account.
func (p *plan) free(account string) (sum money.Amount) {
	for _, f := range p.funds[account] {
		sum += f.Free
	}
	return sum
}

// unsettled lists the accounts for which run needs more than the funds and the open items.
func (p *plan) unsettled() (accounts []string) {
	writtenOff := map[string]bool{}
	for _, v := range p.docs {
		writtenOff[v.Account] = writtenOff[v.Account] || v.WrittenOff > 0
	}
	for account, funds := range p.funds {
		need := false
		for _, f := range funds {
			need = need || f.Free < 0 && f.Kind != fundOther || f.redo || p.refunded && f.Kind == fundWriteOff || f.fresh && writtenOff[account]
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

// oldestFirst is the order in which items are settled: by due date, and deposits last.
func oldestFirst(a, b *Invoice) int {
	last := func(v *Invoice) int {
		if v.Kind == KindDeposit {
			return 1
		}
		return 0
	}
	return cmp.Or(last(a)-last(b), a.Due.Compare(b.Due), a.CreatedAt.Compare(b.CreatedAt), cmp.Compare(a.Seq, b.Seq), cmp.Compare(a.ID, b.ID))
}

// run releases what the funds no longer cover, makes an open item of each debt, and allocates what is free: first to the
// items that the funds name, then to the oldest. A branch's own funds go before those of the account that pays for it.
func (p *plan) run() {
	for _, held := range p.held {
		slices.SortStableFunc(held, func(a, b *allocation) int { return oldestFirst(p.docs[b.Invoice], p.docs[a.Invoice]) })
	}
	for _, account := range slices.Sorted(maps.Keys(p.funds)) {
		for _, f := range p.funds[account] {
			if f.Kind == fundOwed {
				p.itemise(f, Kind(f.Source), -f.Free, f.At)
			}
		}
		p.applyCorrections(account)
	}
	accounts := slices.Sorted(maps.Keys(p.funds)) // a release may have freed another account's funds
	for _, account := range accounts {
		p.coverShortfall(account)
	}
	debts := map[string][]*Invoice{} // what an account may pay, oldest first
	for _, v := range slices.SortedFunc(maps.Values(p.docs), oldestFirst) {
		for i := range v.Shares {
			debts[v.Shares[i].Account] = append(debts[v.Shares[i].Account], v)
		}
	}
	for _, account := range accounts {
		p.payNamed(account, debts[account])
	}
	for _, deposits := range []bool{false, true} {
		for _, forOthers := range []bool{false, true} {
			for _, account := range accounts {
				for _, v := range debts[account] {
					if deposits != (v.Kind == KindDeposit) || forOthers != (v.Account == account && len(v.Shares) > 1) {
						continue
					}
					for _, f := range p.funds[account] {
						p.pay(f, v, forOthers)
					}
				}
			}
		}
	}
	for _, account := range accounts {
		p.recoverUnnamed(account, debts[account])
		p.reverseSurplus(account)
	}
	for _, v := range p.docs {
		v.restate()
	}
}

// applyCorrections takes back what was charged back, and applies credit notes and write-offs to their invoices.
func (p *plan) applyCorrections(account string) {
	before := len(p.changes)
	for _, f := range p.funds[account] {
		its := func(a *allocation) bool { return a.Source == f.Source }
		if f.redo {
			p.release(account, MaxAmount, its)
		} else if f.Kind == fundPayment {
			p.release(account, -f.Free, its)
		}
	}
	if slices.ContainsFunc(p.changes[before:], func(a allocation) bool { return p.docs[a.Invoice].Kind == KindDeposit }) {
		p.closeReturnedDeposits(account)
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
		if own != nil { // a new credit note takes the place of write-offs, and then of payments, which become free
			for _, writeOffs := range []bool{true, false} {
				for _, payer := range []string{account, target.Account} {
					p.release(payer, f.usable, func(a *allocation) bool {
						return a.Invoice == target.ID && a.Debtor == account && writeOffs == (a.Kind == fundWriteOff)
					})
					p.pay(f, target, false)
				}
			}
		}
		p.pay(f, target, true)
	}
}

// payNamed sets what each fund can give, and lets funds pay the items that they name. A returned deposit names the
// deposits, unless it has been used and freed again. Money that has left the account is not usable.
func (p *plan) payNamed(account string, debts []*Invoice) {
	var gone money.Amount
	funds := p.funds[account]
	slices.SortStableFunc(funds, func(a, b *fund) int { return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Source, b.Source)) })
	for _, f := range funds {
		gone -= min(f.Free-f.reserved, 0)
	}
	for _, f := range funds {
		f.usable = max(f.Free-f.reserved, 0)
		if f.Kind != fundWriteOff {
			part := min(f.usable, gone)
			f.usable, gone = f.usable-part, gone-part
		}
	}
	for _, f := range funds {
		for _, v := range debts {
			switch {
			case f.Kind == fundDeposit && !f.freed && v.Kind == KindDeposit:
				p.pay(f, v, false)
			case f.Kind == fundPayment && (f.Target == v.ID || f.Target == "" && mentions(f.Reference, v.Number)):
				p.pay(f, v, true)
				p.recover(f, v, f.usable)
			}
		}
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
		if f.usable <= 0 || !own && !forOthers || f.Kind == fundWriteOff && v.Kind == KindDeposit {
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

// release takes back up to an amount of an account's matching allocations, from the newest item on. Money becomes free,
// and a write-off is reversed.
func (p *plan) release(account string, amount money.Amount, matches func(*allocation) bool) {
	for _, a := range p.held[account] {
		part := min(amount, a.Amount)
		if part <= 0 || !matches(a) {
			continue
		}
		a.Amount, amount = a.Amount-part, amount-part
		shares := p.docs[a.Invoice].Shares
		shares[slices.IndexFunc(shares, func(s Share) bool { return s.Account == a.Debtor })].Open += part
		if a.Kind == fundWriteOff {
			p.docs[a.Invoice].WrittenOff -= part
			p.reversed = append(p.reversed, allocation{account, a.Kind, a.Source, a.Invoice, a.Debtor, part})
		} else {
			f := p.fund(account, a.Kind, a.Source)
			f.Free, f.freed = f.Free+part, true
		}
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
