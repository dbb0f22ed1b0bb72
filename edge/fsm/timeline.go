package fsm

import (
	"meridian/edge/command"
	"meridian/edge/session"
	"meridian/internal/pure/journal"
)

const (
	// mostTimeline is the size in octets at which a session's timeline has it cut: some 170 reports.
	mostTimeline = 1000
	// hourOfTimeline is room for an hour of reports that come each five minutes.
	hourOfTimeline = 80
)

// keepsTimelines tells whether usage records get their reports one by one. The second half of the
// backlog's room is for serving on: timelines of weeks would take several times what records do.
func (s *State) keepsTimelines() bool {
	return s.Level >= command.LevelTimelines &&
		int64(s.Backlog()) < s.maxBacklogEntries()/2 && int64(s.BacklogBytes()) < s.maxBacklogBytes()/2
}

// noteReport keeps what a report added to a session whose report before was at from, for its next
// usage record. A timeline that lacks a report gets into none: see usageRecord.
func (s *State) noteReport(sess *Session, from int64, d session.Delta) {
	if !s.keepsTimelines() {
		return
	}
	s.noteOneWay(sess, from, d)
	if sess.timeline == nil {
		sess.timeline = make(journal.Timeline, 0, hourOfTimeline)
	}
	r := journal.Report{From: from, To: sess.Meter.Event, Seconds: d.Seconds, Octets: d.In + d.Out}
	if o := s.flatVersion(sess); o != nil { // the requests within an hour become one; one across hours stays apart
		_, second := o.plan.Local(r.To - 1)
		sess.timeline = sess.timeline.Merge(r, r.To-1-second%3600)
		return
	}
	sess.timeline = sess.timeline.Append(r)
}
