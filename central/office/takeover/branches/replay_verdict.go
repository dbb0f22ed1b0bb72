package branches

import (
	"context"
	"fmt"
	"math/big"
	"slices"
	"strings"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/takeover/branches/parallel"
	"meridian/internal/pure/money"
)

const (
	// replayKey begins the key of an account's difference. It has the cause, so a waiver covers no other difference.
	replayKey = "replay-"
	// acceptedCount counts the unexplained accounts that have a waiver.
	acceptedCount = "accepted"

	nothingCharged  = "the old system charged nothing in this period, so there is nothing to compare"
	otherWay        = "another way of charging fits some plans better"
	tooManyAccounts = "too many accounts have an unexplained difference"
	tooMuchMoney    = "too much money is unexplained"
)

func isReplayKey(key string) bool {
	return strings.HasPrefix(key, replayKey) || parallel.CauseOf(key).Name != ""
}

// addReplayWaivers gives the lines of a parallel run their waivers.
func addReplayWaivers(ctx context.Context, tx store.Tx, branch string, lines []AccountLine) error {
	keys := db.Column(lines, func(l AccountLine) string { return l.Key })
	waivers, err := readWaivers(ctx, tx, branch, accountList, keys)
	for i := range lines {
		lines[i].Waiver = waivers[lines[i].Key]
	}
	return err
}

// judge decides whether a parallel run is a go, by its thresholds and by the differences that have no waiver.
func (s *service) judge(ctx context.Context, tx store.Tx, r *Run) error {
	accepted, open := map[string]int64{}, map[string]int64{}
	gap := new(big.Int)
	for page := (api.Page{Limit: linesAtOnce}); ; {
		found, err := readLines[AccountLine](ctx, s, tx, r.list(accountList), parallel.Unexplained, "", page)
		if err == nil {
			err = addReplayWaivers(ctx, tx, r.Branch, found.Items)
		}
		if err != nil {
			return err
		}
		for _, l := range found.Items {
			if l.Waiver != nil {
				accepted[l.Cause]++
				continue
			}
			open[l.Cause]++
			gap.Add(gap, big.NewInt(int64(amountOf(l.Gap))))
		}
		if page.After = found.Next; page.After == "" {
			break
		}
	}
	result := &r.Result
	result.Replay = new(*result.Replay)
	result.Replay.Causes = slices.Clone(result.Replay.Causes)
	delete(result.Counts, acceptedCount)
	for i := range result.Replay.Causes {
		c := &result.Replay.Causes[i]
		if c.Accepted = accepted[c.Cause]; c.Accepted > 0 {
			result.count(acceptedCount, int(c.Accepted))
		}
	}
	reasons := noGo(r, open[parallel.CauseWay] > 0, gap)
	isReason := func(note string) bool {
		reason, _, _ := strings.Cut(note, ":")
		return slices.Contains([]string{nothingCharged, otherWay, tooManyAccounts, tooMuchMoney}, reason)
	}
	result.Passed, result.Notes = len(reasons) == 0, append(reasons, slices.DeleteFunc(result.Notes, isReason)...)
	return nil
}

// noGo returns the reasons against a cut-over.
func noGo(r *Run, wrongWay bool, gap *big.Int) (reasons []string) {
	var accounts int64
	var old money.Amount
	for _, t := range r.Result.Totals {
		accounts, old = accounts+t.Old, old+amountOf(t.OldAmount)
	}
	if old <= 0 {
		return []string{nothingCharged}
	}
	if wrongWay {
		reasons = append(reasons, otherWay)
	}
	limits, unexplained := r.Request.Thresholds, r.Result.Counts[parallel.Unexplained]-r.Result.Counts[acceptedCount]
	if limit := limits.MaxUnexplainedAccounts; exceeds(big.NewInt(unexplained), accounts, limit) {
		reasons = append(reasons, fmt.Sprintf("%s: %d / %d > %s%%", tooManyAccounts, unexplained, accounts, limit))
	}
	if limit := limits.MaxUnexplainedMoney; exceeds(gap, int64(old), limit) {
		reasons = append(reasons, fmt.Sprintf("%s: %s / %s > %s%%", tooMuchMoney, money.Amount(gap.Int64()), old, limit))
	}
	return reasons
}

func exceeds(part *big.Int, whole int64, percent string) bool {
	share := new(big.Rat).SetFrac(part, big.NewInt(whole))
	return share.Cmp(big.NewRat(int64(amountOf(percent)), 100*money.Micro)) > 0
}

// amountOf reads a decimal that the program has written or checked.
func amountOf(text string) money.Amount {
	amount, _ := money.Parse(text)
	return amount
}

// acceptReplayed waives differences of the latest parallel run, and judges it again.
func (s *service) acceptReplayed(ctx context.Context, c *call, in WaiveRequest) (Decided, error) {
	out, run, err := s.waiveLines(ctx, c, KindParallel, accountList, in)
	if err == nil {
		err = s.judge(ctx, c.tx, run)
	}
	if err != nil {
		return out, err
	}
	return out, saveRun(ctx, c.tx, run)
}
