package setup

import (
	"cmp"
	"context"
	"net/netip"
	"net/url"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/catalog"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/kit/settings"
)

const (
	settingsRoute = "/v1/installation/settings"
	chosenRow     = "chosen"
	checklistRow  = "checklist"
)

// chosen is what admins have entered. The configuration wins over it.
type chosen struct {
	PublicURL string `json:"public_url"`
	LeadHours *int   `json:"lead_time_hours"`
	RetentionDays
}

// progress is what the checklist cannot derive from the data.
type progress struct {
	Hidden      bool `json:"hidden"`
	RouterHeard bool `json:"router_heard"` // a node forgets that when it restarts
}

// InstallationSettings are the settings of the whole installation that need no restart.
type InstallationSettings struct {
	PublicURL       string `doc:"The address in links for customers and gateways. Absent if there is none." json:"public_url,omitempty"`
	PublicURLFixed  bool   `doc:"The configuration sets public_url." json:"public_url_fixed"`
	LeadTimeSeconds int64  `doc:"The least time from publishing an offering to its start." json:"lead_time_seconds"`
	LeadTimeFixed   bool   `doc:"The configuration sets catalog_lead_time to other than its default." json:"lead_time_fixed"`
	ChecklistHidden bool   `doc:"The home page does not show the first steps." json:"checklist_hidden"`
	RetentionSettings
}

type installationChange struct {
	PublicURL       *string `doc:"https:// and a host. Empty removes it." json:"public_url,omitempty" maxLength:"300"`
	LeadTimeHours   *int    `doc:"A shorter one than now needs a second person." json:"lead_time_hours,omitempty" maximum:"2160" minimum:"0"`
	ChecklistHidden *bool   `json:"checklist_hidden,omitempty"`
	RetentionDays
}

func (s *service) routes() {
	op := api.Op{Path: settingsRoute, ID: "get-installation-settings",
		Summary: "Get the public address, the lead time and the retention",
		Tag:     "Installation", Permission: access.StaffManage, Scope: api.National}
	readtx.Get(s.env, op, readtx.Plain(s.read))
	op.ID, op.Summary, op.MayWait = "change-installation-settings",
		"Change the public address, the lead time or the retention", true
	op.Description = "Absent fields stay as they are. A value that the configuration sets cannot be changed. Other servers follow within seconds."
	api.Post(s.env.API, op, s.change)
}

// leadTimeFixed takes the default for no choice, because meridian up writes every key into the configuration.
func (s *service) leadTimeFixed() bool { return s.configured != catalog.DefaultLeadTime }

func (s *service) leadTime(c chosen) time.Duration {
	if s.leadTimeFixed() || c.LeadHours == nil {
		return s.configured
	}
	return time.Duration(*c.LeadHours) * time.Hour
}

func (s *service) apply(c chosen) {
	s.chosen.Store(&c)
	s.env.Core.Catalog.SetLeadTime(s.leadTime(c))
}

func (s *service) loadChosen(ctx context.Context) error {
	before := s.chosen.Load()
	c, err := store.Read(ctx, s.env.DB, "setup.load", func(ctx context.Context, tx store.Tx) (chosen, error) {
		return settings.Load(ctx, tx, row(chosenRow), chosen{})
	})
	if err == nil && s.chosen.Load() == before { // or else a change on this server is newer
		s.apply(c)
	}
	return err
}

func (s *service) read(ctx context.Context, tx store.Tx) (InstallationSettings, error) {
	c, err := settings.Load(ctx, tx, row(chosenRow), chosen{})
	if err != nil {
		return InstallationSettings{}, err
	}
	p, err := loadProgress(ctx, tx)
	return InstallationSettings{
		PublicURL: cmp.Or(s.env.Outside.PublicURL, c.PublicURL, s.env.Security.ConsoleURL), PublicURLFixed: s.env.Outside.PublicURL != "",
		LeadTimeSeconds: int64(s.leadTime(c) / time.Second), LeadTimeFixed: s.leadTimeFixed(), ChecklistHidden: p.Hidden,
		RetentionSettings: s.retention(c.RetentionDays),
	}, err
}

func (s *service) change(ctx context.Context, tx store.Tx, call *api.Call, in installationChange) (InstallationSettings, error) {
	before, err := s.read(ctx, tx)
	if err != nil {
		return before, err
	}
	c, err := settings.Load(ctx, tx, row(chosenRow), chosen{})
	if err != nil {
		return before, err
	}
	const fixed = "the centre's configuration sets this"
	if in.PublicURL != nil {
		c.PublicURL = strings.TrimSuffix(strings.TrimSpace(*in.PublicURL), "/")
		if before.PublicURLFixed {
			return before, fault.New(fault.Conflict, "public_url", "", fixed, "change public_url there")
		}
		if c.PublicURL != "" && !isSite(c.PublicURL) {
			return before, fault.Bad("public_url", c.PublicURL, "not a valid public address",
				"write https:// and a host without a path, such as https://my.example.com")
		}
	}
	if in.LeadTimeHours != nil {
		if before.LeadTimeFixed {
			return before, fault.New(fault.Conflict, "lead_time_hours", "", fixed, "change catalog_lead_time there")
		}
		// Otherwise one admin could shorten it, and so avoid the approval of an urgent start.
		call.NeedsSecond = time.Duration(*in.LeadTimeHours)*time.Hour < s.leadTime(c)
		c.LeadHours = in.LeadTimeHours
	}
	if err := s.changeRetention(call, &c.RetentionDays, in.RetentionDays); err != nil {
		return before, err
	}
	if in.ChecklistHidden != nil {
		if err := changeProgress(ctx, tx, func(p *progress) { p.Hidden = *in.ChecklistHidden }); err != nil {
			return before, err
		}
	}
	if err := settings.Save(ctx, tx, row(chosenRow), c); err != nil {
		return before, err
	}
	call.Object, call.Before = "installation/settings", before
	tx.AfterCommit(func() { s.apply(c) })
	return s.read(ctx, tx)
}

// isSite reports whether text is a scheme and a host. Plain HTTP is for this machine only.
func isSite(text string) bool {
	u, err := url.Parse(text)
	if err != nil || u.Hostname() == "" || text != u.Scheme+"://"+u.Host {
		return false
	}
	ip, _ := netip.ParseAddr(u.Hostname()) // a name is no loopback address
	return u.Scheme == "https" || u.Scheme == "http" && (ip.IsLoopback() || u.Hostname() == "localhost")
}

func loadProgress(ctx context.Context, tx store.Tx) (progress, error) {
	return settings.Load(ctx, tx, row(checklistRow), progress{Hidden: true}) // until seed has run
}

func changeProgress(ctx context.Context, tx store.Tx, change func(*progress)) error {
	p, err := loadProgress(ctx, tx)
	if err != nil {
		return err
	}
	change(&p)
	return settings.Save(ctx, tx, row(checklistRow), p)
}

// seed decides once whether the installation is new. One that had subscribers before this version is at work.
func (s *service) seed(ctx context.Context, tx store.Tx) error {
	if stored, err := row(checklistRow).Read(ctx, tx); err != nil || stored != nil {
		return err
	}
	regions, err := s.env.Core.Registry.ListTx(ctx, tx)
	if err != nil {
		return err
	}
	var p progress
	for i := 0; i < len(regions) && !p.Hidden; i++ {
		found, err := s.env.DB.Accounts(tx).SubscriptionsAt(ctx, regions[i].Name, "", 1)
		if err != nil {
			return err
		}
		p.Hidden = len(found) > 0
	}
	return settings.Save(ctx, tx, row(checklistRow), p)
}
