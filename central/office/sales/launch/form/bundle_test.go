//meridian:norace

package form

import (
	"fmt"
	"slices"
	"testing"
)

func TestAPlanBecomesABundleAndAPlanAgain(t *testing.T) {
	plain := examples(t)["unlimited"]
	p := open(t, plain).submit("add bundle").submit("add share")
	p = p.submit("remove recurring[0].parts[1]", "recurring[0].parts[2].without", "home", "recurring[0].parts[2].tax", "LOW",
		"recurring[0].shares[0].partner", "studio", "recurring[0].shares[0].percent", "40", "recurring[0].shares[0].of", "television")
	o, err := p.offering()
	if err != nil {
		t.Fatal(err)
	}
	const want = "[tv] [{internet internet 750000   [] {  }} {television tv 250000 home LOW [{studio 400000}] {  }}]"
	if got := fmt.Sprint(o.Services, o.Bundle().Parts); got != want {
		t.Errorf("got %s", got)
	}
	wrong := open(t, p.String()).submit("", "recurring[0].parts[0].percent", "70")
	if _, err := wrong.offering(); !slices.Equal(wrong.explained(err), []string{"25: The shares of the parts must add up to 100%."}) {
		t.Errorf("got %q", wrong.explained(err))
	}
	if got := p.submit("remove recurring[0].parts[1]").String(); got != plain {
		t.Errorf("without its parts it is\n%s", got)
	}
}
