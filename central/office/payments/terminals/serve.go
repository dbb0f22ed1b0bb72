package terminals

import (
	"context"
	"crypto/hmac"
	"errors"
	"log/slog"
	"net/http"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/office/kit/feature"
	"meridian/central/office/payments/terminals/osmp"
)

// ServeHTTP answers an agent. Whatever the centre cannot decide gets a code that makes the agent try again.
func (s *service) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.Method == http.MethodHead { // its caller would not see the result
		http.Error(w, "use GET or POST", http.StatusMethodNotAllowed)
		return
	}
	malformed := r.ParseForm() //nolint:gosec // Env.Public limits the body
	a, status, err := s.admit(r)
	var out osmp.Response
	switch {
	case err != nil:
	case status != http.StatusOK:
		if status == http.StatusUnauthorized {
			w.Header().Set("WWW-Authenticate", `Basic realm="osmp"`)
		}
		out = osmp.Answer(osmp.OtherFault, "the caller is not admitted")
	case malformed != nil:
		out = osmp.Answer(osmp.OtherFault, "the parameters are not URL-encoded")
	default:
		var in osmp.Request
		if in, out = osmp.ParseRequest(r.Form); out.Result == osmp.OK {
			out, err = s.run(r.Context(), a, in)
		}
	}
	if err != nil {
		s.Log.WarnContext(r.Context(), "an agent's request failed, and the agent will repeat it",
			slog.String("agent", r.PathValue("agent")), slog.Any("error", err))
		status, out = http.StatusOK, osmp.Answer(osmp.TryLater, "temporary fault, try later")
	}
	w.Header().Set("Content-Type", "text/xml; charset=utf-8")
	w.WriteHeader(status)
	_, _ = w.Write(out.XML(r.Form)) //nolint:gosec // the encoder escapes it; an agent that has gone repeats the request
}

// admit returns the calling agent and 200, or the status that refuses it.
func (s *service) admit(r *http.Request) (*agent, int, error) {
	a, err := store.Read(r.Context(), s.DB, "terminals.agent", func(ctx context.Context, tx store.Tx) (*agent, error) {
		return loadAgent(ctx, tx, r.PathValue("agent"))
	})
	switch {
	case fault.Is(err, fault.NotFound):
		return nil, http.StatusForbidden, nil
	case err != nil:
		return nil, 0, err
	case !a.Settings.admits(feature.ClientAddr(r)):
		return nil, http.StatusForbidden, nil
	case a.Secret == nil:
		return a, http.StatusOK, nil
	}
	user, password, _ := r.BasicAuth()
	hash, err := s.secretHash(user, password)
	if !hmac.Equal(hash, a.Secret) {
		return nil, http.StatusUnauthorized, err
	}
	return a, http.StatusOK, nil
}

// run returns after the commit.
func (s *service) run(ctx context.Context, a *agent, in osmp.Request) (osmp.Response, error) {
	answer := func(ctx context.Context, tx store.Tx) (osmp.Response, error) { return s.answer(ctx, tx, a, in) }
	if in.Command != osmp.Pay {
		return store.Read(ctx, s.DB, "terminals.check", answer)
	}
	out, err := store.Run(ctx, s.DB, "terminals.pay", answer)
	if errors.Is(err, store.ErrExists) { // a simultaneous copy won
		return store.Run(ctx, s.DB, "terminals.pay", answer)
	}
	return out, err
}

func (s *service) answer(ctx context.Context, tx store.Tx, a *agent, in osmp.Request) (osmp.Response, error) {
	// A repeat is answered first, because the account or the agent's settings may have changed since.
	if in.Command != osmp.GetInfo {
		before, err := findPayments(ctx, tx, a.ID, in.TxnID)
		if err != nil {
			return osmp.Response{}, err
		}
		if len(before) > 0 {
			return s.repeat(ctx, tx, a, in, before[0])
		}
	}
	if out := a.Settings.screen(in); out.Result != osmp.OK {
		return out, nil
	}
	account, out, err := s.payable(ctx, tx, a, in.Account)
	if err != nil || out.Result != osmp.OK || in.Command != osmp.Pay {
		return out, err
	}
	payment, err := s.book(ctx, tx, a, osmp.Line{TxnID: in.TxnID, Day: in.Day, Account: in.Account, Sum: in.Sum}, account)
	if err != nil {
		return out, err
	}
	return paid(payment, in), dropMissing(ctx, tx, a.ID, in)
}

func paid(payment string, in osmp.Request) osmp.Response {
	return osmp.Response{PrvTxn: prvTxn(payment), Sum: in.Sum.String(), Comment: "OK"}
}

func (s *service) repeat(ctx context.Context, tx store.Tx, a *agent, in osmp.Request, before booked) (osmp.Response, error) {
	same, err := s.samePayer(ctx, tx, a, before, in.Account)
	if err != nil {
		return osmp.Response{}, err
	}
	same = same && in.In(a.Settings.Currency) && (!in.HasSum || in.Sum == before.Amount)
	refusal := osmp.Answer(osmp.OtherFault, "this txn_id was paid with another account or sum")
	switch {
	case same && in.Command == osmp.Pay:
		return paid(before.Payment, in), nil
	case same:
		return osmp.Response{}, nil
	case in.Command != osmp.Pay:
		return refusal, nil
	}
	s.conflicts.Add(1)
	s.Log.WarnContext(ctx, "an agent repeated a txn_id with another account or sum", slog.String("agent", a.ID), slog.String("txn_id", in.TxnID))
	return refusal, s.addDifferences(ctx, tx, a.ID, before.Day, []difference{
		{TxnID: in.TxnID, Kind: Conflict, Listed: in.Sum, Booked: before.Net, Account: before.Account, typed: in.Account},
	})
}

// screen applies the settings to a new request.
func (s *Settings) screen(in osmp.Request) osmp.Response {
	least, most := s.limits()
	switch {
	case s.Disabled:
		return osmp.Answer(osmp.Refused, "payments through this agent are turned off")
	case !in.In(s.Currency):
		return osmp.Answer(osmp.Refused, "ccy must be "+string(s.Currency))
	case !s.fitsPattern(in.Account):
		return osmp.Answer(osmp.BadAccount, "account has the wrong form")
	case !in.HasSum:
	case in.Sum < least:
		return osmp.Answer(osmp.TooSmall, "sum is too small")
	case in.Sum > most:
		return osmp.Answer(osmp.TooLarge, "sum is too large")
	case !s.whole(in.Sum):
		return osmp.Answer(osmp.OtherFault, "sum has more decimals than the currency")
	}
	return osmp.Response{}
}
