package invoices

import (
	"strconv"

	"meridian/central/core/payments"
	"meridian/internal/pure/money"
)

// recover lets up to an amount of a fresh fund pay what was written off an item, and reverses that much of the write-off.
func (p *plan) recover(f *fund, v *Invoice, amount money.Amount) {
	if !f.fresh || v.WrittenOff == 0 {
		return
	}
	for i := range v.Shares {
		before := v.WrittenOff
		p.release(v.Shares[i].Account, min(amount, f.usable), func(a *allocation) bool { return a.Invoice == v.ID && a.Kind == fundWriteOff })
		amount -= before - v.WrittenOff
		p.pay(f, v, true)
	}
}

// recoverUnnamed applies money that can be meant for nothing else to written-off debts: a returned deposit, and a payment
// to an account without a service.
func (p *plan) recoverUnnamed(account string, debts []*Invoice) {
	at, known := p.positions[account]
	if !known || p.frozen {
		return
	}
	for _, f := range p.funds[account] {
		if f.Kind == fundDeposit || !at.Served {
			for _, v := range debts {
				p.recover(f, v, p.free(account)-max(at.Unbilled, 0))
			}
		}
	}
}

// reverseSurplus reverses what a write-off of the account has left as credit, because the charges were refunded before
// they were invoiced.
func (p *plan) reverseSurplus(account string) {
	at, known := p.positions[account]
	if !known || p.frozen || !p.refunded {
		return
	}
	unbilled, credit := max(at.Unbilled+at.Goodwill, 0), at.balance
	for _, f := range p.funds[account] {
		if f.Kind != fundWriteOff || f.Free <= 0 {
			continue
		}
		needed := min(f.Free, unbilled)
		unbilled -= needed
		if surplus := min(f.Free-needed, credit); surplus >= at.Currency.MinorUnit() && f.At > at.Since {
			f.Free, credit = f.Free-surplus, credit-surplus
			p.reversed = append(p.reversed, allocation{Account: account, Kind: f.Kind, Source: f.Source, Amount: surplus})
		}
	}
}

// reversals debits the reversed write-offs. fundRows reads the write-off's id from the key.
func (p *plan) reversals(batch string) (out []payments.Adjustment) {
	for i, a := range p.reversed {
		reason := "the charge was refunded"
		if v := p.docs[a.Invoice]; v != nil {
			reason = v.Number
		}
		out = append(out, payments.Adjustment{Key: "invoice/recovered/" + a.Source + "/" + batch + "-" + strconv.Itoa(i+1),
			Account: a.Account, Kind: payments.WriteOffReversed, Amount: a.Amount, Reason: reason})
	}
	return out
}
