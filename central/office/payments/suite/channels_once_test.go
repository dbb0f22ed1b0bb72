package suite_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"meridian/central/api"
	"meridian/central/office/payments/gateways"
	"meridian/central/office/payments/terminals/osmp"
)

// The agent reports each payment never, once or twice, before or after its register, which comes twice.
func TestEachPaymentOfAnAgentIsCreditedOnceOrListed(t *testing.T) {
	t.Parallel()
	f := startTerminals(t)
	dice := rand.New(rand.NewPCG(1, 1)) //nolint:gosec // the cases must repeat
	var lines []string
	var steps []func()
	var credited int
	var listed string
	for txn := 10; txn < 50; txn++ {
		id := fmt.Sprint(txn)
		lines = append(lines, id+" anna "+id+".00")
		reports := dice.IntN(3)
		for range reports {
			steps = append(steps, func() { f.want(osmp.OK, pay(id, "anna", id+".00")) })
		}
		if reports > 0 {
			credited += txn
		} else {
			listed += id + " missing_here, "
		}
	}
	register := func() { f.Post(kiosk+"/registries", body{"content": inBase64(registry("01.02.2020", lines...))}, nil) }
	steps = append(steps, register, register)
	dice.Shuffle(len(steps), func(i, j int) { steps[i], steps[j] = steps[j], steps[i] })
	f.want(osmp.OK, pay("99", "boris", "10.00")) // the agent has sent a payment again under another id
	for _, step := range steps {
		step()
	}
	f.wantBalance("anna", fmt.Sprint(credited, ".00"))
	f.wantOpen(listed + "99 missing_there")
}

// Stripe sends each notice up to three times, in any order. One payment is in the wrong currency.
func TestEachCardPaymentIsCreditedOnceOrListed(t *testing.T) {
	t.Parallel()
	f := startCards(t)
	f.account("anna", "EUR")
	dice := rand.New(rand.NewPCG(1, 1)) //nolint:gosec // the cases must repeat
	var steps []func()
	send := func(kind string, object body) {
		for range 1 + dice.IntN(3) {
			steps = append(steps, func() { f.stripe(kind, object) })
		}
	}
	var kept int
	for amount := 10; amount < 30; amount++ {
		_, hosted := f.checkout("anna", body{"gateway": "stripe", "amount": fmt.Sprint(amount)})
		id := fmt.Sprint("pi_", amount)
		send(succeeded, intent(id, hosted, 100*amount, "eur"))
		if kept += amount; dice.IntN(3) == 0 {
			send("refund.created", reversal("re_"+id, id, 500))
			kept -= 5
		}
	}
	_, hosted := f.checkout("anna", body{"gateway": "stripe", "amount": "7"})
	send(succeeded, intent("pi_foreign", hosted, 700, "usd"))
	dice.Shuffle(len(steps), func(i, j int) { steps[i], steps[j] = steps[j], steps[i] })
	for _, step := range steps {
		step()
	}
	f.wantBalance("anna", fmt.Sprint(kept, ".00"))
	var unbooked api.List[gateways.CardNotice]
	if f.Get("/v1/card-notices", &unbooked); len(unbooked.Items) != 1 || unbooked.Items[0].Payment != "pi_foreign" {
		t.Errorf("the listed notices are %+v", unbooked.Items)
	}
}
