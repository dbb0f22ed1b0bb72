package fsm

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"meridian/edge/command"
	"meridian/internal/format/sheet"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/why"
	"meridian/internal/trial"
)

// night is a partner's cinema: tickets at 8.50, ten or more at 7.00 for all of them; by
// card, 1.5 % of the payment and 0.10.
func night() *tariff.Offering {
	o := flat()
	o.ID, o.Recurring, o.Services = "night", nil, []string{"cinema"}
	o.Usage = []tariff.Usage{
		{Name: "tickets", Service: "cinema", Unit: tariff.Events, Shares: []tariff.Share{{Partner: "cinema", Percent: 80 * tariff.Hundred / 100}},
			Rates: []tariff.Rate{{Mode: tariff.Volume, Tiers: []tariff.Tier{{UpTo: 9, Price: tariff.Price{Amount: 8_500_000, Per: 1}}, {Price: tariff.Price{Amount: 7_000_000, Per: 1}}}}}},
		{Name: "card", Service: "cinema", Unit: tariff.Money, Rates: []tariff.Rate{{Fee: 100_000, Price: tariff.Price{Amount: 15, Per: 1000}}}},
	}
	return o
}

func (r *region) sellFor(id, usage string, amount money.Amount) command.Result {
	return r.apply(&command.Event{ID: id, Subscription: "sub", Usage: usage, Quantity: int64(amount), Parts: true, Event: r.now})
}

// By hand: 3 × 8.50 = 25.50; 12 × 7.00 = 84.00; 24.00 by card cost 0.10 + 0.36 = 0.46. Then
// 70.00 are left of 179.96, and ten tickets are 70.00, though nine alone are 76.50.
func TestTicketsByVolumeAndPaymentsByCard(t *testing.T) {
	if err := night().Publishable(); err != nil {
		t.Fatal(err)
	}
	r := newRegion(t, 179_960_000, night())
	for _, c := range []struct {
		id, usage string
		tickets   int64
		amount    money.Amount
		refused   command.Reason
		charged   money.Amount // in all
	}{
		{"t1", "tickets", 3, 0, 0, 25_500_000},
		{"t2", "tickets", 12, 0, 0, 109_500_000},
		{"c1", "card", 0, 24 * eur, 0, 109_960_000},
		{"c1", "card", 0, 24 * eur, 0, 109_960_000}, // once
		{"c2", "card", 24, 0, command.ReasonUnit, 109_960_000},
		{"t3", "tickets", 0, 10, command.ReasonUnit, 109_960_000},
		{"c2", "card", 0, command.MaxParts + 1, command.ReasonNoOffering, 109_960_000},
		{"t3", "tickets", 9, 0, command.ReasonNoBalance, 109_960_000},
		{"t3", "tickets", 10, 0, 0, 179_960_000},
		{"c3", "card", 0, 1, command.ReasonNoBalance, 179_960_000},
	} {
		res := command.Result{}
		if c.amount != 0 {
			res = r.sellFor(c.id, c.usage, c.amount)
		} else {
			res = r.sell(c.id, c.usage, c.tickets, "")
		}
		r.want(c.id+" refused", res.Reason, c.refused)
		r.want("charged after "+c.id, r.sold(), c.charged)
		r.reloaded()
		r.tick(60)
	}
	r.want("paid", r.paid(), "1:3=25500000, charge 25500000, 2:12=84000000, charge 84000000, fee:0=100000, card:24000000=360000, charge 460000, 2:10=70000000, charge 70000000")
	r.days(1)
	r.want("a day later", r.sellFor("c1", "card", 24*eur).Code, command.Repeated)
	r.want("another sum", r.sellFor("c1", "card", 25*eur).Code, command.OutOfOrder)
}

// Random tickets and payments, a bonus before the subscriber's money, come to the same by
// `meridian rate`: what is refused there is refused here.
func TestVolumeAndMoneyCostTheSameInATrial(t *testing.T) {
	rng := rand.New(rand.NewPCG(5, 8))
	refused := 0
	for run := range 60 {
		o := night()
		o.Usage[0].Rates[0].Tiers[1].Price.Amount, o.Usage[0].Rates[0].Tiers[1].Flat = money.Amount(rng.Int64N(9))*eur, money.Amount(rng.Int64N(2))*eur
		o.Usage[0].MinEvent, o.Usage[1].MaxEvent, o.Usage[1].Free.Units = money.Amount(rng.Int64N(2)*10)*eur, 2*eur, rng.Int64N(2)*5_000_000
		o.Allowances = []tariff.Allowance{{Name: "bonus", Unit: tariff.Money, Amount: 1 + rng.Int64N(100_000_000), Priority: -1}}
		r := newRegion(t, 200*eur, o)
		tr, err := trial.New([]tariff.Offering{*o}, nil)
		if err != nil {
			t.Fatal(err)
		}
		if err := tr.Start("balances", []trial.Balance{{Subscription: "sub", Balance: tariff.MoneyBalance, Value: "200"}}); err != nil {
			t.Fatal(err)
		}
		var events []trial.Event
		got, names := map[string]int64{}, map[string]string{"a/cash": tariff.MoneyBalance}
		for i := range 12 {
			e, id := trial.Event{Subscription: "sub", Event: "debit", Start: time.Unix(r.now, 0).UTC().Format(time.RFC3339)}, fmt.Sprint("e", i)
			var res command.Result
			if n := 1 + rng.Int64N(14); rng.IntN(3) > 0 {
				e.Usage, e.Quantity = "tickets", fmt.Sprint(n)
				res = r.sell(id, "tickets", n, "")
			} else {
				n = 1 + rng.Int64N(300_000_000)
				e.Usage, e.Quantity = "card", money.Amount(n).String()
				res = r.sellFor(id, "card", money.Amount(n))
			}
			events = append(events, e)
			if res.Code == command.Refused {
				refused++
			}
			r.tick(rng.Int64N(3600))
		}
		rows, err := tr.Rate("usage", events, why.Language(""))
		if err != nil {
			t.Fatal(err)
		}
		want := map[string]int64{}
		for _, row := range rows {
			for _, p := range row.Payments {
				n, err := sheet.ParseQuantity(p.Amount, p.Unit)
				if err != nil {
					t.Fatal(err)
				}
				want[p.Balance] += n
			}
		}
		for _, e := range r.entries {
			switch e.Kind {
			case journal.KindGiven:
				names[e.Bucket] = e.Detail
			case journal.KindCharge:
				got[names[e.Bucket]] += e.Amount
			}
		}
		if told(want) != told(got) {
			t.Fatalf("run %d: the trial says %s, the edge %s\n%+v", run, told(want), told(got), events)
		}
	}
	if refused < 30 {
		t.Errorf("%d sales were refused: too few", refused)
	}
}
