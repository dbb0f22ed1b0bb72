package notify

import (
	"context"
	"slices"
	"strings"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/events"
	"meridian/internal/web"
)

// longestCorrection bounds the time in which a correction that is not settled holds messages back.
const longestCorrection = 10 * time.Minute

// partOfCorrection reports whether a correction's own message replaces the event's, if that correction has caused it.
func (f *facts) partOfCorrection() bool {
	name := topicOf(f.Event).name
	return strings.HasPrefix(name, "invoice.") || f.asksForMoney() || name == string(events.ServiceResumed)
}

// withoutCorrections leaves out the documents and the short stops of accounts that were being corrected.
func withoutCorrections(ctx context.Context, tx store.Tx, all []*facts) ([]*facts, error) {
	var accounts []string
	for _, f := range all {
		if f.partOfCorrection() {
			accounts = append(accounts, f.Account)
		}
	}
	if len(accounts) == 0 {
		return all, nil
	}
	type correction struct {
		Account, Mistake string
		CreatedAt        time.Time
		SettledAt        *time.Time
	}
	found, err := db.Rows[correction](ctx, tx, "read the corrections of accounts", `SELECT account, mistake, created_at, settled_at
		FROM published.service_corrections WHERE account = ANY($1::TEXT[])`, accounts)
	return slices.DeleteFunc(all, func(f *facts) bool {
		return f.partOfCorrection() && slices.ContainsFunc(found, func(c correction) bool {
			until := c.CreatedAt.Add(longestCorrection)
			if c.SettledAt != nil && f.invoice != nil { // a service starts only after that
				until = *c.SettledAt
			}
			caused := f.invoice != nil || c.Mistake != "pause" // only a new subscription waits for its credit notes
			return caused && c.Account == f.Account && !f.At.Before(c.CreatedAt) && !f.At.After(until)
		})
	}), err
}

// addCorrection words the result of a correction, and what is to pay after it.
func (f *facts) addCorrection(ctx context.Context, language string, v map[string]string) {
	if v["result"] = ""; f.Kind != events.ServiceCorrected {
		return
	}
	v["login"], _, _ = strings.Cut(v["login"], "~") // a sale that is taken back frees its login
	words := strings.NewReplacer("{plan}", v["plan"], "{date}", v["date"], "{until}", web.Day(ctx, f.Data["until"]),
		"{amount}", v["amount"], "{due}", v["due"])
	v["result"] = words.Replace(phrase(language, "corrected_"+f.Data["result"]))
	if f.Amount > 0 {
		v["result"] += " " + words.Replace(phrase(language, "corrected_to_pay"))
	}
}
