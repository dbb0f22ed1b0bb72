package acceptance

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

const branchGuide = "docs/start/branch-guide.md"

// asOnTerminal makes meridian ctl print the tables that a reader sees.
const asOnTerminal = `meridian() { if [ "$1" = ctl ]; then command meridian "$@" -o table; else command meridian "$@"; fi; }`

// walkBranchGuide runs the guide's sh blocks. Each line of a text block must be in the output of the sh block before it.
// After each text block, it calls look with the heading of the step.
func walkBranchGuide(h *host, look func(step string)) {
	h.t.Helper()
	h.serve(shellBlocks(h.t, branchGuide)[0])
	h.env = "export MERIDIAN_DIR=trial"
	for _, section := range strings.Split(readFile(h.t, "../../..", branchGuide), "\n## ")[1:] {
		step, _, _ := strings.Cut(section, "\n")
		var printed string
		for _, part := range strings.Split(section, "\n```") {
			switch kind, block, _ := strings.Cut(part, "\n"); {
			case kind == "sh" && !strings.HasPrefix(block, "meridian up "):
				printed = h.run(asOnTerminal + "\n" + block)
			case kind == "text":
				printsLines(h.t, step, printed, block)
				look(step)
			}
		}
	}
}

// printsLines wants the words of each quoted line, whole and in a row.
func printsLines(t *testing.T, step, printed, quoted string) {
	t.Helper()
	words := func(text string) string { return " " + strings.Join(strings.Fields(text), " ") + " " }
	missing := slices.DeleteFunc(strings.Split(quoted, "\n"), func(line string) bool {
		return strings.Contains(words(printed), words(line))
	})
	if len(missing) > 0 {
		t.Errorf("%s: the guide quotes %q, and the commands print:\n%s", step, missing, printed)
	}
}

func TestBranchGuide(t *testing.T) {
	t.Parallel()
	h := newHost(t)
	walkBranchGuide(h, func(string) {})

	var catalog struct {
		Items []struct {
			Name        string
			Subscribers int
			Retired     bool
		}
	}
	if err := h.decode("meridian ctl api GET '/v1/catalog/offerings?subscribers=true'", &catalog); err != nil {
		t.Fatal(err)
	}
	const plans = "[{City 100 18 false} {City 25 23 false} {City 60 17 false} {Home 20 0 true} {Home 50 0 true} {Metered 0 true}]"
	if got := fmt.Sprint(catalog.Items); got != plans {
		t.Errorf("the plans, their subscribers and whether they are retired: got %s, want %s", got, plans)
	}

	// From June back to February. A rise of 1.00 is taken off whole in May, and by two thirds in June.
	for login, want := range map[string]string{
		"u000001": "[{11.00} {11.00} {12.00} {12.00} {12.00}]",
		"u000002": "[{18.33} {18.00} {18.00} {18.00} {18.00}]",
		"u000003": "[{30.00} {30.00} {30.00} {30.00} {30.00}]",
	} {
		if got := guideInvoices(h, login); got != want {
			t.Errorf("the invoices of %s are %s, want %s", login, got, want)
		}
	}
	if sent := h.run("meridian ctl outbox list --kind email --all"); !strings.Contains(sent, "City 60") {
		t.Error("the outbox has no notice that names the new plan")
	}
	h.refuses("meridian ctl mass-change show 2", `no mass change has the number "2"`)
	h.refuses("meridian ctl mass-change wave 3", "find it in the list of forecasts")
	h.refuses("meridian ctl mass-change forecast --plans 'hill-*' --targets city-25", `no offering matches "hill-*"`)
}

// guideInvoices returns the totals of the invoices that Meridian has issued to a subscriber, newest first.
func guideInvoices(h *host, login string) string {
	h.t.Helper()
	var found struct{ Items []struct{ Account string } }
	if err := h.decode("meridian ctl api GET /v1/subscriptions?login="+login, &found); err != nil || len(found.Items) != 1 {
		h.t.Fatalf("find %s: got %v, %v", login, found.Items, err)
	}
	var invoices struct{ Items []struct{ Total string } }
	if err := h.decode("meridian ctl invoice list --account "+found.Items[0].Account, &invoices); err != nil {
		h.t.Fatal(err)
	}
	return fmt.Sprint(invoices.Items)
}
