package runs

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/billing/postpaid"
	"meridian/central/office/billing/runs/monthend"
	"meridian/central/office/platform/projection"
	"meridian/internal/pure/money"
)

// latestZone is how long after the installation's midnight the same day can end in an account's own time zone.
const latestZone = 14 * time.Hour

// Unbilled is the monthend.Unbilled. An account whose cycle has not ended is not listed.
func (s *Service) Unbilled(ctx context.Context, tx store.Tx, end time.Time) (out []monthend.CheckRow, _ error) {
	for after := ""; len(out) <= monthend.MaxRows; {
		ids, err := db.Values[string](ctx, tx, "list accounts that may be unbilled", `SELECT a.id FROM published.accounts AS a
			LEFT JOIN billing_accounts AS b ON b.account = a.id LEFT JOIN billing_profiles AS p ON p.account = a.id
			WHERE a.id > $1 AND a.created_at < $4 AND (b.billed_until IS NULL OR b.billed_until < $2::TIMESTAMPTZ
				- CASE WHEN p.anniversary <> '' AND p.cycle <> 'half_monthly' THEN INTERVAL '27 days' ELSE INTERVAL '0' END)
				AND a.id IN `+invoices.UnbilledAccounts+` ORDER BY a.id LIMIT $3`, after, end, 5*batchSize, end.UnixMicro())
		if err != nil || len(ids) == 0 {
			return out, err
		}
		found, err := s.unbilledAmong(ctx, tx, ids, earlier(s.env.Now(), end.Add(latestZone)))
		if err != nil {
			return nil, err
		}
		out, after = append(out, found...), ids[len(ids)-1]
	}
	return out, nil
}

// unbilledAmong returns the accounts with charges in a cycle that was over at an instant.
func (s *Service) unbilledAmong(
	ctx context.Context, tx store.Tx, ids []string, at time.Time,
) (out []monthend.CheckRow, _ error) {
	list, err := loadAccounts(ctx, tx, ids)
	if err != nil {
		return nil, err
	}
	var cuts []projection.CutOff
	for _, a := range list {
		payer := a
		if a.billedBy != "" {
			if payer, err = loadAccount(ctx, tx, a.billedBy); err != nil {
				return nil, err
			}
		}
		zone, err := s.zone(payer.Zone)
		if err != nil {
			return nil, err
		}
		if until := newCycle(payer.Cycle, payer.Anniversary, zone).lastEnd(at); until.After(a.BilledUntil) {
			cuts = append(cuts, projection.CutOff{Account: a.ID, Until: until})
		}
	}
	charges, err := projection.UnbilledCharges(ctx, tx, cuts)
	if err != nil {
		return nil, err
	}
	adjustments, err := postpaid.ListUnbilled(ctx, tx, cuts)
	if err != nil {
		return nil, err
	}
	for _, a := range list {
		var sum money.Amount
		for _, c := range charges[a.ID] {
			sum += c.Amount
		}
		for _, j := range adjustments[a.ID] {
			sum += j.Amount
		}
		row := monthend.CheckRow{Kind: "unbilled", ID: a.ID, Customer: a.Customer, Amount: sum.String(),
			Currency: string(a.Currency)}
		if a.Held != "" {
			row.Kind = "held"
		}
		if max(sum, -sum) >= a.Currency.MinorUnit() {
			out = append(out, row)
		}
	}
	return out, nil
}
