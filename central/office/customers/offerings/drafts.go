package offerings

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access/approvals"
	"meridian/central/database/db"
)

// maxDrafts bounds the saved drafts of an installation.
const maxDrafts = 500

// DraftState says whether a draft was sent for approval. A published draft no longer exists.
type DraftState string

// States of a draft.
const (
	Editing  DraftState = "editing"
	Waiting  DraftState = "waiting"  // its proposal waits for approval, and it cannot be changed
	Rejected DraftState = "rejected" // its proposal was rejected or has expired
)

// Draft is an offering that was saved and not yet published. Everyone who may write the catalog shares the drafts.
type Draft struct {
	ID        string     `json:"id"`
	Revision  int64      `doc:"Grows with every change."                                   json:"revision"`
	Offering  string     `doc:"The id of its offering, as far as the draft could be read." json:"offering"`
	Name      string     `json:"name"`
	State     DraftState `enum:"editing,waiting,rejected"                                  json:"state"`
	Proposal  string     `json:"proposal,omitempty"`
	UpdatedBy string     `json:"updated_by"`
	UpdatedAt time.Time  `json:"updated_at"`
	Content   *Content   `db:"-"                                                           doc:"Absent in lists." json:"content,omitempty"`
}

// selectDrafts leaves out drafts whose proposal was approved. $1 is the time before which a proposal has expired.
const selectDrafts = `SELECT d.id, d.revision, d.offering, d.name, d.proposal, d.updated_by, d.updated_at,
		CASE WHEN p.id IS NULL THEN 'editing' WHEN p.outcome = '' AND p.proposed_at >= $1 THEN 'waiting' ELSE 'rejected' END AS state
	FROM offering_drafts d LEFT JOIN proposals p ON p.id = d.proposal WHERE COALESCE(p.outcome, '') <> 'approved'`

func (s *service) expiredBefore() int64 { return s.env.Now().Add(-approvals.Life).UnixMicro() }

func (s *service) listDrafts(ctx context.Context, tx store.Tx) (api.List[Draft], error) {
	drafts, err := db.Rows[Draft](ctx, tx, "drafts", selectDrafts+` AND d.id > '' ORDER BY d.id`, s.expiredBefore())
	slices.SortStableFunc(drafts, func(a, b Draft) int { return b.UpdatedAt.Compare(a.UpdatedAt) })
	return api.List[Draft]{Items: append([]Draft{}, drafts...)}, err
}

type draftRequest struct {
	ID string `json:"-" path:"id"`
}

func (s *service) getDraft(ctx context.Context, tx store.Tx, _ *api.Call, in draftRequest) (Draft, error) {
	return s.draft(ctx, tx, in.ID)
}

func (s *service) draft(ctx context.Context, tx store.Tx, id string) (Draft, error) {
	d, err := db.Row[Draft](ctx, tx, "draft", selectDrafts+` AND d.id = $2`, s.expiredBefore(), id)
	if errors.Is(err, store.ErrNotFound) {
		return d, fault.Missing("id", id, "the draft", "it may have been published or deleted: look in the catalog")
	} else if err != nil {
		return d, err
	}
	content, err := db.Value[string](ctx, tx, "draft's content", `SELECT content FROM offering_drafts WHERE id = $1`, id)
	if err != nil {
		return d, err
	}
	return d, json.Unmarshal([]byte(content), &d.Content)
}

// editable returns a draft that nobody has changed since the caller read it, and that does not wait for approval.
func (s *service) editable(ctx context.Context, tx store.Tx, id string, revision int64) (Draft, error) {
	d, err := s.draft(ctx, tx, id)
	switch {
	case err != nil:
	case d.State == Waiting:
		err = fault.New(fault.Conflict, "", "", "the draft waits for approval", "have its proposal approved or rejected first")
	case d.Revision != revision:
		err = fault.New(fault.Conflict, "revision", strconv.FormatInt(revision, 10),
			d.UpdatedBy+" has changed the draft since you opened it", "open the draft again")
	}
	return d, err
}

func (s *service) createDraft(ctx context.Context, tx store.Tx, c *api.Call, in Content) (Draft, error) {
	if _, err := db.Exec(ctx, tx, "delete published drafts", `DELETE FROM offering_drafts WHERE id > '' AND proposal <> ''
		AND EXISTS (SELECT 1 FROM proposals p WHERE p.id = offering_drafts.proposal AND p.outcome = 'approved')`); err != nil {
		return Draft{}, err
	}
	n, err := db.Value[int64](ctx, tx, "count drafts", `SELECT count(*) FROM offering_drafts WHERE id > ''`)
	if err != nil {
		return Draft{}, err
	}
	if n >= maxDrafts {
		return Draft{}, fault.New(fault.Conflict, "", "", fmt.Sprintf("there are already %d drafts", maxDrafts), "delete drafts that are no longer needed")
	}
	return s.save(ctx, tx, c, Draft{ID: s.env.NewID()}, &in)
}

type updateRequest struct {
	ID       string `json:"-"                                    path:"id"`
	Revision int64  `doc:"The revision that this change is made to." json:"revision"`
	Content
}

func (s *service) updateDraft(ctx context.Context, tx store.Tx, c *api.Call, in updateRequest) (Draft, error) {
	d, err := s.editable(ctx, tx, in.ID, in.Revision)
	if err != nil {
		return d, err
	}
	return s.save(ctx, tx, c, d, &in.Content)
}

// save stores the next revision of a draft, with or without errors. It returns the draft without its content.
func (s *service) save(ctx context.Context, tx store.Tx, c *api.Call, d Draft, in *Content) (Draft, error) {
	if err := in.validate(); err != nil {
		return d, err
	}
	content, err := json.Marshal(in)
	if err != nil {
		return d, fmt.Errorf("encode the draft: %w", err)
	}
	if in.Form != nil {
		d.Offering, d.Name = in.Form.ID, in.Form.Name
	} else if o, problems := parse(in.YAML); len(problems) == 0 {
		d.Offering, d.Name = o.ID, o.Name
	} else if d.Offering == "" {
		d.Offering = in.BasedOn
	}
	d = Draft{
		ID: d.ID, Revision: d.Revision + 1, Offering: label(d.Offering), Name: label(d.Name), State: Editing,
		UpdatedBy: c.User.Login, UpdatedAt: s.env.Now().UTC(),
	}
	c.Object = "draft/" + d.ID
	_, err = db.Exec(ctx, tx, "save a draft", `INSERT INTO offering_drafts (id, revision, offering, name, content, proposal, updated_by, updated_at)
		VALUES ($1, $2, $3, $4, $5, '', $6, $7) ON CONFLICT (id) DO UPDATE SET revision = excluded.revision, offering = excluded.offering,
		name = excluded.name, content = excluded.content, proposal = '', updated_by = excluded.updated_by, updated_at = excluded.updated_at`,
		d.ID, d.Revision, d.Offering, d.Name, string(content), d.UpdatedBy, d.UpdatedAt)
	return d, err
}

// label shortens unchecked text for a list.
func label(text string) string {
	return strings.ToValidUTF8(strings.ReplaceAll(text[:min(len(text), 200)], "\x00", ""), "")
}

func (s *service) deleteDraft(ctx context.Context, tx store.Tx, c *api.Call, in draftRequest) (Draft, error) {
	d, err := s.draft(ctx, tx, in.ID)
	if err != nil {
		return d, err
	}
	c.Object, d.Content = "draft/"+d.ID, nil
	return d, removeDraft(ctx, tx, d.ID)
}

func removeDraft(ctx context.Context, tx store.Tx, id string) error {
	_, err := db.Exec(ctx, tx, "delete a draft", `DELETE FROM offering_drafts WHERE id = $1`, id)
	return err
}

type publishRequest struct {
	ID       string `json:"-"                                                       path:"id"`
	Revision int64  `doc:"The revision that was reviewed."                          json:"revision"`
	Urgent   string `doc:"Why it must start within the lead time, if it does." json:"urgent,omitempty" maxLength:"250"`

	CancelScheduled bool `doc:"Publish it although a scheduled version then does not take effect." json:"cancel_scheduled,omitempty"`
}

// Publication is the result of publishing a draft: a version, or a proposal.
type Publication struct {
	Offering string `json:"offering"`
	Version  uint32 `json:"version,omitempty"`
	Proposal string `doc:"The id of the proposal that waits for a second person." json:"proposal_id,omitempty"`
}

func (s *service) publishDraft(ctx context.Context, tx store.Tx, c *api.Call, in publishRequest) (out Publication, err error) {
	d, err := s.editable(ctx, tx, in.ID, in.Revision)
	if err != nil {
		return out, err
	}
	checked, err := s.checkTx(ctx, tx, d.Content)
	if err != nil {
		return out, err
	}
	if err := checked.refusal(); err != nil {
		return out, err
	}
	if in.Urgent = strings.TrimSpace(in.Urgent); checked.Urgent && in.Urgent == "" {
		return out, fault.Bad("urgent", "", "the offering would start within the lead time", "give the reason, or choose a later start")
	}
	out.Offering = checked.offering.ID
	out.Version, out.Proposal, err = s.env.API.PublishFile(ctx, tx, c, []byte(checked.YAML), in.Urgent, in.CancelScheduled)
	if err != nil {
		return out, err
	}
	if out.Proposal == "" {
		return out, removeDraft(ctx, tx, d.ID)
	}
	_, err = db.Exec(ctx, tx, "note a draft's proposal", `UPDATE offering_drafts SET proposal = $2, revision = revision + 1 WHERE id = $1`, d.ID, out.Proposal)
	return out, err
}
