package backups

import (
	"context"
	"fmt"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/kit/settings"
)

const route = "/v1/backups"

type backupSchedule struct {
	Scheduled bool `json:"scheduled"`
}

type backupsElsewhere struct {
	Elsewhere bool `doc:"You copy the backups to another machine, or make your own there." json:"elsewhere"`
}

type backupPassphrase struct {
	Passphrase string `doc:"From the copy that you keep away from the machine." json:"passphrase" maxLength:"4096"`
}

func (s service) routes() {
	op := func(path, id, summary string) api.Op {
		return api.Op{Path: route + path, ID: id, Summary: summary, Tag: "Installation",
			Permission: access.JobsManage, Scope: api.National}
	}
	get := op("", "get-backups", "Get the state of backups")
	get.Permission = access.JobsRead
	readtx.Get(s.env, get, readtx.Plain(s.load))
	a := s.env.API
	api.Post(a, op("", "start-backup", "Ask meridian up for a backup now"), s.start)
	api.Post(a, op("/schedule", "schedule-backups",
		"Turn scheduled backups into the installation's directory on or off"), s.schedule)
	api.Post(a, op("/elsewhere", "set-backups-elsewhere",
		"Say that backups are kept on another machine by other means"), s.setElsewhere)
	api.Post(a, op("/passphrase", "confirm-backup-passphrase", "Show that the passphrase of the backups is kept"),
		s.confirmPassphrase)
}

func (s service) load(ctx context.Context, tx store.Tx) (BackupState, error) {
	said, err := loadAnswers(ctx, tx)
	return s.state(said), err
}

func (s service) start(ctx context.Context, tx store.Tx, c *api.Call, _ struct{}) (BackupState, error) {
	c.After = map[string]bool{requestFile: true}
	return s.tell(ctx, tx, c, func(h Home) error { return h.replace(requestFile, nil) })
}

func (s service) schedule(ctx context.Context, tx store.Tx, c *api.Call, in backupSchedule) (BackupState, error) {
	if s.cfg.Dir != "" {
		return BackupState{}, fault.New(fault.Conflict, "scheduled", "", "the configuration sets the schedule", "change backup in the centre's configuration")
	}
	c.After = map[string]bool{scheduleFile: in.Scheduled}
	return s.tell(ctx, tx, c, func(h Home) error { return h.SetSchedule(in.Scheduled) })
}

func (s service) needScheduler() error {
	if Home(s.cfg.Home).report() == nil {
		return fault.New(fault.Conflict, "", "", "meridian up does not make this installation's backups",
			"use the database's own tools")
	}
	return nil
}

// tell leaves a file for meridian up. A transaction that is retried may do so twice, with one effect.
func (s service) tell(ctx context.Context, tx store.Tx, c *api.Call, write func(Home) error) (BackupState, error) {
	if err := s.needScheduler(); err != nil {
		return BackupState{}, err
	}
	c.Object = "backups"
	if err := write(Home(s.cfg.Home)); err != nil {
		return BackupState{}, fmt.Errorf("write to the installation's directory: %w", err)
	}
	return s.load(ctx, tx)
}

func (s service) setElsewhere(ctx context.Context, tx store.Tx, c *api.Call, in backupsElsewhere) (BackupState, error) {
	c.After = in
	return s.answer(ctx, tx, c, func(said *answers) { said.Elsewhere = in.Elsewhere })
}

func (s service) confirmPassphrase(
	ctx context.Context, tx store.Tx, c *api.Call, in backupPassphrase,
) (BackupState, error) {
	if err := s.needScheduler(); err != nil {
		return BackupState{}, err
	}
	hash, err := s.hash([]byte(in.Passphrase))
	if err != nil {
		return BackupState{}, err
	}
	if !s.isPassphrase(hash) {
		return BackupState{}, fault.Bad("passphrase", "", "this is not the passphrase of the backups",
			"copy it again from its file on the centre's machine")
	}
	c.After = map[string]bool{"passphrase_confirmed": true}
	return s.answer(ctx, tx, c, func(said *answers) { said.Passphrase = hash })
}

func (s service) answer(ctx context.Context, tx store.Tx, c *api.Call, change func(*answers)) (BackupState, error) {
	said, err := loadAnswers(ctx, tx)
	if err != nil {
		return BackupState{}, err
	}
	change(&said)
	c.Object = "backups"
	return s.state(said), settings.Save(ctx, tx, answersRow(), said)
}
