package campaigns

import (
	"context"
	"slices"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/customers/records"
	"meridian/central/office/customers/records/idfile"
	"meridian/central/office/insight/churn"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/support/notify"
)

const route = "/v1/campaigns"

type campaignRef struct {
	ID string `json:"-" path:"id"`
}

type campaignChange struct {
	ID string `json:"-" path:"id"`
	CampaignDraft
}

// CampaignPreview is who would get a campaign now, and what they would read.
type CampaignPreview struct {
	Matching   int64  `doc:"Customers who match the filters, and are in the file if there is one." json:"matching"`
	Recipients int64  `doc:"Those of them who have agreed to marketing on the channel. One without an address is skipped later." json:"recipients"`
	Control    int64  `doc:"About so many of the recipients are held back as the control group." json:"control,omitempty"`
	Minutes    int64  `doc:"The least time that sending takes." json:"minutes"`
	Subject    string `json:"subject,omitempty"`
	Text       string `doc:"With a sample name and link." json:"text"`
}

func (s *service) routes() {
	op := func(path, id, summary, description string) api.Op {
		return api.Op{
			Path: route + path, ID: id, Summary: summary, Description: description, Tag: "Campaigns",
			Permission: access.CampaignsSend, Scope: api.National,
		}
	}
	withFile := func(op api.Op) api.Op {
		op.MaxBody, op.Unpacks = idfile.MaxBody, true
		return op
	}
	readtx.Report(s.Env, op("", "list-campaigns", "List campaigns, newest first", ""), s.list)
	api.Post(s.API, withFile(op("", "create-campaign", "Create a draft of a campaign",
		"Nothing is sent until it is started.")), s.create)
	readtx.Get(s.Env, op("/{id}", "get-campaign", "Get a campaign with the counts of its messages", ""), s.get)
	api.Post(s.API, withFile(op("/{id}", "change-campaign", "Replace a draft of a campaign", "")), s.change)
	readtx.Report(s.Env, op("/{id}/preview", "preview-campaign", "Count a campaign's recipients and show its message", ""),
		s.preview)
	api.Post(s.API, op("/{id}/start", "start-campaign", "Start sending a campaign", ""), s.start)
	api.Post(s.API, op("/{id}/cancel", "cancel-campaign", "Cancel a campaign", "Messages that have not left yet are skipped."), s.cancel)
}

func (s *service) list(ctx context.Context, tx store.Tx, _ *api.Call, in api.Page) (api.List[Campaign], error) {
	where := db.Where{Args: []any{in.Limit + 1}}
	if err := where.After(in.After, `(created_at, id) < (?, ?)`, new(time.Time), new(string)); err != nil {
		return api.List[Campaign]{}, err
	}
	found, err := read(ctx, tx, where.SQL()+` ORDER BY created_at DESC, id DESC LIMIT $1`, where.Args...)
	return api.ListOf(found, in.Limit, func(c Campaign) string { return db.Cursor(c.CreatedAt, c.ID) }), err
}

func (s *service) create(ctx context.Context, tx store.Tx, call *api.Call, in CampaignDraft) (Campaign, error) {
	if err := in.check(call.User); err != nil {
		return Campaign{}, err
	}
	c := Campaign{ID: s.NewID(), State: Draft, CreatedBy: call.User.Login, CreatedAt: s.Now().UTC()}
	call.Object = "campaign/" + c.ID
	if err := c.setDraft(ctx, tx, call.User, in); err != nil {
		return c, err
	}
	return c, save(ctx, tx, &c)
}

func (s *service) get(ctx context.Context, tx store.Tx, _ *api.Call, in campaignRef) (Campaign, error) {
	c, err := load(ctx, tx, in.ID)
	if err == nil && c.StartedAt != nil {
		c.Messages, err = notify.Counts(ctx, tx, c.key())
	}
	if err == nil && c.StartedAt != nil && c.ControlPercent > 0 {
		c.Effect, err = readEffect(ctx, tx, &c)
	}
	return c, err
}

func loadDraft(ctx context.Context, tx store.Tx, call *api.Call, id string) (Campaign, error) {
	c, err := load(ctx, tx, id)
	if err == nil && c.State != Draft {
		err = fault.New(fault.Conflict, "id", id, "the campaign is no longer a draft", "create a new campaign")
	}
	call.Object, call.Before = "campaign/"+id, c
	return c, err
}

func (s *service) change(ctx context.Context, tx store.Tx, call *api.Call, in campaignChange) (Campaign, error) {
	c, err := loadDraft(ctx, tx, call, in.ID)
	if err != nil {
		return c, err
	}
	if err := in.check(call.User); err != nil {
		return c, err
	}
	if err := c.setDraft(ctx, tx, call.User, in.CampaignDraft); err != nil {
		return c, err
	}
	return c, save(ctx, tx, &c)
}

func (s *service) preview(
	ctx context.Context, tx store.Tx, _ *api.Call, in campaignRef,
) (out CampaignPreview, err error) {
	c, err := load(ctx, tx, in.ID)
	if err != nil {
		return out, err
	}
	out.Matching, out.Recipients, err = c.Audience.Count(ctx, tx, c.purpose())
	out.Control = out.Recipients * int64(c.ControlPercent) / 100
	out.Minutes = (out.Recipients + int64(c.PerMinute) - 1) / int64(c.PerMinute)
	sample := s.message(ctx, &c, records.Recipient{Language: c.Audience.Language}, s.PublicURL(unsubscribePath+"…"))
	name := strings.NewReplacer("{name}", "Alex Example")
	out.Subject, out.Text = name.Replace(sample.Subject), name.Replace(sample.Text)
	return out, err
}

func (s *service) start(ctx context.Context, tx store.Tx, call *api.Call, in campaignRef) (Campaign, error) {
	c, err := loadDraft(ctx, tx, call, in.ID)
	if err != nil {
		return c, err
	}
	if _, err := s.unsubscribeURL(""); err != nil {
		return c, err
	}
	enabled, err := s.notify.Enabled(ctx, tx)
	if err != nil {
		return c, err
	}
	if !slices.Contains(enabled, notify.Channel(c.Channel)) {
		return c, fault.New(fault.Conflict, "channel", c.Channel, "this channel is not set up", "ask an admin to set it up, or choose another")
	}
	if c.Audience.Risk != "" {
		if model, err := churn.Current(ctx, tx); err != nil {
			return c, err
		} else if model.State != churn.Ready {
			return c, fault.New(fault.Conflict, "risk", c.Audience.Risk, "there are no churn scores", "choose another audience")
		}
	}
	c.State, c.StartedAt = Sending, new(s.Now().UTC())
	work := []jobs.Request{{Kind: sendJob, Args: c.ID}}
	if c.ControlPercent > 0 {
		work = append(work, jobs.Request{Kind: measureJob, Args: c.ID, RunAt: c.measureAt()})
	}
	if _, err := s.Jobs.Enqueue(ctx, tx, work...); err != nil {
		return c, err
	}
	return c, save(ctx, tx, &c)
}

func (s *service) cancel(ctx context.Context, tx store.Tx, call *api.Call, in campaignRef) (Campaign, error) {
	c, err := load(ctx, tx, in.ID)
	if err != nil {
		return c, err
	}
	counts, err := notify.Counts(ctx, tx, c.key())
	if err != nil {
		return c, err
	}
	if c.State == Done && counts[notify.Queued] == 0 {
		return c, fault.New(fault.Conflict, "id", c.ID, "the campaign has been sent", "no message is left to cancel")
	}
	call.Object, call.Before = "campaign/"+c.ID, c
	err = stop(ctx, tx, &c)
	return c, err
}
