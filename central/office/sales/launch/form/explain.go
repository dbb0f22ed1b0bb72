package form

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"meridian/central/office/customers/offerings"
	"meridian/internal/web"
)

// inputAt returns the input for a path of the file: its own, or else the first below it. It may return nil.
func (f *Form) inputAt(path string) *Input {
	all := f.Inputs()
	inside := func(inner, outer string) bool {
		return inner == outer || strings.HasPrefix(inner, outer+".") || strings.HasPrefix(inner, outer+"[")
	}
	i := slices.IndexFunc(all, func(in *Input) bool { return inside(path, in.Name) })
	if i < 0 {
		i = slices.IndexFunc(all, func(in *Input) bool { return inside(in.Name, path) })
	}
	if i < 0 {
		return nil
	}
	return all[i]
}

// plainWords replaces the messages of the tariff language that the form can lead to, by a part of their text.
func plainWords() [][2]string {
	return [][2]string{
		{"at least one price component", web.Mark("Add a fee or a usage price.")},
		{"give an amount or a percentage", web.Mark("Enter a percentage or an amount.")},
		{"cannot follow the calendar", web.Mark("A period of several days cannot follow the calendar. Let periods start on the day of activation.")},
		{"shares may add up", web.Mark("The shares of one charge may add up to 100% at most.")},
		{"must add up to the whole fee", web.Mark("The shares of the parts must add up to 100%.")},
		{"still has the service", web.Mark("That plan still has this part's service. Choose a plan without it.")},
		{"subscribers cannot have this offering", web.Mark("Choose a plan in the same currency that is not a company's special price.")},
		{"cannot replace the bundle", web.Mark("That plan gives no network access. Choose another, or let the whole bundle end.")},
		{"name is already used", web.Mark("Another part of the plan has this name. Choose another.")},
		{"100 %", web.Mark("Enter a percentage above 0 and up to 100.")},
		{"time of day", web.Mark("Enter a time such as 22:00.")},
		{"a time other than from", web.Mark("Enter another time than the start.")},
		{"same window and zone", web.Mark("Another price has this time window. Choose another window, or remove one price.")},
		{"has no rate", web.Mark("This tax code has no rate. Leave the field empty for the default tax.")},
		{"list the offering's holidays", web.Mark("Enter the holidays below.")},
		{"has nothing to refund", web.Mark("A fee that is charged at the end of the period has nothing to refund.")},
		{"so it is always owed", web.Mark("This does not suit a fee that is charged at the end of the period.")},
		{"a quantity from 1", web.Mark("Enter a number above zero.")},
		{"allow at least one session", web.Mark("Enter a number above zero.")},
		{"quota is in the main service", web.Mark("Add a price for the main service's data, or remove the data of the other service.")},
		{"whole number", web.Mark("Enter a whole number.")},
		{"an offer reduces fees", web.Mark("Tick at least one fee. A discount on usage is for all subscribers.")},
		{"cannot keep to a budget", web.Mark("A budget needs a number of periods.")},
		{"end after from", web.Mark("The end must be after the start.")},
		{"give the allowance a period", web.Mark("Give the allowance a period first.")},
	}
}

// Explain returns the input that a problem belongs to, or "", and its message in the form's terms.
func (f *Form) Explain(p offerings.Problem) (input, message string) {
	in, words := f.inputAt(p.Path), plainWords()
	known := slices.IndexFunc(words, func(w [2]string) bool { return strings.Contains(p.Message, w[0]) })
	typed, line := "", in != nil && in.Control == Line
	if in != nil {
		input, typed = in.Name, strings.Join(in.Values, "")
	}
	switch {
	case strings.HasSuffix(p.Message, ".") && strings.IndexFunc(p.Message, unicode.IsLower) != 0: // the catalog's own sentence
		return input, web.T(f.ctx, p.Message)
	case line && typed == "" && in.Required:
		return input, web.T(f.ctx, "Fill in this field.")
	case line && typed != "" && in.Type == "decimal" && !number.MatchString(typed):
		return input, web.T(f.ctx, "Enter a number such as 20 or 19.90, without a unit.")
	case known >= 0:
		return input, web.T(f.ctx, words[known][1])
	case line && typed == "":
		return input, web.T(f.ctx, "Fill in this field.")
	case in == nil:
		return "", web.T(f.ctx, "A setting that the form does not show is wrong: {reason}", p.Path+" "+p.Message)
	}
	return input, web.T(f.ctx, "This value is not accepted: {reason}", p.Message)
}

// Problems returns the mistakes that the tariff language accepts: it takes a speed of zero for no limit.
func (f *Form) Problems() (out []offerings.Problem) {
	for _, in := range f.Inputs() {
		if in.Unit == f.speed().unit && in.Values[0] != "" && strings.Trim(in.Values[0], "0.") == "" {
			out = append(out, offerings.Problem{Path: in.Name, Message: web.Mark("Enter a speed above zero, or leave the field empty.")})
		}
	}
	return out
}

// structure matches the paths that hold the parts together, and are no settings to a person.
var structure = regexp.MustCompile(`^services$|\]\.(unit|service|kind|id|sold_by|profile|zone|mode|counted|` +
	`bar_service|filter\.usage|rollover\.add)$|^(profiles|allowances)\[\d+\]\.names?\b`)

// Hidden lists the settings that the form keeps without showing them, as lines of the file.
func (f *Form) Hidden() (out []string) {
	const most = 50
	shown := map[string]bool{}
	for _, in := range f.Inputs() {
		shown[in.Name] = true
	}
	f.root.walk("", func(path string, n *node) {
		parent := path[:max(strings.LastIndex(path, "."), 0)]
		settled := slices.ContainsFunc(f.settled, func(p string) bool { return strings.HasPrefix(path, p) })
		if len(out) < most && !settled && !shown[path] && !shown[parent] && !structure.MatchString(path) {
			out = append(out, path+": "+cmp.Or(n.text(""), "…"))
		}
	})
	return out
}

// Change is a value that differs between two forms. An empty side means that it is not set.
type Change struct{ Part, Field, Before, After string }

// Changes lists the inputs that differ from those of an earlier version, apart from the start.
func (f *Form) Changes(earlier *Form) (out []Change) {
	oldKeys, old := earlier.values()
	keys, now := f.values()
	for _, key := range keys {
		if c := now[key]; c.After != old[key].After {
			c.Before = old[key].After
			out = append(out, c)
		}
	}
	for _, key := range oldKeys {
		if _, stays := now[key]; !stays && old[key].After != "" {
			out = append(out, Change{Part: old[key].Part, Field: old[key].Field, Before: old[key].After})
		}
	}
	return out
}

// values returns what each input shows, in words, by keys that do not depend on the order of the parts.
func (f *Form) values() (keys []string, values map[string]Change) {
	values = map[string]Change{}
	for _, s := range f.Sections {
		for _, g := range s.Groups {
			seen := map[string]int{}
			for _, in := range g.Inputs {
				if seen[in.Label]++; in.Name == "valid_from" {
					continue
				}
				key := strings.Join([]string{s.ID, g.Title, in.Label, strconv.Itoa(seen[in.Label])}, "\n")
				keys, values[key] = append(keys, key), Change{Part: web.Join(f.ctx, s.Title, g.Title), Field: in.Label, After: f.words(in)}
			}
		}
	}
	return keys, values
}

func (f *Form) words(in *Input) string {
	var parts []string
	for _, value := range in.Values {
		i := slices.IndexFunc(in.Options, func(o web.Option) bool { return o.Value == value })
		switch {
		case i >= 0:
			value = in.Options[i].Label
		case in.Control == Checkbox:
			value = web.T(f.ctx, "Yes")
		case value != "" && in.Type == "decimal":
			value = strings.TrimSpace(web.Decimal(f.ctx, value) + " " + in.Unit)
		}
		parts = append(parts, value)
	}
	return web.Join(f.ctx, parts...)
}
