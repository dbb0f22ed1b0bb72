package fsm

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"meridian/edge/command"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/region/local"
)

// spentRecord is followed by a voucher's hash. It holds the kind and the id of the action that spent it, and the account.
const spentRecord = "voucher/"

// card is one voucher of a bound batch.
type card struct {
	local.Batch
	batch    string
	position int // from 1; 0 if there is no such voucher
}

func (c *card) key() string { return spentRecord + c.Hashes[c.position-1] }

func (s *State) batchOf(number string) card {
	c := card{batch: number}
	if value, _ := s.Setting(local.BatchSetting, number); json.Unmarshal([]byte(value), &c.Batch) != nil {
		return card{}
	}
	return c
}

func (s *State) cardOfCode(code string) card {
	hash, number := local.CodeHash(s.Region, code), ""
	s.EachSetting(local.BatchSetting, func(key, value string) {
		if key > number && strings.Contains(value, hash) {
			number = key
		}
	})
	c := s.batchOf(number)
	c.position = slices.Index(c.Hashes, hash) + 1
	return c
}

// unusable says why a voucher cannot be spent for an account.
func (s *State) unusable(c *card, account string) local.Refusal {
	if c.position == 0 {
		return local.VoucherUnknown
	}
	if spent := s.spender(c); spent.Kind == local.Voucher && spent.Account == account {
		return local.VoucherYours
	} else if spent.Kind != "" {
		return local.VoucherGone
	}
	var gone local.Gone
	if value, ok := s.Setting(local.GoneSetting, c.batch); ok && (json.Unmarshal([]byte(value), &gone) != nil || gone.Has(c.position)) {
		return local.VoucherGone
	}
	if s.seconds() >= c.Until {
		return local.VoucherExpired
	}
	return ""
}

// spender returns the kind, the id and the account of the action that spent a voucher here.
func (s *State) spender(c *card) (a local.Action) {
	if c.position > 0 {
		_, _ = fmt.Sscanf(s.records[c.key()], "%q %q %q", &a.Kind, &a.ID, &a.Account) // none if there is no record
	}
	return a
}

func (s *State) spend(c *card, a *local.Action) {
	s.putRecord(c.key(), fmt.Sprintf("%q %q %q", a.Kind, a.ID, a.Account))
	s.wakeRecord(c.key(), c.Until)
}

// CheckVoucher completes a request to redeem a voucher with its value, or says why it would be refused. It changes
// nothing.
func (s *State) CheckVoucher(a *local.Action) local.Refusal {
	c := s.cardOfCode(a.Data)
	return s.checkVoucher(a, &c)
}

func (s *State) checkVoucher(a *local.Action, c *card) local.Refusal {
	sub := s.subscriptions.get(a.Subscription)
	if sub == nil || s.cashOf(sub.Account) == nil {
		return local.NotServed
	}
	if why := s.unusable(c, sub.Account); why != "" {
		return why
	}
	if journal.Unit(c.Currency) != s.cashOf(sub.Account).Unit {
		return local.VoucherCurrency
	}
	a.Target, a.Amount, a.Currency = fmt.Sprintf("%s-%04d", c.batch, c.position), money.Amount(c.Amount), c.Currency
	return ""
}

func (s *State) redeem(a *local.Action, sub *Subscription) command.Result {
	c := s.cardOfCode(a.Data)
	if s.spender(&c).ID == a.ID {
		return command.Result{Code: command.Repeated}
	}
	if why := s.checkVoucher(a, &c); why != "" {
		return command.Refuse(why)
	}
	s.spend(&c, a)
	b := s.cashOf(sub.Account)
	s.shorten(creditLoan+b.ID, c.Amount) // like any payment, it repays emergency credit first
	s.lend(a, b, voucherLoan+b.ID, s.seconds()+voucherGrace)
	return command.Result{}
}

// claimVoucher may be repeated for the same account, because the centre's transaction can fail after it.
func (s *State) claimVoucher(a *local.Action) command.Result {
	number, rest, _ := strings.Cut(a.Target, "-")
	c := s.batchOf(number)
	if position, err := strconv.Atoi(rest); err == nil && position > 0 && position <= len(c.Hashes) {
		c.position = position
	}
	if spent := s.spender(&c); spent.Kind == local.VoucherClaim && spent.Account == a.Account {
		return command.Result{Code: command.Repeated}
	}
	if why := s.unusable(&c, a.Account); why != "" {
		return command.Refuse(why)
	}
	s.spend(&c, a)
	a.Amount, a.Currency = money.Amount(c.Amount), c.Currency
	s.writeAction(a)
	return command.Result{}
}
