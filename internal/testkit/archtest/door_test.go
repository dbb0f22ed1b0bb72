package archtest

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var placesOrders = regexp.MustCompile(`\.(SellTx|PlaceTx|PlaceInTx|PauseTx|ResumeTx)$`)

func TestOnlyTheDoorChangesServicesInTheOffice(t *testing.T) {
	const (
		door      = "central/office/sales/changes"
		transfers = "central/office/selfcare/wallet/transfer.go" // they change no service
	)
	tree, _, err := load(filepath.Join("..", "..", ".."))
	if err != nil {
		t.Fatal(err)
	}
	inDoor := 0
	for _, p := range tree.pkgs {
		for _, f := range p.files {
			if f.test || featureOf(p.dir) == "" || f.path == transfers {
				continue
			}
			found := uses(f.syntax, placesOrders)
			if p.dir == door {
				inDoor += len(found)
			} else if len(found) > 0 {
				t.Errorf("%s uses %s: call env.Door, which applies the rules of a change", f.path, strings.Join(found, ", "))
			}
		}
	}
	if inDoor == 0 {
		t.Error("the check finds nothing even in the door")
	}
}
