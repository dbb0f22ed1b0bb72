package moneytest

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// The stories play in July and August 2029, as the pairs do.
const (
	firstSale    = august - 12
	lastStoryDay = august + 25 // all services that are left are terminated
	stepLasts    = 20 * time.Minute
)

// stepDays lie around the month's end, the billing day 5 and two weekly renewals.
func stepDays() []day {
	return []day{august - 6, august - 3, august - 1, august, august + 2, august + 5, august + 8}
}

// stepTime is one of a day's three times for steps. No anniversary of a sale or an earlier step falls into a step.
func stepTime(d day, slot int) time.Time { return d.at(7+5*slot, int(d%3)*80) }

func saleTime(d day, slot int) time.Time { return d.at(6+5*slot, 10) }

// storyStep is an action at a time. Its choice decides the details, so it means the same without the other steps.
type storyStep struct {
	number int
	action *storyAction
	day    day
	slot   int
	choice int
	target int // the plan that a change asks for
}

// Kinds of account.
const (
	wellFunded = "prepaid, with ample money"
	shortOfIt  = "prepaid, with little money"
	payer      = "postpaid, and pays what each invoice asks for"
	debtor     = "postpaid, and never pays"
)

// What the twin of a story does differently.
const (
	withoutPause  = "takes no pause"
	withoutCredit = "gets no credit note"
	withoutMove   = "is not moved"
	atOtherHours  = "acts at other hours"
	keepsClerk    = "has clerks who stay"
	keepsLink     = "is in a region that stays connected"
	doesRight     = "needs no correction"
	noTwin        = ""
)

// story is what happens to one customer. It depends only on its seed and on the parts that are omitted.
type story struct {
	seed    int
	omitted []string // features, and numbers of steps

	account  string
	twist    string
	features []string
	plans    [storyPlans]storyPlan
	extra    storyExtra
	sold     int
	saleDay  day
	saleSlot int
	steps    []storyStep
	slip     *storySlip // nil unless the twin doesRight

	id          string
	line, twin  *storyLine
	unequalMove bool           // see movesOtherTerms
	hourCounts  bool           // see compareTotals
	credited    amount         // by the line's last credit note; the twin gets the same
	broken      map[int]string // the first breach of each law
	checked     map[int]int    // how often each law was applied
}

func newStory(seed int, omitted []string, corrected bool) *story {
	dice := rand.New(rand.NewPCG(uint64(seed), 5))
	twists := []string{withoutPause, withoutMove, atOtherHours, noTwin, withoutCredit, keepsClerk, keepsLink, noTwin}
	s := &story{seed: seed, omitted: omitted, id: fmt.Sprint("s", seed), twist: twists[seed%len(twists)],
		sold: dice.IntN(storyPlans), saleDay: firstSale + day(3*dice.IntN(2)), saleSlot: dice.IntN(3),
		account: oneOf(dice, wellFunded, payer), extra: oneOf(dice, storyExtras()...),
		broken: map[int]string{}, checked: map[int]int{}}
	if corrected {
		s.twist = doesRight
	}
	if s.twist == noTwin {
		s.account = oneOf(dice, shortOfIt, shortOfIt, debtor)
	}
	for _, feature := range []string{"extra", "promotion", "term", "neighbour", "net"} {
		if dice.IntN(3) == 0 && !slices.Contains(omitted, feature) {
			s.features = append(s.features, feature)
		}
	}
	s.choosePlans(dice)
	s.chooseSteps(dice)
	return s
}

// choosePlans makes most plans like the story's first, as in a real catalog.
func (s *story) choosePlans(dice *rand.Rand) {
	fees, kinds := storyFees(), storyDataKinds()
	fees, kinds = append(fees, fees[0], fees[4]), slices.Concat(kinds, kinds[:2], kinds[:3])
	fee, data := oneOf(dice, fees...), oneOf(dice, kinds...)
	for i := range s.plans {
		p := storyPlan{fee: oneOf(dice, fee, fee, oneOf(dice, fees...)), data: oneOf(dice, data, data, oneOf(dice, kinds...))}
		p.packs = dice.IntN(2) == 0 && p.data.allowance != ""
		p.net = dice.IntN(3) > 0 && s.has("net") && (i != s.sold || !s.prepaid())
		s.plans[i] = p
	}
}

// chooseSteps includes the action that the twin is about, often after one that makes it harder.
func (s *story) chooseSteps(dice *rand.Rand) {
	var menu []*storyAction
	named := map[string]*storyAction{}
	for _, a := range storyActions() {
		if named[a.name] = a; a.fits == nil || a.fits(s) {
			menu = append(menu, slices.Repeat([]*storyAction{a}, a.weight)...)
		}
	}
	dated := []string{"later pause", "later end", "later change"}
	needed := map[string]string{withoutPause: oneOf(dice, "pause", "later pause"), withoutCredit: "credit note",
		withoutMove: "move", atOtherHours: "change", keepsClerk: oneOf(dice, dated...), keepsLink: oneOf(dice, dated...)}
	days := stepDays()
	times := dice.Perm(3 * len(days))[:3+dice.IntN(4)]
	slices.Sort(times)
	position := dice.IntN(len(times) - 1)
	if s.twist == keepsLink { // the order precedes the outage
		position, times[0] = 0, min(times[0], dice.IntN(9))
	}
	before := map[string]string{withoutPause: "credit note", withoutMove: "use"}
	if s.account == shortOfIt {
		needed[noTwin] = "pause"
	}
	plan := s.sold
	for i, at := range times {
		x := storyStep{number: i + 1, action: oneOf(dice, menu...), day: days[at/3], slot: at % 3, choice: dice.IntN(1 << 20)}
		if a := named[needed[s.twist]]; a != nil && i == position {
			x.action = a
		}
		if a := named[before[s.twist]]; a != nil && i == position-1 && x.choice%3 > 0 {
			x.action = a
		}
		if x.action.changesPlan {
			plan = (plan + 1 + x.choice%2) % storyPlans
			x.target = plan
		}
		s.steps = append(s.steps, x)
	}
	if s.twist == doesRight {
		s.chooseSlip(dice, s.steps)
	}
	s.steps = slices.DeleteFunc(s.steps, func(x storyStep) bool {
		return slices.Contains(s.omitted, fmt.Sprint(x.number)) || x.action.name == "extra" && !s.has("extra")
	})
}

func (s *story) has(feature string) bool { return slices.Contains(s.features, feature) }

func (s *story) does(action string) bool {
	return slices.ContainsFunc(s.steps, func(x storyStep) bool { return x.action.name == action })
}

func (s *story) prepaid() bool { return s.account == wellFunded || s.account == shortOfIt }

func (s *story) ample() bool { return s.account == wellFunded || s.account == payer }

func (s *story) anyPlan(test func(storyPlan) bool) (found bool) {
	s.eachPlan(func(plan int, _ bool) { found = found || test(s.plans[plan]) })
	return found
}

func (s *story) hasNetPrices() bool {
	return !s.prepaid() && s.anyPlan(func(p storyPlan) bool { return p.net })
}

func (s *story) lines() []*storyLine {
	if s.twin == nil {
		return []*storyLine{s.line}
	}
	return []*storyLine{s.line, s.twin}
}

// twinSteps are the steps as the twin takes them. A step changes its hour only if it is alone on its day.
func (s *story) twinSteps() (steps []storyStep) {
	left := map[string]string{withoutPause: "pause", withoutCredit: "credit note", withoutMove: "move"}[s.twist]
	for _, x := range s.steps {
		shared := slices.ContainsFunc(s.steps, func(y storyStep) bool { return y.day == x.day && y.number != x.number })
		if s.twist == atOtherHours && !shared && !x.action.usage {
			x.slot = (x.slot + 1 + x.choice/7%2) % 3
		}
		if left == "" || !strings.HasSuffix(x.action.name, left) {
			steps = append(steps, x)
		}
	}
	return steps
}

// parts returns what a shorter story could omit.
func (s *story) parts() []string {
	parts := slices.Clone(s.features)
	for _, x := range s.steps {
		parts = append(parts, fmt.Sprint(x.number))
	}
	return parts
}

// report tells a clerk what to do to see the breach of a law.
func (s *story) report(law int) string {
	var text strings.Builder
	fmt.Fprintf(&text, "story %d breaks law %d: %s\n", s.seed, law, s.broken[law])
	fmt.Fprintf(&text, "Replay it with -run '^TestLaws$' -after %d -stories 1 -laws %d -omit '%s'%s\n",
		s.seed-1, cmp.Or(law, 1), strings.Join(s.omitted, ","), strings.Repeat(" -corrected", count(s.slip != nil)))
	s.eachPlan(func(plan int, equal bool) {
		if !equal {
			_, terms, _ := strings.Cut(s.planFile(plan, false, false), "recurring")
			fmt.Fprintf(&text, "Publish the plan %s%s:\n  recurring%s\n", s.planID(plan, false),
				strings.Repeat(", with net prices", count(s.plans[plan].net)),
				strings.ReplaceAll(strings.TrimSpace(terms), "\n", "\n  "))
		}
	})
	for _, l := range s.lines() {
		if l == s.line {
			fmt.Fprintf(&text, "The customer is %s:\n", s.account)
		} else if law == s.twinLaw() || law == 0 {
			fmt.Fprintf(&text, "The twin %s:\n", s.twist)
		} else {
			continue
		}
		fmt.Fprintf(&text, "  %s\n  The statement has: %s\n", strings.Join(l.story, "\n  "), l.statementText())
	}
	return text.String()
}
