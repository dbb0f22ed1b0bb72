package housekeeping

import (
	"cmp"
	"context"
	"slices"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/ledger/archive"
	"meridian/central/database/db"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/readtx"
)

// ArchivedDay is what the archive holds of one day in one region.
type ArchivedDay struct {
	Day       string     `doc:"In the installation's time zone." format:"date" json:"day"`
	Region    string     `json:"region"`
	State     string     `doc:"restored: the entries are in the database again. partly_restored: those of some files are." enum:"archived,restored,partly_restored" json:"state"`
	Entries   int64      `doc:"The ledger entries that were moved." json:"entries"`
	Files     int64      `json:"files"`
	Bytes     int64      `json:"bytes"`
	KeptUntil *time.Time `doc:"Until when restored entries are not archived again." json:"kept_until,omitempty"`
}

type listRequest struct {
	api.Page
	From   string `doc:"The first day, as 2026-03-01." json:"-" query:"from"`
	To     string `doc:"The day after the last." json:"-" query:"to"`
	Region string `json:"-" query:"region"`
}

type archiveRunRequest struct {
	Before time.Time `doc:"Archive what was written before this time. The default follows from archive.after." json:"before,omitzero" required:"false"`
}

type archiveRestoreRequest struct {
	From     string `doc:"The first day, as 2026-03-01." json:"from" maxLength:"10"`
	To       string `doc:"The day after the last." json:"to" maxLength:"10"`
	Region   string `doc:"The default is all regions." json:"region,omitempty" maxLength:"63"`
	KeepDays *int   `doc:"For how many days the entries are not archived again. The default is 30." json:"keep_days,omitempty" maximum:"36500" minimum:"0"`
}

const defaultKeepDays = 30

func (s *service) registerRoutes() {
	op := func(path, id, summary string) api.Op {
		return api.Op{Path: path, ID: id, Summary: summary, Tag: "Jobs", Permission: access.ArchiveManage, Scope: api.National}
	}
	readtx.Get(s.Env, op("/v1/archive", "list-archive", "List the archived days, oldest first"), s.list)
	api.Post(s.API, op("/v1/archive/run", "run-archive", "Start a job that moves old usage to the archive"), s.startRun)
	api.Post(s.API, op("/v1/archive/restore", "restore-archive", "Start a job that brings archived days back into the database"), s.startRestore)
}

// filterOf reads a period. A bound may be empty unless required is set.
func filterOf(from, to, region string, required bool) (archive.Filter, error) {
	var c fault.Collector
	date := func(field, text string) time.Time {
		t, err := time.Parse(time.DateOnly, text)
		c.Need(err == nil || text == "" && !required, field, text, "not a date", "write a day such as 2026-03-01")
		return t
	}
	f := archive.Filter{Region: region, From: date("from", from), To: date("to", to)}
	if c.Err() == nil {
		c.Need(to == "" || f.To.After(f.From), "to", to, "the period is empty", "set to to the day after the last one")
	}
	return f, c.Err()
}

func (s *service) list(ctx context.Context, tx store.Tx, _ *api.Call, in listRequest) (out api.List[ArchivedDay], err error) {
	which, err := filterOf(in.From, in.To, in.Region, false)
	if err != nil {
		return out, err
	}
	var after ArchivedDay
	if err := db.ParseCursor(in.After, &after.Day, &after.Region); err != nil {
		return out, err
	}
	files, err := s.DB.Archive(tx).Files(ctx, which)
	days := slices.DeleteFunc(byDay(files), func(d ArchivedDay) bool {
		return cmp.Or(cmp.Compare(d.Day, after.Day), cmp.Compare(d.Region, after.Region)) <= 0
	})
	return api.ListOf(days, in.Limit, func(d ArchivedDay) string { return db.Cursor(d.Day, d.Region) }), err
}

func byDay(files []archive.File) (days []ArchivedDay) {
	slices.SortStableFunc(files, func(a, b archive.File) int { return a.Day.Compare(b.Day) })
	for i := range files {
		f := &files[i]
		next := ArchivedDay{Day: f.Day.Format(time.DateOnly), Region: f.Region, State: "archived"}
		if f.Restored {
			next.State, next.KeptUntil = "restored", new(f.KeptUntil.UTC())
		}
		if n := len(days); n == 0 || days[n-1].Day != next.Day || days[n-1].Region != next.Region {
			days = append(days, next)
		}
		d := &days[len(days)-1]
		if d.State != next.State {
			d.State = "partly_restored"
		}
		d.Entries, d.Files, d.Bytes, d.KeptUntil = d.Entries+f.Moved, d.Files+1, d.Bytes+f.Size, cmp.Or(d.KeptUntil, next.KeptUntil)
	}
	return days
}

func (s *service) configured() error {
	if s.archive.Dir == "" {
		return fault.New(fault.Conflict, "", "", "the archive is turned off", "set archive.dir in the centre's configuration, and restart the centre")
	}
	return nil
}

func (s *service) startRun(ctx context.Context, tx store.Tx, _ *api.Call, in archiveRunRequest) (jobs.Job, error) {
	switch err := s.configured(); {
	case err != nil:
		return jobs.Job{}, err
	case in.Before.After(s.Now()):
		return jobs.Job{}, fault.Bad("before", in.Before.Format(time.RFC3339), "the time is in the future", "use a past time")
	case in.Before.IsZero() && s.due().IsZero():
		return jobs.Job{}, fault.Bad("before", "", "no age is configured",
			"give a time, or set archive.after, or an age under Settings > Data retention")
	case in.Before.IsZero():
		in.Before = s.due()
	}
	return s.start(ctx, tx, runJob, in.Before)
}

func (s *service) startRestore(ctx context.Context, tx store.Tx, _ *api.Call, in archiveRestoreRequest) (jobs.Job, error) {
	which, err := filterOf(in.From, in.To, in.Region, true)
	if err != nil {
		return jobs.Job{}, err
	}
	if err := s.configured(); err != nil {
		return jobs.Job{}, err
	}
	files, err := s.DB.Archive(tx).Files(ctx, which)
	if err != nil {
		return jobs.Job{}, err
	}
	if len(files) == 0 {
		return jobs.Job{}, fault.New(fault.NotFound, "from", in.From, "nothing of this period is archived", "see meridian archive list")
	}
	return s.start(ctx, tx, restoreJob, restoreArgs{which, s.Now().AddDate(0, 0, *cmp.Or(in.KeepDays, new(defaultKeepDays)))})
}

func (s *service) start(ctx context.Context, tx store.Tx, kind string, args any) (jobs.Job, error) {
	ids, err := s.Jobs.Enqueue(ctx, tx, jobs.Request{Kind: kind, Args: args})
	if err != nil {
		return jobs.Job{}, err
	}
	return s.Jobs.Get(ctx, tx, ids[0])
}
