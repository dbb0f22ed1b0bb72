package showcase

import "meridian/cmd/meridian/local/plant"

// addLeads opens the public form, and adds two dealers and leads at several stages.
func (b *builder) addLeads() {
	b.post("admin", "/v1/lead-settings", "form", object{"form_enabled": true, "keep_days": 180})
	b.post("finance", "/v1/dealers", "shop", object{
		"code": "SHOP", "name": "Harbour Street Electronics", "currency": plant.Currency,
		"rules": []object{{"fixed": "15.00", "percent": "5", "months": 6}},
	})
	b.post("finance", "/v1/dealers", "blog", object{
		"code": "TOWNBLOG", "name": "Town blog", "kind": "affiliate", "currency": plant.Currency,
		"rules": []object{{"fixed": "8.00"}},
	})
	b.post("finance", "/v1/dealers/SHOP/corrections", "display", object{"amount": "50.00", "reason": "Window display"})

	called := b.create("agent", "/v1/leads", "called", object{"name": "Imogen Thackeray", "phone": "+447700900311",
		"address": "14 Heron Lane", "region": plant.Region,
		"source": "call", "code": "SHOP", "consent": true})
	b.post("agent", "/v1/leads/"+called+"/notes", "note", object{"text": "Works from home. Her present contract ends next month."})
	b.post("admin", "/v1/leads", "new", object{"name": "ليلى الخطيب", "phone": "+447700900312", "language": "ar", "code": "TOWNBLOG", "consent": true})
	lost := b.create("agent", "/v1/leads", "lost", object{"name": "Пётр Ветров", "phone": "+447700900313", "language": "ru", "source": "call"})
	b.post("agent", "/v1/leads/"+lost+"/lose", "lost", object{"reason": "no_coverage"})
}
