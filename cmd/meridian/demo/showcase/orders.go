package showcase

import "meridian/cmd/meridian/local/plant"

// addOrders leaves new connections at the identity check, the offer and the installation.
func (b *builder) addOrders() {
	const orders = "/v1/sales-orders"
	for _, o := range []struct {
		name, phone, street string
		steps               int
	}{
		{"Felix Marlowe", "447700900321", "3 Osprey Close", 0},
		{"Нина Соколова", "447700900322", "27 Mill Road", 2},
		{"كريم الحداد", "447700900323", "8 Harbour View", 5},
	} {
		id := b.create("agent", orders, o.phone, object{
			"process": "new_connection", "name": o.name, "phone": "+" + o.phone, "region": plant.Region, "address": object{"street": o.street, "city": "Kiel"},
		})
		steps := []struct {
			step, name string
			data       object
		}{
			{"identity", "pass", object{"verified": true, "document": object{"number": "DEMO" + o.phone[6:]}}},
			{"credit", "pass", object{}},
			{"offer", "pass", object{"offering": "fibre-100"}},
			{"contract", "prepare", object{}},
			{"contract", "pass", object{"signed": true}},
		}
		for _, s := range steps[:o.steps] {
			b.post("agent", orders+"/"+id+"/"+s.step, s.name, s.data)
		}
	}
}
