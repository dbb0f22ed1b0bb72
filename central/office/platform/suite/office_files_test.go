package suite_test

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/testkit"
)

func TestAFileThatFailsIsNeverTakenForWhole(t *testing.T) {
	c := testkit.Shared(t)
	type request struct {
		Bytes int `json:"-" query:"bytes"`
	}
	// An API of its own, because routes are added only while a server starts.
	files := api.New(c.Env.API.Deps)
	api.GetFile(files, api.Op{Path: "/v1/file", Permission: access.SignedIn, Scope: api.Shared}, "text/plain",
		func(_ context.Context, _ *api.Call, in request) (api.File, error) {
			return api.File{Name: "f.txt", Write: func(w io.Writer) error {
				if in.Bytes > 0 {
					w.Write(make([]byte, in.Bytes))
				}
				return errors.New("this test's failure")
			}}, nil
		})
	user := c.User("reader", access.Agent)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if err := files.Relay(r.Context(), user.Principal, r.URL.RequestURI(), "", w); err != nil {
			w.WriteHeader(http.StatusInternalServerError)
		}
	}))
	defer server.Close()
	for _, size := range []string{"0", "10", "100000"} {
		resp, err := http.Get(server.URL + "/v1/file?bytes=" + size)
		if err != nil {
			continue
		}
		_, err = io.ReadAll(resp.Body)
		resp.Body.Close()
		if err == nil && resp.StatusCode == http.StatusOK {
			t.Errorf("after %s bytes and a failure, the client sees success", size)
		}
	}
}
