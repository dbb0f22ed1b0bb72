package showcase

import (
	"fmt"

	"meridian/cmd/meridian/local/plant"
)

// addEquipment adds a stock with one rental, a blocklist entry, credit checks, and a customer who leaves.
func (b *builder) addEquipment() {
	var serials []string
	for n := range 12 {
		serials = append(serials, fmt.Sprintf("DEMO%04d", n+1))
	}
	b.post("admin", "/v1/equipment", "terminals", object{"serials": serials, "model": "Fibre terminal FT-200", "deposit": "30.00"})
	b.post("security", "/v1/blocklist", "forged", object{"kind": "document", "value": "DEMO999999", "reason": "fraud", "reference": "Case 17"})
	mover := line{id: "mira.holt", login: "mira.holt", region: plant.Region, plan: "fibre-100", deposit: "80.00", method: "bank",
		customer: object{"id": "mira.holt", "kind": "individual", "name": "Mira Holt"}}
	b.addLine(mover)
	b.awaitCharge(mover)
	b.post("agent", "/v1/credit-checks", mover.id, object{"customer": mover.id})
	b.post("agent", "/v1/equipment-rentals", mover.id, object{"subscription": mover.subscription(), "serial": serials[0]})
	b.post("agent", "/v1/terminations", mover.id, object{"subscriptions": []string{mover.subscription()}, "reason": "moving"})
}
