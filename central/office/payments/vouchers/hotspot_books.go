package vouchers

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/ledger"
	"meridian/central/database/db"
	"meridian/central/office/billing/entities"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/billing/runs"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// A card buys one service at a known rate of tax, so its tax is due at the sale. The rest of its price is owed to its
// holder until the first use or the expiry makes it revenue.

// Accounts of hotspot cards in the general ledger.
const (
	CardsUnused  = "liability/hotspot-cards"
	CardsUnpaid  = "asset/hotspot-unpaid" // used without a recorded sale
	CardsUsed    = "income/hotspot"
	CardsExpired = "income/hotspot-expired"
)

// Kinds of the journals of hotspot cards.
const (
	CardSale    = "hotspot_sale"
	CardPayment = "hotspot_payment" // for cards that were used without a recorded sale
	CardUse     = "hotspot_use"
	CardExpiry  = "hotspot_expiry"
)

// CardEntries is a subquery for reports, with a row for each journal of hotspot cards. gross includes tax, and a
// reversal is negative. The journal's source is "hotspot/", the region, the batch and an id.
const CardEntries = `(SELECT ''::TEXT AS account, region, day, kind, method, entity, category, rate, currency, gross, tax FROM hotspot_entries)`

// How a card was paid for.
const (
	inCash   = "cash"
	byBank   = "bank"
	byDealer = "dealer"
	unpaid   = "unpaid"
)

// paidInto returns the account that a sale is debited to. The names are those of package books.
func paidInto(method string) string {
	return map[string]string{inCash: "asset/cash-desks", byBank: journal.Cash, byDealer: "asset/payment-agents", unpaid: CardsUnpaid}[method]
}

// taxBasis is how a sale is taxed.
type taxBasis struct {
	Entity, Category string
	Rate             tariff.Percent
	rated            bool // its tax code has a rate
}

// cardRow is a row of hotspot_cards.
type cardRow struct {
	Seq            int64
	Method, Dealer string
	Commission     tariff.Percent
	taxBasis
	Tax             money.Amount
	Earned          string // "", CardUse or CardExpiry
	FirstUse, Bytes int64
	Blocked         bool // by its serial number
}

func readCards(ctx context.Context, tx store.Tx, batch, first, last int64) ([]cardRow, error) {
	return db.Rows[cardRow](ctx, tx, "read hotspot cards", `SELECT c.seq, method, dealer, commission, entity, category, rate, tax, earned, first_use, bytes,
			v.block_reason <> '' AS blocked
		FROM hotspot_cards AS c JOIN vouchers AS v ON v.batch = c.batch AND v.seq = c.seq
		WHERE c.batch = $1 AND c.seq BETWEEN $2 AND $3 ORDER BY c.seq`, batch, first, last)
}

func saveCards(ctx context.Context, tx store.Tx, batch int64, cards []cardRow) error {
	var numbers [7][]int64
	var texts [5][]string
	for _, c := range cards {
		for i, n := range [...]int64{batch, c.Seq, int64(c.Commission), int64(c.Rate), int64(c.Tax), c.FirstUse, c.Bytes} {
			numbers[i] = append(numbers[i], n)
		}
		for i, text := range [...]string{c.Method, c.Dealer, c.Entity, c.Category, c.Earned} {
			texts[i] = append(texts[i], text)
		}
	}
	_, err := db.Exec(ctx, tx, "change hotspot cards", `UPDATE hotspot_cards AS c
		SET commission = t.commission, rate = t.rate, tax = t.tax, first_use = t.first_use,
			bytes = t.bytes, method = t.method, dealer = t.dealer, entity = t.entity, category = t.category, earned = t.earned
		FROM unnest($1::INT8[], $2::INT8[], $3::INT8[], $4::INT8[], $5::INT8[], $6::INT8[], $7::INT8[], $8::TEXT[],
		$9::TEXT[], $10::TEXT[], $11::TEXT[], $12::TEXT[])
			AS t (batch, seq, commission, rate, tax, first_use, bytes, method, dealer, entity, category, earned)
		WHERE c.batch = t.batch AND c.seq = t.seq`,
		numbers[0], numbers[1], numbers[2], numbers[3], numbers[4], numbers[5], numbers[6], texts[0], texts[1], texts[2], texts[3], texts[4])
	return err
}

// cardTax returns how the legal entity that serves a region taxes a sale at an instant.
func (s *service) cardTax(ctx context.Context, tx store.Tx, region, code string, at time.Time) (taxBasis, error) {
	schedule, err := runs.LoadTaxSchedule(ctx, tx, s.Env)
	if err != nil {
		return taxBasis{}, err
	}
	t, day := taxBasis{Entity: cmp.Or(schedule.Sellers[region], entities.DefaultID), Category: invoices.TaxOutside}, s.dayOf(at)
	if code = cmp.Or(code, schedule.DefaultCode); code != "" {
		t.Category = invoices.TaxZero
	}
	for _, span := range schedule.Spans {
		if span.Entity == t.Entity && span.Code == code && !day.Before(span.From) && day.Before(span.Until) {
			t.Rate, t.rated = span.Percent, true
		}
	}
	if t.Rate > 0 {
		t.Category = invoices.TaxStandard
	}
	return t, nil
}

func (s *service) dayOf(at time.Time) time.Time {
	year, month, day := at.In(s.zone).Date()
	return time.Date(year, month, day, 0, 0, 0, 0, time.UTC)
}

func (b *Batch) price() money.Amount {
	price, _ := money.Parse(b.Amount) // readBatches wrote it
	return price
}

// sellCards books the sale of cards that have none, at the rate of tax of an instant. Each card's tax is rounded, as
// each is a sale to one guest.
func (s *service) sellCards(ctx context.Context, tx store.Tx, b *Batch, cards []cardRow, taxedAt time.Time) error {
	basis, err := s.cardTax(ctx, tx, b.Region, b.Hotspot.TaxCode, taxedAt)
	if err != nil {
		return err
	}
	unit := money.Currency(b.Currency).MinorUnit()
	coins, err := money.MulDiv(int64(b.price()/unit), int64(basis.Rate), int64(tariff.Hundred+basis.Rate), money.HalfUp)
	if err != nil {
		return fmt.Errorf("compute the tax of batch %d: %w", b.Number, err)
	}
	for i := range cards {
		cards[i].taxBasis, cards[i].Tax = basis, money.Amount(coins)*unit
	}
	return s.postCards(ctx, tx, b, CardSale, s.Now(), 1, cards)
}

// earnByUse makes revenue of one card. A card without a recorded sale was sold all the same, and one that was booked as
// expired had been used in a region that was cut off.
func (s *service) earnByUse(ctx context.Context, tx store.Tx, b *Batch, one []cardRow, at time.Time) (err error) {
	switch c := &one[0]; {
	case c.Method == "":
		c.Method = unpaid
		err = s.sellCards(ctx, tx, b, one, at)
	case c.Earned == CardExpiry:
		err = s.postCards(ctx, tx, b, CardExpiry, s.ends(b), -1, one)
	}
	if one[0].Earned = CardUse; err != nil {
		return err
	}
	return s.postCards(ctx, tx, b, CardUse, at, 1, one)
}

func (s *service) earnByExpiry(ctx context.Context, tx store.Tx, b *Batch) error {
	cards, err := readCards(ctx, tx, b.Number, 1, b.Size)
	if cards = slices.DeleteFunc(cards, func(c cardRow) bool { return c.Method == "" || c.Earned != "" }); err != nil || len(cards) == 0 {
		return err
	}
	for i := range cards {
		cards[i].Earned = CardExpiry
	}
	if err := s.postCards(ctx, tx, b, CardExpiry, s.ends(b), 1, cards); err != nil {
		return err
	}
	return saveCards(ctx, tx, b.Number, cards)
}

// grouped splits cards by a key, in the order of their first cards.
func grouped[K comparable](cards []cardRow, key func(*cardRow) K) (groups [][]cardRow) {
	places := map[K]int{}
	for i := range cards {
		k := key(&cards[i])
		if _, known := places[k]; !known {
			places[k], groups = len(groups), append(groups, nil)
		}
		groups[places[k]] = append(groups[places[k]], cards[i])
	}
	return groups
}

// postCards posts a journal for the cards of each way of payment and rate of tax. With the sign -1 it reverses one.
func (s *service) postCards(ctx context.Context, tx store.Tx, b *Batch, kind string, at time.Time, sign int64, cards []cardRow) error {
	for _, group := range grouped(cards, func(c *cardRow) cardRow { return cardRow{Method: c.Method, taxBasis: c.taxBasis, Tax: c.Tax} }) {
		c, n, id := &group[0], sign*int64(len(group)), s.NewID()
		gross, tax := n*int64(b.price()), n*int64(c.Tax)
		j := journal.Journal{Source: fmt.Sprintf("hotspot/%s/%d/%s", b.Region, b.Number, id), At: at.UnixMicro(), Kind: kind}
		debit := func(account string, amount int64) {
			if amount != 0 {
				j.Postings = append(j.Postings, journal.Posting{Account: account, Unit: journal.Unit(b.Currency), Amount: amount})
			}
		}
		switch kind {
		case CardSale:
			debit(paidInto(c.Method), gross)
			debit(CardsUnused, tax-gross)
			debit(journal.TaxPayable, -tax)
		case CardPayment:
			debit(paidInto(c.Method), gross)
			debit(CardsUnpaid, -gross)
		default: // revenue is booked at gross prices, as that of charges is
			debit(CardsUnused, gross-tax)
			debit(invoices.TaxIncluded, tax)
			debit(map[string]string{CardUse: CardsUsed, CardExpiry: CardsExpired}[kind], -gross)
		}
		if err := ledger.NewBooks(s.DB.Ledger).Post(ctx, tx, j.Source, []journal.Journal{j}); err != nil {
			return err
		}
		if _, err := db.Exec(ctx, tx, "note a journal of hotspot cards", `INSERT INTO hotspot_entries
			(region, day, id, batch, kind, method, entity, category, rate, currency, gross, tax) VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12)`,
			b.Region, s.dayOf(at), id, b.Number, kind, c.Method, c.Entity, c.Category, int64(c.Rate), b.Currency, gross, tax); err != nil {
			return err
		}
	}
	return nil
}
