package backups

import (
	"context"
	"time"

	"github.com/a-h/templ"

	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

const textContext = web.Context("backups")

const page = "/console/backups"

func registerPages(c *console.Console) {
	p := c.Pages(textContext)
	p.Get(page, access.JobsRead, statePage)
	p.Post(page, access.JobsManage, func(r *console.Request) error { return act(r, route, nil, web.T(r, "The backup has started.")) })
	p.Post(page+"/schedule", access.JobsManage, func(r *console.Request) error {
		return act(r, route+"/schedule", backupSchedule{r.Query("on") != ""}, web.T(r, "The schedule was changed."))
	})
	p.Post(page+"/elsewhere", access.JobsManage, func(r *console.Request) error {
		return act(r, route+"/elsewhere", backupsElsewhere{r.Query("on") != ""}, web.T(r, "The setting is saved."))
	})
	p.Form(page+"/passphrase", access.JobsManage, passphrasePage)
}

func passphrasePage(r *console.Request) error {
	if r.Submitted() && r.Submit(route+"/passphrase", backupPassphrase{r.Form.Get("passphrase")}, nil) {
		return r.Redirect(page, web.T(r, "The passphrase is right. Keep it away from this machine."))
	}
	title := web.T(r, "Confirm the passphrase")
	return r.Render(title, web.Header(web.Head{Title: title}), passphraseView(r.Form))
}

// openSteps asks for what is missing before the backups survive the machine.
func openSteps(ctx context.Context, s BackupState, manages bool) (notices []templ.Component) {
	elsewhere := web.Action{Label: web.T(ctx, "I keep backups on another machine"), Href: page + "/elsewhere?on=1",
		Post: true, Hide: !manages}
	if s.NeedsBackups {
		notices = append(notices, web.Notice(web.Warn, "", web.T(ctx, "No backups are scheduled."), elsewhere))
	}
	if s.NeedsDisk {
		text := web.T(ctx, "The backups are on the installation's own disk, and would be lost with it. "+
			"Set {key} to another disk, or copy the files to another machine every day.", web.LTR(ctx, "backup.dir"))
		notices = append(notices, web.Notice(web.Warn, "", text, elsewhere))
	}
	if s.NeedsPassphrase {
		text := web.T(ctx, "No backup can be restored without its passphrase. "+
			"Copy it from {file} to a safe place, and confirm it.", web.LTR(ctx, s.PassphraseFile))
		confirm := web.Action{Label: web.T(ctx, "Confirm the passphrase"), Href: page + "/passphrase", Hide: !manages}
		notices = append(notices, web.Notice(web.Warn, "", text, confirm))
	}
	return notices
}

func act(r *console.Request, target string, in any, done string) error {
	if err := r.Post(target, in, nil); err != nil {
		return r.RedirectWith(page, web.Bad, r.Explain(err))
	}
	return r.Redirect(page, done)
}

func statePage(r *console.Request) error {
	var s BackupState
	if err := r.Get(route, &s); err != nil {
		return err
	}
	manages := r.Can(access.JobsManage) && s.Scheduler != nil
	chooses := manages && !s.Fixed && s.Scheduler.EverySeconds > 0
	head := web.Head{Title: web.T(r, "Backups"), Actions: []web.Action{
		{Label: web.T(r, "Turn on the schedule"), Href: page + "/schedule?on=1", Post: true, Primary: true, Hide: !chooses || s.Scheduled},
		{Label: web.T(r, "Turn off the schedule"), Href: page + "/schedule", Post: true, Hide: !chooses || !s.Scheduled},
		{Label: web.T(r, "I no longer keep backups elsewhere"), Href: page + "/elsewhere", Post: true,
			Hide: !r.Can(access.JobsManage) || !s.Elsewhere},
		{Label: web.T(r, "Back up now"), Href: page, Post: true, Hide: !manages},
	}}
	return r.Render(head.Title, web.Header(head), stateView(s, r.Can(access.JobsManage)))
}

func stateNotice(ctx context.Context, s BackupState) templ.Component {
	switch by := s.Scheduler; {
	case by != nil && by.Running:
		return web.Notice(web.Info, "", web.T(ctx, "A backup is being made."))
	case by != nil && by.Error != "":
		return web.Notice(web.Bad, web.T(ctx, "The backup of {time} failed.", web.DateTime(ctx, by.FailedAt)), by.Error)
	case by == nil && s.Dir == "":
		return web.Notice(web.Info, "",
			web.T(ctx, "Meridian does not back up this database. Use the database's own tools, and set {key} to have their backups watched.", "backup.dir"))
	case len(s.Files) == 0 && s.Scheduled && by != nil && by.EverySeconds > 0:
		return web.Notice(web.Info, "", web.T(ctx, "The first backup will be made within minutes."))
	case s.Elsewhere && !s.Scheduled:
		return web.Notice(web.Info, "", web.T(ctx, "You make the backups yourself, so Meridian does not watch them."))
	case len(s.Files) == 0:
		return web.Notice(web.Warn, "", web.T(ctx, "There is no backup. If this disk fails, all data is lost."))
	case s.Overdue:
		return web.Notice(web.Warn, "", web.T(ctx, "The newest backup is old. A restore would lose everything since then."))
	}
	return web.Notice(web.OK, "", web.T(ctx, "The last backup succeeded {ago}.", web.Ago(ctx, s.Files[0].WrittenAt)))
}

func stateFacts(ctx context.Context, s BackupState) []web.Fact {
	dir := web.Text(web.LTR(ctx, s.Dir))
	if s.Fixed {
		dir.Note = web.T(ctx, "Set by {key} in the centre's configuration.", "backup.dir")
	}
	facts := []web.Fact{{Label: web.T(ctx, "Directory"), Value: dir}}
	by := s.Scheduler
	if by == nil {
		return facts
	}
	schedule := web.Tag(web.Warn, web.T(ctx, "Off"))
	if s.Scheduled && by.EverySeconds > 0 {
		schedule = web.Text(web.T(ctx, "Every {duration}", web.Duration(ctx, time.Duration(by.EverySeconds)*time.Second)))
	}
	return append(facts, web.Fact{Label: web.T(ctx, "Schedule"), Value: schedule},
		web.Fact{Label: web.T(ctx, "Backups kept"), Value: web.Text(web.Number(ctx, by.Keep))},
		web.Fact{Label: web.T(ctx, "File with the passphrase"), Value: web.Text(web.LTR(ctx, s.PassphraseFile))})
}

func fileColumns(ctx context.Context) []web.Column[BackupFile] {
	return []web.Column[BackupFile]{
		{Title: web.T(ctx, "Time"), Cell: func(f BackupFile) web.Cell { return web.TimeCell(ctx, f.WrittenAt) }},
		{Title: web.T(ctx, "File"), Cell: func(f BackupFile) web.Cell { return web.ID(f.Name) }},
		{Title: web.T(ctx, "Size"), Numeric: true, Cell: func(f BackupFile) web.Cell { return web.Text(web.Bytes(ctx, f.Bytes)) }},
	}
}
