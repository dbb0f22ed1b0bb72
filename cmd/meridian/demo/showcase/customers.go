package showcase

import (
	"fmt"

	"meridian/cmd/meridian/local/invented"
	"meridian/cmd/meridian/local/plant"
)

// story is what sets a customer apart.
type story int

const (
	ordinary story = iota
	unpaid         // has never paid, so logins are refused
	debtor         // never pays an invoice; without a history, the bank has reversed their payment
	barred
	wrongPassword // the router has an old password
	upgraded
	leaver // only in a history
)

// line is a customer with one account and one service.
type line struct {
	id, login, region, plan string
	customer                object
	deposit, method         string
	creditLimit             string
	payer                   string
	story                   story

	joins int    // in this week of the history
	habit string // of paying in the history; empty for on time
}

func (l line) account() string      { return "acc-" + l.login }
func (l line) subscription() string { return "sub-" + l.login }
func (l line) password() string     { return "pw-" + l.login }

type company struct {
	id, name, language, taxNumber string
	address                       object
	units                         []string
}

func companies() []company {
	return []company{
		{"larkspur", "Larkspur Logistics Ltd", "en", "GB000000001",
			object{"street": "4 Larkspur Wharf", "postcode": "LS1 0ZZ", "city": "Leeds", "country": "GB"},
			[]string{"Larkspur Harbour Depot", "Larkspur Airport Office", "Larkspur South Warehouse"}},
		{"severles", "ООО «Северлесснаб»", "ru", "0000000002",
			object{"street": "ул. Лесная, д. 5", "postcode": "163000", "city": "Архангельск", "country": "RU"},
			[]string{"Северлесснаб, склад", "Северлесснаб, южный филиал"}},
		{"alwaha", "شركة الواحة الخضراء للتجارة", "ar", "300000000000003",
			object{"street": "15 شارع الواحة", "postcode": "23435", "city": "جدة", "country": "SA"},
			[]string{"الواحة الخضراء، فرع الميناء", "الواحة الخضراء، الفرع الجنوبي"}},
	}
}

func regionOf(n int) string { return [...]string{plant.Region, plant.South}[n%2] }

// lines lists the individuals, and then the companies' branches.
func lines() []line {
	var out []line
	for n := range plant.NamesKept - 10 {
		out = append(out, individual(n))
	}
	for _, c := range companies() {
		for i, name := range c.units {
			id := fmt.Sprintf("%s-%d", c.id, i+1)
			out = append(out, line{
				id: id, login: id, region: regionOf(i), plan: "business-1000", creditLimit: "500.00", payer: c.id,
				customer: object{"id": id, "kind": "company", "name": name, "parent": c.id, "language": c.language},
			})
		}
	}
	return out
}

func individual(n int) line {
	p := invented.Nth(n)
	l := line{
		id: p.Latin, login: p.Latin, region: regionOf(n), story: map[int]story{1: unpaid, 5: debtor, 9: barred, 13: wrongPassword, 17: upgraded}[n%21],
		plan:    [...]string{"fibre-100", "wireless-200", "fibre-500", "fibre-100", "by-the-gigabyte"}[n%5],
		deposit: [...]string{"50.00", "60.00", "75.00", "100.00"}[n%4], method: [...]string{"bank", "cash", "card", "bank", "bank", "cash", "card"}[n%7],
		customer: object{
			"id": p.Latin, "kind": "individual", "name": p.Name, "language": p.Language, "phones": []string{p.Phone}, "emails": []string{p.Email},
			"addresses": []object{{"street": p.Address}}, "document": object{"number": fmt.Sprintf("DEMO%06d", 1000+n*17)},
			"credit_class": [...]string{"A", "B", "A", "C"}[n%4], "consents": object{"marketing_email": n%3 != 1},
		},
	}
	switch l.story {
	case unpaid:
		l.plan, l.deposit = "fibre-100", ""
	case debtor:
		l.plan, l.deposit, l.method = "fibre-100", "24.90", "bank"
	case barred, upgraded:
		l.plan = "fibre-100"
	case ordinary, wrongPassword, leaver:
	}
	return l
}
