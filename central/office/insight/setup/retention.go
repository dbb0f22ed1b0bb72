package setup

import (
	"cmp"
	"strconv"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/office/kit/console"
	"meridian/central/office/kit/feature"
	"meridian/internal/web"
)

const (
	day = 24 * time.Hour

	sessionsField, usageField = "keep_sessions_days", "archive_after_days"
	// The form suggests these.
	usualSessionDays, usualUsageDays = 365, 90
)

// RetentionDays are the periods that an admin enters. Nothing is deleted before that.
type RetentionDays struct {
	Sessions *int `doc:"0 is for ever. A shorter time needs a second person." json:"keep_sessions_days,omitempty" maximum:"36500" minimum:"0"`
	Usage    *int `doc:"0 is never." json:"archive_after_days,omitempty" maximum:"36500" minimum:"0"`
}

func (d RetentionDays) periods() feature.Retention {
	length := func(days *int) time.Duration { return time.Duration(*cmp.Or(days, new(0))) * day }
	return feature.Retention{Sessions: length(d.Sessions), ArchiveAfter: length(d.Usage)}
}

// RetentionSettings are the periods in force.
type RetentionSettings struct {
	RetentionChosen   bool `doc:"An admin or the configuration has decided on the retention." json:"retention_chosen"`
	KeepSessionsDays  int  `doc:"How long ended sessions are kept. 0 is for ever." json:"keep_sessions_days"`
	KeepSessionsFixed bool `doc:"The configuration sets keep_sessions." json:"keep_sessions_fixed"`
	ArchiveAfterDays  int  `doc:"The age at which usage moves to the archive. 0 is never." json:"archive_after_days"`
	ArchiveAfterFixed bool `doc:"The configuration sets archive.after, or has no archive.dir." json:"archive_after_fixed"`
}

func (s *service) retention(d RetentionDays) RetentionSettings {
	fixed, entered := s.env.Retention, d.periods()
	if fixed.ArchiveDir == "" {
		entered.ArchiveAfter = 0
	}
	return RetentionSettings{
		RetentionChosen:  d != RetentionDays{} || fixed.Sessions > 0,
		KeepSessionsDays: int(cmp.Or(fixed.Sessions, entered.Sessions) / day), KeepSessionsFixed: fixed.Sessions > 0,
		ArchiveAfterDays:  int(cmp.Or(fixed.ArchiveAfter, entered.ArchiveAfter) / day),
		ArchiveAfterFixed: fixed.ArchiveAfter > 0 || fixed.ArchiveDir == "",
	}
}

func (s *service) changeRetention(call *api.Call, stored *RetentionDays, in RetentionDays) error {
	const fixed = "the centre's configuration sets this"
	now := s.retention(*stored)
	switch {
	case in.Sessions != nil && now.KeepSessionsFixed:
		return fault.New(fault.Conflict, sessionsField, "", fixed, "change keep_sessions there")
	case in.Usage != nil && s.env.Retention.ArchiveDir == "":
		return fault.New(fault.Conflict, usageField, "", "the archive is turned off",
			"set archive.dir in the centre's configuration, and restart the centre")
	case in.Usage != nil && now.ArchiveAfterFixed:
		return fault.New(fault.Conflict, usageField, "", fixed, "change archive.after there")
	}
	if in.Sessions != nil {
		// Deleted sessions are gone for good, and the law may require them.
		shorter := *in.Sessions > 0 && (now.KeepSessionsDays == 0 || *in.Sessions < now.KeepSessionsDays)
		call.NeedsSecond = call.NeedsSecond || shorter
	}
	stored.Sessions, stored.Usage = cmp.Or(in.Sessions, stored.Sessions), cmp.Or(in.Usage, stored.Usage)
	return nil
}

func (c *checklist) retention() step {
	var now InstallationSettings
	c.get(settingsRoute, &now)
	st := step{key: "retention", title: web.T(c.r, "Data retention"), done: now.RetentionChosen,
		text: web.T(c.r, "Say how long sessions and usage must be kept. Without a limit, the database grows for ever.")}
	if !st.done {
		st.actions = []web.Action{st.to(web.T(c.r, "Choose the periods"), retentionPath)}
	}
	return st
}

func retentionPage(r *console.Request) error {
	var now InstallationSettings
	if err := r.Get(settingsRoute, &now); err != nil {
		return err
	}
	if r.Submitted() && r.Form.Require(r, sessionsField, usageField) {
		in := web.Bind(r, r.Form, RetentionDays{})
		if now.KeepSessionsFixed {
			in.Sessions = nil
		}
		if now.ArchiveAfterFixed {
			in.Usage = nil
		}
		if r.Submit(settingsRoute, in, nil) {
			return r.Redirect(retentionPath, web.T(r, "The setting is saved."))
		}
	}
	field := func(name, label, hint, key string, days, usual int, fixed bool) web.Field {
		if fixed {
			hint = web.T(r, "The centre's configuration sets this with {key}, so it cannot be changed here.", key)
		} else if !now.RetentionChosen {
			days = usual
		}
		if !r.Submitted() {
			r.Form.Set(name, strconv.Itoa(days))
		}
		return web.Field{Name: name, Label: label, Hint: hint, Type: "numeric", Required: true, ReadOnly: fixed}
	}
	title := web.T(r, "Data retention")
	return r.Render(title, web.Header(web.Head{Title: title}), retentionView(r.Form, now.RetentionChosen,
		field(sessionsField, web.T(r, "Days to keep sessions"),
			web.T(r, "Older sessions and their IP addresses are deleted for good. Check what your law requires. 0 keeps them for ever."),
			"keep_sessions", now.KeepSessionsDays, usualSessionDays, now.KeepSessionsFixed),
		field(usageField, web.T(r, "Days to keep usage in the database"),
			web.T(r, "Older usage records move to the archive, from which you can restore them. 0 leaves them in the database."),
			"archive.dir, archive.after", now.ArchiveAfterDays, usualUsageDays, now.ArchiveAfterFixed)))
}
