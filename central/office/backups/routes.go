package backups

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"time"

	"meridian/central/access"
	"meridian/central/api"
	"meridian/central/fault"
	"meridian/central/office/feature"
	"meridian/central/store"
)

const (
	route = "/v1/backups"
	// maxListed is how many backups a response names.
	maxListed = 30
)

// BackupState describes the backups that this server of the centre can see.
type BackupState struct {
	Dir       string           `doc:"On the centre's machine." json:"dir,omitempty"`
	Fixed     bool             `doc:"The configuration names the directory, so the schedule cannot be changed here." json:"fixed"`
	Scheduled bool             `doc:"Backups are expected, and the alarm backup_overdue watches them." json:"scheduled"`
	Overdue   bool             `doc:"The newest backup is older than backup.max_age." json:"overdue"`
	Scheduler *SchedulerReport `doc:"Absent if Meridian does not make the backups, as with an external database." json:"scheduler,omitempty"`
	Files     []BackupFile     `doc:"The newest 30, newest first." json:"files" nullable:"false"`
}

type backupSchedule struct {
	Scheduled bool `json:"scheduled"`
}

type service struct{ cfg feature.Backups }

func registerRoutes(env *feature.Env) {
	s := service{env.Backups}
	op := func(path, id, summary string, need access.Permission) api.Op {
		return api.Op{Path: route + path, ID: id, Summary: summary, Tag: "Installation", Permission: need, Scope: api.National}
	}
	api.Get(env.API, op("", "get-backups", "Get the state of backups", access.JobsRead),
		func(context.Context, *api.Call, struct{}) (BackupState, error) { return s.state(), nil })
	api.Post(env.API, op("", "start-backup", "Ask meridian up for a backup now", access.JobsManage), s.start)
	api.Post(env.API, op("/schedule", "schedule-backups", "Turn scheduled backups into the installation's directory on or off", access.JobsManage), s.schedule)
}

func (s service) state() BackupState {
	home := Home(s.cfg.Home)
	out := BackupState{Dir: s.cfg.Dir, Fixed: s.cfg.Dir != "", Scheduled: watched(s.cfg).Dir != "", Scheduler: home.report()}
	if out.Scheduler != nil {
		out.Dir = cmp.Or(out.Dir, home.DefaultDir())
	}
	if full, err := filepath.Abs(out.Dir); err == nil && out.Dir != "" {
		out.Dir = full
	}
	out.Files = list(out.Dir)
	out.Files = out.Files[:min(len(out.Files), maxListed)]
	out.Overdue = len(out.Files) > 0 && time.Since(out.Files[0].WrittenAt) > s.cfg.MaxAge
	return out
}

func (s service) start(_ context.Context, _ store.Tx, c *api.Call, _ struct{}) (BackupState, error) {
	return s.tell(c, requestFile, true)
}

func (s service) schedule(_ context.Context, _ store.Tx, c *api.Call, in backupSchedule) (BackupState, error) {
	if s.cfg.Dir != "" {
		return BackupState{}, fault.New(fault.Conflict, "scheduled", "", "the configuration sets the schedule", "change backup in the centre's configuration")
	}
	return s.tell(c, scheduleFile, in.Scheduled)
}

// tell leaves a file for meridian up. A transaction that is retried may do so twice, with one effect.
func (s service) tell(c *api.Call, file string, on bool) (BackupState, error) {
	home := Home(s.cfg.Home)
	if home.report() == nil {
		return BackupState{}, fault.New(fault.Conflict, "", "", "meridian up does not make this installation's backups", "use the database's own tools")
	}
	c.Object, c.After = "backups", map[string]bool{file: on}
	if err := home.set(file, on); err != nil {
		return BackupState{}, fmt.Errorf("write to the installation's directory: %w", err)
	}
	return s.state(), nil
}
