package fsm

import (
	"encoding/json"
	"slices"

	"meridian/edge/command"
	"meridian/edge/session"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/region/loginrule"
)

// A usage record can arrive after its login, alias or identifier has passed to somebody else. The region therefore
// remembers the earlier holders of each name for as long as it takes records of their time.

// tenureRecord, a kind of name, a slash and the name are the key of that name's tenures, the oldest first.
const tenureRecord = "tenure/"

// Kinds of name, besides the settings of aliases and identifiers.
const (
	ofLogin   feed.SettingKind = "login"
	ofService feed.SettingKind = "service" // a subscription's id, whose tenure ends with its termination
)

const (
	mostTenures   = 100        // of one name; the time before them is nobody's
	longestRecord = 31 * 86400 // seconds that a record in a CDR file may last
	soldTogether  = 3600       // seconds after a service's start in which a new name counts from that start
)

// tenure says who had a name since the tenure before it.
type tenure struct {
	Subscription string `json:"s,omitempty"` // "" = nobody
	Account      string `json:"a,omitempty"`
	Until        int64  `json:"u"` // Unix seconds, not included
}

func (s *State) tenures(kind feed.SettingKind, name string) (list []tenure) {
	if value, ok := s.records[tenureRecord+string(kind)+"/"+name]; ok {
		_ = json.Unmarshal([]byte(value), &list) // endTenure wrote it
	}
	return list
}

// endTenure notes that a subscription, or nobody if that is "", has had a name until now.
func (s *State) endTenure(kind feed.SettingKind, name, subscription string) {
	if s.Level < command.LevelHolders || s.Gathering || s.Now == 0 {
		return
	}
	now, life := s.seconds(), s.Policy.TombstoneLife+longestRecord
	ended := tenure{Subscription: subscription, Until: now}
	if sub := s.subscriptions.get(subscription); sub != nil {
		ended.Account = sub.Account
	}
	list := slices.DeleteFunc(s.tenures(kind, name), func(t tenure) bool { return t.Until+life <= now })
	list = append(list, ended)
	if len(list) > mostTenures {
		list = list[1:]
		list[0] = tenure{Until: list[0].Until}
	}
	value, _ := json.Marshal(list) // strings and integers always encode
	key := tenureRecord + string(kind) + "/" + name
	s.putRecord(key, string(value))
	s.wakeRecord(key, now+life)
}

// tenureAt finds the ended tenure that includes an instant. With skipVacant, a time in which nobody had the name
// counts as the next holder's.
func (s *State) tenureAt(kind feed.SettingKind, name string, at int64, skipVacant bool) (tenure, bool) {
	for _, t := range s.tenures(kind, name) {
		if at < t.Until && (t.Subscription != "" || !skipVacant) {
			return t, true
		}
	}
	return tenure{}, false
}

// endedAt is when a subscription was terminated, or 0 if that is not remembered.
func (s *State) endedAt(subscription string) int64 {
	if list := s.tenures(ofService, subscription); len(list) > 0 {
		return list[len(list)-1].Until
	}
	return 0
}

// giveUpLogin ends the tenure of a subscription that is renamed, terminated or displaced.
func (s *State) giveUpLogin(sub *Subscription) {
	if sub != nil && !sub.Terminated && s.logins.get(sub.Login) == sub {
		s.endTenure(ofLogin, sub.Login, sub.ID)
	}
}

// passLogin ends the tenures that a subscription's row is about to end.
func (s *State) passLogin(row *feed.Subscription) {
	sub := s.subscriptions.get(row.ID)
	if sub != nil && sub.Login != row.Login {
		s.giveUpLogin(sub)
	}
	if other := s.logins.get(row.Login); other != sub {
		s.giveUpLogin(other)
	}
}

// passName ends the tenure of an alias or identifier that a row is about to give, move or remove.
func (s *State) passName(row *feed.Operator) {
	ref, value, _ := feed.ReadSetting(row)
	if ref.Kind != loginrule.KindAlias && ref.Kind != loginrule.KindIdentifier {
		return
	}
	var id string
	_ = json.Unmarshal([]byte(value), &id) // a removed setting names nobody
	was := s.presentHolder(ref.Kind, ref.Key)
	if was == id {
		return
	}
	if was == "" && len(s.tenures(ref.Kind, ref.Key)) == 0 {
		next := s.subscriptions.get(id)
		if next == nil || s.beganAt(next) > s.seconds()-soldTogether {
			return
		}
	}
	s.endTenure(ref.Kind, ref.Key, was)
}

// presentHolder is the id of the subscription that has a name, or "". It may be closed, or served elsewhere.
func (s *State) presentHolder(kind feed.SettingKind, name string) (id string) {
	if kind == ofLogin {
		return s.subscriber(s.logins.get(name)).ID
	}
	if value, ok := s.Setting(kind, name); ok {
		_ = json.Unmarshal([]byte(value), &id) // anything else names nobody
	}
	return id
}

// beganAt is from when a subscription's usage is charged here. It is in the future while the service has not begun.
func (s *State) beganAt(sub *Subscription) int64 {
	if sub.cutOver != 0 {
		return int64(sub.cutOver)
	}
	if start, waits := s.firstDayOf(sub); waits {
		return start.First
	}
	if sub.Contract.Activated == 0 {
		return s.seconds() + longestRecord
	}
	return sub.Contract.Activated
}

// formerHolder finds who had a subscription's login when the session of a request began, if that was somebody else.
// The NAS's clock is believed only beyond its tolerance.
func (s *State) formerHolder(c *command.Accounting, sub *Subscription) (tenure, bool) {
	if s.Level < command.LevelHolders || sub == nil || fromFile(c) {
		return tenure{}, false
	}
	if c.Details.HasClass && c.Details.Subscription == sub.ID {
		return tenure{}, false
	}
	lasted := max(c.Seconds, 0)
	began := c.Event - lasted
	if c.Details.Present {
		began = min(began+clockTolerance, s.arrived(c)-lasted)
	}
	t, found := s.tenureAt(ofLogin, sub.Login, began, false)
	return t, found && t.Subscription != sub.ID
}

// withHolder returns a request that opens a session with the login of whoever had its name when the session began.
// That login is "" if the region does not serve this holder any more.
func (s *State) withHolder(c *command.Accounting) *command.Accounting {
	t, passed := s.formerHolder(c, s.logins.get(c.Login))
	if !passed {
		return c
	}
	held := *c
	held.Login = s.subscriber(s.subscriptions.get(t.Subscription)).Login
	return &held
}

// ownerOfRecord names whose usage a request reports that no session takes. Both are "" if it is nobody's.
func (s *State) ownerOfRecord(c *command.Accounting) (account, subscription string) {
	sub := s.logins.get(s.loginOf(c))
	if t, passed := s.formerHolder(c, sub); passed {
		return t.Account, t.Subscription
	}
	if sub == nil {
		return "", ""
	}
	return sub.Account, sub.ID
}

// Holder is whom the name in a CDR stood for at the record's time.
type Holder struct {
	ID    string      // also of some that cannot be charged
	Login string      // the present one; "" unless Check is ImportOK
	Check ImportCheck // ImportOK, ImportUnknown, or why the subscription cannot be charged
}

// HolderAt finds who had a name as alias, login, MSISDN or IMSI at an instant, in that order. confirmed says that
// staff have decided that a time in which nobody had an alias or identifier is its next holder's.
func (s *State) HolderAt(name string, at int64, confirmed bool) Holder {
	number := func(kind string) string {
		return loginrule.Identifier{Type: kind, Value: loginrule.ParseNumber(name)}.Key()
	}
	best := Holder{Check: ImportUnknown}
	for _, ref := range [...]feed.SettingRef{
		{Kind: loginrule.KindAlias, Key: name}, {Kind: ofLogin, Key: name},
		{Kind: loginrule.KindIdentifier, Key: number(loginrule.MSISDN)},
		{Kind: loginrule.KindIdentifier, Key: number(loginrule.IMSI)},
	} {
		h := s.holderOfName(ref, at, confirmed)
		if h.Check == ImportOK {
			return h
		}
		if h.Check > best.Check {
			best = h
		}
	}
	return best
}

func (s *State) holderOfName(name feed.SettingRef, at int64, confirmed bool) Holder {
	h := Holder{ID: s.presentHolder(name.Kind, name.Key)}
	t, passed := s.tenureAt(name.Kind, name.Key, at, confirmed)
	if passed && t.Subscription == "" {
		h.Check = ImportVacant
		return h
	}
	if passed {
		h.ID = t.Subscription
	}
	sub, ended := s.subscriptions.get(h.ID), s.endedAt(h.ID)
	switch {
	case sub == nil && ended == 0 && !passed:
		return Holder{Check: ImportUnknown}
	case ended != 0 && at >= ended+session.StartTolerance:
		h.Check = ImportNotInService
	case s.subscriber(sub).ID == "":
		h.Check = ImportClosed
	case at < int64(sub.cutOver) && len(s.tenures(ofLogin, sub.Login)) == 0: // a handover has a cut-over too
		h.Check = ImportBilled
	case at < int64(sub.cutOver), at+session.StartTolerance < s.beganAt(sub):
		h.Check = ImportNotInService
	default:
		h.Login = sub.Login
	}
	return h
}
