// Package campaigns sends a marketing message to the customers who match a filter and have agreed to marketing.
// Its routes give counts and never customers. Package notify delivers the messages. See docs/office/campaigns.md.
package campaigns

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/hold"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/support/notify"
)

// States of a campaign.
const (
	Draft     = "draft"
	Sending   = "sending"
	Done      = "done" // every message has been handed to delivery
	Cancelled = "cancelled"
)

const (
	defaultPerMinute = 60
	maxPerMinute     = 2000
	suggestedControl = 20 // percent, for a campaign to a risk group
)

// CampaignDraft is what a marketer writes.
type CampaignDraft struct {
	Name      string           `doc:"For staff only." json:"name" maxLength:"200"`
	Channel   string           `enum:"email,sms,telegram" json:"channel"`
	Subject   string           `doc:"Of an e-mail." json:"subject,omitempty" maxLength:"200"`
	Text      string           `doc:"Plain text. {name} is the customer's name. {unsubscribe} is their link, which otherwise is added at the end." json:"text"`
	PerMinute int              `doc:"The most messages in a minute. The default is 60." json:"per_minute,omitempty" maximum:"2000" minimum:"0"`
	Audience  records.Audience `json:"audience,omitzero"`

	ControlPercent int `doc:"This share of the recipients, drawn at random, gets no message. The effect on churn is measured against them." json:"control_percent,omitempty" maximum:"50" minimum:"0"`

	// Only requests have these. Without any of them, a draft keeps its file.
	File   *string `doc:"Only the customers in this file: CSV or XLSX in base64, as for a mass change." form:"-" json:"file,omitempty" writeOnly:"true"`
	FileOf string  `doc:"Use the file of the campaign with this id." form:"-" json:"file_of,omitempty" maxLength:"200" writeOnly:"true"`
	NoFile bool    `doc:"Remove the draft's file, which otherwise stays." form:"-" json:"no_file,omitempty" writeOnly:"true"`

	Encoding string `doc:"Of the file. The default is UTF-8." form:"-" json:"encoding,omitempty" maxLength:"40" writeOnly:"true"`
}

// Campaign is a stored campaign.
type Campaign struct {
	ID string `json:"id"`
	CampaignDraft
	State     string           `enum:"draft,sending,done,cancelled" json:"state"`
	CreatedBy string           `json:"created_by"`
	CreatedAt time.Time        `json:"created_at"`
	StartedAt *time.Time       `json:"started_at,omitempty"`
	Messages  map[string]int64 `doc:"By state: queued, sent, failed, skipped. Absent in lists." json:"messages,omitempty"`
	Effect    *CampaignEffect  `doc:"Of a started campaign with a control group. Absent in lists." json:"effect,omitempty"`
	FromFile  *fileResult      `doc:"Present if a file limits the audience." json:"from_file,omitempty"`

	reached string
}

// storedDraft is the column draft. Servers of release 0.4.0 know no file, branch or state, and during an upgrade would
// send to everybody. Such an audience is therefore kept in Narrowed, and they read one that matches nobody.
type storedDraft struct {
	CampaignDraft
	Narrowed *records.Audience `json:"narrowed,omitempty"`
	FromFile *fileResult       `json:"from_file,omitempty"`
}

func (c *Campaign) stored() storedDraft {
	d := storedDraft{CampaignDraft: c.CampaignDraft, FromFile: c.FromFile}
	if c.FromFile != nil || c.Audience.Branch != "" || c.Audience.State != "" {
		d.Narrowed = &c.Audience
		d.Audience = records.Audience{Segment: "(needs release 0.5.0)"}
	}
	return d
}

func (c *Campaign) restore(d *storedDraft) {
	c.CampaignDraft, c.FromFile = d.CampaignDraft, d.FromFile
	if d.Narrowed != nil {
		c.Audience = *d.Narrowed
	}
	if d.FromFile != nil {
		c.Audience.FileOf = c.ID
	}
}

// key names the campaign's messages in package notify.
func (c *Campaign) key() string { return "campaign:" + c.ID }

// purpose is the consent that the channel needs.
func (d *CampaignDraft) purpose() string { return notify.ConsentFor(notify.Channel(d.Channel)) }

func (d *CampaignDraft) check(user access.Principal) error {
	d.Name, d.Subject, d.Text = strings.TrimSpace(d.Name), strings.TrimSpace(d.Subject), strings.TrimSpace(strings.ReplaceAll(d.Text, "\r\n", "\n"))
	if d.PerMinute == 0 {
		d.PerMinute = defaultPerMinute
	}
	var faults fault.Collector
	faults.Need(d.Name != "", "name", "", "the campaign has no name", "give it one")
	if d.Channel == string(notify.Email) {
		faults.Need(d.Subject != "" && !strings.ContainsFunc(d.Subject, unicode.IsControl), "subject", "", "an e-mail needs a subject of one line", "write one")
	} else {
		d.Subject = ""
	}
	longest, known := map[notify.Channel]int{notify.Email: 20_000, notify.SMS: 480, notify.Telegram: 3500}[notify.Channel(d.Channel)]
	faults.Need(known, "channel", d.Channel, "there is no such channel", "use email, sms or telegram")
	faults.Need(d.Text != "", "text", "", "the message is empty", "write its text")
	faults.Need(!known || utf8.RuneCountInString(d.Text) <= longest, "text", "",
		"the message is too long for this channel", fmt.Sprintf("use at most %d characters", longest))
	faults.Need(!strings.ContainsRune(d.Text, 0), "text", "", "the message has a NUL character", "remove it")
	faults.Need(d.PerMinute > 0 && d.PerMinute <= maxPerMinute, "per_minute", fmt.Sprint(d.PerMinute),
		"the rate is out of range", "give 1 to 2000 messages a minute")
	if err := faults.Err(); err != nil {
		return err
	}
	return d.Audience.Check(user)
}

type service struct {
	*feature.Env
	customers *records.Service
	notify    *notify.Service
}

// Register adds the routes, the pages, the unsubscribe link and the job.
func Register(env *feature.Env, base *records.Service, sender *notify.Service) {
	s := &service{Env: env, customers: base, notify: sender}
	env.Jobs.Register(jobs.Kind{Name: sendJob, Run: s.sendBatch, Irrevocable: true})
	env.Holds.Add(hold.Kind{Name: hold.Campaigns, Jobs: []string{sendJob}, Discard: cancelStarted})
	env.Jobs.Register(jobs.Kind{Name: measureJob, Run: jobs.Steps(s.measure)})
	base.Hold(records.Holder{Name: "campaigns", Merge: mergeMembers})
	base.Hold(records.Holder{Name: "campaign_files", Merge: mergeFiles})
	s.routes()
	s.unsubscribeRoutes()
	registerPages(env.Console)
}

// read lists the campaigns that the rest of a statement selects.
func read(ctx context.Context, tx store.Tx, rest string, args ...any) ([]Campaign, error) {
	rows, err := db.Rows[struct {
		ID, Draft, State, Reached, CreatedBy string
		CreatedAt                            time.Time
		StartedAt                            *time.Time
	}](ctx, tx, "read campaigns", `SELECT id, draft, state, reached, created_by, created_at, started_at FROM campaigns WHERE `+rest, args...)
	out := make([]Campaign, len(rows))
	for i, r := range rows {
		out[i] = Campaign{ID: r.ID, State: r.State, CreatedBy: r.CreatedBy, CreatedAt: r.CreatedAt.UTC(), StartedAt: r.StartedAt, reached: r.Reached}
		var draft storedDraft
		if err := json.Unmarshal([]byte(r.Draft), &draft); err != nil {
			return nil, fmt.Errorf("decode campaign %s: %w", r.ID, err)
		}
		out[i].restore(&draft)
	}
	return out, err
}

func load(ctx context.Context, tx store.Tx, id string) (Campaign, error) {
	found, err := read(ctx, tx, `id = $1`, id)
	if err != nil {
		return Campaign{}, err
	}
	if len(found) == 0 {
		return Campaign{}, fault.Missing("id", id, "the campaign", "choose one from the list of campaigns")
	}
	return found[0], nil
}

func save(ctx context.Context, tx store.Tx, c *Campaign) error {
	draft, err := json.Marshal(c.stored())
	if err != nil {
		return fmt.Errorf("encode campaign %s: %w", c.ID, err)
	}
	_, err = db.Exec(ctx, tx, "store a campaign", `INSERT INTO campaigns (id, draft, state, reached, created_by,
		created_at, started_at) VALUES ($1, $2, $3, $4, $5, $6, $7)
		ON CONFLICT (id) DO UPDATE SET draft = excluded.draft, state = excluded.state, reached = excluded.reached, started_at = excluded.started_at`,
		c.ID, string(draft), c.State, c.reached, c.CreatedBy, c.CreatedAt, c.StartedAt)
	return err
}
