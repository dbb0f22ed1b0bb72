package archtest

import (
	"slices"
	"strings"
)

const officeDir = "central/office"

// layers lists the folders of each root, lowest first. A folder imports only itself and those before it. The package
// of the root itself wires them together, and none of them imports it.
var layers = map[string][]string{
	"internal": {"pure", "process", "format", "send", "setting", "web", "trial", "takeover", "testkit"},
	"edge": {
		"session", "balance", "command", "activity", "watch", "console", "fsm", "settings", "store",
		"heads", "uplink", "mediation", "packets", "aaa", "internal",
	},
	"central": {"base", "core", "database", "api", "peers", "office", "upgrade"},
	officeDir: {
		"kit", "platform", "staff", "customers", "billing", "payments", "network", "support", "sales",
		"takeover", "selfcare", "insight", "testkit",
	},
	"cmd/meridian": {
		"cli", "client", "config", "audit", "local", "install", "tools", "demo", "ctl", "admin", "serve", "bench",
	},
}

// Areas returns the office's areas in their order.
func Areas() []string {
	return slices.DeleteFunc(slices.Clone(layers[officeDir]), func(name string) bool { return name == "testkit" })
}

// folderIn returns the folder of root in which dir lies, and the rest of its path. It is empty for the root itself.
func folderIn(root, dir string) (folder, rest string, inside bool) {
	rest, inside = strings.CutPrefix(dir+"/", root+"/")
	folder, rest, _ = strings.Cut(rest, "/")
	return folder, rest, inside
}

// rank returns the place of dir's folder in the order of a root. The root's own package comes last.
func rank(root, dir string) int {
	folder, _, _ := folderIn(root, dir)
	if folder == "" {
		return len(layers[root])
	}
	return slices.Index(layers[root], folder)
}

// forTests reports whether a folder holds test support, which may import anything that the walls allow.
func forTests(dir string) bool { return slices.Contains(strings.Split(dir, "/"), "testkit") }

// placed wants each folder of a root to have a place in its order.
func (c *checker) placed(p *pkg) {
	for root := range layers {
		folder, _, inside := folderIn(root, p.dir)
		if inside && rank(root, p.dir) < 0 {
			c.report(p.files[0].path, "layer", "%s has no folder %s: move the package into one of %s",
				root, folder, strings.Join(layers[root], ", "))
		}
	}
}

// layer refuses an import of a later folder of the same root, and the product's imports of test support.
func (c *checker) layer(p *pkg, where, dir string) {
	if forTests(p.dir) {
		return
	}
	if forTests(dir) && !strings.HasSuffix(p.dir, "test") && !matches("cmd/meridian/bench/...", p.dir) {
		c.report(where, "layer", "%s must not import %s, which is for tests", p.dir, dir)
	}
	for root := range layers {
		from, _, importerInside := folderIn(root, p.dir)
		_, _, importedInside := folderIn(root, dir)
		if importerInside && importedInside && !forTests(dir) && rank(root, dir) > rank(root, p.dir) {
			c.report(where, "layer", "%s must not import %s, which comes after %s: move the shared code down, "+
				"or let the later package register itself", p.dir, dir, from)
		}
	}
}

// featureOf returns the feature of the office that a folder belongs to. It is empty for test support and suites.
func featureOf(dir string) string {
	_, rest, inside := folderIn(officeDir, dir)
	feature, _, _ := strings.Cut(rest, "/")
	if !inside || forTests(dir) || feature == "suite" {
		return ""
	}
	return feature
}

// featureRanks returns the place of each feature's area.
func (t *tree) featureRanks() map[string]int {
	ranks := map[string]int{core: -1}
	for _, p := range t.pkgs {
		if feature := featureOf(p.dir); feature != "" {
			ranks[feature] = max(ranks[feature], rank(officeDir, p.dir)) // two areas have a feature "help"
		}
	}
	return ranks
}

// suite wants the office's tests that start a centre to be in the areas' suites, because linking one takes seconds.
func (c *checker) suite(p *pkg, where, dir string) {
	startsCentre := dir == "central" || dir == officeDir+"/testkit"
	if startsCentre && featureOf(p.dir) != "" {
		c.report(where, "suite", "a test that starts a centre belongs in %s/AREA/suite", officeDir)
	}
}
