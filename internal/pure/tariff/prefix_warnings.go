package tariff

import (
	"slices"
	"strings"
)

// UnmarkedWarning is the warning for prefixes of which Unmarked is true.
const UnmarkedWarning = "no prefix starts with + or 0, so a prefix such as 30 may be read as a country code: " +
	"if a spreadsheet dropped them, format the column as text and restore them"

// Unmarked reports whether no prefix shows if it is national or international. Emergency numbers do not count.
func Unmarked(list []Destination) bool {
	found := false
	for _, d := range list {
		for _, p := range d.Prefixes {
			if strings.HasPrefix(p, "+") || strings.HasPrefix(p, "0") {
				return false
			}
			found = found || !oneOf(p, "110", "112", "911", "999")
		}
	}
	return found
}

// warnOfPrefixes reports destinations that could send a call to the catch-all rate by mistake.
func (u *Usage) warnOfPrefixes(c check, o *Offering) {
	networks := u.Unit == Bytes // its prefixes are MCC and MNC
	c.need(networks || !Unmarked(u.Destinations) || u.Table != "", "destinations", "", UnmarkedWarning)
	names := map[string]string{}
	for _, r := range u.Rates {
		names[strings.ToLower(r.Zone)] = r.Zone
	}
	national := false
	for _, d := range u.Destinations {
		name, known := names[strings.ToLower(d.Zone)]
		c.need(!known || name == d.Zone, "destinations", d.Zone, "a rate's zone %q differs from this zone only in letter case: spell both alike", name)
		national = national || slices.ContainsFunc(d.Prefixes, func(p string) bool { return strings.HasPrefix(p, "0") })
	}
	_, catchAll := names[""]
	c.need(networks || !catchAll || national || len(u.Destinations) == 0 || strings.Contains(o.Zone, "/"), "destinations", "",
		"the offering has no country, so numbers in national form get the rate without a zone: set zone to a time zone of the country")
}
