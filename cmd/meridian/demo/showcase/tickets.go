package showcase

import "meridian/cmd/meridian/local/plant"

// addTickets adds an SLA policy, tickets in each state, and a dispute.
func (b *builder) addTickets() {
	firm := companies()[0]
	var targets []object
	for i, priority := range []string{"urgent", "high", "normal", "low"} {
		targets = append(targets, object{"priority": priority, "response_minutes": 15 << i, "resolution_minutes": 240 << i, "around_the_clock": i < 2,
			"response_penalty": "10.00", "resolution_penalty": "50.00"})
	}
	policy := b.create("admin", "/v1/sla-policies", "business", object{"name": "Business", "currency": plant.Currency, "escalate_to": "noc", "targets": targets,
		"calendar": object{"weekend": []string{"sunday"}, "holidays": []string{"01-01"}, "from_hour": 8, "until_hour": 20}})
	b.post("admin", "/v1/accounts/"+firm.account()+"/sla-policy", "business", object{"policy": policy})

	open := func(customer, category, subject, text string) string {
		return "/v1/tickets/" + b.create("agent", "/v1/tickets", customer, object{
			"customer": customer, "channel": "agent", "category": category, "subject": subject, "text": text,
		})
	}
	drops := open(firm.id, "connection", "The office line drops", "Video calls break off several times an hour.")
	b.post("noc", drops+"/messages", "note", object{"internal": true, "text": "The optical signal is weak. A technician should check the splice."})
	slow := open(lines()[0].id, "connection", "Slow in the evening", "Films stall after eight o'clock.")
	b.post("agent", slow+"/messages", "reply", object{"text": "Is it also slow over a cable?", "state": "waiting"})
	pause := open(lines()[1].id, "question", "Away in August", "Can I pause the service for a month?")
	b.post("agent", pause+"/messages", "reply", object{"text": "Yes. Tell us the dates, and we will schedule it.", "state": "closed"})
	b.post("admin", pause+"/rating", "rating", object{"score": 5})

	b.post("agent", "/v1/tickets/disputes", "first", object{
		"invoice": b.oldestOpen(companies()[2]).ID, "line": 1, "channel": "agent", "text": "We were promised a free month.",
	})
}
