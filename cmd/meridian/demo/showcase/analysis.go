package showcase

import "meridian/cmd/meridian/local/plant"

// addAnalysis books one payment twice for revenue assurance to find, and trains the churn model.
func (b *builder) addAnalysis() {
	for _, name := range []string{"once", "twice"} {
		b.post("finance", "/v1/deposits", name, object{
			"account": companies()[0].account(), "amount": "35.00", "currency": plant.Currency, "method": "bank", "reference": "Transfer 4471",
		})
	}
	b.post("security", "/v1/assurance/runs", "first", object{})
	b.post("analyst", "/v1/churn/runs", "first", object{"invented_data": true})
}
