package suite_test

import (
	"context"
	"net/http"
	"strings"
	"testing"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/testkit"
)

type noteRequest struct {
	Customer string `json:"-"              path:"id"`
	Text     string `json:"text"           maxLength:"5" minLength:"1"`
	Mood     string `json:"mood,omitempty" enum:"good,bad"`
}

type note struct {
	Name   string `json:"name"             needs:"personal:read"`
	Text   string `json:"text"`
	Secret string `json:"secret,omitempty"`
}

type notesRequest struct {
	api.Page
	Tags []string `query:"tag"`
}

func withNotes(t *testing.T) (*testkit.World, string) {
	t.Helper()
	c := testkit.Start(t)
	anna := c.Subscriber("Anna", "anna", "north", "")
	api.Post(c.Env.API, api.Op{Path: "/v1/test/{id}/notes", ID: "test-note", Permission: access.CustomersRead, Scope: api.Shared},
		func(ctx context.Context, tx store.Tx, call *api.Call, in noteRequest) (note, error) {
			out, err := db.Row[note](ctx, tx, "read the name", `SELECT name FROM customers WHERE id = $1`, in.Customer)
			out.Text = in.Text
			call.Stored = out
			out.Secret = "shown once"
			return out, err
		})
	api.Get(c.Env.API, api.Op{Path: "/v1/test/notes", ID: "test-notes", Permission: access.CustomersRead, Scope: api.Shared},
		func(_ context.Context, _ *api.Call, in notesRequest) (api.List[note], error) {
			rows := db.Column(in.Tags, func(tag string) note { return note{Name: "Anna", Text: tag} })
			return api.ListOf(rows, in.Limit, func(n note) string { return n.Text }), nil
		})
	return c, "/v1/test/" + anna.Customer + "/notes"
}

func TestTypedRoutes(t *testing.T) {
	c, path := withNotes(t)

	t.Run("a secret is shown once and never stored", func(t *testing.T) {
		first, again := c.Do("POST", path, "k", `{"text":"hi"}`), c.Do("POST", path, "k", `{"text":"hi"}`)
		if first.Body != `{"name":"Anna","text":"hi","secret":"shown once"}`+"\n" || again.Body != `{"name":"Anna","text":"hi"}`+"\n" {
			t.Errorf("first %v, replayed %v", first, again)
		}
		if log := c.Do("GET", "/v1/audit", "", nil).Body; strings.Contains(log, "shown once") || strings.Count(log, "POST "+path) != 1 {
			t.Errorf("audit log: %s", log)
		}
	})

	t.Run("bad input names the field", func(t *testing.T) {
		for body, want := range map[string]string{
			`{}`: "text: this field is required", `{"TEXT":"too long"}`: "text: the text is too long",
			`{"text":"a","mood":"x"}`: "mood: the value is not one of the choices", `{"text":1}`: "text: the value has the wrong type",
		} {
			if got := c.Refused(400, "POST", path, body); got.Field+": "+got.Message != want || got.Remedy == "" {
				t.Errorf("%s: %+v, want %s", body, got, want)
			}
		}
		for _, limit := range []string{"0", "1001", "x"} {
			if got := c.Refused(400, "GET", "/v1/test/notes?limit="+limit, nil); got.Field != "limit" {
				t.Errorf("limit %s: %+v", limit, got)
			}
		}
	})

	t.Run("a local request is checked like any other", func(t *testing.T) {
		list := api.Local{Method: http.MethodGet, Target: "/v1/test/notes?limit=2&tag=a,b&tag=c"}
		var got api.List[map[string]string]
		if _, err := c.Env.API.Do(t.Context(), access.PrincipalOf(access.Operator{Role: access.Analyst}), list, &got); err != nil {
			t.Fatal(err)
		}
		if len(got.Items) != 2 || got.Next != "b" || len(got.Items[0]) != 1 || got.Items[0]["text"] != "a" {
			t.Errorf("an analyst got %v", got)
		}
		if _, err := c.Env.API.Do(t.Context(), access.PrincipalOf(access.Operator{Role: access.Marketer}), list, nil); !fault.Is(err, fault.Forbidden) {
			t.Errorf("a marketer got %v", err)
		}
	})
}
