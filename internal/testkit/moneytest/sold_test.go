package moneytest

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

const (
	soldFee     = ", cancel: unused, " + calendarMonth
	soldMinimum = "usage: [{name: data, unit: bytes, tax: STD, counted: period, min_period: 20.00, rates: [{price: 2.00 per GB}]}]\n" +
		"reservation: {quota: 10MB, ttl: 180s}"
)

// Everybody joins on 27 December, and has paid for its last five days.
func TestWhatWasSoldStaysWithTheService(t *testing.T) {
	t.Parallel()
	s := retirementSandbox(t, speedPlan("fibre", 100, "40.00"+soldFee, ""), speedPlan("pass", 10, "40.00, every: month", ""),
		speedPlan("small", 10, "31.00"+soldFee, ""), speedPlan("home", 20, "62.00"+soldFee, ""),
		speedPlan("equal", 20, "62.00"+soldFee, ""), speedPlan("large", 30, "124.00"+soldFee, ""),
		speedPlan("least", 10, "31.00"+soldFee, soldMinimum))
	s.post("/v1/promotions", object{"name": "Half", "plans": []string{"fibre"}, "percent": "50", "periods": 12})
	s.post("/v1/promotions", object{"name": "Three", "plans": []string{"pass"}, "percent": "50", "part_period": "counts"})
	s.settle()
	ann, late := s.subscribers("fibre", "ann")["ann"], s.prepaidWith("late", "pass", "20.00")
	s.subscribers("least", "user")
	for id, c := range s.subscribers("home", "small equal large") {
		c.do("/v1/subscriptions/"+id+"/discounts", object{"percent": "70", "until": "2028-06-30", "reason": "loyal"}, nil)
	}

	s.advance(object{"to": "2028-01-10T12:00:00Z"})
	s.session("user", time.Date(2028, time.January, 10, 12, 0, 0, 0, time.UTC), 4_000_000_000)
	ann.publishWithoutThePromotion()
	for id := range strings.FieldsSeq("small equal large") {
		s.post("/v1/orders", object{"subscription": id, "action": "change_offering", "offering": id})
	}
	s.advance(object{"to": "2028-01-29T12:00:00Z"})
	s.subscribers("least", "joiner")
	s.subscribers("fibre", "bob")
	s.advance(object{"to": "2028-02-05T12:00:00Z"})
	late.pay("80.00", "")
	ann.want("January's invoice with usage, its minimum and February's fee", ann.documents("user")[0].Total, "51.00")
	ann.want("three days of the fee and of the minimum, and February", ann.documents("joiner")[0].Total, "35.94")
	_, totals := ann.reportRows("/v1/reports/revenue?offering=least&from=2028-01-01&through=2028-01-31")
	ann.want("the report's totals", len(totals), "1")
	ann.want("January's charges of both", totals[0].Charged, "55.94") // 31.00 + 20.00, and 3.00 + 1.94

	s.advance(object{"to": "2028-03-02"})
	for id, want := range map[string]string{
		"ann": "20.00", "bob": "40.00", "small": "9.30", "equal": "18.60", "large": "80.60",
	} {
		ann.want("March's fee of "+id, ann.documents(id)[0].Total, want)
	}
	s.advance(object{"to": "2028-04-06"})
	late.want("three half fees and a whole one", late.balance("late"), "0.00")
	late.want("the ends on the invoices before and after the late renewal", late.promotionEnds(),
		"[27 Mar 2028 5 Apr 2028 5 Apr 2028]")
	s.verify()
	s.wantNoWrongFees()
}

// publishWithoutThePromotion raises the speed and renames the fee, in a file that never had the promotion.
func (c *customer) publishWithoutThePromotion() {
	var promotions struct{ Items []struct{ ID string } }
	c.get("/v1/promotions?q=Half", &promotions)
	c.want("promotions", len(promotions.Items), "1")
	for _, promotion := range []string{
		"{id: " + promotions.Items[0].ID + ", name: Half, kind: discount, applies: [fee], percent: 10%, periods: 12, offer: {to: anyone}}",
		"{id: alone, name: Alone, kind: discount, percent: 10%, exclusive: true}",
	} {
		file := speedPlan("fibre", 200, "40.00"+soldFee, "valid_from: 2028-01-20\npromotions: ["+promotion+"]")
		c.want("a version with "+promotion+" is accepted", c.try("/v1/offerings", file, nil), "false")
	}
	var published struct{ Offerings []struct{ Warnings []string } }
	file := speedPlan("fibre", 200, "40.00"+soldFee, "valid_from: 2028-01-20")
	c.post("/v1/offerings", strings.Replace(file, "name: fee", "name: access", 1), &published)
	c.want("published plans", len(published.Offerings), "1")
	c.want("the publisher is told", strings.Contains(strings.Join(published.Offerings[0].Warnings, ""), "keep it"), "true")
}

// promotionEnds lists the dates that the customer's invoices give for a promotion, oldest first.
func (c *customer) promotionEnds() (ends []string) {
	until := regexp.MustCompile(`until (.*)\)`)
	for _, d := range slices.Backward(c.documents(c.id)) {
		var invoice struct {
			Lines []struct{ Description string }
		}
		c.get("/v1/invoices/"+d.ID, &invoice)
		for _, line := range invoice.Lines {
			if found := until.FindStringSubmatch(line.Description); found != nil {
				ends = append(ends, strings.Join(strings.Fields(found[1]), " "))
			}
		}
	}
	return ends
}
