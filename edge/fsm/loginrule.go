package fsm

import (
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/region/loginrule"
)

// bindingRecord, with a subscription, is the key of what was learned of it: the reset, the MAC and the line.
const bindingRecord = "binding/"

// spellings finds the logins and aliases that are not written the way in which they are looked up. It is not part of
// the dump, and is empty in a region without login rules. Names stay in it, so each is looked up again when it is used.
type spellings struct {
	folded map[string][]string // by loginrule.Fold
	macs   map[string][]string // logins, by loginrule.MACOfLogin
}

func (x *spellings) addName(name string) {
	if x.folded == nil {
		return
	}
	if key := loginrule.Fold(name); key != name && !slices.Contains(x.folded[key], name) {
		x.folded[key] = append(x.folded[key], name)
	}
}

func (x *spellings) addLogin(sub *Subscription) {
	if x.folded == nil {
		return
	}
	x.addName(sub.Login)
	if mac := loginrule.MACOfLogin(sub.Login); mac != "" && !slices.Contains(x.macs[mac], sub.Login) {
		x.macs[mac] = append(x.macs[mac], sub.Login)
	}
}

// indexSpellings follows a setting that is stored.
func (s *State) indexSpellings(ref feed.SettingRef) {
	switch {
	case ref.Kind == loginrule.KindAlias:
		s.spellings.addName(ref.Key)
	case ref.Kind == loginrule.KindRules && s.spellings.folded == nil:
		s.spellings = spellings{map[string][]string{}, map[string][]string{}}
		s.EachSetting(loginrule.KindAlias, func(alias, _ string) { s.spellings.addName(alias) })
		for at := uint64(0); at < done; {
			at = s.logins.some(at, s.spellings.addLogin)
		}
	}
}

// Subscriber is a subscription that a name or an identifier stands for. It is zero if there is none.
type Subscriber struct {
	ID, Login  string
	Terminated bool
}

func (s *State) subscriber(sub *Subscription) Subscriber {
	if sub == nil || s.logins.get(sub.Login) != sub {
		return Subscriber{}
	}
	return Subscriber{sub.ID, sub.Login, sub.Terminated}
}

func (s *State) holderOf(kind feed.SettingKind, key string) Subscriber {
	return s.subscriber(s.subscriptions.get(s.presentHolder(kind, key)))
}

// Named finds a subscription by its alias, or else by its login.
func (s *State) Named(name string) Subscriber {
	aliased := s.holderOf(loginrule.KindAlias, name)
	if aliased.ID != "" && !aliased.Terminated {
		return aliased
	}
	if own := s.subscriber(s.logins.get(name)); own.ID != "" {
		return own
	}
	return aliased
}

// NamedInAnyCase is Named without regard to letter case. It finds nobody if the name fits several.
func (s *State) NamedInAnyCase(name string) Subscriber {
	key := loginrule.Fold(name)
	return onlyOne(append([]string{key}, s.spellings.folded[key]...), s.Named)
}

// Identified finds the subscription that has an identifier. A login that is a MAC address counts as one.
func (s *State) Identified(id loginrule.Identifier) Subscriber {
	found := s.holderOf(loginrule.KindIdentifier, id.Key())
	if id.Type != loginrule.MAC || found.ID != "" && !found.Terminated {
		return found
	}
	if own := onlyOne(s.spellings.macs[id.Value], func(login string) Subscriber { return s.subscriber(s.logins.get(login)) }); own.ID != "" {
		return own
	}
	return found
}

// onlyOne returns the one subscription, of those not terminated, that the names stand for.
func onlyOne(names []string, find func(string) Subscriber) (one Subscriber) {
	for _, name := range names {
		switch found := find(name); {
		case found.ID == "" || found.Terminated:
		case one.ID != "" && one != found:
			return Subscriber{}
		default:
			one = found
		}
	}
	return one
}

// Binding returns what staff have said about a subscription's binding.
func (s *State) Binding(subscription string) (b loginrule.Binding) {
	if value, ok := s.Setting(loginrule.KindBinding, subscription); ok && json.Unmarshal([]byte(value), &b) != nil {
		b = loginrule.Binding{}
	}
	if r := s.repairs[repairKey{bindingRepair, subscription}]; r != nil {
		b.MAC = r.Values.MAC
	}
	return b
}

// Learned returns what the region has learned of a subscription. It may be from before a reset.
func (s *State) Learned(subscription string) (l loginrule.Learned) {
	reset, rest, _ := strings.Cut(s.records[bindingRecord+subscription], " ")
	l.Reset, _ = strconv.ParseInt(reset, 10, 64) // 0 without a record
	l.MAC, l.Line, _ = strings.Cut(rest, " ")
	return l
}

// applyLogin is a Reserve that may also teach the region a binding. Of two first logins at once the second is refused.
func (s *State) applyLogin(c *command.Reserve) command.Result {
	seen := c.Details.Learn
	var sub *Subscription
	if seen.Place != (loginrule.Place{}) && s.Level >= command.LevelLoginRules {
		sub = s.logins.get(c.Login)
	}
	if sub == nil {
		return s.grant(c)
	}
	old := s.Learned(sub.ID)
	known := old.Under(seen.Reset)
	if differ(known.MAC, seen.MAC) || differ(known.Line, seen.Line) {
		return command.Result{Code: command.Refused, Reason: command.ReasonBound}
	}
	res := s.grant(c)
	if res.Code == command.OK {
		fill(&known.MAC, seen.MAC)
		fill(&known.Line, seen.Line)
		s.putRecord(bindingRecord+sub.ID, strconv.FormatInt(max(old.Reset, seen.Reset), 10)+" "+known.MAC+" "+known.Line)
	}
	return res
}

// grant gives a login its slot, hold and addresses, or refuses it.
func (s *State) grant(c *command.Reserve) command.Result {
	res := s.withAddresses(c, s.applyReserve(c))
	if res.Code == command.OK {
		s.rememberOuter(c)
	}
	return res
}

// loginOf returns the login that an accounting request stands for.
func (s *State) loginOf(c *command.Accounting) string {
	if sub := s.authenticated(c); sub != nil {
		return sub.Login
	}
	if c.Details.Resolved {
		if sub := s.subscriptions.get(c.Details.Subscription); sub != nil {
			return sub.Login
		}
	}
	return c.Login
}

// resolvedOwner is ownerOf for a request that login rules have resolved, and nil for any other. A login with the
// request's session id wins, since accounting may lack the identifier by which that login was found.
func (s *State) resolvedOwner(c *command.Accounting) *Subscription {
	if !c.Details.Resolved {
		return nil
	}
	sub := s.subscriptions.get(c.Details.Subscription)
	if sub != nil && s.reservationFor(sub, c) == nil {
		hints := hintsOf(c.NAS, c.SessionID, c.Login, line{})
		if other := s.onlyLogin(hints[0], c, hints[2], false); other != nil {
			return other
		}
	}
	return sub
}

// keepsOwner reports whether a request is of a session although its name or identifier has become another's.
func keepsOwner(sess *Session, c *command.Accounting) bool {
	return c.Details.Resolved && sess.details != nil && c.Login == sess.details.UserName
}
