package vouchers

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/internal/format/sheet"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// Commission puts a share of the price of cards on a dealer's statement. The price of returned cards is negative. An
// unknown dealer, or one with another currency, is a fault of the field "dealer".
type Commission func(ctx context.Context, tx store.Tx, dealer, note string, price money.Amount, currency money.Currency, share tariff.Percent) error

// cardDesk records the sales of hotspot cards.
type cardDesk struct {
	*service
	commission Commission
}

func (d cardDesk) routes() {
	sale := op(batchesRoute+"/{number}/sales", "sell-hotspot-cards", "Record the sale of hotspot cards")
	sale.Description = "A card works without it. One that was used first is unpaid until its sale is recorded."
	api.Post(d.API, sale, d.sell)
	api.Post(d.API, op(batchesRoute+"/{number}/returns", "return-hotspot-cards", "Reverse the sale of unused hotspot cards"), d.takeBack)
}

// CardRange is the request of POST /v1/voucher-batches/{number}/returns.
type CardRange struct {
	Number int64 `json:"-" path:"number"`
	First  int64 `doc:"The first card's position in the batch." json:"first" minimum:"1"`
	Last   int64 `doc:"The last card's. The default is first." json:"last,omitempty"`
}

// CardSaleRequest is the request of POST /v1/voucher-batches/{number}/sales.
type CardSaleRequest struct {
	CardRange
	Method     string `doc:"The default is dealer if one is named, and otherwise cash." enum:"cash,bank,dealer" json:"method,omitempty"`
	Dealer     string `doc:"The code of the dealer who takes the cards, and owes their price." json:"dealer,omitempty" maxLength:"100"`
	Commission string `doc:"The dealer's share of the price, in per cent." form:"decimal" json:"commission,omitempty" maxLength:"30"`
}

func (d cardDesk) cardsOf(ctx context.Context, tx store.Tx, in CardRange) (Batch, []cardRow, error) {
	b, err := d.getBatch(ctx, tx, nil, byNumber{in.Number})
	last := cmp.Or(in.Last, in.First)
	switch {
	case err != nil:
		return b, nil, err
	case b.Hotspot == nil:
		return b, nil, fault.New(fault.Conflict, "", "", "only the sale of hotspot cards is recorded",
			"book the sale of other vouchers in your accounting program")
	case b.IssuedAt.IsZero():
		return b, nil, fault.New(fault.Conflict, "", "", "the batch has no codes yet", "issue them first")
	case in.First > b.Size:
		return b, nil, fault.Bad("first", fmt.Sprint(in.First), "the batch has no such card", fmt.Sprint("write a number from 1 to ", b.Size))
	case last < in.First || last > b.Size:
		return b, nil, fault.Bad("last", fmt.Sprint(last), "this is not a valid last card", fmt.Sprint("write a number from ", in.First, " to ", b.Size))
	}
	cards, err := readCards(ctx, tx, b.Number, in.First, last)
	return b, cards, err
}

func errCard(b *Batch, c *cardRow, problem string) error {
	return fault.New(fault.Conflict, "first", "", "card "+serialNumber(b.Number, c.Seq)+" "+problem, "leave it out")
}

func (d cardDesk) sell(ctx context.Context, tx store.Tx, call *api.Call, in CardSaleRequest) (Batch, error) {
	dealer, method := strings.ToUpper(strings.TrimSpace(in.Dealer)), cmp.Or(in.Method, inCash)
	if dealer != "" && in.Method == "" {
		method = byDealer
	}
	ppm, err := sheet.ParsePercent(strings.TrimSuffix(cmp.Or(in.Commission, "0"), "%") + "%")
	share := tariff.Percent(ppm)
	var problems fault.Collector
	problems.Need(err == nil && share >= 0 && share <= tariff.Hundred, "commission", in.Commission,
		"this is not a valid percentage", "write a number from 0 to 100")
	problems.Need(dealer != "" || method != byDealer && share == 0, "dealer", "", "this field is required", "fill it in")
	if err := problems.Err(); err != nil {
		return Batch{}, err
	}
	b, cards, err := d.cardsOf(ctx, tx, in.CardRange)
	if err != nil {
		return b, err
	}
	var fresh, used []cardRow
	for _, c := range cards {
		was := c.Method
		switch c.Method, c.Dealer, c.Commission = method, dealer, share; {
		case was == unpaid:
			used = append(used, c)
		case was != "":
			return b, errCard(&b, &c, "is already sold")
		case c.Blocked || b.State != stateActive:
			return b, errCard(&b, &c, "is blocked or has expired")
		default:
			fresh = append(fresh, c)
		}
	}
	if err := d.sellCards(ctx, tx, &b, fresh, d.Now()); err != nil {
		return b, err
	}
	if err := d.postCards(ctx, tx, &b, CardPayment, d.Now(), 1, used); err != nil {
		return b, err
	}
	cards = slices.Concat(fresh, used)
	slices.SortFunc(cards, func(x, y cardRow) int { return cmp.Compare(x.Seq, y.Seq) })
	if err := d.share(ctx, tx, &b, 1, cards); err != nil {
		return b, err
	}
	return d.changedCards(ctx, tx, call, &b, cards)
}

// takeBack puts sold cards back into stock. They stay valid, so that a mistaken entry wastes none.
func (d cardDesk) takeBack(ctx context.Context, tx store.Tx, call *api.Call, in CardRange) (Batch, error) {
	b, cards, err := d.cardsOf(ctx, tx, in)
	if err != nil {
		return b, err
	}
	for i := range cards {
		switch c := &cards[i]; {
		case c.FirstUse != 0:
			return b, errCard(&b, c, "has been used")
		case c.Method == "":
			return b, errCard(&b, c, "is not sold")
		}
	}
	expired := slices.DeleteFunc(slices.Clone(cards), func(c cardRow) bool { return c.Earned != CardExpiry })
	if err := d.postCards(ctx, tx, &b, CardExpiry, d.Now(), -1, expired); err != nil {
		return b, err
	}
	if err := d.postCards(ctx, tx, &b, CardSale, d.Now(), -1, cards); err != nil {
		return b, err
	}
	if err := d.share(ctx, tx, &b, -1, cards); err != nil {
		return b, err
	}
	api.Count(ctx, api.Value{
		Limit: access.PaymentsTake, Object: "returned hotspot cards", Amount: b.price() * money.Amount(len(cards)),
		Currency: money.Currency(b.Currency),
	})
	return d.changedCards(ctx, tx, call, &b, db.Column(cards, func(c cardRow) cardRow { return cardRow{Seq: c.Seq} }))
}

// share gives the dealers of some cards their commission, or with the sign -1 takes it back.
func (d cardDesk) share(ctx context.Context, tx store.Tx, b *Batch, sign int, cards []cardRow) error {
	for _, group := range grouped(cards, func(c *cardRow) cardRow { return cardRow{Dealer: c.Dealer, Commission: c.Commission} }) {
		c, note := &group[0], serialNumber(b.Number, group[0].Seq)
		if c.Dealer == "" {
			continue
		}
		if len(group) > 1 {
			note += " … " + serialNumber(b.Number, group[len(group)-1].Seq)
		}
		if err := d.commission(ctx, tx, c.Dealer, note, b.price()*money.Amount(sign*len(group)), money.Currency(b.Currency), c.Commission); err != nil {
			return err
		}
	}
	return nil
}

func (d cardDesk) changedCards(ctx context.Context, tx store.Tx, call *api.Call, b *Batch, cards []cardRow) (Batch, error) {
	if err := saveCards(ctx, tx, b.Number, cards); err != nil {
		return Batch{}, err
	}
	return d.changedBatch(ctx, tx, call, b.Number)
}
