package showcase

import (
	"time"

	"meridian/cmd/meridian/local/plant"
)

// addPayments sets up the payment channels, a campaign and an address pool.
func (b *builder) addPayments() {
	b.post("cashier", "/v1/cash/shifts", "first", object{"desk": "Main Street", "float": []object{{"amount": "100.00", "currency": plant.Currency}}})
	b.post("cashier", "/v1/cash/receipts", "first", object{"account": companies()[2].account(), "amount": "20.00", "tendered": "50.00"})
	b.post("finance", "/v1/voucher-batches", "first", object{"name": "Internet 10", "amount": "10.00", "currency": plant.Currency, "size": 42,
		"expires": time.Now().AddDate(5, 0, 0).Format(time.DateOnly)})
	b.post("admin", "/v1/card-gateways", "test", object{"id": "test", "kind": "test", "name": "Test gateway"})
	b.post("agent", "/v1/accounts/"+companies()[2].account()+"/payment-links", "first", object{"amount": "12.50"})
	b.post("admin", "/v1/terminals/agents", "kiosk", object{
		"id": "kiosk", "name": "Kiosk Pay", "currency": plant.Currency, "secret": tokenOf(b.plant, "kiosk"),
	})
	b.post("marketer", "/v1/campaigns", "first", object{"name": "Spring offer", "channel": "email", "subject": "Twice the speed",
		"text": "Dear {name}, your line can now be twice as fast.", "audience": object{"status": "active"}})
	b.post("noc", "/v1/address-pools", "business", object{"region": plant.Region, "name": "business", "serves": "business",
		"ipv4": []string{"198.51.100.0/24"}, "delegated": "2001:db8:100::/40"})
}
