package showcase

import (
	"fmt"

	"meridian/cmd/meridian/plant"
)

// addEquipment adds a stock with one rental, a blocklist entry, credit checks, and a customer who leaves.
func (b *builder) addEquipment() {
	var serials []string
	for n := range 12 {
		serials = append(serials, fmt.Sprintf("DEMO%04d", n+1))
	}
	b.post("admin", "/v1/equipment", "terminals", object{"serials": serials, "model": "Fibre terminal FT-200", "deposit": "30.00"})
	b.post("security", "/v1/blocklist", "forged", object{"kind": "document", "value": "DEMO999999", "reason": "fraud", "reference": "Case 17"})
	leaver := line{id: "mira.holt", login: "mira.holt", region: plant.Region, plan: "fibre-100", deposit: "80.00", method: "bank",
		customer: object{"id": "mira.holt", "kind": "individual", "name": "Mira Holt"}}
	b.addLine(leaver)
	b.awaitCharge(leaver)
	b.post("agent", "/v1/credit-checks", leaver.id, object{"customer": leaver.id})
	b.post("agent", "/v1/equipment-rentals", leaver.id, object{"subscription": leaver.subscription(), "serial": serials[0]})
	b.post("agent", "/v1/terminations", leaver.id, object{"subscriptions": []string{leaver.subscription()}, "reason": "moving"})
}
