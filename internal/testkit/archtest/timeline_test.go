package archtest

import (
	"go/ast"
	"go/types"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var rebuildsContracts = regexp.MustCompile(`^(meridian/internal/pure/(contract\.Recovery|feed\.(HistoryOf|FeesOf|PeriodsOf))|\.TakeOver)$`)

// ownPricing lists what a file does to put a contract together by itself.
func ownPricing(f *ast.File) []string {
	found := uses(f, rebuildsContracts)
	ast.Inspect(f, func(n ast.Node) bool {
		if literal, ok := n.(*ast.CompositeLit); ok && literal.Type != nil && len(literal.Elts) > 0 {
			if name := types.ExprString(literal.Type); name == "contract.Position" || name == "contract.State" {
				found = append(found, name)
			}
		}
		return true
	})
	return found
}

func TestOnlyTheTimelineBuildsContractsInTheOffice(t *testing.T) {
	tree, _, err := load(filepath.Join("..", "..", ".."))
	if err != nil {
		t.Fatal(err)
	}
	inTimeline := 0
	for _, p := range tree.pkgs {
		for _, f := range p.files {
			if f.test || featureOf(p.dir) == "" {
				continue
			}
			if found := ownPricing(f.syntax); featureOf(p.dir) == "timeline" {
				inTimeline += len(found)
			} else if len(found) > 0 {
				t.Errorf("%s uses %s: ask central/office/customers/timeline, which knows all that decides a fee",
					f.path, strings.Join(found, ", "))
			}
		}
	}
	if inTimeline == 0 {
		t.Error("the check finds nothing even in the timeline")
	}
}

var startsRating = regexp.MustCompile(`^meridian/internal/trial\.New$`)

func TestOnlyWhatIfPricesUsageInTheCentre(t *testing.T) {
	const pricer = "central/office/customers/whatif"
	tree, _, err := load(filepath.Join("..", "..", ".."))
	if err != nil {
		t.Fatal(err)
	}
	inPricer := 0
	for _, p := range tree.pkgs {
		for _, f := range p.files {
			if f.test || !strings.HasPrefix(f.path, "central/") {
				continue
			}
			found := uses(f.syntax, startsRating)
			if p.dir == pricer {
				inPricer += len(found)
			} else if len(found) > 0 {
				t.Errorf("%s uses trial.New: give a story to %s, which prices usage under any plan", f.path, pricer)
			}
		}
	}
	if inPricer == 0 {
		t.Error("the check finds nothing even in whatif")
	}
}
