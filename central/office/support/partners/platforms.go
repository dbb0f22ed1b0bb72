package partners

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/platform/outbox"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/send/webhook"
	"meridian/internal/setting/entitlement"
)

// Drivers say how a platform learns the viewers' states.
const (
	HTTP      = "http"      // the centre sends them
	File      = "file"      // it fetches the export
	Flussonic = "flussonic" // it asks a node for each session
)

const (
	maxPlatforms  = 20
	secretPurpose = "partner platform secret"
	forgetJob     = "partners.forget"
	testTimeout   = 5 * time.Second
)

// PartnerSettings are what staff choose for a platform.
type PartnerSettings struct {
	Name    string   `json:"name" maxLength:"100" minLength:"1"`
	Driver  string   `doc:"The default is http. It cannot change." enum:"http,file,flussonic" json:"driver,omitempty"`
	URL     string   `doc:"For http. A private address must be in private_targets of the centre's configuration." json:"url,omitempty" maxLength:"2000"`
	Paused  bool     `doc:"For http: nothing is sent, and orders do not wait." json:"paused,omitempty"`
	SIMs    bool     `doc:"For http: states have IMSIs and speeds, for a mobile core." json:"sims,omitempty"`
	Streams []string `doc:"For flussonic: lines such as \"sport: arena, match-*\", which give a package's streams." json:"streams,omitempty" maxItems:"1000"`
}

// PartnerPlatform is a partner's system that gives subscribers a service.
type PartnerPlatform struct {
	ID string `json:"id"`
	PartnerSettings
	Secret       string     `db:"-" doc:"The signing secret, or a media server's key. It is returned once, when it is made." json:"secret,omitempty"`
	Waiting      int64      `db:"-" doc:"Viewers whose state is yet to be sent or confirmed." json:"waiting"`
	Offerings    []string   `db:"-" doc:"Those that have packages on it." json:"offerings,omitempty"`
	RespondedAt  *time.Time `doc:"When a request last succeeded." json:"responded_at,omitempty"`
	FailedAt     *time.Time `doc:"When a request last failed." json:"failed_at,omitempty"`
	Error        string     `doc:"Of that request." json:"error,omitempty"`
	ComparedAt   *time.Time `doc:"When its list was last compared." json:"compared_at,omitempty"`
	CompareError string     `doc:"Why the last comparison failed." json:"compare_error,omitempty"`
}

// platform is a row of partner_platforms.
type platform struct {
	PartnerPlatform
	Sealed []byte
}

type byID struct {
	ID string `json:"-" path:"id"`
}

type partnerChange struct {
	ID string `json:"-" path:"id"`
	PartnerSettings
}

const selectPlatforms = `SELECT id, name, driver, url, streams, paused, sims, sealed,
	responded_at, failed_at, error, compared_at, compare_error FROM partner_platforms `

func readPlatforms(ctx context.Context, tx store.Tx) ([]platform, error) {
	return db.Rows[platform](ctx, tx, "read partners' platforms", selectPlatforms+`WHERE id > '' ORDER BY name, id`)
}

func readPlatform(ctx context.Context, tx store.Tx, id string) (platform, error) {
	p, err := db.Row[platform](ctx, tx, "read a partner's platform", selectPlatforms+`WHERE id = $1`, id)
	if errors.Is(err, store.ErrNotFound) {
		err = fault.Missing("id", id, "the platform", "choose one from the list of partner platforms")
	}
	return p, err
}

func (s *service) loadPlatform(ctx context.Context, id string) (platform, error) {
	return store.Read(ctx, s.DB, "partners.platform", func(ctx context.Context, tx store.Tx) (platform, error) { return readPlatform(ctx, tx, id) })
}

func (p *platform) view(ctx context.Context, tx store.Tx) (out PartnerPlatform, err error) {
	out = p.PartnerPlatform
	if out.Offerings, err = db.Values[string](ctx, tx, "list a platform's offerings", `SELECT offering
		FROM partner_packages WHERE platform = $1 AND (packages <> '{}' OR devices > 0) ORDER BY offering`, p.ID); err != nil {
		return out, err
	}
	out.Waiting, err = db.Value[int64](ctx, tx, "count waiting viewers", `SELECT count(*) FROM partner_viewers
		WHERE platform = $1 AND next_at IS NOT NULL`, p.ID)
	return out, err
}

func listPlatforms(ctx context.Context, tx store.Tx, _ *api.Call, in api.Page) (api.List[PartnerPlatform], error) {
	var name, id string
	if err := db.ParseCursor(in.After, &name, &id); err != nil {
		return api.List[PartnerPlatform]{}, err
	}
	found, err := db.Rows[platform](ctx, tx, "list partners' platforms",
		selectPlatforms+`WHERE id > '' AND (name, id) > ($1, $2) ORDER BY name, id LIMIT $3`, name, id, in.Limit+1)
	list := make([]PartnerPlatform, len(found))
	for i := 0; i < len(found) && err == nil; i++ {
		list[i], err = found[i].view(ctx, tx)
	}
	return api.ListOf(list, in.Limit, func(p PartnerPlatform) string { return db.Cursor(p.Name, p.ID) }), err
}

func getPlatform(ctx context.Context, tx store.Tx, _ *api.Call, in byID) (PartnerPlatform, error) {
	p, err := readPlatform(ctx, tx, in.ID)
	if err != nil {
		return PartnerPlatform{}, err
	}
	return p.view(ctx, tx)
}

// audited leaves out the address's path and query, which may hold a token.
func (p PartnerSettings) audited() PartnerSettings {
	if p.URL != "" {
		p.URL = outbox.Host(p.URL)
	}
	return p
}

func object(id string) string { return "partner-platform/" + id }

// checked returns the settings as they are stored.
func (s *service) checked(in PartnerSettings) (PartnerSettings, error) {
	in.Name, in.URL, in.Streams = strings.TrimSpace(in.Name), strings.TrimSpace(in.URL), append([]string{}, in.Streams...)
	var c fault.Collector
	c.Need(in.Name != "", "name", "", "this field is required", "fill it in")
	c.Need(in.Driver == HTTP || in.URL == "", "url", "", "this driver calls no address", "leave the field empty")
	c.Need(in.Driver == HTTP || !in.Paused, "paused", "", "this driver sends nothing that could be paused", "leave the field out")
	c.Need(in.Driver == Flussonic || len(in.Streams) == 0, "streams", "", "only a media server has streams", "leave the field empty")
	c.Need(in.Driver == HTTP || !in.SIMs, "sims", "", "this driver sends no SIMs", "leave the field out")
	_, err := parseStreams(in.Streams)
	c.Add(err)
	if in.Driver == HTTP {
		if err := s.guard.CheckURL(in.URL); errors.Is(err, webhook.ErrPrivate) {
			c.Add(fault.Bad("url", "", err.Error(), "use a public address, or add this one to private_targets in the centre's configuration"))
		} else if err != nil {
			c.Add(fault.Bad("url", "", err.Error(), "enter an address such as https://tv.example.com/meridian"))
		}
	}
	return in, c.Err()
}

func (s *service) create(ctx context.Context, tx store.Tx, c *api.Call, in PartnerSettings) (_ PartnerPlatform, err error) {
	in.Driver = cmp.Or(in.Driver, HTTP)
	p := platform{PartnerPlatform: PartnerPlatform{ID: s.NewID()}}
	if p.PartnerSettings, err = s.checked(in); err != nil {
		return PartnerPlatform{}, err
	}
	others, err := readPlatforms(ctx, tx)
	if err != nil {
		return PartnerPlatform{}, err
	}
	if len(others) >= maxPlatforms {
		return PartnerPlatform{}, fault.Bad("name", in.Name, fmt.Sprintf("there are already %d platforms", maxPlatforms), "delete one first")
	}
	s.noteUse()
	return s.save(ctx, tx, c, &p, p.Driver != File)
}

// save stores a platform's settings. A new secret goes into the response alone.
func (s *service) save(ctx context.Context, tx store.Tx, c *api.Call, p *platform, newSecret bool) (PartnerPlatform, error) {
	out, err := p.view(ctx, tx)
	if err != nil {
		return out, err
	}
	c.Object, c.Stored, c.After = object(p.ID), out, p.audited()
	if newSecret {
		secret := webhook.NewSecret()
		if out.Secret = secret.Text(); p.Driver == Flussonic {
			out.Secret = serverKey(secret)
		}
		if p.Sealed, err = s.DataKey.Seal(secretPurpose, p.ID, secret); err != nil {
			return out, err
		}
	}
	if _, err := db.Exec(ctx, tx, "save a partner's platform",
		`INSERT INTO partner_platforms (id, name, driver, url, streams, paused, sealed, sims)
		VALUES ($1, $2, $3, $4, $5, $6, $7, $8) ON CONFLICT (id) DO UPDATE SET name = excluded.name, url = excluded.url, streams = excluded.streams,
			paused = excluded.paused, sealed = excluded.sealed, sims = excluded.sims, rests_until = NULL`,
		p.ID, p.Name, p.Driver, p.URL, append([]string{}, p.Streams...), p.Paused, p.Sealed, p.SIMs); err != nil {
		return out, err
	}
	return out, s.tellRegions(ctx, tx, p)
}

func (s *service) change(ctx context.Context, tx store.Tx, c *api.Call, in partnerChange) (PartnerPlatform, error) {
	p, err := readPlatform(ctx, tx, in.ID)
	if err != nil {
		return PartnerPlatform{}, err
	}
	if in.Driver = cmp.Or(in.Driver, p.Driver); in.Driver != p.Driver {
		return PartnerPlatform{}, fault.Bad("driver", in.Driver, "the driver cannot change", "add another platform")
	}
	if in.SIMs != p.SIMs { // every wanted state changes
		if _, err := s.Jobs.Enqueue(ctx, tx, jobs.Request{Kind: compareJob}); err != nil {
			return PartnerPlatform{}, err
		}
	}
	c.Before = p.audited()
	if p.PartnerSettings, err = s.checked(in.PartnerSettings); err != nil {
		return PartnerPlatform{}, err
	}
	return s.save(ctx, tx, c, &p, false)
}

// needs refuses a platform that has none of the drivers.
func (p *platform) needs(drivers ...string) error {
	if slices.Contains(drivers, p.Driver) {
		return nil
	}
	return fault.New(fault.Conflict, "id", p.ID, "this does not apply to the driver "+p.Driver,
		"choose a platform with the driver "+strings.Join(drivers, " or "))
}

func (s *service) replaceSecret(ctx context.Context, tx store.Tx, c *api.Call, in byID) (PartnerPlatform, error) {
	p, err := readPlatform(ctx, tx, in.ID)
	if err != nil {
		return PartnerPlatform{}, err
	}
	if err := p.needs(HTTP, Flussonic); err != nil {
		return PartnerPlatform{}, err
	}
	return s.save(ctx, tx, c, &p, true)
}

// remove leaves the viewers, which may be many, to a job.
func (s *service) remove(ctx context.Context, tx store.Tx, c *api.Call, in byID) (PartnerPlatform, error) {
	p, err := getPlatform(ctx, tx, c, in)
	if err != nil {
		return p, err
	}
	if len(p.Offerings) > 0 {
		return p, fault.New(fault.Conflict, "id", p.ID, "plans still have packages on this platform", "remove the packages on each plan's page first")
	}
	c.Object, c.After = object(p.ID), p.audited()
	if _, err := db.Exec(ctx, tx, "delete a partner's platform", `DELETE FROM partner_platforms WHERE id = $1`, p.ID); err != nil {
		return p, err
	}
	if _, err := s.Jobs.Enqueue(ctx, tx, jobs.Request{Kind: forgetJob, Args: p.ID}); err != nil {
		return p, err
	}
	return p, regionsettings.Delete(ctx, s.Env, tx, regionsettings.Ref{Kind: entitlement.KindServer, Key: p.ID})
}

// forget is a step of the job that deletes a deleted platform's rows.
func forget(ctx context.Context, tx store.Tx, job *jobs.Job, p *jobs.Progress) error {
	const perStep = 1000
	var id string
	if err := job.Decode(&id); err != nil {
		return err
	}
	n, err := db.Exec(ctx, tx, "delete a platform's viewers", `DELETE FROM partner_viewers
		WHERE platform = $1 AND subscription IN (SELECT subscription FROM partner_viewers WHERE platform = $1 LIMIT $2)`, id, perStep)
	if p.Done, p.Finished = p.Done+n, n < perStep; err == nil && p.Finished {
		_, err = db.Exec(ctx, tx, "delete a platform's differences", `DELETE FROM partner_differences WHERE platform = $1`, id)
	}
	return err
}

// PartnerTest is the result of a test message.
type PartnerTest struct {
	OK    bool   `json:"ok"`
	Error string `json:"error,omitempty"`
}

func (s *service) test(ctx context.Context, _ *api.Call, in byID) (out PartnerTest, _ error) {
	p, err := s.loadPlatform(ctx, in.ID)
	if err != nil {
		return out, err
	}
	if err := p.needs(HTTP); err != nil {
		return out, err
	}
	m := message{testMessage, struct{}{}}
	var failure error
	if s.Sandbox == nil {
		brief, cancel := context.WithTimeout(ctx, testTimeout)
		defer cancel()
		failure = s.call(brief, &p, m, nil)
	}
	if out.OK = failure == nil; !out.OK {
		out.Error = storable(failure.Error(), maxError)
	}
	return out, s.DB.Do(ctx, "partners.tested", func(ctx context.Context, tx store.Tx) error {
		if err := s.noteHealth(ctx, tx, p.ID, out.OK, failure); err != nil || s.Sandbox == nil {
			return err
		}
		return s.toOutbox(ctx, tx, &p, m)
	})
}
