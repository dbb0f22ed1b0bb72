package archtest

import (
	"slices"
	"strings"
)

const officeDir = "central/office"

// Area is a group of the office's features.
type Area struct {
	Name     string
	Features []string // folders of central/office, or of central/office/internal
}

// Areas returns the office's areas. A feature may import its own area and the ones before it.
func Areas() []Area {
	area := func(name, features string) Area { return Area{name, strings.Fields(features)} }
	return []Area{
		area("platform", "db jobs events feature console platform projection calendar throttle regionactions regionsettings reference "+
			"restored backups housekeeping agenda sandbox branchfilter clause hold loop outbox readtx rollup roster settings tz "+
			"regionlevel giveaway"),
		area("staff", "roles signin inbox auditlog"),
		area("customers", "customers care pauses warnings offerings naming bundles addons discounts selection minterm "+
			"ownfields timeline basesettings"),
		area("billing", "entities invoices invoiceforms billing postpaid collections burst taxcodes charges "+
			"valuedate monthend losttime"),
		area("payments", "intake cashdesk vouchers bank terminals gateways books emergency"),
		area("network", "network loginrules alerts cdrsources pools replies nocaccess realms exporters cgnat"),
		area("support", "notify tickets mailbox outages webhooks partners"),
		area("sales", "leads dealers advisor launch sales screening contracts equipment termination mass moves leaving"),
		area("takeover", "branches merging"),
		area("selfcare", "portal selfcare"),
		area("insight", "reports analytics assurance churn campaigns simulation setup sitemap"),
	}
}

// Feature returns the feature that a folder belongs to. It is empty outside the office, and for the office's
// composition root and test support, which may import every area.
func Feature(dir string) string {
	rest, ok := strings.CutPrefix(dir, officeDir+"/")
	name, _, _ := strings.Cut(strings.TrimPrefix(rest, "internal/"), "/")
	if !ok || slices.Contains([]string{"officetest", "fixture", "suite"}, name) {
		return ""
	}
	return name
}

// areaOf returns the index of a feature's area, or -1.
func areaOf(feature string) int {
	return slices.IndexFunc(Areas(), func(a Area) bool { return slices.Contains(a.Features, feature) })
}

// releasedImport allows the two imports against the order of the areas that released names need:
// leads.Service.ServeForm takes a *portal.Portal, and projection.Lookup has fields of cgnat's types.
func releasedImport(f *file, dir string) bool {
	if dir == officeDir+"/internal/cgnat" {
		return strings.HasPrefix(f.path, officeDir+"/projection/")
	}
	return f.path == officeDir+"/leads/form.go" && dir == officeDir+"/portal"
}

// placed wants every feature to be in an area.
func (c *checker) placed(p *pkg) {
	if feature := Feature(p.dir); feature != "" && areaOf(feature) < 0 {
		c.report(p.files[0].path, "area", "%s is in no area: add it to internal/archtest/areas.go and docs/development/architecture.md",
			feature)
	}
}

// area refuses an import of a later area.
func (c *checker) area(p *pkg, f *file, where, dir string) {
	from, to := areaOf(Feature(p.dir)), areaOf(Feature(dir))
	if from >= 0 && to > from && !releasedImport(f, dir) {
		c.report(where, "area", "%s (%s) must not import %s (%s): let the later area register itself with the earlier one",
			p.dir, Areas()[from].Name, dir, Areas()[to].Name)
	}
}

// suite wants the office's tests that start a centre to be in the areas' suites, because linking one takes seconds.
func (c *checker) suite(p *pkg, where, dir string) {
	starts := slices.Contains([]string{"central", officeDir + "/officetest", officeDir + "/internal/fixture"}, dir)
	if starts && Feature(p.dir) != "" {
		c.report(where, "suite", "a test that starts a centre belongs in %s/internal/suite/<area>", officeDir)
	}
}
