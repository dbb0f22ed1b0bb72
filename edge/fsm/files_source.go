package fsm

import (
	"cmp"
	"encoding/json"
	"strings"

	"meridian/edge/command"
	"meridian/edge/session"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/tariff"
)

// A NAS has one source of charges for each service. Where it has CDR files, its RADIUS sessions are recorded without a
// price. Credit control cannot yield, because it grants what it charges, so there the files do.

// kindFiles is the setting, by the id of a NAS, that describes its CDR files: see package cdr.
const kindFiles feed.SettingKind = "cdr-source"

// filesRecord and a NAS are the key of its fileSource.
const filesRecord = "files/"

// filePrefix begins the session id of a record from a file.
const filePrefix = "cdr-"

const (
	defaultFileDays = 7    // for which a record is charged, unless its source says otherwise
	filesOverlap    = 3600 // seconds by which a file's records may be out of order
	filesPoll       = 900  // seconds between two looks at a terminated subscription that waits for files
)

// fileSource is what the rules need of a NAS's CDR files. Times are Unix seconds.
type fileSource struct {
	Calls  bool  `json:"calls"`
	Data   bool  `json:"data"`
	MaxAge int64 `json:"max_age"`

	Live   int64 `json:"live,omitempty"`   // RADIUS or credit control charges the sessions that began before it
	Newest int64 `json:"newest,omitempty"` // start of the newest record that was charged
}

// filesOf returns nil unless a NAS has CDR files.
func (s *State) filesOf(nas string) *fileSource {
	if s.settings[kindFiles] == nil {
		return nil
	}
	value, ok := s.records[filesRecord+nas]
	if !ok {
		return nil
	}
	x := &fileSource{}
	_ = json.Unmarshal([]byte(value), x) // saveFiles wrote it
	return x
}

func (s *State) saveFiles(nas string, x *fileSource) {
	value, _ := json.Marshal(x) // booleans and integers always encode
	s.putRecord(filesRecord+nas, string(value))
}

// setFiles follows the setting of a NAS's files. isNew is false if the files may have been charged before.
func (s *State) setFiles(nas string, isNew bool) {
	if s.Level < command.LevelHolders {
		return
	}
	x := s.filesOf(nas)
	value, ok := s.Setting(kindFiles, nas)
	if !ok {
		s.dropRecord(filesRecord + nas)
		return
	}
	if x == nil {
		x = &fileSource{}
		if n := s.nas[nas]; isNew && n != nil && n.Hour != 0 {
			x.Live = s.seconds()
		}
	}
	var source struct {
		Format  string            `json:"format"`
		Columns map[string]string `json:"columns"`
		Days    int64             `json:"max_age_days"`
	}
	_ = json.Unmarshal([]byte(value), &source) // the centre has validated it
	hasBytes := source.Columns["bytes_up"] != "" || source.Columns["bytes_down"] != ""
	x.Calls = source.Format != "csv" || source.Columns["called"] != "" || !hasBytes
	x.Data, x.MaxAge = hasBytes, cmp.Or(source.Days, defaultFileDays)*86400
	s.saveFiles(nas, x)
}

// setAllFiles takes up the sources that a region had below command.LevelHolders.
func (s *State) setAllFiles() {
	s.EachSetting(kindFiles, func(nas, _ string) { s.setFiles(nas, false) }) // each by itself, in any order
}

// covers reports whether the files have the usage of a service of their NAS, which o prices.
func (x *fileSource) covers(n *NAS, service string, o *version) bool {
	switch {
	case o == nil:
		return false
	case n == nil || n.Calls == "":
		return x.Data || o.counts(tariff.Seconds)
	case service == n.Calls:
		return x.Calls
	}
	return x.Data
}

func (sess *Session) ofFile() bool {
	return sess.credit == nil && strings.HasPrefix(sess.Key.ID, filePrefix) && !sess.Sent().Known
}

// fromFile reports whether a request is made of a record in a file. Its login is that of the record's holder.
func fromFile(c *command.Accounting) bool {
	return !c.Details.Present && strings.HasPrefix(c.SessionID, filePrefix)
}

// leftToFiles reports whether CDR files charge a RADIUS session that o would price.
func (s *State) leftToFiles(sess *Session, o *version) bool {
	x := s.filesOf(sess.nas())
	if x == nil || sess.credit != nil || sess.ofFlows() || sess.ofFile() {
		return false
	}
	return sess.Key.Start >= x.Live && x.covers(s.nas[sess.nas()], sess.Service, o)
}

// noteSource follows how far a NAS's files, or its credit control, have charged.
func (s *State) noteSource(sess *Session, o *version) {
	x, now := s.filesOf(sess.nas()), s.seconds()
	switch {
	case x == nil:
		return
	case sess.ofFile() && sess.Key.Start > x.Newest:
		x.Newest = sess.Key.Start
	case sess.credit != nil && x.Live < now+clockAhead && x.covers(s.nas[sess.nas()], sess.Service, o):
		x.Live = now + 2*clockAhead
	default:
		return
	}
	s.saveFiles(sess.nas(), x)
}

// ChargedLive reports whether RADIUS or credit control may have charged a record of a NAS's files that began at an
// instant. A call's record begins with its answer, which is a little later than its session.
func (s *State) ChargedLive(nas string, start int64) bool {
	x := s.filesOf(nas)
	return x != nil && start < x.Live+session.StartTolerance
}

// awaitsFiles reports whether CDR files may still bring usage of a terminated subscription. They may until they have
// passed its end, or such a record would be too old.
func (s *State) awaitsFiles(sub *Subscription) (awaits bool) {
	if !sub.Terminated || s.settings[kindFiles] == nil || s.moves(sub.Account) {
		return false
	}
	ended := s.endedAt(sub.ID)
	if ended == 0 {
		return false
	}
	plan := s.inForceThen(sub, ended)
	s.EachSetting(kindFiles, func(nas, _ string) {
		x, n := s.filesOf(nas), s.nas[nas]
		if x == nil || x.Newest > ended+filesOverlap || s.seconds() >= ended+min(x.MaxAge, s.Policy.TombstoneLife) {
			return
		}
		for _, service := range [...]string{n.gives(""), n.gives("a number")} {
			o := plan.of(service)
			awaits = awaits || x.covers(n, service, o) && o.Metered()
		}
	})
	return awaits
}
