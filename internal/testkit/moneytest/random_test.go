package moneytest

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
)

var (
	seeds   = flag.Int("seeds", 10, "how many sequences to run")
	after   = flag.Int("after", 0, "run the sequences whose seeds follow this one")
	span    = flag.Int("days", 120, "how many days a sequence lasts, at least 48")
	shrinks = flag.Int("shrinks", 4, "how many further sandboxes may be used to shorten failed sequences")
)

const (
	// batch is how many sequences share a sandbox and a calendar.
	batch     = 250
	rounds    = 48
	workers   = 4
	viewEvery = 5  // steps
	bookEvery = 12 // rounds
	// At most this many failures are shrunk, each with so many attempts in one sandbox.
	shrunk, attempts = 6, 24
)

// step is an action in a round. Its seed decides the details, so it means much the same when earlier steps are left out.
type step struct {
	round, account int
	choices        []action // the first that the account's state allows is taken
	seed           uint64
}

// sequence is what happens to two accounts in a year. The second one is mainly there for transfers.
type sequence struct {
	seed  int
	steps []step

	accounts [2]*account
	client   *client  // has the failure
	turn     *turn    // of the current round
	done     []step   // those that did something
	story    []string // a line for each of them
	failedIn int      // the round
}

func newSequence(seed int) *sequence {
	dice, s := rand.New(rand.NewPCG(uint64(seed), 1)), &sequence{seed: seed}
	var menu []action
	all := actions()
	if s.prepaid() {
		all = prepaidActions()
	}
	for _, a := range all { // each sequence favours some actions, so that rare ones meet
		menu = append(menu, slices.Repeat([]action{a}, a.weight*[]int{0, 1, 1, 4}[dice.IntN(4)])...)
	}
	menu = append(menu, all...)
	start := dice.IntN(rounds / 3)
	s.steps = []step{{round: start, choices: []action{{do: subscribe}}, seed: dice.Uint64()}}
	if seed%5 == 0 { // only a first service is for new customers
		s.steps[0].choices = []action{{do: redeemCode}}
	}
	for r := start + 1; r < rounds; r++ {
		if dice.IntN(2) == 0 {
			choices := []action{menu[dice.IntN(len(menu))], menu[dice.IntN(len(menu))], {do: subscribe}, menu[dice.IntN(len(menu))]}
			s.steps = append(s.steps, step{r, count(dice.IntN(10) == 0), choices, dice.Uint64()})
		}
	}
	for i := 0; seed%5 == 3 && i < len(s.steps); i += 2 { // burst needs two such steps in one month
		s.steps[i].choices = append([]action{{do: useLeasedLine}}, s.steps[i].choices...)
	}
	for r := start + 1; r < rounds; r++ { // an outage needs some quiet days before it
		if !slices.ContainsFunc(s.steps, func(x step) bool { return x.round == r }) && dice.IntN(2) == 0 {
			s.steps = append(s.steps, step{round: r, choices: []action{{do: compensateOutage}}, seed: dice.Uint64()})
		}
	}
	return s
}

func (s *sequence) prepaid() bool { return s.seed%5 == 1 }

// live returns the accounts that exist, unless the sequence has failed.
func (s *sequence) live(w *world) []*account {
	return slices.DeleteFunc(slices.Clone(s.accounts[:]), func(a *account) bool {
		_, exists := w.opened.Load(a.id)
		return !exists || s.client.err != nil
	})
}

func (s *sequence) whose(a *account) string {
	return strings.Repeat("the other account: ", count(a == s.accounts[1]))
}

// catchUp takes the model to the world's day and to the state of its link.
func (s *sequence) catchUp(w *world) {
	for _, a := range s.accounts {
		a.runTo(instantOf(w.now))
		a.bookHotspotCards(w.cut)
		a.setOffline(w.cut && a.home == mainRegion)
		a.collect()
		a.bookVouchers()
	}
}

// act takes the sequence's step of a round, if it has one.
func (s *sequence) act(w *world, round int) {
	i := slices.IndexFunc(s.steps, func(x step) bool { return x.round == round })
	if s.turn = nil; i < 0 {
		return
	}
	x := s.steps[i]
	a := s.accounts[x.account]
	if slices.ContainsFunc(a.papers, func(p *paper) bool { return p.id == "" }) {
		s.client.compareDocuments(a) // the step may name one
	}
	if w.open(s.client, a); s.client.err != nil || a.now < a.quietUntil {
		return
	}
	for _, choice := range x.choices {
		t := &turn{account: a, client: s.client, world: w, other: s.accounts[1-x.account], dice: rand.New(rand.NewPCG(x.seed, 2))}
		t.service = pick(t, a.services, func(*service) bool { return true })
		if text := choice.do(t); text != "" {
			a.lastStep = a.today
			a.serve()
			a.collect()
			a.dun()
			who := s.whose(a) + strings.Repeat("region cut off: ", count(a.offline))
			if a.sales > 1 && t.service != nil {
				text += " [" + t.service.id + "]"
			}
			x.choices = []action{choice}
			s.turn, s.done = t, append(s.done, x)
			s.story = append(s.story, fmt.Sprintf("%s  %s%s  (balance %s, owed %s)", a.now, who, text, a.balance, a.owed()))
			return
		}
	}
}

// check compares the product with the model after a step, and in the last round.
func (s *sequence) check(w *world, last bool) {
	if s.catchUp(w); s.turn == nil && !last {
		return
	}
	if s.turn != nil && s.turn.then != nil {
		s.turn.then()
		s.turn.reviewLateFees()
		s.client.awaitDocuments(s.turn.account)
		s.turn.collect()
	}
	for _, a := range s.live(w) {
		if s.client.compare(a); last || len(s.done)%viewEvery == s.seed%viewEvery {
			s.client.compareViews(a)
		}
		if s.client.err != nil {
			s.client.err = fmt.Errorf("%s%w", s.whose(a), s.client.err)
			return
		}
	}
}

// play runs sequences side by side in a new sandbox, up to a round.
func play(t *testing.T, c calendar, all []*sequence, lastRound int) *world {
	w := newWorld(t, c)
	for i, s := range all {
		s.client = w.client()
		for n := range s.accounts {
			s.accounts[n] = &account{id: fmt.Sprintf("s%d%c", i, 'a'+n), currency: currencies()[s.seed%len(currencies())],
				home: mainRegion, strict: s.seed%2 == 0, taxes: c.taxes, today: dayOf(c.rounds[0].at), now: dayOf(c.rounds[0].at).start(),
				givenUntil: map[instant]amount{}, limit: creditLimit{tight: s.seed%7 > 3, onUsage: s.seed%7 > 5 || s.seed%7 == 0}}
			if a := s.accounts[n]; s.prepaid() { // the model has no money that waits for a region
				a.prepaid, a.home, a.limit = true, otherRegion, creditLimit{}
			}
		}
	}
	for i, r := range c.rounds[:lastRound+1] {
		each := func(do func(*sequence)) { forEach(all, i, do) }
		if w.cut != r.cut {
			w.moveTo(r.at.Add(roundBegins))
			each(func(s *sequence) { s.catchUp(w) })
			if r.cut {
				w.setCut(true)
			} else {
				w.endOutage(r.ending)
				if r.ending == centreIsRestored {
					each(func(s *sequence) { s.enterVouchersAgain() })
				}
			}
			each(func(s *sequence) { s.catchUp(w) })
		}
		w.moveTo(r.at)
		each(func(s *sequence) { s.catchUp(w); s.act(w, i) })
		w.moveTo(r.at.Add(roundEnds))
		each(func(s *sequence) { s.check(w, i == lastRound) })
		if i == lastRound || i%bookEvery == bookEvery-1 {
			checkBooks(w, all, i)
		}
		for _, s := range all {
			if s.client.err == nil || s.failedIn != i {
				continue
			}
			for _, a := range s.accounts {
				s.client.err = fmt.Errorf("%w%s", s.client.err, w.client().explain(a))
			}
			if testing.Verbose() && lastRound == rounds-1 { // a long run shows its failures at once
				t.Log(s.report(c))
			}
		}
		if !slices.ContainsFunc(all, func(s *sequence) bool { return s.client.err == nil }) {
			break
		}
	}
	return w
}

// forEach calls do for the sequences that have not failed.
func forEach(all []*sequence, round int, do func(*sequence)) {
	var wg sync.WaitGroup
	for n := range workers {
		wg.Go(func() {
			for i := n; i < len(all); i += workers {
				if s := all[i]; s.client.err == nil {
					s.failedIn = round
					do(s)
				}
			}
		})
	}
	wg.Wait()
}

// checkBooks compares the receivables. The trial balance has only sums, so it is compared while no sequence has failed.
func checkBooks(w *world, all []*sequence, round int) {
	books := w.client()
	owed := books.receivables()
	w.must(books.err)
	forEach(all, round, func(s *sequence) {
		for _, a := range s.live(w) {
			s.client.compareDocuments(a)
			s.client.same("receivables", owed[a.id], a.owed())
		}
	})
	var accounts []*account
	for _, s := range all {
		if accounts = append(accounts, s.live(w)...); s.client.err != nil {
			return
		}
	}
	books.compareBooks(accounts)
	if books.compareReports(accounts); books.err != nil {
		w.t.Errorf("on %s, %v", dayOf(w.now), books.err)
	}
}

// shrink tries shorter forms of failed sequences side by side, and returns for each the shortest that still fails.
func shrink(t *testing.T, c calendar, failed []*sequence, pass int) []*sequence {
	dice := rand.New(rand.NewPCG(uint64(pass), 3))
	var tries []*sequence
	var lastRound int
	for _, s := range failed {
		lastRound = max(lastRound, s.failedIn)
		for n := range attempts {
			// Some attempts leave out a single step, and the others a growing share of all.
			steps := slices.DeleteFunc(slices.Clone(s.done), func(x step) bool {
				if n < min(len(s.done), attempts/3) {
					return x.round == s.done[(n+pass*attempts/3)%len(s.done)].round
				}
				return x.round != s.done[0].round && x.round != s.failedIn && dice.IntN(attempts+2) < n
			})
			tries = append(tries, &sequence{seed: s.seed, steps: steps})
		}
	}
	play(t, c, tries, lastRound).stop()
	for i, s := range tries {
		if best := &failed[i/attempts]; s.client.err != nil && len(s.done) < len((*best).done) {
			*best = s
		}
	}
	return failed
}

func (s *sequence) report(c calendar) string {
	return fmt.Sprintf("sequence %d in %s (replay it with -after %d -seeds 1 -days %d):\n%s\n%s  %v", s.seed, s.accounts[0].code, s.seed-1, c.span,
		strings.Join(s.story, "\n"), dayOf(c.rounds[s.failedIn].at), s.client.err)
}

// TestRandomSequences drives the model and a sandbox through the same years, and compares them after every step.
func TestRandomSequences(t *testing.T) {
	t.Parallel()
	for first, end := *after+1, *after+*seeds; first <= end; {
		number := (first - 1) / batch
		var all []*sequence
		for ; first <= min(end, (number+1)*batch); first++ {
			all = append(all, newSequence(first))
		}
		t.Run(fmt.Sprint("from ", all[0].seed), func(t *testing.T) { runBatch(t, newCalendar(uint64(number), *span), all, rounds-1) })
	}
}

func runBatch(t *testing.T, c calendar, all []*sequence, lastRound int) {
	w := play(t, c, all, lastRound)
	if len(all) > 1 && lastRound == rounds-1 {
		w.checkMonthlyRows()
	}
	w.checkMonths()
	w.wantNoWrongFees()
	w.verify()
	w.stop()
	var steps int
	rare := map[string]int{}
	var failed []*sequence
	for _, s := range all {
		for _, words := range []string{"retire the plan", "start as of", "a last day", "hand over", "on time",
			"within the term", "repair", "an outage"} {
			rare[words] += strings.Count(strings.Join(s.story, ""), words)
		}
		if steps += len(s.done); s.client.err != nil {
			failed = append(failed, s)
		} else if len(all) == 1 { // for a failure of verify
			t.Log(strings.Join(s.story, "\n"))
		}
	}
	if steps == 0 && len(all) > 1 {
		t.Error("no sequence took a step")
	}
	t.Logf("%d sequences took %d steps with %v, and %d failed", len(all), steps, rare, len(failed))
	slices.SortStableFunc(failed, func(a, b *sequence) int { return len(a.done) - len(b.done) })
	for pass := 0; pass < *shrinks && len(failed) > 0; pass++ {
		shrink(t, c, failed[:min(len(failed), shrunk)], pass)
	}
	for _, s := range failed {
		t.Error(s.report(c))
	}
}
