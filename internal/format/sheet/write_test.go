package sheet

import (
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"sync/atomic"
	"testing"
	"testing/fstest"
	"unicode/utf8"

	"pgregory.net/rapid"

	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

func checkRoundTrip(t *testing.T, o *tariff.Offering) {
	t.Helper()
	text := Write(o)
	back, err := Read("written.yaml", text, nil)
	if err != nil || len(back) != 1 || back[0].Hash() != o.Hash() {
		t.Errorf("%s is not read back as it was: %v\n%s\ngot  %+v\nwant %+v", o.ID, err, text, back, *o)
	}
}

func TestEveryCatalogFileOfTheRepositoryIsWrittenBack(t *testing.T) {
	all, err := Read("everything.yaml", []byte(everything), beside())
	if err != nil {
		t.Fatal(err)
	}
	err = filepath.WalkDir("../../..", func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || filepath.Ext(path) != ".yaml" {
			return err
		}
		data, err := os.ReadFile(path)
		if err != nil || !strings.Contains(string(data), "overrun:") {
			return err
		}
		list, bad := Read(path, data, os.DirFS(filepath.Dir(path)))
		if bad != nil && !strings.Contains(path, "testdata") { // testdata has files that must be refused
			t.Errorf("%s: %v", path, bad)
		}
		all = append(all, list...)
		return nil
	})
	if err != nil || len(all) < 20 {
		t.Fatalf("found %d offerings: %v", len(all), err)
	}
	for i := range all {
		checkRoundTrip(t, &all[i])
	}
}

func TestWriteIsReadable(t *testing.T) {
	const text = `id: home-50
name: "Home: 50 #1"
currency: EUR
valid_from: 2027-03-01
service: internet
zone: Europe/Moscow
recurring:
  - name: monthly fee
    price: 19.90
    every: month
usage:
  - name: data
    unit: bytes
    rates:
      - price: 2.00 per 1GB
profile:
  down: 50Mbit
  session_limit: 1
  interim: 5m
reservation:
  quota: 100MB
  ttl: 15m
overrun: owed
`
	list, err := Read("home.yaml", []byte(text), nil)
	if err != nil {
		t.Fatal(err)
	}
	list[0].Version, list[0].TZData = 7, "2026a"
	if got := string(Write(&list[0])); got != text {
		t.Errorf("got\n%s\nwant\n%s", got, text)
	}
}

// decode reads one offering without validating it.
func decode(text string) (tariff.Offering, Faults) {
	w, faults := map[string]*table{}, &sink{}
	for _, t := range language() {
		w[t.name] = &t
	}
	r := &reader{faults: faults, tables: w, index: map[reflect.Type]map[string][]int{}}
	var o tariff.Offering
	if r.root = build(chunk{text: string(plain([]byte(text)))}, faults, new(atomic.Int64)); r.root != nil {
		r.record(r.root, "", w["offering"], reflect.ValueOf(&o).Elem(), "")
	}
	return o, faults.list
}

// fill gives random values to a record's fields. It follows the table of fields, so it covers a new field too.
func fill(t *rapid.T, name string, v reflect.Value) {
	for _, tb := range language() {
		for i := range tb.fields {
			f := &tb.fields[i]
			if tb.name != name || f.form == csvFile || !f.always() && rapid.Bool().Draw(t, "omit") {
				continue
			}
			value := v.FieldByIndex(jsonFields(v.Type())[f.name])
			if !f.many {
				fillValue(t, f, value)
				continue
			}
			for range rapid.IntRange(1, 2).Draw(t, "items") {
				value.Set(reflect.Append(value, reflect.Zero(value.Type().Elem())))
				fillValue(t, f, value.Index(value.Len()-1))
			}
		}
	}
}

func fillValue(t *rapid.T, f *field, v reflect.Value) {
	if v.Kind() == reflect.Pointer {
		v.Set(reflect.New(v.Type().Elem()))
		v = v.Elem()
	}
	positive := func() int64 {
		return rapid.Int64Range(1, 1<<20).Draw(t, f.name) * rapid.SampledFrom([]int64{1, 60, 1000, 1024, 86400, 1e6, 1e9}).Draw(t, "scale")
	}
	switch f.form {
	case record:
		fill(t, f.of, v)
	case words:
		v.SetString(rapid.OneOf(rapid.String(), rapid.StringMatching(`[a-cT0-9 :#'"\\\[{,&*!|>%@.\n-]{0,8}`)).Draw(t, f.name))
	case choice:
		v.SetString(rapid.SampledFrom(f.choices).Draw(t, f.name))
	case yesNo:
		v.SetBool(true)
	case count:
		v.SetInt(rapid.Int64Range(-1000, 1000).Draw(t, f.name))
	case instant:
		v.SetInt(rapid.Int64Range(0, 1<<20).Draw(t, f.name) * rapid.SampledFrom([]int64{1, 3600}).Draw(t, "scale"))
	case clock:
		v.SetInt(rapid.Int64Range(0, 86400).Draw(t, f.name))
	case price:
		v.Set(reflect.ValueOf(tariff.Price{Amount: money.Amount(positive() - 1), Per: positive()}))
	case ratio:
		v.Set(reflect.ValueOf(tariff.Ratio{Num: positive(), Den: positive()}))
	case period:
		unit := rapid.SampledFrom([]tariff.PeriodUnit{tariff.Day, tariff.Week, tariff.HalfMonth, tariff.Month, tariff.Year}).Draw(t, f.name)
		v.Set(reflect.ValueOf(tariff.Period{Unit: unit, Count: rapid.IntRange(1, 40).Draw(t, "count")}))
	case date:
		v.SetString(rapid.StringMatching(`20[0-9]{2}-0[1-9]-[12][0-8]`).Draw(t, f.name))
	case weekday:
		v.SetString(string(rapid.SampledFrom(tariff.Weekdays()).Draw(t, f.name)))
	case digits:
		v.SetString(rapid.StringMatching(`\+?[0-9]{1,15}`).Draw(t, f.name))
	default:
		v.SetInt(positive())
	}
}

func TestAnyOfferingIsWrittenBack(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var o tariff.Offering
		fill(t, "offering", reflect.ValueOf(&o).Elem())
		o.Zone = rapid.SampledFrom([]string{"", "UTC", "Europe/Moscow", "America/Havana", "Africa/Monrovia", "Asia/Kathmandu"}).Draw(t, "zone")
		balances := []string{tariff.MoneyBalance} // a quantity has the unit of the balance that it names
		for i := range o.Allowances {
			balances = append(balances, o.Allowances[i].Name)
		}
		for i := range o.Usage {
			balances = append(balances, o.Usage[i].Name)
		}
		for i := range o.Thresholds {
			o.Thresholds[i].On = rapid.SampledFrom(balances).Draw(t, "on")
			for k := range o.Thresholds[i].Actions {
				o.Thresholds[i].Actions[k].Balance = rapid.SampledFrom(balances).Draw(t, "balance")
			}
		}
		text := string(Write(&o))
		if back, faults := decode(text); len(faults) > 0 || back.Hash() != o.Hash() {
			t.Fatalf("%v\n%s\ngot  %+v\nwant %+v", faults, text, back, o)
		}
	})
}

func TestALongListOfPrefixesIsWrappedAndReadBack(t *testing.T) {
	list, err := Read("everything.yaml", []byte(everything), beside())
	if err != nil {
		t.Fatal(err)
	}
	o := &list[0]
	for i := range o.Usage {
		if d := o.Usage[i].Destinations; len(d) > 0 {
			for n := range 2000 {
				d[0].Prefixes = append(d[0].Prefixes, "+7900"+Quantity(int64(n), tariff.Events))
			}
		}
	}
	lines := strings.Split(string(Write(o)), "\n")
	for _, line := range lines {
		if len(line) > lineWidth || len(lines) < 200 {
			t.Fatalf("%d lines, one of them %q", len(lines), line)
		}
	}
	checkRoundTrip(t, o)
}

func FuzzScalar(f *testing.F) {
	for _, seed := range []string{"a: b #", "a\nb: c", "---", "null", "1e3", "0x1F", "Дом 100", "منزل", " a", "*a", "<<", strings.Repeat("[", 99),
		strings.Repeat("- ", 200), "prefixes_csv: x.csv", "\u00a0\u200f\U0001F600\x00\x7f"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		document, err := Inline([]byte("name: "+Scalar(text)+"\nservices: ["+Scalar(text)+", b]\n"), fstest.MapFS{})
		o, _ := decode(string(document))
		if !utf8.ValidString(text) {
			text = strings.ToValidUTF8(text, "\ufffd")
		}
		if err != nil || !reflect.DeepEqual(o, tariff.Offering{Name: text, Services: []string{text, "b"}}) {
			t.Fatalf("%q was written as %s and read as %+v: %v", text, Scalar(text), o, err)
		}
	})
}
