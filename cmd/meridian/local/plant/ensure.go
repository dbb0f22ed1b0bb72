package plant

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"time"

	"meridian/cmd/meridian/client/apiclient"
)

// resendTimeout is how long a busy centre is asked again.
const resendTimeout = 5 * time.Minute

// Resend calls send again while the centre is too busy to respond. A write must use the same idempotency key each time.
func Resend(ctx context.Context, send func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, resendTimeout)
	defer cancel()
	var final error
	err := apiclient.Await(ctx, func(ctx context.Context) error {
		err := send(ctx)
		if busy(err) {
			return err
		}
		final = err
		return nil
	})
	return errors.Join(err, final)
}

func busy(err error) bool {
	failure, is := errors.AsType[net.Error](err)
	return is && failure.Timeout() || apiclient.Refused(err, http.StatusServiceUnavailable)
}

// Ensure calls create unless the centre already has the object at path.
//
// Repeating the request under a fixed idempotency key is no substitute. The centre forgets keys after keep_answers,
// and refuses a key whose body has changed since an earlier version made the directory, even if only in a comment.
func (p *Plant) Ensure(ctx context.Context, path string, create func(context.Context) error) error {
	return Resend(ctx, func(ctx context.Context) error {
		if _, err := p.Centre.Raw(ctx, path); !apiclient.Refused(err, http.StatusNotFound) {
			return err
		}
		return create(ctx)
	})
}

// EnsureOffering publishes a catalog file unless the offering id, which it contains, has a version.
func (p *Plant) EnsureOffering(ctx context.Context, id, file string) error {
	return p.Ensure(ctx, "/v1/offerings/"+id, func(ctx context.Context) error {
		_, err := p.Centre.Publish(ctx, "demo-offering-"+id, file)
		return err
	})
}

// Read decodes a JSON document of the centre into out.
func (p *Plant) Read(ctx context.Context, path string, out any) error {
	return Resend(ctx, func(ctx context.Context) error {
		text, err := p.Centre.Raw(ctx, path)
		if err != nil {
			return err
		}
		return json.Unmarshal([]byte(text), out)
	})
}

// Projected waits until every settled charge is in the tables that billing reads. A billing run itself waits only
// briefly, and leaves the rest for the next invoice.
func (p *Plant) Projected(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, appliedTimeout)
	defer cancel()
	return apiclient.Await(ctx, func(ctx context.Context) error {
		var progress struct {
			Regions []struct {
				Region string
				Lag    int64
			}
		}
		if err := p.Read(ctx, "/v1/projections", &progress); err != nil {
			return err
		}
		for _, r := range progress.Regions {
			if r.Lag > 0 {
				return fmt.Errorf("%d entries of region %s are not projected yet", r.Lag, r.Region)
			}
		}
		return nil
	})
}

// longOutage is a little less than the outage after which a region waits for a person to confirm the time.
const longOutage = 30 * 24 * time.Hour

// catchUp waits until a region's time follows the clock, which it confirms for a directory that lay unused for long.
// No fee falls due before that.
func (p *Plant) catchUp(ctx context.Context, node *apiclient.Client) error {
	if p.Sandbox { // its regions follow any jump
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, readyTimeout)
	defer cancel()
	return apiclient.Await(ctx, func(ctx context.Context) error {
		s, err := node.Status(ctx)
		behind := s.At.Sub(s.RegionTime)
		if err != nil || behind < longOutage {
			return err
		}
		return errors.Join(fmt.Errorf("the time of region %s is %s behind the clock", s.Region, behind), node.ConfirmTime(ctx))
	})
}

// CatchUp waits until the first region's time follows the clock, however long the directory lay unused.
func (p *Plant) CatchUp(ctx context.Context) error { return p.catchUp(ctx, p.Nodes[0]) }
