package invoices

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strconv"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/entities"
	"meridian/internal/pure/money"
)

// itemPrefixes begin the numbers of the open items that are no documents.
var itemPrefixes = map[Kind]string{KindChargeback: "CB", KindOpeningDebt: "BF", KindDeposit: "DEP", KindOtherDebt: "DUE"}

// itemise makes an open item of a fund's debt, in whole minor units. It falls due at the Unix microsecond at, or now.
func (p *plan) itemise(f *fund, kind Kind, amount money.Amount, at int64) {
	account, known := p.positions[f.Account]
	if !known {
		return
	}
	if amount = floor(amount, account.Currency.MinorUnit()); amount > 0 {
		v := p.newItem(account, kind, amount, at)
		f.Free += amount
		p.docs[v.ID], p.items = v, append(p.items, v)
	}
}

// coverShortfall handles money that has left an account which no longer has it. Items that bonuses had paid are open
// again, and the rest becomes an item of its own. Credit that is on no document yet covers a shortfall. An allowance
// that expires reopens nothing.
func (p *plan) coverShortfall(account string) {
	at := p.positions[account]
	short := func() money.Amount { return -p.free(account) + min(at.Unbilled, 0) }
	if p.frozen || short() <= 0 {
		return
	}
	other := p.fund(account, fundOther, "")
	if !other.hasAllowance {
		p.release(account, short(), func(a *allocation) bool { return a.Kind == fundOther })
	}
	kind := KindOtherDebt
	if at.Reversals {
		kind = KindChargeback
	}
	p.itemise(other, kind, short(), 0)
}

// closeReturnedDeposits follows the reversal of a payment that had paid a deposit. A deposit that was returned cannot be
// owed again, so the returns settle the oldest deposits. Whatever they had paid instead is open again.
func (p *plan) closeReturnedDeposits(account string) {
	var returned money.Amount
	for _, f := range p.funds[account] {
		if f.Kind == fundDeposit {
			returned += f.Free
		}
	}
	for _, a := range p.held[account] {
		if a.Kind == fundDeposit {
			returned += a.Amount
		}
	}
	var ended []*Invoice
	for _, v := range slices.SortedFunc(maps.Values(p.docs), oldestFirst) {
		if v.Kind == KindDeposit && v.Account == account && returned > 0 {
			ended, returned = append(ended, v), returned-v.Total
		}
	}
	elsewhere := func(a *allocation) bool { return a.Kind == fundDeposit && !slices.Contains(ended, p.docs[a.Invoice]) }
	for _, v := range ended {
		for range 2 { // first with what is free
			for _, f := range p.funds[account] {
				if f.Kind == fundDeposit {
					f.usable = f.Free
					p.pay(f, v, false)
				}
			}
			p.release(account, v.Shares[0].Open, elsewhere)
		}
	}
}

func (s *Service) newItem(a position, kind Kind, amount money.Amount, at int64) *Invoice {
	v := &Invoice{ID: s.env.NewID(), Kind: kind, State: Issued, Account: a.Account, Currency: a.Currency, Date: s.Today(), Due: s.Today(),
		CreatedAt: s.env.Now().Truncate(time.Microsecond), Net: amount, Total: amount,
		Shares: []Share{{Account: a.Account, Total: amount, Open: amount}}}
	if at != 0 {
		v.Due = Day(time.UnixMicro(at).In(s.zone))
	}
	return v
}

// insertItems numbers and stores new items. A number is a prefix, the account's number and a counter.
func insertItems(ctx context.Context, tx store.Tx, items []*Invoice) error {
	if len(items) == 0 {
		return nil
	}
	ids := accountsOf(items)
	accounts, err := readAccounts(ctx, tx, ids)
	if err != nil {
		return err
	}
	sellers, err := entities.All(ctx, tx)
	if err != nil {
		return err
	}
	earlier, err := db.Values[string](ctx, tx, "count open items", `SELECT account FROM invoice_shares
		WHERE account = ANY($1::TEXT[]) AND NOT `+DocumentSQL, ids)
	if err != nil {
		return err
	}
	count := map[string]int{}
	for _, account := range earlier {
		count[account]++
	}
	for _, v := range items {
		a := accounts[v.Account]
		count[a.ID]++
		v.Customer, v.Region, v.Entity, v.Shares[0].Number = cmp.Or(a.Payer, a.Customer), a.Home, sellers.ForRegion(a.Home).ID, a.Number
		v.Language = a.Language
		v.Number = itemPrefixes[v.Kind] + "-" + cmp.Or(a.Number, a.ID) + "-" + strconv.Itoa(count[a.ID])
	}
	if err := insertHeaders(ctx, tx, db.Column(items, func(v *Invoice) stored { return stored{v, "{}", nil} })); err != nil {
		return err
	}
	return insertShares(ctx, tx, items)
}

// OpenItems is all that an account owes, apart from charges that are not invoiced yet.
type OpenItems struct {
	Currency string     `json:"currency"`
	Owed     string     `json:"owed"`
	Items    []OpenItem `doc:"In the order in which a payment settles them." json:"items" nullable:"false"`
}

// OpenItem is one debt.
type OpenItem struct {
	ID      string `json:"id"`
	Number  string `doc:"A payment that names it pays this item first." json:"number"`
	Kind    Kind   `enum:"invoice,debit_note,chargeback,opening_debt,deposit,other_debt" json:"kind"`
	Date    string `format:"date" json:"date"`
	DueDate string `format:"date" json:"due_date"`
	Total   string `json:"total"`
	Open    string `json:"open"`
	Overdue bool   `json:"overdue"`

	Account  string `doc:"The account that pays. It is another one for a branch's part of its company's invoice." json:"account"`
	Customer string `doc:"The buyer." json:"customer"`
}

// OpenItems lists what an account has to pay. Of an invoice to its company, a branch has its own subtotal.
func (s *Service) OpenItems(ctx context.Context, tx store.Tx, account string) (out OpenItems, _ error) {
	a, err := s.env.Core.Accounts.Account(ctx, tx, "id", account)
	if err != nil {
		return out, err
	}
	p, err := readOpen(ctx, tx, []string{account})
	if err != nil {
		return out, err
	}
	var owed money.Amount
	out.Items = []OpenItem{}
	for _, v := range slices.SortedFunc(maps.Values(p.docs), oldestFirst) {
		total, open := v.Total, v.Open
		if v.Account != account {
			share := v.Shares[slices.IndexFunc(v.Shares, func(s Share) bool { return s.Account == account })]
			total, open = share.Total, floor(share.Open, v.Currency.MinorUnit())
		}
		if owed += open; open > 0 {
			out.Items = append(out.Items, OpenItem{v.ID, v.Number, v.Kind, dateText(v.Date), dateText(v.Due), v.text(total), v.text(open),
				s.Today().After(v.Due), v.Account, v.Customer})
		}
	}
	out.Currency, out.Owed = string(a.Currency), AmountText(owed, a.Currency)
	return out, nil
}

type accountRef struct {
	ID string `json:"-" path:"id"`
}

func (s *Service) openItems(ctx context.Context, tx store.Tx, _ *api.Call, in accountRef) (OpenItems, error) {
	return s.OpenItems(ctx, tx, in.ID)
}
