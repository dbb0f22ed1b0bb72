package offerings

import (
	"strings"

	"meridian/internal/pure/tariff"
	"meridian/internal/web"
)

// Form holds what the catalog form shows, as typed. It describes an internet plan with at most one fee, allowance,
// usage price and promotion. An empty field is left out of the offering, or takes the default that its doc names.
type Form struct {
	ID        string `json:"id,omitempty"`
	Name      string `json:"name,omitempty"`
	Currency  string `json:"currency,omitempty"`
	Zone      string `json:"zone,omitempty"`
	ValidFrom string `doc:"A date, which means midnight in zone, or an RFC 3339 time." json:"valid_from,omitempty"`
	SoldUntil string `doc:"The end of sale, written like valid_from."                  json:"sold_until,omitempty"`
	Keep      bool   `doc:"Subscribers keep this version when a newer one starts."     json:"grandfathered,omitempty"`
	SelfCare  bool   `doc:"Sell it in the channels office and self-care."              json:"self_care,omitempty"`

	Fee       string `json:"fee,omitempty"`
	Every     string `doc:"The period of the fee and the allowance. Default: month." json:"every,omitempty"`
	Anchor    string `json:"anchor,omitempty"`
	Proration string `json:"proration,omitempty"`
	Cancel    string `json:"cancel,omitempty"`
	SetupFee  string `json:"setup_fee,omitempty"`
	Tax       string `doc:"The tax code of all prices." json:"tax,omitempty"`

	Down string `doc:"Mbit/s." json:"down,omitempty"`
	Up   string `doc:"Mbit/s." json:"up,omitempty"`

	Allowance  string `doc:"GB in each period."                              json:"allowance,omitempty"`
	SlowTo     string `doc:"Mbit/s in both directions after the allowance."  json:"slow_to,omitempty"`
	UsagePrice string `json:"usage_price,omitempty"`
	UsagePer   string `doc:"The quantity that usage_price is for. Default: 1GB." json:"usage_per,omitempty"`

	PromotionName    string `json:"promotion_name,omitempty"`
	PromotionPercent string `doc:"Without the % sign."                            json:"promotion_percent,omitempty"`
	PromotionAmount  string `json:"promotion_amount,omitempty"`
	PromotionOn      string `doc:"fee, usage, or empty for every charge."         json:"promotion_on,omitempty"`
	PromotionPeriods string `json:"promotion_periods,omitempty"`
	PromotionUntil   string `json:"promotion_until,omitempty"`
	PromotionBudget  string `json:"promotion_budget,omitempty"`

	PromotionPartPeriod string `doc:"extra if a first part-period comes on top of promotion_periods. Empty means that it counts as one." json:"promotion_part_period,omitempty"`

	Sessions      string `doc:"Default: 1."                       json:"sessions,omitempty"`
	Interim       string `doc:"Default: 5m."                      json:"interim,omitempty"`
	Pool          string `json:"pool,omitempty"`
	Quota         string `doc:"Default: 100MB if usage has a price." json:"quota,omitempty"`
	TTL           string `doc:"Default: 15m if usage has a price."   json:"ttl,omitempty"`
	Overrun       string `doc:"Default: owed."                    json:"overrun,omitempty"`
	OfflineCredit string `json:"offline_credit,omitempty"`

	// Running periods and balances are stored under these names, so a new version must keep them.
	FeeName       string `json:"fee_name,omitempty"`
	SetupName     string `json:"setup_name,omitempty"`
	UsageName     string `json:"usage_name,omitempty"`
	AllowanceName string `json:"allowance_name,omitempty"`
	PromotionID   string `json:"promotion_id,omitempty"`

	Names          tariff.Translations `doc:"The offering's name in each language." json:"names,omitzero"`
	FeeNames       tariff.Translations `json:"fee_names,omitzero"`
	SetupNames     tariff.Translations `json:"setup_names,omitzero"`
	UsageNames     tariff.Translations `json:"usage_names,omitzero"`
	AllowanceNames tariff.Translations `json:"allowance_names,omitzero"`
	PromotionNames tariff.Translations `json:"promotion_names,omitzero"`
}

// numberFields are the fields that hold a plain decimal.
func numberFields() []string {
	return strings.Fields("fee setup_fee down up allowance slow_to usage_price promotion_percent promotion_amount " +
		"promotion_periods promotion_budget sessions offline_credit")
}

// problems returns the mistakes that are clearer in the form's terms than in those of its YAML.
func (f *Form) problems() (out []Problem) {
	d := f.withDefaults()
	need := func(ok bool, field, message string) {
		if !ok {
			out = append(out, Problem{Field: field, Message: message})
		}
	}
	values := d.texts()
	for _, name := range []string{"id", "name", "currency"} {
		need(*values[name] != "", name, web.Mark("Fill in this field."))
	}
	for _, name := range numberFields() {
		need(*values[name] == "" || plainNumber.MatchString(*values[name]), name, web.Mark("Enter a number such as 20 or 19.90, without a unit."))
	}
	for _, name := range []string{"down", "up", "slow_to"} {
		need(*values[name] == "" || strings.Trim(*values[name], "0.") != "", name, web.Mark("Enter a speed above zero, or leave the field empty."))
	}
	need(d.Fee+d.SetupFee+d.UsagePrice != "", "fee", web.Mark("Enter a fee, a usage price, or both."))
	need(d.Allowance == "" || d.UsagePrice+d.SlowTo != "", "usage_price", web.Mark("Say what follows the allowance: enter a usage price or a reduced speed."))
	need(d.SlowTo == "" || d.Allowance != "", "allowance", web.Mark("Enter the allowance after which the speed is reduced."))
	need(d.Anchor != "calendar" || !strings.HasSuffix(d.Every, " days") || d.Fee+d.Allowance == "", "every",
		web.Mark("A period of several days cannot follow the calendar. Let periods start on the day of activation."))
	if d.hasPromotion() {
		need(d.PromotionName != "", "promotion_name", web.Mark("Fill in this field."))
		need(d.PromotionPercent+d.PromotionAmount != "", "promotion_percent", web.Mark("Enter a percentage or an amount."))
		need(d.PromotionOn != "fee" || d.Fee != "", "promotion_on", web.Mark("The plan has no such charge."))
		need(d.PromotionOn != "usage" || d.UsagePrice != "", "promotion_on", web.Mark("The plan has no such charge."))
	}
	return out
}
