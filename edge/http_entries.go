package edge

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/edge/fsm"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/why"
)

// A page of entries has entriesPage of them, and maxEntriesPage at most.
const (
	entriesPage    = 50
	maxEntriesPage = 200
)

// EntriesPage is a part of a subscription's entries, newest first, as
// GET /v1/subscriptions/{id}/entries gives it.
type EntriesPage struct {
	Subscription string      `json:"subscription"`
	Entries      []EntryView `json:"entries"`
	Before       uint64      `json:"before,omitempty"` // ask for those before this seq next; 0 = there are none here
	FirstKept    uint64      `json:"first_kept"`       // entries before this seq are at the centre only
}

// EntryView is a ledger entry. Amounts are decimals of a currency, or counts of a unit.
type EntryView struct {
	Entry    string `json:"entry"` // its name here and at the centre
	Seq      uint64 `json:"seq"`
	At       string `json:"at"`
	Kind     string `json:"kind"`
	Account  string `json:"account"`
	Bucket   string `json:"bucket,omitempty"`
	Unit     string `json:"unit,omitempty"`
	Amount   string `json:"amount,omitempty"`
	Session  string `json:"session,omitempty"`
	Cut      uint32 `json:"cut,omitempty"`
	Ref      string `json:"ref,omitempty"`
	Detail   string `json:"detail,omitempty"`
	Sentence string `json:"sentence,omitempty"` // why, where a language is asked for
}

func viewEntry(e *journal.Entry) EntryView {
	v := EntryView{Entry: fmt.Sprintf("entry/%s/%d/%d", e.Region, e.Epoch, e.Seq), Seq: e.Seq, At: time.UnixMicro(e.At).UTC().Format(time.RFC3339), Kind: e.Kind.String(),
		Account: e.Account, Bucket: e.Bucket, Unit: string(e.Unit), Session: e.Session.ID, Cut: e.Cut, Ref: e.Ref, Detail: e.Detail}
	switch {
	case e.Unit.IsMoney():
		v.Amount = money.Amount(e.Amount).String()
	case e.Unit != "":
		v.Amount = strconv.FormatInt(e.Amount, 10)
	}
	return v
}

// pageOf reads what a page of entries is asked by: limit, before and lang.
func pageOf(q url.Values) (limit int, before uint64, lang why.Language, err error) {
	limit, before = entriesPage, 1<<63
	if s := q.Get("limit"); s != "" {
		if limit, err = strconv.Atoi(s); err != nil || limit < 1 || limit > maxEntriesPage {
			return 0, 0, "", fmt.Errorf("limit is %q: it must be 1 to %d", s, maxEntriesPage)
		}
	}
	if s := q.Get("before"); s != "" {
		if before, err = strconv.ParseUint(s, 10, 63); err != nil || before == 0 {
			return 0, 0, "", fmt.Errorf("before is %q: use the number from the previous page", s)
		}
	}
	if s := q.Get("lang"); s != "" {
		if lang, err = langOf(s); err != nil {
			return 0, 0, "", err
		}
	}
	return limit, before, lang, nil
}

func langOf(s string) (why.Language, error) {
	if !slices.Contains(why.Languages(), why.Language(s)) {
		return "", fmt.Errorf("lang is %q: use en, ru or ar", s)
	}
	return why.Language(s), nil
}

// getEntries gives a subscription's entries that this node still has, newest first, page
// by page; with a language, why each is what it is. It needs neither leader nor centre.
func (n *Node) getEntries(w http.ResponseWriter, r *http.Request) {
	id := r.PathValue("id")
	limit, before, lang, err := pageOf(r.URL.Query())
	if err != nil {
		n.refuse(w, http.StatusBadRequest, httpError{"invalid", err.Error(), "correct the request"})
		return
	}
	var account string
	n.store.View(func(s *fsm.State) {
		if v, ok := s.Subscription(id); ok {
			account = v.Account
		}
	})
	if account == "" {
		n.refuse(w, http.StatusNotFound, httpError{"not_found", "this region does not serve subscription " + id, "ask the subscription's home region"})
		return
	}
	if !n.lookups.TryLock() {
		n.refuse(w, http.StatusServiceUnavailable, httpError{"busy", "another request is searching the ledger", "retry in a second"})
		return
	}
	defer n.lookups.Unlock()
	page, err := n.ask(lang, 0).page(id, account, limit, before)
	if err != nil {
		n.refuseEntry(w, err)
		return
	}
	n.answer(w, page)
}

// page is what lies before a seq, of at most entriesRun entries of the region's.
func (a *asking) page(id, account string, limit int, before uint64) (EntriesPage, error) {
	out := EntriesPage{Subscription: id, Entries: []EntryView{}, FirstKept: a.first}
	before = min(before, a.last+1)
	if before <= a.first {
		return out, nil
	}
	from := max(a.first, before-min(before, entriesRun))
	list, err := a.entries(max(a.first, from-min(from, besideCut)), before-1+besideCut, account)
	if err != nil {
		return out, err
	}
	out.Before = from
	for _, e := range slices.Backward(list) {
		if e.Subscription != id || e.Seq >= before || e.Seq < from {
			continue
		}
		if len(out.Entries) == limit {
			out.Before = out.Entries[limit-1].Seq
			return out, nil
		}
		v := viewEntry(e)
		if a.lang != "" {
			v.Sentence = a.explain(e, list).Sentence
		}
		out.Entries = append(out.Entries, v)
	}
	if from == a.first {
		out.Before = 0
	}
	return out, nil
}

// getWhy says why an entry that this node still has is what it is. The id's slashes are
// escaped, as at the centre: entry%2Fnorth%2F1%2F17.
func (n *Node) getWhy(w http.ResponseWriter, r *http.Request) {
	id := strings.TrimPrefix(r.PathValue("id"), "entry/")
	parts := strings.Split(id, "/")
	bad := func(message, remedy string) {
		n.refuse(w, http.StatusBadRequest, httpError{"invalid", message, remedy})
	}
	var epoch, seq uint64
	var err1, err2 error
	if len(parts) == 3 {
		epoch, err1 = strconv.ParseUint(parts[1], 10, 62)
		seq, err2 = strconv.ParseUint(parts[2], 10, 62)
	}
	if len(parts) != 3 || err1 != nil || err2 != nil || epoch == 0 {
		bad(fmt.Sprintf("%q is not a valid entry id", id), "give an id such as entry/north/1/17")
		return
	}
	if parts[0] != n.cfg.Region {
		bad(fmt.Sprintf("entry %s belongs to another region; this node is in %s", id, n.cfg.Region), "ask a node of that region, or the centre")
		return
	}
	lang := why.English
	if s := r.URL.Query().Get("lang"); s != "" {
		var err error
		if lang, err = langOf(s); err != nil {
			bad(err.Error(), "correct the request")
			return
		}
	}
	if !n.lookups.TryLock() {
		n.refuse(w, http.StatusServiceUnavailable, httpError{"busy", "another request is searching the ledger", "retry in a second"})
		return
	}
	defer n.lookups.Unlock()
	answer, err := n.ask(lang, epoch).entry(seq)
	if err != nil {
		n.refuseEntry(w, err)
		return
	}
	n.answer(w, answer)
}

func (n *Node) refuseEntry(w http.ResponseWriter, err error) {
	if errors.Is(err, errNoEntry) {
		n.refuse(w, http.StatusNotFound, httpError{"not_found", "this node does not have the entry: it is not written yet, or was removed after the centre acknowledged it", "ask the centre: meridian ctl why ENTRY"})
		return
	}
	n.logger.Error("the ledger on disk cannot be read", "error", err)
	n.refuse(w, http.StatusInternalServerError, httpError{"ledger", "the ledger on this node's disk cannot be read", "ask another node, and check this node's log"})
}
