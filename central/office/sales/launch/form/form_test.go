package form

import (
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"

	"meridian/central/office/customers/offerings"
	"meridian/deploy/catalog"
	"meridian/internal/format/sheet"
	"meridian/internal/pure/tariff"
	"meridian/internal/web"
)

// examples returns each offering of the examples as sheet.Write has it, by id.
func examples(t testing.TB) map[string]string {
	t.Helper()
	out := map[string]string{}
	for _, e := range catalog.Examples() {
		list, err := sheet.Read(e.Name, []byte(e.Offering), nil)
		if err != nil {
			t.Fatal(err)
		}
		for i := range list {
			out[list[i].ID] = string(sheet.Write(&list[i]))
		}
	}
	return out
}

// page is a form as a browser has it.
type page struct {
	*Form
	t    *testing.T
	sent *web.Form
}

func open(t *testing.T, file string) *page {
	t.Helper()
	d, ok := parse(file)
	if !ok {
		t.Fatalf("the form cannot open\n%s", file)
	}
	p := &page{Form: New(t.Context(), d, Options{}), t: t, sent: web.NewForm(BoxesField, "true")}
	for _, in := range p.Inputs() {
		if p.sent.Values.Has(in.Name) {
			t.Errorf("two inputs are named %s", in.Name)
		}
		p.sent.Set(in.Name, in.Values...)
	}
	return p
}

// submit sends inputs that come as name, value, name, value, presses a button, and opens the result.
func (p *page) submit(button string, pairs ...string) *page {
	p.t.Helper()
	for i := 0; i < len(pairs); i += 2 {
		if !p.sent.Values.Has(pairs[i]) {
			p.t.Fatalf("no input %s for\n%s", pairs[i], p)
		}
		p.sent.Set(pairs[i], pairs[i+1])
	}
	if section, refusal := p.Apply(p.sent, button); refusal != "" || button != "" && section == "" {
		p.t.Fatalf("pressing %q: %s", button, refusal)
	}
	return open(p.t, p.String())
}

func (p *page) offering() (*tariff.Offering, error) {
	list, err := sheet.Read("form", []byte(p.String()), nil, (*tariff.Offering).Publishable)
	if err != nil {
		return nil, err
	}
	return &list[0], nil
}

// explained returns each error's input and message.
func (p *page) explained(err error) (out []string) {
	var faults sheet.Faults
	errors.As(err, &faults)
	for _, f := range faults {
		input, message := p.Explain(offerings.Problem{Path: f.Path, Message: f.What + ": " + f.Remedy})
		out = append(out, p.sent.Get(input)+": "+message)
	}
	return out
}

func (p *page) leaves() map[string]string {
	out := map[string]string{}
	p.root.walk("", func(path string, n *node) { out[path] = n.token + strings.Join(n.texts(""), ",") })
	return out
}

func TestSavingUnchangedKeepsEveryExample(t *testing.T) {
	for id, file := range examples(t) {
		if got := open(t, file).submit("").String(); got != file {
			t.Errorf("%s became\n%s", id, got)
		}
	}
}

// other returns a value that an input does not have.
func other(in *Input) string {
	for _, o := range in.Options {
		if !slices.Contains(in.Values, o.Value) {
			return o.Value
		}
	}
	switch {
	case in.Control == Checkbox && len(in.Values) == 0:
		return "true"
	case in.Type == "date":
		return "2031-02-03"
	}
	return "77"
}

func TestChangingOneInputChangesNothingElse(t *testing.T) {
	// What else may change with an input, by the end of its name.
	along := map[string]string{".every": ".anchor", ".due": ".cancel", ".per": ".price", ".rollover.max": ".rollover.add", ".shared.per_child": ".shared.pool"}
	for id, file := range examples(t) {
		first := open(t, file)
		before := first.leaves()
		for _, in := range first.Inputs() {
			value := other(in)
			if strings.HasSuffix(in.Name, ".of") || in.Control != Line && value == "77" { // a share moves; or there is nothing to choose
				continue
			}
			after, changed := open(t, file).submit("", in.Name, value).leaves(), 0
			all := maps.Clone(before)
			maps.Copy(all, after)
			for path := range all {
				expected := before[path] == after[path] || strings.HasPrefix(path, in.Name) || before[path] == "" && strings.HasPrefix(path, "reservation.") ||
					strings.HasSuffix(in.Name, ".name") && strings.Contains(before[path], in.Values[0]) || // a reference follows its name
					path == "reservation.quota" && in.Name == "service" || path == "services" && strings.HasSuffix(in.Name, ".service")
				for own, dependent := range along {
					expected = expected || strings.HasSuffix(in.Name, own) && path == strings.TrimSuffix(in.Name, own)+dependent
				}
				if promotion, ok := strings.CutSuffix(in.Name, "offer.to"); ok { // an offer has an id and a budget of its own
					expected = expected || slices.Contains([]string{"id", "budget", "offer.budget"}, strings.TrimPrefix(path, promotion))
				}
				if !expected {
					t.Errorf("%s: %s = %s changed %s from %q to %q", id, in.Name, value, path, before[path], after[path])
				}
				if before[path] != after[path] {
					changed++
				}
			}
			if changed == 0 {
				t.Errorf("%s: %s = %s changed nothing", id, in.Name, value)
			}
		}
	}
}

// TestEveryButtonLeavesAPlanThatCanBePublished fills in only what the form marks as missing.
func TestEveryButtonLeavesAPlanThatCanBePublished(t *testing.T) {
	for id, file := range examples(t) {
		var buttons []Button
		for _, s := range open(t, file).Sections {
			buttons = append(buttons, s.Buttons...)
			for _, g := range s.Groups {
				buttons = append(buttons, g.Buttons...)
			}
		}
		for _, b := range buttons {
			p := open(t, file)
			if _, refusal := p.Apply(p.sent, b.ID); (refusal != "") != (p.String() == file) {
				t.Errorf("%s: %s was refused with %q, and left\n%s", id, b.ID, refusal, p)
			}
			p = open(t, p.String())
			for _, in := range p.Inputs() {
				if in.Control == Line && in.Values[0] == "" && (in.Required || b.ID == "add discount" && in.Label == "Percentage off") {
					p.sent.Set(in.Name, "5")
				}
			}
			p = p.submit("")
			_, err := p.offering()
			for _, message := range p.explained(err) { // a removal may leave a gap, which must be explained
				if strings.HasPrefix(b.ID, "add") || !strings.HasSuffix(message, ".") {
					t.Errorf("%s after %s: %s", id, b.ID, message)
				}
			}
		}
	}
}

func TestTheInputsMeanWhatTheySay(t *testing.T) {
	p := open(t, examples(t)["unlimited"])
	for _, button := range []string{"add setup", "add slowdown", "add rate usage[0]", "add data pack", "add share"} {
		p = p.submit(button)
	}
	p = p.submit("", "recurring[0].price", "١٩٫٩٠", "one_time[0].price", "1 250,50", "profile.down", "0,512", "allowances[0].amount", "1.5",
		"allowances[0].name", "fast", "allowances[0].shared.pool", "true", "allowances[0].shared.per_child", "500MB", "usage[0].rates[0].price", "0,015",
		"usage[0].rates[0].per", "100MB", "usage[0].rates[1].price", "0", "windows[0].name", "late", "windows[0].from", "٢٣", "usage[1].rates[0].price", "3",
		"allowances[1].amount", "5", "recurring[0].shares[0].partner", "a: b #", "recurring[0].shares[0].percent",
		"12.5", "recurring[0].shares[0].of", "setup fee")
	got, err := p.offering()
	if err != nil {
		t.Fatal(err)
	}
	want, err := sheet.Read("want", []byte(`{id: unlimited, name: Home 100, names: {ru: Домашний 100, ar: المنزلية 100}, currency: EUR, service: internet,
  windows: [{name: late, from: "23:00", to: "06:00"}], one_time: [{name: setup fee, price: 1250.50, shares: [{partner: "a: b #", percent: 12.5%}]}],
  recurring: [{name: monthly fee, price: 19.90, every: month, anchor: calendar, proration: actual-days, cancel: unused}],
  usage: [{name: data, unit: bytes, rates: [{price: 0.015 per 100MB}, {window: late, price: 0 per GB}]}, {name: data pack, unit: events, rates: [{price: 3}]}],
  allowances: [{name: fast, unit: bytes, amount: 1500MB, every: month, anchor: calendar, filter: {usage: `+
		`[data]}, shared: {pool: family included data, per_child: 500MB}},
    {name: extra data, unit: bytes, amount: 5GB, sold_by: data pack, valid_for: 30 days, filter: {usage: [data]}}],
  profile: {down: 512kbit, up: 40Mbit, session_limit: 1, interim: 5m}, profiles: [{name: slow, down: 1Mbit, up: 1Mbit}],
  switches: [{profile: slow, when: [{kind: allowance-used, allowance: fast}, {kind: allowance-used, allowance: extra data}]}],
  reservation: {quota: 100MB, ttl: 15m}, overrun: owed}`), nil)
	if err != nil || got.Hash() != want[0].Hash() {
		t.Errorf("%v\n%s", err, sheet.Write(got))
	}
}

func TestWrongInputStaysAndIsExplained(t *testing.T) {
	d, ok := Open("# a note\n" + open(t, examples(t)["night-free"]).submit("", "usage[0].rates[1].price", "ten", "windows[0].to", "late").String())
	if !ok || !strings.HasPrefix(d.String(), "# a note\n") {
		t.Fatalf("it does not open with its comment: %v", d)
	}
	p := open(t, d.String())
	_, err := p.offering()
	got := p.explained(err)
	if want := []string{"late: Enter a time such as 22:00.", "ten: Enter a number such as 20 or 19.90, without a unit."}; !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}

func TestAMissingNameIsExplainedWithoutYAML(t *testing.T) {
	p := open(t, examples(t)["unlimited"]).submit("add discount").submit("", "promotions[0].percent", "50")
	_, err := p.offering()
	if got := p.explained(err); !slices.Equal(got, []string{": Fill in this field."}) {
		t.Errorf("got %q", got)
	}
}

// FuzzDocument opens any file, and types any text into its inputs. What the form writes, it must read again.
func FuzzDocument(f *testing.F) {
	files := examples(f)
	for _, text := range []string{"a: b #", "x\nprice_of: home", "1\n---\nid: b", "*a", `"]}`, "<script>", "a, b", "true", "", "\xff\u2028"} {
		f.Add(files["home-fair-use"], text)
		f.Add(files["voice-destinations"], text)
		f.Add("usage: [a]\nrecurring:\n  - {}\nprofile: 7\nswitches:\n  - when: x\n", text)
	}
	f.Fuzz(func(t *testing.T, file, text string) {
		d, ok := Open(file)
		if !ok {
			return
		}
		form, sent := New(t.Context(), d, Options{}), web.NewForm(BoxesField, "true")
		for _, in := range form.Inputs() {
			sent.Set(in.Name, text)
		}
		form.Apply(sent, "add data pack")
		if back, ok := parse(d.String()); !ok || back.String() != d.String() {
			t.Fatalf("it cannot be read again:\n%s", d)
		}
		if _, err := sheet.Read("form", []byte(d.String()), nil); valid(file) && err != nil && strings.Contains(err.Error(), "not YAML") {
			t.Fatalf("%v\n%s", err, d)
		}
	})
}

func TestARenamedExampleLosesItsIDAndTranslations(t *testing.T) {
	p := open(t, examples(t)["unlimited"])
	p.sent.Set("name", "Fibre 300")
	p.DropBorrowedNames(p.sent, func(id string) bool { return id == "unlimited" })
	o, err := p.submit("", "names.ar", "ألياف 300").offering()
	if err != nil || o.ID != "fibre-300" || o.Names != (tariff.Translations{AR: "ألياف 300"}) {
		t.Fatalf("%+v, %v", o, err)
	}
}

func TestWaysOfCharging(t *testing.T) {
	p := open(t, examples(t)["unlimited"])
	p = p.submit("", "recurring[0].price", "310", "recurring[0].every", takenDaily, "into_debt", "always")
	o, err := p.offering()
	if err != nil {
		t.Fatal(err)
	}
	if fee := o.Recurring[0]; fee.MonthlyPrice.String() != "310.00" || o.IntoDebt != tariff.DebtAlways {
		t.Errorf("the fee is %+v, and goes into debt %q", fee, o.IntoDebt)
	}
	p = p.submit("", "recurring[0].monthly_price", "")
	_, err = p.offering()
	if got := p.explained(err); !slices.Equal(got, []string{": Fill in this field."}) {
		t.Errorf("without a price: %q", got)
	}
	o, err = p.submit("", "recurring[0].monthly_price", "70", "recurring[0].every", "week", "into_debt", "").offering()
	if err != nil {
		t.Fatal(err)
	}
	if fee := o.Recurring[0]; fee.Price.String() != "70.00" || fee.Every.Unit != tariff.Week || o.IntoDebt != "" {
		t.Errorf("the weekly fee is %+v, and goes into debt %q", fee, o.IntoDebt)
	}
}
