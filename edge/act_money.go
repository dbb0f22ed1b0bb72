package edge

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"time"

	"meridian/edge/fsm"
	"meridian/internal/pure/money"
	"meridian/internal/pure/region/local"
)

// CreditRequest is the body of POST /v1/emergency-credit.
type CreditRequest struct {
	Login  string `json:"login"`
	Amount string `json:"amount,omitempty"` // the default is as much as the limits allow
	Reason string `json:"reason"`
	Key    string `json:"key,omitempty"` // the same request with the same key lends once
}

func (q CreditRequest) common() RepairRequest { return RepairRequest{q.Reason, q.Key} }

// VoucherRequest is the body of POST /v1/vouchers/redeem.
type VoucherRequest struct {
	Login  string `json:"login"`
	Code   string `json:"code"`
	Reason string `json:"reason"`
}

// Helped is the response to both.
type Helped struct {
	Login    string         `json:"login"`
	Amount   string         `json:"amount"`
	Currency money.Currency `json:"currency"`
	Until    time.Time      `json:"until,omitzero"`    // when unused emergency credit is withdrawn
	Serial   string         `json:"serial,omitempty"`  // of the voucher
	Stopped  string         `json:"stopped,omitempty"` // why the service is still stopped
}

func moneyRefusals() refusalWords {
	const wait, another = "redeem a voucher, or wait for the link to the centre", "use another voucher"
	return refusalWords{
		local.CreditOff:       {"emergency credit is off for this region or the account's currency", "its limits must be set at the centre before an outage"},
		local.CreditDenied:    {"the account's credit class allows no credit", wait},
		local.CreditConnected: {"the region is connected to the centre", "grant a promised payment at the centre"},
		local.CreditNoUse:     {"the service is not stopped for lack of money", "test the login to see the reason"},
		local.CreditTooSmall:  {"this amount, or the most that the limits allow, would not restore the service", "give more, or " + wait},
		local.AccountLimit:    {"this is more than the account may still get in 30 days", "give less, " + wait},
		local.StaffLimit:      {"this is more than you may still give in 30 days", "give less, or ask a colleague"},
		local.RegionLimit:     {"this is more than the region may still give in 30 days", "give less, " + wait},
		local.Invalid:         {"amount has too many decimals, or a text is not valid", "write an amount such as 10.00"},
		local.VoucherUnknown:  {"no voucher of this region has this code", "check the code; a voucher with 16 digits works only at the centre"},
		local.VoucherGone:     {"the voucher is already used, or is blocked", another},
		local.VoucherYours:    {"the voucher has already been paid into this account", another},
		local.VoucherExpired:  {"the voucher has expired", another},
		local.VoucherCurrency: {"the voucher is not in the account's currency", another},
	}
}

func (n *Node) selfCareOf(login string) (standing local.Standing, ok bool) {
	n.store.View(func(s *fsm.State) { standing, ok = s.SelfCare(login) })
	return standing, ok
}

// complete gives an action on money the amount that it would get, or returns the refusal that this replica expects.
func (n *Node) complete(a *local.Action) (why local.Refusal) {
	n.store.View(func(s *fsm.State) {
		if a.Kind == local.Voucher {
			why = s.CheckVoucher(a)
		} else {
			why = s.CheckCredit(a)
		}
	})
	return why
}

func (n *Node) postCredit(w http.ResponseWriter, r *http.Request) {
	var req CreditRequest
	if !n.readBody(w, r, &req, `{"login":"ann","amount":"10.00","reason":"ticket 17"}`) {
		return
	}
	user, _ := callerOf(r) // guard has let the user in
	a := local.Action{ID: n.repairID(user.User, req), Kind: local.EmergencyCredit, Reason: req.Reason}
	if req.Amount != "" {
		var err error
		if a.Amount, err = money.Parse(req.Amount); err != nil || a.Amount <= 0 {
			n.refuse(w, http.StatusBadRequest, httpError{
				"invalid", fmt.Sprintf("amount %q is not valid", req.Amount),
				"write an amount such as 10.00, or leave it out",
			})
			return
		}
	}
	n.help(w, r, req.Login, a)
}

func (n *Node) postVoucher(w http.ResponseWriter, r *http.Request) {
	var req VoucherRequest
	if !n.readBody(w, r, &req, `{"login":"ann","code":"1234-5678-9012-3456-7890","reason":"read out on the phone"}`) {
		return
	}
	n.help(w, r, req.Login, local.Action{Kind: local.Voucher, Data: local.Digits(req.Code), Reason: req.Reason})
}

// help does an action on money for the subscriber with a login.
func (n *Node) help(w http.ResponseWriter, r *http.Request, login string, a local.Action) {
	who, ok := n.selfCareOf(login)
	if !ok {
		n.refuse(w, http.StatusNotFound, httpError{"not_found", fmt.Sprintf("no subscription of region %s has the login %q", n.cfg.Region, login),
			"check the spelling, or ask the subscriber's home region"})
		return
	}
	user, _ := callerOf(r) // guard has let the user in
	a.By, a.User, a.Subscription = local.Staff, user.User, who.Subscription
	guesser := "user/" + user.User
	if a.Kind == local.Voucher && !n.guesses.Try(guesser, staffGuesses) {
		n.audit(r, errors.New("refused: too many wrong codes"))
		n.refuse(w, http.StatusTooManyRequests, httpError{"throttled", "there were too many wrong codes", "try again in 15 minutes"})
		return
	}
	if why := n.complete(&a); a.Kind == local.Voucher && why != local.VoucherUnknown { // the log decides, and gives the refusal
		n.guesses.Right(guesser)
	}
	if !n.actAsStaff(w, r, a, moneyRefusals()) {
		return
	}
	out := Helped{Login: who.Login, Amount: a.Amount.String(), Currency: a.Currency, Serial: a.Target}
	if a.Until != 0 {
		out.Until = unixTime(a.Until)
	}
	out.Stopped = n.afterHelp(r.Context(), &who).Stopped
	n.answer(w, out)
}

// staffGuesses is how many wrong codes a staff user may try at a node in 15 minutes.
const staffGuesses = 20

// afterHelp returns a subscriber's standing once it differs from before. A follower applies a command after the leader
// has answered.
func (n *Node) afterHelp(ctx context.Context, before *local.Standing) local.Standing {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	for {
		if now, _ := n.selfCareOf(before.Login); now != *before || ctx.Err() != nil {
			return now
		}
		n.pause(ctx, 10*time.Millisecond)
	}
}

// answerClaim responds to local.ClaimQuery. The centre has checked the code and the user.
func (n *Node) answerClaim(subject string) []byte {
	var asked local.Action
	if json.Unmarshal([]byte(subject), &asked) != nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), centreDisconnectTimeout)
	defer cancel()
	err := n.act(ctx, local.Action{Kind: local.VoucherClaim, By: local.Centre, Login: asked.Login, Account: asked.Account, Target: asked.Target})
	if err == nil {
		return []byte(local.Claimed)
	}
	why, _ := errors.AsType[local.Refusal](err)
	return []byte(why)
}
