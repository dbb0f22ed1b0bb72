// Package branchclient runs the steps of a branch's migration through the centre's API.
package branchclient

import (
	"bufio"
	"context"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"time"

	"meridian/central/office/takeover/branches"
	"meridian/central/office/takeover/branches/nextstep"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/client/apiclient"
)

// maxOutage is how long Await waits for a centre that does not respond.
const maxOutage = 2 * time.Minute

// Client calls the routes of one branch.
type Client struct {
	API      *apiclient.Client
	Branch   string
	Progress func(branches.Run) // may be nil
}

// Path returns the branch's route followed by rest, such as "/plans".
func (c Client) Path(rest string) string { return "/v1/branches/" + url.PathEscape(c.Branch) + rest }

// Get decodes the response of a GET into out.
func (c Client) Get(ctx context.Context, rest string, out any) error {
	text, err := c.API.Raw(ctx, c.Path(rest))
	if err != nil {
		return err
	}
	return json.Unmarshal([]byte(text), out)
}

// Post sends a write under a new idempotency key. body and out may be nil.
func (c Client) Post(ctx context.Context, rest string, body, out any) error {
	if body == nil {
		body = struct{}{}
	}
	text, err := c.API.Send(ctx, c.Path(rest), rand.Text(), body)
	if err != nil || out == nil {
		return err
	}
	return json.Unmarshal([]byte(text), out)
}

// Getter binds Get to a context.
func (c Client) Getter(ctx context.Context) nextstep.Getter {
	return func(rest string, out any) error { return c.Get(ctx, rest, out) }
}

// Next returns the branch and its next step.
func (c Client) Next(ctx context.Context) (b branches.Branch, step nextstep.Step, err error) {
	if err = c.Get(ctx, "", &b); err == nil {
		step, err = nextstep.Of(&b, c.Getter(ctx))
	}
	return b, step, err
}

// Upload sends a package in parts.
func (c Client) Upload(ctx context.Context, name string, file io.Reader) (p branches.Package, _ error) {
	return c.UploadWith(ctx, branches.Upload{Name: name}, file)
}

// UploadWith is Upload with the other fields of the request, such as a mapping.
func (c Client) UploadWith(ctx context.Context, request branches.Upload, file io.Reader) (p branches.Package, _ error) {
	in, part := bufio.NewReader(file), make([]byte, branches.MaxPart)
	for request.More = true; request.More; {
		n, err := io.ReadFull(in, part)
		if err == nil {
			_, err = in.Peek(1)
		}
		if err != nil && !errors.Is(err, io.EOF) && !errors.Is(err, io.ErrUnexpectedEOF) {
			return p, exitcode.Check("read %s: %w", request.Name, err)
		}
		request.Content, request.More = base64.StdEncoding.EncodeToString(part[:n]), err == nil
		if err := c.Post(ctx, "/packages", request, &p); err != nil {
			return p, err
		}
		request.Package, request.Offset = p.Number, request.Offset+int64(n)
	}
	return p, nil
}

// Run starts a step and waits for it.
func (c Client) Run(ctx context.Context, rest string, body any) (run branches.Run, _ error) {
	var answer struct {
		branches.Run
		Proposal struct {
			ID string `json:"id"`
		} `json:"proposal"`
	}
	if err := c.Post(ctx, rest, body, &answer); err != nil {
		return run, err
	}
	if id := answer.Proposal.ID; id != "" {
		return run, exitcode.Check("nothing has started, because your role has a payment limit: another admin must run meridian ctl proposal approve %s", id)
	}
	return c.Await(ctx, answer.Run)
}

// Await waits until a run has ended, also while the centre restarts. A run that has failed is an error.
func (c Client) Await(ctx context.Context, run branches.Run) (branches.Run, error) {
	heard := time.Now()
	for pause := 25 * time.Millisecond; run.State == branches.Running; pause = min(2*pause, 200*time.Millisecond) {
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return run, exitcode.Check("%w: the %s continues at the centre; see meridian ctl branch status %s", ctx.Err(), run.Kind, c.Branch)
		}
		var now branches.Run
		err := c.Get(ctx, fmt.Sprintf("/runs/%s/%d", run.Kind, run.Number), &now)
		switch refusal, refused := errors.AsType[*apiclient.APIError](err); {
		case err == nil:
			if run, heard = now, time.Now(); c.Progress != nil {
				c.Progress(run)
			}
		case refused && refusal.Status < http.StatusInternalServerError, time.Since(heard) > maxOutage:
			return run, err
		}
	}
	if run.State == branches.Failed {
		return run, exitcode.Check("%s %d failed: %s", run.Kind, run.Number, run.Error)
	}
	return run, nil
}

// Pass is Run for a step that must pass.
func (c Client) Pass(ctx context.Context, rest string, body any) (branches.Run, error) {
	run, err := c.Run(ctx, rest, body)
	if err == nil && !run.Result.Passed {
		err = exitcode.Check("%s %d did not pass: %v %q", run.Kind, run.Number, run.Result.Counts, run.Result.Notes)
	}
	return run, err
}
