package archtest

import (
	"cmp"
	"slices"
	"strings"
)

const officeDir = "central/office"

// Area is a group of the office's features. Those that are not released are in central/office/internal/NAME.
type Area struct {
	Name     string
	Released []string // folders of central/office
}

// Areas returns the office's areas. A feature may import its own area and the ones before it.
func Areas() []Area {
	area := func(name, released string) Area { return Area{name, strings.Fields(released)} }
	return []Area{
		area("platform", "db jobs events feature console platform projection calendar throttle regionactions "+
			"regionsettings reference restored backups housekeeping"),
		area("staff", "roles signin inbox auditlog"),
		area("customers", "customers care pauses warnings offerings"),
		area("billing", "entities invoices invoiceforms billing postpaid collections"),
		area("payments", "intake cashdesk vouchers bank terminals gateways books"),
		area("network", "network loginrules alerts cdrsources pools replies nocaccess realms"),
		area("support", "notify tickets mailbox outages webhooks"),
		area("sales", "leads dealers advisor sales screening contracts equipment termination"),
		area("takeover", "branches"),
		area("selfcare", "portal selfcare"),
		area("insight", "reports analytics assurance churn campaigns"),
	}
}

// place returns the area and the feature that a folder belongs to. Both are empty outside the office, and for the
// office's composition root and test support, which may import every area.
func place(dir string) (area, feature string) {
	rest, ok := strings.CutPrefix(dir, officeDir+"/")
	rest, internal := strings.CutPrefix(rest, "internal/")
	first, rest, _ := strings.Cut(rest, "/")
	if !ok || slices.Contains([]string{"officetest", "fixture", "suite"}, first) {
		return "", ""
	}
	if internal {
		feature, _, _ = strings.Cut(rest, "/")
		return first, cmp.Or(feature, first)
	}
	for _, a := range Areas() {
		if slices.Contains(a.Released, first) {
			return a.Name, first
		}
	}
	return "", first
}

// AreaOf returns the name of a folder's area, or "".
func AreaOf(dir string) string {
	area, _ := place(dir)
	return area
}

func featureOf(dir string) string {
	_, feature := place(dir)
	return feature
}

// rank returns the index of a folder's area, or -1.
func rank(dir string) int {
	area := AreaOf(dir)
	return slices.IndexFunc(Areas(), func(a Area) bool { return a.Name == area })
}

// featureRanks returns the index of each feature's area.
func (t *tree) featureRanks() map[string]int {
	ranks := map[string]int{core: -1}
	for _, p := range t.pkgs {
		ranks[featureOf(p.dir)] = rank(p.dir)
	}
	for i, area := range Areas() {
		for _, feature := range area.Released {
			ranks[feature] = i
		}
	}
	return ranks
}

// releasedImport allows the two imports against the order of the areas that released names need:
// leads.Service.ServeForm takes a *portal.Portal, and projection.Lookup has fields of cgnat's types.
func releasedImport(f *file, dir string) bool {
	if dir == officeDir+"/internal/network/cgnat" {
		return strings.HasPrefix(f.path, officeDir+"/projection/")
	}
	return f.path == officeDir+"/leads/form.go" && dir == officeDir+"/portal"
}

// placed wants every feature to be in an area.
func (c *checker) placed(p *pkg) {
	if feature := featureOf(p.dir); feature != "" && rank(p.dir) < 0 {
		c.report(p.files[0].path, "area", "%s is in no area: move it to %s/internal/AREA", feature, officeDir)
	}
}

// area refuses an import of a later area.
func (c *checker) area(p *pkg, f *file, where, dir string) {
	from, to := rank(p.dir), rank(dir)
	if from >= 0 && to > from && !releasedImport(f, dir) {
		c.report(where, "area", "%s (%s) must not import %s (%s): let the later area register itself with the earlier one",
			p.dir, Areas()[from].Name, dir, Areas()[to].Name)
	}
}

// suite wants the office's tests that start a centre to be in the areas' suites, because linking one takes seconds.
func (c *checker) suite(p *pkg, where, dir string) {
	starts := slices.Contains([]string{"central", officeDir + "/officetest", officeDir + "/internal/fixture"}, dir)
	if starts && featureOf(p.dir) != "" {
		c.report(where, "suite", "a test that starts a centre belongs in %s/internal/suite/<area>", officeDir)
	}
}
