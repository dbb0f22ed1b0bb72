package timeline

import (
	"time"

	"meridian/central/core/payments"
	"meridian/internal/pure/contract"
)

// earlierStart describes a backdated start whose first fees are on their way, or wait for money.
func (l *Line) earlierStart() (*contract.EarlierStart, error) {
	entered := time.UnixMicro(l.CreatedAt).Unix()
	had, sold := l.continued.State(), entered
	if had != nil {
		sold = l.FirstDay
	}
	plan, err := l.Catalog.Link(l.Catalog.versions[l.Offering], l.bought, sold)
	if err != nil {
		return nil, err
	}
	return &contract.EarlierStart{Plan: plan, First: l.FirstDay, Until: entered, Continues: had}, nil
}

// expectRestarts gives unpaid lines the money with which their regions will try to restart them.
func expectRestarts(lines []*Line, balances map[string]payments.Balance) {
	for _, line := range lines {
		b := balances[line.Account]
		if line.present.Unpaid && !b.Postpaid && b.Available > 0 {
			line.present.Retry = line.present.Money
		}
	}
}
