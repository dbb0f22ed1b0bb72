package offerings

import (
	"cmp"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"meridian/central/core/catalog"
	"meridian/internal/format/sheet"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// withDefaults returns the form without spaces around its values, and with defaults in the empty fields that have one.
func (f Form) withDefaults() Form {
	for _, value := range f.texts() {
		*value = strings.TrimSpace(*value)
	}
	f.Every, f.UsagePer = cmp.Or(f.Every, "month"), cmp.Or(f.UsagePer, "1GB")
	f.Sessions, f.Interim, f.Overrun = cmp.Or(f.Sessions, "1"), cmp.Or(f.Interim, "5m"), cmp.Or(f.Overrun, string(tariff.Owed))
	f.FeeName, f.SetupName = cmp.Or(f.FeeName, "subscription fee"), cmp.Or(f.SetupName, "setup fee")
	f.UsageName, f.AllowanceName, f.PromotionID = cmp.Or(f.UsageName, "data"), cmp.Or(f.AllowanceName, "included data"), cmp.Or(f.PromotionID, "promotion")
	if strings.Trim(f.UsagePrice, "0.") != "" {
		f.Quota, f.TTL = cmp.Or(f.Quota, "100MB"), cmp.Or(f.TTL, "15m")
	}
	return f
}

// texts returns the form's text fields by their JSON names.
func (f *Form) texts() map[string]*string {
	out := map[string]*string{}
	for field, value := range reflect.ValueOf(f).Elem().Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		switch v := value.Addr().Interface().(type) {
		case *string:
			out[name] = v
		case *tariff.Translations:
			out[name+".en"], out[name+".ru"], out[name+".ar"] = &v.EN, &v.RU, &v.AR
		}
	}
	return out
}

func (f *Form) hasPromotion() bool {
	return f.PromotionName+f.PromotionPercent+f.PromotionAmount+f.PromotionPeriods+f.PromotionUntil+f.PromotionBudget != ""
}

// document builds YAML line by line. Every value from the form passes through sheet.Scalar or is a plain number, so
// none can add a field.
type document struct{ strings.Builder }

var plainNumber = regexp.MustCompile(`^[0-9]+(\.[0-9]+)?$`)

// line writes text that holds nothing from the form, if when is true.
func (d *document) line(when bool, text string) bool {
	if when {
		d.WriteString(text + "\n")
	}
	return when
}

// text writes a field unless its value is empty.
func (d *document) text(key, value string) { d.line(value != "", key+": "+sheet.Scalar(value)) }

// names writes the translations of a name, if it has any.
func (d *document) names(indent string, t tariff.Translations) {
	d.line(t != tariff.Translations{}, indent+"names:")
	d.text(indent+"  en", t.EN)
	d.text(indent+"  ru", t.RU)
	d.text(indent+"  ar", t.AR)
}

// number writes a number followed by its unit, unless it is empty.
func (d *document) number(key, value, unit string) {
	if plainNumber.MatchString(value) && unit == "" {
		d.line(true, key+": "+value)
	} else if value != "" {
		d.text(key, value+unit)
	}
}

// date writes a date or time. Without a zone, days are those of UTC.
func (d *document) date(key, value, zone string) {
	if _, err := time.Parse(time.DateOnly, value); err == nil && zone == "" {
		value += "T00:00:00Z"
	}
	d.text(key, value)
}

// YAML returns the catalog file that the form stands for. The file has the form's errors, if any.
func (f Form) YAML() string {
	f, d := f.withDefaults(), &document{}
	d.text("id", f.ID)
	d.text("name", f.Name)
	d.names("", f.Names)
	d.text("currency", f.Currency)
	d.date("valid_from", f.ValidFrom, f.Zone)
	d.line(f.Keep, "grandfathered: true")
	d.line(true, "service: internet")
	d.text("zone", f.Zone)
	f.writeCharges(d)
	f.writeService(d)
	f.writePromotion(d)
	if d.line(f.SoldUntil != "" || f.SelfCare, "eligibility:") {
		d.line(f.SelfCare, "  channels: [office, self-care]")
		d.date("  until", f.SoldUntil, f.Zone)
	}
	d.text("overrun", f.Overrun)
	d.number("offline_allowance", f.OfflineCredit, "")
	return d.String()
}

func (f *Form) writeCharges(d *document) {
	if d.line(f.SetupFee != "", "one_time:") {
		d.text("  - name", f.SetupName)
		d.names("    ", f.SetupNames)
		d.number("    price", f.SetupFee, "")
		d.text("    tax", f.Tax)
	}
	if d.line(f.Fee != "", "recurring:") {
		d.text("  - name", f.FeeName)
		d.names("    ", f.FeeNames)
		d.number("    price", f.Fee, "")
		d.text("    every", f.Every)
		d.text("    anchor", f.Anchor)
		d.text("    proration", f.Proration)
		d.text("    cancel", f.Cancel)
		d.text("    tax", f.Tax)
	}
	if d.line(f.UsagePrice+f.Allowance != "", "usage:") {
		d.text("  - name", f.UsageName)
		d.names("    ", f.UsageNames)
		d.line(true, "    unit: bytes\n    rates:")
		d.number("      - price", cmp.Or(f.UsagePrice, "0"), " per "+f.UsagePer)
		d.text("    tax", f.Tax)
	}
	if d.line(f.Allowance != "", "allowances:") {
		d.text("  - name", f.AllowanceName)
		d.names("    ", f.AllowanceNames)
		d.line(true, "    unit: bytes")
		d.number("    amount", f.Allowance, "GB")
		d.text("    every", f.Every)
		d.text("    anchor", f.Anchor)
	}
}

func (f *Form) writeService(d *document) {
	d.line(true, "profile:")
	d.number("  up", f.Up, "Mbit")
	d.number("  down", f.Down, "Mbit")
	d.text("  pool", f.Pool)
	d.number("  session_limit", f.Sessions, "")
	d.text("  interim", f.Interim)
	if d.line(f.SlowTo != "", "profiles:\n  - name: slow") {
		d.number("    up", f.SlowTo, "Mbit")
		d.number("    down", f.SlowTo, "Mbit")
		d.line(true, "switches:\n  - when:\n      - kind: allowance-used")
		d.text("        allowance", f.AllowanceName)
		d.line(true, "    profile: slow")
	}
	if d.line(f.Quota+f.TTL != "", "reservation:") {
		d.text("  quota", f.Quota)
		d.text("  ttl", f.TTL)
	}
}

func (f *Form) writePromotion(d *document) {
	if !d.line(f.hasPromotion(), "promotions:") {
		return
	}
	d.text("  - id", f.PromotionID)
	d.text("    name", f.PromotionName)
	d.names("    ", f.PromotionNames)
	d.line(true, "    kind: discount")
	d.date("    until", f.PromotionUntil, f.Zone)
	component := cmp.Or(map[string]string{"fee": f.FeeName, "usage": f.UsageName}[f.PromotionOn], f.PromotionOn)
	d.line(component != "", "    applies: ["+sheet.Scalar(component)+"]")
	d.number("    amount", f.PromotionAmount, "")
	d.number("    percent", f.PromotionPercent, "%")
	d.number("    periods", f.PromotionPeriods, "")
	if strings.Trim(f.PromotionPeriods, "0") != "" && f.PromotionOn != "usage" {
		d.text("    part_period", f.PromotionPartPeriod)
	}
	d.number("    budget", f.PromotionBudget, "")
}

// fieldAt returns the form's field that produced a path of its YAML, or "".
func fieldAt(path string) string {
	if part, language, ok := strings.Cut(path, "names."); ok {
		return map[string]string{
			"recurring[0].": "fee_", "one_time[0].": "setup_", "usage[0].": "usage_", "allowances[0].": "allowance_", "promotions[0].": "promotion_",
		}[part] + "names." + language
	}
	const pairs = `id id  name name  currency currency  zone zone  valid_from valid_from  eligibility sold_until  overrun overrun
		offline_allowance offline_credit  one_time[0].price setup_fee  one_time[0].name setup_name  recurring[0].price fee
		recurring[0].name fee_name  recurring[0].every every  recurring[0].anchor anchor  recurring[0].proration proration
		recurring[0].cancel cancel  usage[0].name usage_name  usage[0].rates usage_price  allowances[0].name allowance_name
		allowances[0].every every  allowances[0].anchor anchor  allowances allowance  profile.up up  profile.down down
		profile.pool pool  profile.session_limit sessions  profile.interim interim  profiles slow_to  switches slow_to
		reservation.ttl ttl  reservation quota  promotions[0].id promotion_id  promotions[0].until promotion_until
		promotions[0].applies promotion_on  promotions[0].amount promotion_amount  promotions[0].percent promotion_percent
		promotions[0].periods promotion_periods  promotions[0].part_period promotion_part_period
		promotions[0].budget promotion_budget  promotions promotion_name`
	for list := strings.Fields(pairs); len(list) > 0; list = list[2:] {
		if rest, ok := strings.CutPrefix(path, list[0]); ok && (rest == "" || rest[0] == '.' || rest[0] == '[') {
			return list[1]
		}
	}
	if strings.HasSuffix(path, ".tax") {
		return "tax"
	}
	return ""
}

// FormOf returns the form of an offering. It returns nil unless the form turns back into exactly that offering, so
// that editing it cannot drop anything.
func FormOf(o *tariff.Offering) *Form {
	f := &Form{
		ID: o.ID, Name: o.Name, Names: o.Names, Currency: string(o.Currency), Zone: o.Zone, Keep: o.Grandfathered,
		ValidFrom: dateText(o.ValidFrom, o.Zone), SoldUntil: dateText(o.Eligibility.Until, o.Zone),
		Down: scaled(o.Profile.DownBps, 6), Up: scaled(o.Profile.UpBps, 6), Pool: o.Profile.Pool, Sessions: strconv.Itoa(o.Profile.SessionLimit),
		Interim: quantityText(int64(o.Profile.InterimSeconds), tariff.Seconds), Overrun: string(o.Overrun), OfflineCredit: amountText(o.OfflineAllowance),
		Quota: quantityText(o.Reservation.Quota, tariff.Bytes), TTL: quantityText(o.Reservation.TTLSeconds, tariff.Seconds),
	}
	f.readCharges(o)
	f.SelfCare = slices.Contains(o.Eligibility.Channels, tariff.SelfCareChannel)
	f.PromotionPartPeriod = string(tariff.PartExtra) // for a promotion that is added
	for _, p := range o.Profiles {
		f.SlowTo = scaled(p.DownBps, 6)
	}
	for _, p := range o.Promotions {
		f.PromotionID, f.PromotionName, f.PromotionNames, f.PromotionUntil = p.ID, p.Name, p.Names, dateText(p.Until, o.Zone)
		f.PromotionPercent, f.PromotionAmount = scaled(int64(p.Percent), 4), amountText(p.Amount)
		f.PromotionPeriods, f.PromotionBudget = scaled(int64(p.Periods), 0), amountText(p.Budget)
		if p.Periods > 0 {
			f.PromotionPartPeriod = string(p.PartPeriod)
		}
		for _, component := range p.Applies {
			f.PromotionOn = map[string]string{f.FeeName: "fee", f.UsageName: "usage"}[component]
		}
	}
	if !f.fitsInputs() || len(f.problems()) > 0 {
		return nil
	}
	back, err := sheet.Read("form", []byte(f.YAML()), nil)
	if err != nil {
		return nil
	}
	if catalog.EncodeNames(&back[0]) != catalog.EncodeNames(o) {
		return nil
	}
	if back[0].Version, back[0].TZData = o.Version, o.TZData; back[0].Hash() != o.Hash() {
		return nil
	}
	return f
}

func (f *Form) readCharges(o *tariff.Offering) {
	for _, x := range o.OneTime {
		f.SetupName, f.SetupNames, f.SetupFee, f.Tax = x.Name, x.Names, x.Price.String(), x.Tax
	}
	for _, u := range o.Usage {
		f.UsageNames = u.Names
		for _, r := range u.Rates {
			f.UsageName, f.UsagePrice, f.UsagePer, f.Tax = u.Name, r.Price.Amount.String(), sheet.Quantity(r.Price.Per, u.Unit), u.Tax
		}
	}
	for _, a := range o.Allowances {
		f.AllowanceNames = a.Names
		f.AllowanceName, f.Allowance, f.Every, f.Anchor = a.Name, scaled(a.Amount, 9), periodText(a.Every), string(a.Anchor)
	}
	for _, r := range o.Recurring {
		f.FeeName, f.FeeNames, f.Fee, f.Every, f.Tax = r.Name, r.Names, r.Price.String(), periodText(&r.Every), r.Tax
		f.Anchor, f.Proration, f.Cancel = string(r.Anchor), string(r.Proration), string(r.Cancel)
	}
}

// fitsInputs reports whether a browser sends every value back unchanged. It drops line breaks from a text input, and
// a time from a date input.
func (f *Form) fitsInputs() bool {
	for _, value := range f.texts() {
		if strings.ContainsFunc(*value, unicode.IsControl) {
			return false
		}
	}
	return max(len(f.ValidFrom), len(f.SoldUntil), len(f.PromotionUntil)) <= len(time.DateOnly)
}

func dateText(at int64, zone string) string {
	switch {
	case at == 0:
		return ""
	case zone == "":
		return strings.TrimSuffix(sheet.InstantText(at, zone), "T00:00:00Z")
	}
	return sheet.InstantText(at, zone)
}

// scaled writes n divided by a power of ten exactly, and 0 as "".
func scaled(n int64, places int) string {
	if n == 0 {
		return ""
	}
	digits := strconv.FormatInt(n, 10)
	digits = strings.Repeat("0", max(places+1-len(digits), 0)) + digits
	point := len(digits) - places
	return strings.TrimSuffix(digits[:point]+"."+strings.TrimRight(digits[point:], "0"), ".")
}

func amountText(a money.Amount) string {
	if a == 0 {
		return ""
	}
	return a.String()
}

func quantityText(n int64, unit tariff.Unit) string {
	if n == 0 {
		return ""
	}
	return sheet.Quantity(n, unit)
}

func periodText(p *tariff.Period) string {
	switch {
	case p == nil:
		return ""
	case p.Count == 1:
		return string(p.Unit)
	}
	return strconv.Itoa(p.Count) + " " + string(p.Unit) + "s"
}
