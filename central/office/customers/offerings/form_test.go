//meridian:norace

package offerings

import (
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"meridian/internal/format/sheet"
	"meridian/internal/pure/tariff"
)

func fullForm() Form {
	return Form{
		ID: "home-50", Name: "Home 50", Currency: "EUR", Zone: "Europe/Moscow", ValidFrom: "2027-03-01", SoldUntil: "2028-01-01", Keep: true,
		Fee: "19.90", Every: "month", Anchor: "calendar", Proration: "actual-days", Cancel: "unused", SetupFee: "5.00", Tax: "VAT",
		Down: "50", Up: "0.512", Allowance: "1.5", SlowTo: "2", UsagePrice: "0.015", UsagePer: "100MB",
		PromotionName: "Spring", PromotionPercent: "12.5", PromotionOn: "fee", PromotionPeriods: "3", PromotionUntil: "2027-06-01", PromotionBudget: "1000.00",
		Sessions: "2", Interim: "2m", Pool: "home", Quota: "50MB", TTL: "10m", Overrun: "absorbed", OfflineCredit: "1.00",
		FeeName: "fee", SetupName: "setup", UsageName: "data", AllowanceName: "included", PromotionID: "spring", SelfCare: true,
		Names:    tariff.Translations{EN: "Home", RU: "Дом 50", AR: "المنزل 50"},
		FeeNames: tariff.Translations{RU: "плата"}, SetupNames: tariff.Translations{AR: "التركيب"},
		UsageNames: tariff.Translations{EN: "traffic"}, AllowanceNames: tariff.Translations{RU: "пакет"}, PromotionNames: tariff.Translations{RU: "Весна"},
	}
}

func TestTheFormMeansWhatItsFieldsSay(t *testing.T) {
	want, problems := parse(
		`{id: home-50, name: Home 50, currency: EUR, zone: Europe/Moscow, valid_from: ` +
			`"2027-02-28T21:00:00Z", grandfathered: true, service: internet,
  names: {en: Home, ru: Дом 50, ar: المنزل 50},
  one_time: [{name: setup, names: {ar: التركيب}, price: 5, tax: VAT}],
  recurring: [{name: fee, names: {ru: плата}, price: 19.9, every: monthly, anchor: calendar, proration: actual-days, cancel: unused, tax: VAT}],
  usage: [{name: data, names: {en: traffic}, unit: bytes, rates: [{price: 0.015 per 100MB}], tax: VAT}],
  allowances: [{name: included, names: {ru: пакет}, unit: bytes, amount: 1500MB, every: month, anchor: calendar}],
  profile: {down: 50Mbit, up: 512kbit, pool: home, session_limit: 2, interim: 120s},
  profiles: [{name: slow, up: 2Mbit, down: 2Mbit}], switches: [{when: [{kind: allowance-used, allowance: included}], profile: slow}],
  promotions: [{id: spring, name: Spring, names: {ru: Весна}, kind: discount, applies: [fee], percent: 12.5%, periods: 3, until: 2027-06-01, budget: 1000}],
  eligibility: {until: 2028-01-01, channels: [office, self-care]},
  reservation: {quota: 50MB, ttl: 600s}, overrun: absorbed, offline_allowance: 1}`)
	form := fullForm()
	got, more := parse(form.YAML())
	if problems = slices.Concat(problems, more, form.problems()); len(problems) > 0 || !reflect.DeepEqual(got, want) {
		t.Fatalf("%v\ngot  %+v\nwant %+v", problems, got, want)
	}
	if back := FormOf(&got); back == nil || *back != form {
		t.Errorf("read back as %+v", back)
	}
}

func TestTheFormOpensOnlyWhatItCanShow(t *testing.T) {
	files, err := filepath.Glob("../../../../deploy/catalog/*/*.yaml")
	if err != nil {
		t.Fatal(err)
	}
	var shown []string
	for _, file := range files {
		data, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		list, err := sheet.Read(file, data, os.DirFS(filepath.Dir(file)))
		if err != nil {
			t.Fatal(err)
		}
		for i := range list {
			if FormOf(&list[i]) != nil {
				shown = append(shown, list[i].ID)
			}
		}
	}
	for id, want := range map[string]bool{
		"flat-home": true, "prepaid-volume": true, "starter": true, "family": false, "night-free": false,
		"triple-play": false,
	} {
		if slices.Contains(shown, id) != want {
			t.Errorf("%s: the form opens %v", id, shown)
		}
	}
	for name, change := range map[string]func(*tariff.Offering){
		"a second fee":         func(o *tariff.Offering) { o.Recurring = append(o.Recurring, tariff.EachDays(1, 1)...) },
		"rollover":             func(o *tariff.Offering) { o.Allowances[0].Rollover = &tariff.Rollover{Max: 1, Add: true} },
		"regions of sale":      func(o *tariff.Offering) { o.Eligibility.Regions = []string{"north"} },
		"a time of day":        func(o *tariff.Offering) { o.Promotions[0].Until += 3600 },
		"a line break":         func(o *tariff.Offering) { o.Name = "two\nlines" },
		"a space around names": func(o *tariff.Offering) { o.Usage[0].Name += " " },
	} {
		o, _ := parse(fullForm().YAML())
		if change(&o); FormOf(&o) != nil {
			t.Errorf("the form would drop %s", name)
		}
	}
}

// FuzzForm puts text into one field. The YAML stays one well-formed offering without further fields, and a name stays
// as it was typed.
func FuzzForm(f *testing.F) {
	var names []string
	for name := range new(Form).texts() {
		names = append(names, name)
	}
	slices.Sort(names)
	for i := range names {
		for _, text := range []string{"a: b #", "x\nprice_of: home", "1\n---\nid: b", "*a", "7", `"]}`, "<script>", "=1+1", "' OR 1=1"} {
			f.Add(uint8(i), text)
		}
	}
	f.Fuzz(func(t *testing.T, field uint8, text string) {
		form, name := fullForm(), names[int(field)%len(names)]
		*form.texts()[name] = text
		text = strings.ToValidUTF8(strings.TrimSpace(text), "\ufffd")
		o, problems := parse(form.YAML())
		for _, p := range problems {
			if strings.Contains(p.Message, "this is not YAML") || p.Path == "" {
				t.Fatalf("%s = %q broke the document: %+v\n%s", name, text, p, form.YAML())
			}
		}
		if name == "name" && text != "" && (len(problems) > 0 || o.Name != text) {
			t.Fatalf("the name %q became %q: %v", text, o.Name, problems)
		}
		if len(problems) > 0 || text == "" {
			return
		}
		original, _ := parse(fullForm().YAML())
		if got, want := keys(sheet.Write(&o)), keys(sheet.Write(&original)); !isSubset(got, append(want, "amount", "en", "ru", "ar")) {
			t.Fatalf("%s = %q added a field:\n%s", name, text, sheet.Write(&o))
		}
	})
}

func keys(yaml []byte) (out []string) {
	for line := range strings.Lines(string(yaml)) {
		key, _, _ := strings.Cut(strings.TrimLeft(line, " -"), ":")
		out = append(out, key)
	}
	return out
}

func isSubset(some, all []string) bool {
	return !slices.ContainsFunc(some, func(key string) bool { return !slices.Contains(all, key) })
}

func TestTheFormKeepsWhetherAPartPeriodCounts(t *testing.T) {
	for _, c := range []struct{ periods, choice, published, reopened string }{
		{"3", "extra", "extra", "extra"},
		{"3", "", "", ""},
		{"", "extra", "", "extra"}, // a promotion without an end needs no feature level 7
	} {
		form := fullForm()
		form.PromotionPeriods, form.PromotionPartPeriod = c.periods, c.choice
		o, problems := parse(form.YAML())
		if len(problems) > 0 || string(o.Promotions[0].PartPeriod) != c.published {
			t.Fatalf("%+v: %+v, %v", c, o.Promotions, problems)
		}
		if back := FormOf(&o); back == nil || back.PromotionPartPeriod != c.reopened {
			t.Errorf("%+v: read back as %+v", c, back)
		}
	}
}
