package showcase

import (
	"strings"

	"meridian/cmd/meridian/local/plant"
	"meridian/internal/setting/simtraffic"
)

// A history has two outages, each of one port of a router. The first is over, and the second is ongoing.
const (
	outages    = "/v1/outages"
	failedPort = "xe-0/0/5" // in south
	cutPort    = "xe-0/0/2" // in east
)

// isCutOff reports whether a line of the crowd is behind the ongoing outage.
func isCutOff(region, login string) bool {
	return region == east && strings.HasPrefix(simtraffic.Port(login), cutPort+":")
}

func (b *builder) announcePastOutage() {
	b.post("noc", outages, "optics", object{
		"title": "Failed optical module at Lakeside", "scope": object{"nas": crowdRouter(plant.South), "prefix": failedPort},
		"text":    "Equipment that serves your street has failed. We are replacing it.",
		"text_ru": "Отказало оборудование на вашей улице. Мы его заменяем.",
		"text_ar": "تعطلت المعدات التي تخدم شارعك. نعمل على استبدالها.",
	})
}

func (b *builder) pastOutage() string { return first[struct{ ID string }](b, outages).ID }

func (b *builder) resolvePastOutage() {
	b.post("noc", outages+"/"+b.pastOutage()+"/resolve", "optics", object{
		"text":    "The equipment has been replaced. We will credit the lost time.",
		"text_ru": "Оборудование заменено. Мы компенсируем время простоя.",
		"text_ar": "تم استبدال المعدات. سنعوضك عن مدة الانقطاع.",
	})
}

func (b *builder) compensatePastOutage() {
	id := b.pastOutage()
	b.post("noc", outages+"/"+id+"/measure", "again", object{})
	var impact struct{ State string }
	b.readUntil(outages+"/"+id+"/impact", &impact, func() bool { return impact.State == "done" })
	b.carryOut(b.create("admin", "/v1/mass-changes", "outage",
		object{"action": "compensate", "outage": id, "reason": "Failed optical module"}))
}

// addOutage announces the ongoing outage, with a ticket. Without a history no line has a port yet, so it is a region's.
func (b *builder) addOutage() {
	outage := object{
		"title":   "Cable cut at the harbour",
		"text":    "A cable was damaged by roadworks. Our team is repairing it.",
		"text_ru": "При дорожных работах повреждён кабель. Бригада ведёт ремонт.",
		"text_ar": "تضرر كابل بسبب أعمال الطرق. فريقنا يعمل على إصلاحه.",
	}
	if b.plant.EastFounded {
		outage["scope"] = object{"nas": crowdRouter(east), "prefix": cutPort}
	} else {
		outage["regions"] = []string{plant.South}
	}
	id := b.create("noc", outages, "cable", outage)
	ticket := b.create("agent", "/v1/tickets", "harbour", object{"sender": "cafe@example.org", "channel": "agent",
		"category": "connection", "subject": "No internet at the harbour", "text": "It stopped ten minutes ago."})
	b.post("noc", outages+"/"+id+"/link", "harbour", object{"tickets": []string{ticket}})
}
