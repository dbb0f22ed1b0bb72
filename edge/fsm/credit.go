package fsm

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"meridian/edge/command"
	"meridian/edge/session"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/region/loginrule"
	"meridian/internal/pure/verify"
)

// causeUserRequest is the Acct-Terminate-Cause of a session that its client has ended (RFC 2866 section 5.10).
const causeUserRequest = 1

// creditMark is the ReserveKey of a credit-control session, which follows no login.
const creditMark = "\x00credit\x00"

func refusal(r command.Reason) command.Result {
	if r == command.ReasonBacklog || r == command.ReasonEventsFull { // no fault of the subscriber's
		return command.Result{Code: command.Overloaded}
	}
	return command.Result{Code: command.Refused, Reason: r}
}

// applyCredit takes one credit-control request.
func (s *State) applyCredit(c *command.Credit) command.Result {
	switch {
	case !s.serving() || s.Level < command.LevelOf(c):
		return command.Result{Code: command.NotConfigured}
	case !c.Valid():
		return refusal(command.ReasonMalformed)
	case s.backlogAt(backlogReserve):
		return command.Result{Code: command.Overloaded}
	case c.Kind == command.CreditDebit:
		return s.debit(c)
	case c.Kind == command.CreditRefund:
		return s.undoDebit(c)
	case c.Kind >= command.CreditPrice:
		return s.quote(c)
	}
	s.followOrigin(c)
	head := s.heads[c.SessionID]
	switch {
	case head == nil && c.Kind == command.CreditInitial:
		return s.beginCredit(c)
	case head == nil:
		return s.strayCredit(c)
	case c.Kind == command.CreditInitial || c.NAS != head.Key.NAS:
		if sub := s.creditSubscriber(c.Identities); sub != nil && sub.ID != head.Subscription {
			return command.Result{Code: command.OutOfOrder}
		}
	}
	if h := head.credit.head; h.has(c.Number) {
		if head.Final && c.Kind != command.CreditTerminate { // nothing stands behind its grants any more
			return refusal(command.ReasonNoSession)
		}
		return s.withGrants(head, c, h.answerTo(c.Number))
	}
	return s.withGrants(head, c, s.takeCredit(head, c))
}

// creditSubscriber finds the subscription of the first identity that is known. One that is in service wins.
func (s *State) creditSubscriber(list []command.Identity) (found *Subscription) {
	for _, id := range list {
		if sub := s.subscriptions.get(s.identifiedAs(id).ID); sub != nil && !sub.Terminated {
			return sub
		} else if found == nil {
			found = sub
		}
	}
	return found
}

// CreditLogin returns the login of the subscription that a request with these identities is charged to, or "".
func (s *State) CreditLogin(list []command.Identity) string {
	if sub := s.creditSubscriber(list); sub != nil {
		return sub.Login
	}
	return ""
}

func (s *State) identifiedAs(id command.Identity) Subscriber {
	number := func(kind, text string) Subscriber {
		return s.Identified(loginrule.Identifier{Type: kind, Value: loginrule.ParseNumber(text)})
	}
	if id.Kind == command.ByIMSI {
		return number(loginrule.IMSI, id.Value)
	}
	address, _, _ := strings.Cut(strings.Trim(id.Value, "<>"), ";")
	if scheme, rest, ok := strings.Cut(address, ":"); ok && slices.Contains([]string{"sip", "sips", "tel"}, strings.ToLower(scheme)) {
		if found := s.Named(address); found.ID != "" { // an alias that was entered with its scheme
			return found
		}
		address = rest
	}
	user, _, _ := strings.Cut(address, "@")
	if id.Kind == command.ByName && address != user {
		if found := s.Named(address); found.ID != "" {
			return found
		}
	}
	if found := number(loginrule.MSISDN, user); found.ID != "" || id.Kind != command.ByName {
		return found
	}
	return s.Named(user)
}

// beginCredit opens a session. One that is refused leaves nothing behind, since a device without money asks all day.
func (s *State) beginCredit(c *command.Credit) command.Result {
	if s.buriedCredit(c) != nil {
		return refusal(command.ReasonNoSession)
	}
	sub, _, reason := s.standing(s.creditSubscriber(c.Identities))
	if reason != command.ReasonNone {
		return refusal(reason)
	}
	if s.nas[c.NAS] == nil {
		return refusal(command.ReasonMalformed)
	}
	s.replaceBearer(sub, c)
	if s.full(len(s.nas[c.NAS].open)) != "" {
		return command.Result{Code: command.Overloaded}
	}
	head := s.openCredit(&Session{
		Key: journal.SessionKey{NAS: c.NAS, ID: c.SessionID}, Login: sub.Login, Subscription: sub.ID, Account: sub.Account,
		credit: &credit{head: &creditHead{vacant: true, number: c.Number}},
	})
	res := s.takeCredit(head, c)
	if res.Code != command.Refused {
		s.startNASHour(s.nas[c.NAS])
		s.nas[c.NAS].Sessions++
		return res
	}
	groups := s.groupsOf(head)
	s.endCreditSession(groups, causeUserRequest)
	if !slices.ContainsFunc(groups, func(sess *Session) bool { return sess.Cuts > 0 }) {
		for _, sess := range groups {
			s.forget(sess)
		}
	}
	return res
}

// openCredit dates and files the session of a group.
func (s *State) openCredit(sess *Session) *Session {
	for sess.Key.Start = s.seconds(); s.sessions[sess.Key] != nil; {
		sess.Key.Start++
	}
	sess.Open, sess.Seen, sess.ReserveKey = true, s.seconds(), creditMark
	sess.Meter.Event, sess.CutMeter.Event = sess.Key.Start, sess.Key.Start
	s.share(sess)
	s.addSession(sess)
	return sess
}

func (s *State) buriedCredit(c *command.Credit) (found *tombstone) {
	if s.tombs.live > 0 {
		s.tombs.each(verify.TombstoneKey(c.NAS, c.SessionID), func(t *tombstone) { found = t })
	}
	return found
}

// strayCredit takes a request of a session that is not known. Its usage is recorded and not charged, since it may be a
// repeat of what an ended epoch or another home has charged. A short-lived tombstone keeps out its repeats and a late
// initial request.
func (s *State) strayCredit(c *command.Credit) command.Result {
	t := tombstone{key: verify.TombstoneKey(c.NAS, c.SessionID), start: uint32(s.seconds()), sale: true}
	t.setHour(forgottenBy(s.seconds() + 1))
	repeated := false
	if old := s.buriedCredit(c); old != nil {
		t, repeated = *old, old.sale && old.seconds >= c.Number
	}
	if t.sale && s.roomForEvents() {
		t.seconds = max(t.seconds, c.Number)
		s.tombs.put(t)
	}
	var res command.Result
	for i := range c.Groups {
		if g := &c.Groups[i]; reportsUsage(g) {
			if res.Code = command.Quarantined; !repeated {
				s.quarantineCredit(c, g, s.creditSubscriber(c.Identities), "the credit-control session is not known")
			}
		}
	}
	if c.Kind == command.CreditUpdate {
		return refusal(command.ReasonNoSession)
	}
	return res
}

func reportsUsage(g *command.CreditGroup) bool { return g.Seconds > 0 || g.In > 0 || g.Out > 0 }

func (s *State) quarantineCredit(c *command.Credit, g *command.CreditGroup, sub *Subscription, why string) {
	now := s.seconds()
	e := journal.Entry{
		Kind: journal.KindQuarantine, Detail: why, Session: journal.SessionKey{NAS: c.NAS, ID: groupID(c.SessionID, g.ID), Start: now},
		Usage: &journal.UsageRecord{From: now, To: now, InOctets: min(g.In, mostGrantedBytes), OutOctets: min(g.Out, mostGrantedBytes),
			Seconds: min(g.Seconds, mostGrantedSeconds), Service: g.Service, CallingStation: c.Calling, CalledStation: c.Called},
	}
	if sub != nil {
		e.Account, e.Subscription = sub.Account, sub.ID
	}
	s.emit(e)
}

// groupID is the session id of a group other than the first.
func groupID(session string, group uint64) string {
	return session + "#" + strconv.FormatUint(group, 10)
}

// request is a credit-control request while it is applied.
type request struct {
	*command.Credit
	head   *Session
	groups []*Session // of the session, the head first
}

// takeCredit charges a request that is new to its session, and answers it. All usage is charged before anything is
// granted, so that no group is granted what another has used.
func (s *State) takeCredit(head *Session, c *command.Credit) command.Result {
	s.beforeSession(head)
	h, r := head.credit.head, request{Credit: c, head: head, groups: s.groupsOf(head)}
	newest := h.note(c.Number)
	goesOn := newest && !head.Final && c.Kind != command.CreditTerminate
	if newest {
		h.nas, h.node, h.origin, h.abortAt = s.words.one(c.NAS), s.words.one(c.Node), cmp.Or(c.Origin, h.origin), 0
		s.dropCreditEffect(head)
	}
	s.near = head.account
	for _, sess := range r.groups {
		s.hear(sess, goesOn)
		s.keepBearer(sess, c)
	}
	var short []uint64 // groups with a component that is not held for and could not be paid
	for i := range c.Groups {
		if s.chargeGroup(&r, &c.Groups[i]).other {
			short = append(short, c.Groups[i].ID)
		}
	}
	var res command.Result
	switch {
	case goesOn:
		res = s.grantGroups(&r, short)
	case c.Kind == command.CreditTerminate:
		s.endCreditSession(r.groups, cmp.Or(c.Cause, causeUserRequest))
	case head.Final:
		s.endCreditSession(r.groups, head.Cause)
		res = refusal(command.ReasonNoSession)
	}
	for _, sess := range r.groups {
		fill(&sess.FramedIP, c.FramedIP)
		if !sess.Open || s.cutsNow(sess) {
			s.cut(sess)
		}
		s.wakeSession(sess, s.nextSessionDue(sess))
	}
	h.remember(c.Number, res)
	return res
}

// hear notes that a group's session has sent a request, and opens the group again if the region had closed it.
func (s *State) hear(sess *Session, goesOn bool) {
	s.beforeSession(sess)
	s.orphan(sess)
	sess.Seen = max(sess.Seen, s.seconds())
	if !s.takesSlot(sess) {
		sess.credit.slot = false
	}
	if sess.Open {
		if !s.hasGrant(sess) {
			s.idle(sess, s.seconds())
		}
		return
	}
	s.afterwards(sess)
	if sess.credit.slot = false; goesOn {
		s.reopen(sess)
	}
}

// idle moves a session's time on without usage. One that has nothing to record thus never holds the watermark back.
func (s *State) idle(sess *Session, to int64) {
	from := sess.Meter.Event
	switch {
	case to <= from:
	case sess.Uncut == 0:
		s.redate(sess, to)
	default:
		sess.Meter.Event = to
		s.noteReport(sess, from, session.Delta{})
	}
}

// redate sets the time from which the next record of a session without uncut usage counts.
func (s *State) redate(sess *Session, at int64) {
	if sess.Open {
		s.behind.move(sess.CutMeter.Event, at)
	}
	sess.Meter.Event, sess.CutMeter.Event = at, at
	s.afterwards(sess)
}

// groupsOf lists the sessions of a credit-control session's groups, the head first.
func (s *State) groupsOf(head *Session) []*Session {
	list := append(make([]*Session, 0, 4), head)
	for _, key := range head.credit.head.others {
		if sess := s.sessions[key]; sess != nil && sess.credit != nil {
			list = append(list, sess)
		}
	}
	return list
}

func (r *request) group(id uint64) *Session {
	for _, sess := range r.groups {
		if sess.credit.group == id && !sess.credit.head.isVacant() {
			return sess
		}
	}
	return nil
}

func (s *State) serviceOf(c *command.Credit, g *command.CreditGroup) string {
	return cmp.Or(g.Service, s.nas[c.NAS].gives(c.Called))
}

// addGroup gives a group its session. It returns nil if the session has as many groups as it may.
func (s *State) addGroup(r *request, g *command.CreditGroup) *Session {
	sess, h := r.head, r.head.credit.head
	switch {
	case h.vacant:
		h.vacant = false
	case len(h.others)+1 >= command.MaxCreditGroups:
		return nil
	default:
		sess = s.openCredit(&Session{
			Key:   journal.SessionKey{NAS: sess.Key.NAS, ID: groupID(r.SessionID, g.ID)},
			Login: sess.Login, Subscription: sess.Subscription, Account: sess.Account, FramedIP: sess.FramedIP, CallingStation: sess.CallingStation,
			Called: sess.Called, credit: &credit{},
		})
		h.others, r.groups = append(h.others, sess.Key), append(r.groups, sess)
	}
	sess.credit.group, sess.Service = g.ID, s.words.one(s.serviceOf(r.Credit, g))
	fill(&sess.CallingStation, r.Calling)
	fill(&sess.FramedIP, r.FramedIP)
	s.keepBearer(sess, r.Credit)
	if r.Bearer.Present {
		s.fillShared(&sess.Called, r.Bearer.Network)
	} else if fill(&sess.Called, r.Called); sess.Called != "" {
		if sub := s.subscriptionOf(sess); sub != nil {
			if o := s.inForce(sub, s.seconds()).of(sess.Service); o != nil {
				sess.Called = s.number(o, sess.Called)
			}
		}
	}
	return sess
}

// endCreditSession closes the groups of a session that its client has ended.
func (s *State) endCreditSession(groups []*Session, cause uint32) {
	for _, sess := range groups {
		if sess.Open {
			s.close(sess, cause, true)
		} else if !sess.Final {
			sess.Cause = cause
			s.stopClosed(sess)
		}
	}
}
