package suite_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/customers/offerings"
	"meridian/central/office/testkit"
)

const drafts = "/v1/catalog/drafts"

// startWithLeadTime returns a centre with one subscriber, so that the lead time applies.
func startWithLeadTime(t *testing.T) *testkit.World {
	t.Helper()
	c := testkit.Start(t, func(cfg *central.Config) { cfg.Catalog.LeadTime, cfg.Catalog.FirstAtOnce = 72*time.Hour, true })
	c.Subscriber("Ann", "ann", "north", "")
	return c
}

func TestErrorsHaveTheirPlace(t *testing.T) {
	c := testkit.Shared(t)
	edit := func(from, to string) offerings.Content {
		return offerings.Content{YAML: strings.Replace(evening, from, to, 1)}
	}
	form := func(f offerings.Form) offerings.Content {
		f.ID, f.Name, f.Currency = "x", "X", "EUR"
		return offerings.Content{Form: &f}
	}
	for name, x := range map[string]struct {
		draft       offerings.Content
		line        int
		field, says string
	}{
		"a price":         {edit("19.90", "cheap"), 7, "", "write a decimal"},
		"syntax":          {edit("service: internet", "service: a: b"), 5, "", "not YAML"},
		"a published id":  {edit("evening/50", "home"), 1, "", "A published plan has this ID"},
		"an unknown plan": {edit("overrun: owed", "overrun: owed\nrequires: [tv]"), 14, "", "no offering with this id"},
		"two offerings":   {edit("overrun: owed", "overrun: owed\n---\n"+strings.Replace(evening, "evening", "night", 1)), 1, "", "one plan"},
		"nothing":         {offerings.Content{}, 1, "", "no offering"},
		"a unit":          {form(offerings.Form{Fee: "20 EUR"}), 0, "fee", "without a unit"},
		"no price":        {form(offerings.Form{Down: "10"}), 0, "fee", "Enter a fee"},
		"a tax code":      {form(offerings.Form{Fee: "20", Tax: "NONE"}), 0, "tax", "has no rate"},
		"a percentage":    {form(offerings.Form{Fee: "20", PromotionName: "P", PromotionPercent: "120"}), 0, "promotion_percent", "0 to 100"},
		"an allowance":    {form(offerings.Form{Fee: "20", Allowance: "5"}), 0, "usage_price", "follows the allowance"},
		"a period":        {form(offerings.Form{Fee: "20", Every: "30 days", Anchor: "calendar"}), 0, "every", "day of activation"},
	} {
		var got offerings.Checked
		c.Post("/v1/catalog/check", x.draft, &got)
		if e := got.Errors; len(e) != 1 || e[0].Line != x.line || e[0].Field != x.field || !strings.Contains(e[0].Message, x.says) || got.Summary != nil {
			t.Errorf("%s: %+v", name, e)
		}
	}
}

func TestADraftIsPublishedOnlyAsItWasReviewed(t *testing.T) {
	t.Parallel()
	c := startWithLeadTime(t)
	mona, mark := c.User("mona", access.Marketer), c.User("mark", access.Marketer)
	var content offerings.Content
	mona.Get("/v1/catalog/template?from=home", &content)
	content.Form.Fee = "oops"
	var d offerings.Draft
	mona.Post(drafts, content, &d)
	path := drafts + "/" + d.ID
	if got := mona.Refused(http.StatusBadRequest, http.MethodPost, path+"/publish", `{"revision":1}`); got.Field != "fee" {
		t.Errorf("publishing a draft with an error: %+v", got)
	}

	content.Form.Fee = "22.00"
	change := struct {
		offerings.Content
		Revision int `json:"revision"`
	}{content, 1}
	mark.Post(path, change, nil)
	mona.Refused(http.StatusConflict, http.MethodPost, path, change)
	mona.Refused(http.StatusConflict, http.MethodPost, path+"/publish", `{"revision":1}`)
	c.User("nora", access.Marketer, "north").Refused(http.StatusForbidden, http.MethodPost, path+"/publish", `{"revision":2}`)
	c.User("omar", access.Agent).Refused(http.StatusForbidden, http.MethodGet, path, nil)

	var done offerings.Publication
	mona.Post(path+"/publish", `{"revision":2}`, &done)
	c.Post("/v1/proposals/decide", map[string]string{"id": done.Proposal, "outcome": "approved"}, nil) // home has a subscriber
	var home offerings.Published
	mona.Get("/v1/offerings/home", &home)
	if home.Version != 2 || len(home.Changes) != 1 || home.Fees[0].Price != "22.00" || home.ValidFrom.Before(time.Now().Add(72*time.Hour)) {
		t.Errorf("published %+v as %+v", done, home)
	}
	mona.Refused(http.StatusNotFound, http.MethodGet, path, nil)
}

func TestAnUrgentDraftWaitsForApproval(t *testing.T) {
	t.Parallel()
	c := startWithLeadTime(t)
	mona := c.User("mona", access.Marketer)
	content := offerings.Content{YAML: evening}
	var checked offerings.Checked
	if mona.Post("/v1/catalog/check", content, &checked); checked.Urgent || checked.NeedsApproval {
		t.Errorf("a new plan cannot start today: %+v", checked)
	}
	mona.Post("/v1/offerings", strings.Replace(evening, "1=1", "2=2", 1), nil)
	content.BasedOn, content.NewVersion = "evening/50", true
	if mona.Post("/v1/catalog/check", content, &checked); !checked.Urgent || !checked.NeedsApproval || checked.EarliestStart.IsZero() {
		t.Errorf("checked: %+v", checked)
	}
	var d offerings.Draft
	mona.Post(drafts, content, &d)
	if got := mona.Refused(http.StatusBadRequest, http.MethodPost, drafts+"/"+d.ID+"/publish", `{"revision":1}`); got.Field != "urgent" {
		t.Errorf("without a reason: %+v", got)
	}
	decide := func(outcome string) (list api.List[offerings.Draft]) {
		var done offerings.Publication
		mona.Post(drafts+"/"+d.ID+"/publish", map[string]any{"revision": d.Revision, "urgent": "launch"}, &done)
		if mona.Get(drafts+"/"+d.ID, &d); done.Version != 0 || d.State != offerings.Waiting || d.Proposal != done.Proposal {
			t.Fatalf("proposed %+v, and the draft is %+v", done, d)
		}
		mona.Refused(http.StatusConflict, http.MethodPost, drafts+"/"+d.ID+"/publish", map[string]any{"revision": d.Revision, "urgent": "again"})
		c.Post("/v1/proposals/decide", map[string]string{"id": done.Proposal, "outcome": outcome, "reason": "as agreed"}, nil)
		mona.Get(drafts, &list)
		return list
	}
	if list := decide("rejected"); len(list.Items) != 1 || list.Items[0].State != offerings.Rejected {
		t.Errorf("after the rejection: %+v", list)
	}
	const versions = `SELECT count(*) FROM offerings WHERE id = 'evening/50'`
	c.Equal("versions after the rejection", c.Number(versions), 1)
	if list := decide("approved"); len(list.Items) != 0 {
		t.Errorf("after the approval: %+v", list)
	}
	c.Equal("versions after the approval", c.Number(versions), 2)
}
