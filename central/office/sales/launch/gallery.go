package launch

import (
	"cmp"
	"slices"
	"strings"
	"sync"

	"meridian/central/api"
	"meridian/central/office/customers/offerings"
	"meridian/central/office/kit/console"
	"meridian/deploy/catalog"
	"meridian/internal/format/sheet"
	"meridian/internal/pure/tariff"
	"meridian/internal/web"
)

// example is a card of the gallery.
type example struct {
	id, name string
	names    tariff.Translations
	about    string
}

// descriptions says what each example shows, in the order of the gallery. An example without one comes last.
func descriptions() [][2]string {
	return [][2]string{
		{"unlimited", web.Mark("Unlimited home internet for a monthly fee.")},
		{"home-fair-use", web.Mark("Home internet that slows down after 200 GB, with packs at full speed.")},
		{"family", web.Mark("Data for each member, a shared family pool, and a first period at half price.")},
		{"home-bundle", web.Mark("Internet, telephone and television for one price.")},
		{"triple-play", web.Mark("Internet, television and films, with partners' shares.")},
		{"night-free", web.Mark("Data is paid by day, and free at night and on holidays.")},
		{"turbo", web.Mark("A basic speed, and a boost that is sold by the half hour.")},
		{"traffic-classes", web.Mark("A business line with prices for local, peering and world traffic.")},
		{"converged-mobile", web.Mark("Minutes, messages and data. Unused data carries over.")},
		{"student", web.Mark("Student discounts with budgets, and a daily cap on data charges.")},
		{"starter", web.Mark("Prepaid internet by the megabyte, without a fee.")},
		{"prepaid-volume", web.Mark("Prepaid internet by the gigabyte, without a fee.")},
		{"prepaid-hour", web.Mark("Prepaid internet by the started hour.")},
		{"flat-home", web.Mark("Unlimited internet for a fee every 30 days.")},
		{"top-up-bonus", web.Mark("Each top-up gives a bonus that pays for calls.")},
		{"tourist-sim", web.Mark("A visitor's SIM card with data and minutes for 30 days.")},
		{"roaming-day-pass", web.Mark("A daily price for data abroad, and calls by zone.")},
		{"voice-destinations", web.Mark("Calls by destination, cheaper in the evening and at weekends.")},
		{"loyalty", web.Mark("Discounts that grow with the years as a customer.")},
		{"company-pool", web.Mark("A company's pool of minutes, with a limit for each line.")},
		{"cinema-ticket", web.Mark("A partner's tickets, with a volume discount and a revenue share.")},
		{"legacy-branch", web.Mark("Dial-up by the minute, which its subscribers keep unchanged.")},
	}
}

// gallery returns the examples.
type gallery func() []example

func newGallery() gallery {
	return sync.OnceValue(func() (out []example) {
		described := descriptions()
		rank := func(id string) uint {
			return uint(slices.IndexFunc(described, func(d [2]string) bool { return d[0] == id })) //nolint:gosec // -1 comes last
		}
		for _, e := range catalog.Examples() {
			x := example{id: e.Name, name: e.Name, about: e.Summary}
			if list, err := sheet.Read(e.Name, []byte(e.Offering), nil); err == nil {
				x.name, x.names = list[0].Name, list[0].Names
			}
			if i := rank(e.Name); i < uint(len(described)) {
				x.about = described[i][1]
			}
			out = append(out, x)
		}
		slices.SortStableFunc(out, func(a, b example) int { return cmp.Compare(rank(a.id), rank(b.id)) })
		return out
	})
}

// or shows the gallery, unless the request already says what to start from.
func (g gallery) or(editor console.Handler) console.Handler {
	return func(r *console.Request) error {
		if r.Submitted() || r.Query("from")+r.Query("example")+r.Query("view") != "" {
			return editor(r)
		}
		plans, err := publishedPlans(r, "")
		if err != nil {
			return err
		}
		return r.Render(web.T(r, "New plan"), galleryContent(g(), plans))
	}
}

// publishedPlans leaves out the retired plans that a draft does not name.
func publishedPlans(r *console.Request, draft string) (plans []web.Option, _ error) {
	var list api.List[offerings.Offering]
	err := r.Get("/v1/catalog/offerings?limit=1000", &list)
	for i := range list.Items {
		if o := &list.Items[i]; !o.Retired || strings.Contains(draft, o.ID) {
			plans = append(plans, web.Option{Value: o.ID, Label: web.Join(r, o.Name, o.ID)})
		}
	}
	return plans, err
}
