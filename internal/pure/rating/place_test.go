package rating

import (
	"testing"

	"meridian/internal/pure/tariff"
)

// A price that is too fine because a promotion takes a part of it off is told at the
// promotion: its rate stands in no sheet.
func TestAPromotionsPriceIsToldAtThePromotion(t *testing.T) {
	o := &tariff.Offering{
		ID: "o", Version: 1, Name: "O", Currency: "EUR", Service: "voice", Windows: []tariff.Window{{Name: "night", To: 6 * 3600}},
		Usage: []tariff.Usage{{Name: "calls", Unit: tariff.Seconds, Rates: []tariff.Rate{
			{Price: tariff.Price{Amount: 1, Per: 1_000_000_007}}, {Window: "night", Price: tariff.Price{Amount: 1, Per: 1_000_000_009}}}}},
		Profile: tariff.Profile{SessionLimit: 1, InterimSeconds: 60}, Reservation: tariff.Reservation{Quota: 60, TTLSeconds: 180}, Overrun: tariff.Owed,
	}
	if _, err := Compile(o, Env{}); err != nil {
		t.Fatal(err)
	}
	o.Promotions = []tariff.Promotion{{ID: "fee", Name: "Fee", Kind: tariff.TopUpBonus, Bonus: []tariff.BonusTier{{Amount: 1}}}, {ID: "odd", Name: "Odd", Kind: tariff.Discount, Percent: 123_457}}
	_, err := Compile(o, Env{})
	if faults := tariff.Faults(err); len(faults) != 1 || faults[0].Path != "promotions[1]" {
		t.Errorf("got %v, want a fault at promotions[1]", err)
	}
}
