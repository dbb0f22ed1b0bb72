package tariff

import "fmt"

// Is tells whether the offering is the one of an id, or a company's own price of it.
func (o *Offering) Is(id string) bool { return o.ID == id || o.PriceOf == id && id != "" }

// Others lists the offerings that this one names.
func (o *Offering) Others() (out []Reference) {
	for i, id := range o.Requires {
		out = append(out, Reference{fmt.Sprintf("requires[%d]", i), id})
	}
	for i, id := range o.RequiresOneOf {
		out = append(out, Reference{fmt.Sprintf("requires_one_of[%d]", i), id})
	}
	for i, id := range o.Excludes {
		out = append(out, Reference{fmt.Sprintf("excludes[%d]", i), id})
	}
	if o.PriceOf != "" {
		out = append(out, Reference{"price_of", o.PriceOf})
	}
	for i := range o.Recurring {
		for k := range o.Recurring[i].Parts {
			if id := o.Recurring[i].Parts[k].Without; id != "" {
				out = append(out, Reference{fmt.Sprintf("recurring[%d].parts[%d].without", i, k), id})
			}
		}
	}
	for i := range o.Promotions {
		for k, id := range o.Promotions[i].With {
			out = append(out, Reference{fmt.Sprintf("promotions[%d].with[%d]", i, k), id})
		}
	}
	return out
}

// Reference is the name of something that stands elsewhere, and the field that has it.
type Reference struct{ Path, ID string }
