package moneytest

import (
	"flag"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
)

var (
	storyCount = flag.Int("stories", 16, "how many stories TestLaws plays, from the seed after -after")
	chosenLaws = flag.String("laws", "all", "the `numbers` of the laws that must hold, or all")
	omitParts  = flag.String("omit", "", "the `steps and features` that each story leaves out, such as 2,3,term")
	onlySlips  = flag.Bool("corrected", false, "give every story of TestLaws a mistake and its correction")
)

const (
	allLaws    = "1,2,3,4,5,6,7,8,9"
	storyBatch = 250 // stories in one sandbox
	slipEvery  = 4   // each such seed also gives a corrected story
	shrunkEach = 2   // failures of each law in one sandbox
)

// TestLaws plays random stories, and checks laws that need no model:
//
//  1. A preview refuses exactly when its change does, and its bills are the invoices that follow.
//  2. With ample money, a pause or a credit note never raises the total. With any money, it takes away no paid day
//     outside the pause.
//  3. A move between equal plans changes nothing, also in usage, allowances and counts.
//  4. Volume that was used is paid for: at its price, or by a fee that is not refunded.
//  5. A day whose fee is paid has its allowance. What was bought can be used.
//  6. No fee depends on the hour of an action, on its author being disabled, or on a link that is cut after it.
//  7. An action on one service changes no paid day of another.
//  8. A corrected story equals the right one.
//  9. Every date and amount in a message or on an invoice comes true, unless something is done in between.
//
// Each check names its exceptions.
//
//meridian:everyday
func TestLaws(t *testing.T) {
	t.Parallel()
	var laws []int
	for number := range strings.SplitSeq(strings.Replace(*chosenLaws, "all", allLaws, 1), ",") {
		law, err := strconv.Atoi(number)
		if err != nil {
			t.Fatalf("-laws has %q: write numbers such as 1,5,9, or all", number)
		}
		laws = append(laws, law)
	}
	var stories []*story
	for seed := *after + 1; seed <= *after+*storyCount; seed++ {
		omitted := strings.FieldsFunc(*omitParts, func(r rune) bool { return r == ',' })
		if !*onlySlips {
			stories = append(stories, newStory(seed, omitted, false))
		}
		if *onlySlips || seed%slipEvery == 0 {
			stories = append(stories, newStory(seed, omitted, true))
		}
	}
	for some := range slices.Chunk(stories, storyBatch) {
		t.Run(fmt.Sprint("from ", some[0].seed), func(t *testing.T) { checkStories(t, some, laws) })
	}
}

// breach is a story that breaks a law.
type breach struct {
	*story
	law int
}

func checkStories(t *testing.T, stories []*story, laws []int) {
	table := newStoryTable(t, stories)
	table.play()
	table.wantNoWrongFees()
	table.verify()
	table.stop()
	if t.Failed() && len(stories) == 1 {
		t.Log(stories[0].report(0))
	}

	var first, others []breach
	for law := range 10 {
		var applied int
		var broken []breach
		for _, s := range stories {
			if applied += count(s.checked[law] > 0); s.broken[law] != "" {
				broken = append(broken, breach{s, law})
			}
		}
		if applied+len(broken) > 0 {
			t.Logf("law %d applies to %d of %d stories, and %d break it", law, applied, len(stories), len(broken))
		}
		if slices.Contains(laws, law) && applied == 0 && len(stories) >= 16 && (!*onlySlips || law == 8) {
			t.Errorf("law %d applies to no story", law)
		}
		if law == 0 || slices.Contains(laws, law) { // law 0 stands for a request that has failed
			slices.SortStableFunc(broken, func(a, b breach) int { return len(a.parts()) - len(b.parts()) })
			n := min(len(broken), shrunkEach)
			first, others = append(first, broken[:n]...), append(others, broken[n:]...)
		}
	}
	for pass := 0; pass < *shrinks && len(first) > 0; pass++ {
		if !shrinkStories(t, first) {
			break
		}
	}
	for _, b := range first {
		t.Error(b.report(b.law))
	}
	for _, b := range others {
		if testing.Verbose() {
			t.Error(b.report(b.law))
		} else {
			t.Errorf("story %d breaks law %d: %s", b.seed, b.law, b.broken[b.law])
		}
	}
}

// shorterForms leave out one part, or all from one part on, or all but one.
func (s *story) shorterForms() (forms []*story) {
	parts := s.parts()
	var cuts [][]string
	for i := range parts {
		for _, cut := range [][]string{parts[i : i+1], parts[i:], slices.Concat(parts[:i], parts[i+1:])} {
			if len(cut) > 0 && !slices.ContainsFunc(cuts, func(c []string) bool { return slices.Equal(c, cut) }) {
				cuts = append(cuts, cut)
				forms = append(forms, newStory(s.seed, slices.Concat(s.omitted, cut), s.twist == doesRight))
			}
		}
	}
	return forms
}

// shrinkStories plays shorter forms side by side, and keeps for each breach the shortest that breaks the same law. It
// reports whether any has become shorter.
func shrinkStories(t *testing.T, breaches []breach) (shorter bool) {
	var tries []*story
	var owners []*breach
	for i := range breaches {
		for _, form := range breaches[i].shorterForms() {
			tries, owners = append(tries, form), append(owners, &breaches[i])
		}
	}
	if len(tries) == 0 {
		return false
	}
	table := newStoryTable(t, tries)
	table.play()
	table.stop()
	for i, s := range tries {
		if b := owners[i]; s.broken[b.law] != "" && len(s.parts()) < len(b.parts()) {
			b.story, shorter = s, true
		}
	}
	return shorter
}
