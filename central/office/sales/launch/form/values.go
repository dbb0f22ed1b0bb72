package form

import (
	"math/big"
	"regexp"
	"strings"
	"time"

	"meridian/internal/format/sheet"
	"meridian/internal/pure/tariff"
	"meridian/internal/web"
)

// format converts between a value of the file and the text of its input.
type format struct {
	kind, unit string // of the web.Field
	code       bool
	read       func(text string) string  // nil shows the text as it is
	write      func(typed string) string // returns a token; nil stores the input as text
}

func (x format) show(text string) string {
	if x.read == nil || text == "" {
		return text
	}
	return x.read(text)
}

func (x format) token(typed string) string {
	switch {
	case typed == "":
		return ""
	case x.write == nil:
		return sheet.Scalar(typed)
	}
	return x.write(typed)
}

var number = regexp.MustCompile(`^[0-9]+(\.[0-9]+)?$`)

// suffixed writes a number with its unit. Other input stays as it is, so 500MB can be typed where gigabytes are asked.
func suffixed(suffix string) func(string) string {
	return func(typed string) string {
		if number.MatchString(typed) {
			return typed + suffix
		}
		return sheet.Scalar(typed)
	}
}

func plain() format { return format{} }

func code() format { return format{code: true} }

func decimal(unit string) format { return format{kind: "decimal", unit: unit, write: suffixed("")} }

func percent() format {
	return format{kind: "decimal", unit: "%", write: suffixed("%"), read: func(text string) string { return strings.TrimSuffix(text, "%") }}
}

// scaled shows a quantity as a number of a larger unit, if that is exact.
func scaled(unit tariff.Unit, per int64, suffix, label string) format {
	return format{kind: "decimal", unit: label, write: suffixed(suffix), read: func(text string) string {
		n, err := sheet.ParseQuantity(strings.Replace(text, "bit", "B", 1), unit) // speeds have the prefixes of sizes
		value := big.NewRat(n, per)
		if places, exact := value.FloatPrec(); err == nil && exact {
			return value.FloatString(places)
		}
		return text
	}}
}

func (f *Form) money() format { return decimal(f.root.text("currency")) }

func (f *Form) speed() format { return scaled(tariff.Bytes, 1e6, "Mbit", web.T(f.ctx, "Mbit/s")) }

// quantity is for allowances and tiers.
func (f *Form) quantity(unit string) format {
	switch tariff.Unit(unit) {
	case tariff.Bytes:
		return scaled(tariff.Bytes, 1e9, "GB", web.T(f.ctx, "GB"))
	case tariff.Seconds:
		return scaled(tariff.Seconds, 60, "m", web.T(f.ctx, "min"))
	case tariff.Money:
		return f.money()
	default:
		return decimal("")
	}
}

// step is for billing increments.
func (f *Form) step(unit string) format {
	switch tariff.Unit(unit) {
	case tariff.Bytes:
		return scaled(tariff.Bytes, 1e6, "MB", web.T(f.ctx, "MB"))
	case tariff.Seconds:
		return scaled(tariff.Seconds, 1, "s", web.T(f.ctx, "s"))
	default:
		return f.quantity(unit)
	}
}

// date is for a day in the offering's zone. Without a zone, days are those of UTC.
func (d *Document) date() format {
	const midnight = "T00:00:00Z"
	return format{
		kind: "date",
		read: func(text string) string {
			if d.root.text("zone") == "" {
				return strings.TrimSuffix(text, midnight)
			}
			return text
		},
		write: func(typed string) string {
			if IsDate(typed) && d.root.text("zone") == "" {
				typed += midnight
			}
			return sheet.Scalar(typed)
		},
	}
}

// IsDate reports whether a date input can show a text. It would drop a time.
func IsDate(text string) bool {
	_, err := time.Parse(time.DateOnly, text)
	return err == nil
}

// Number returns a typed number with a decimal point and Latin digits. Other text is returned as web.Form.Decimal has it.
func Number(values *web.Form, name string) string {
	text := values.Decimal(name)
	if rest, ok := strings.CutPrefix(text, "0,"); ok { // a price such as 0,015 cannot be a number of thousands
		return "0." + rest
	}
	return text
}

// Quantity converts between quantities of a unit and the numbers that the form shows for them.
type Quantity struct{ x format }

// QuantityOf returns the form's way to show a unit.
func (f *Form) QuantityOf(unit string) Quantity { return Quantity{f.quantity(unit)} }

// Unit is the label beside the number.
func (q Quantity) Unit() string { return q.x.unit }

// Show returns the number for a quantity such as 50GB.
func (q Quantity) Show(quantity string) string { return q.x.show(quantity) }

// Read returns the quantity for a typed number.
func (q Quantity) Read(typed string) string { return (&node{token: q.x.token(typed)}).text("") }
