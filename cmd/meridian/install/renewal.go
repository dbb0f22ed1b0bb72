package install

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"time"

	"meridian/central/base/fault"
	"meridian/replication/identity"
)

const (
	// renewEach is the usual time between renewals. Renewing daily means that an
	// outage begins with nearly the whole validity left.
	renewEach = 24 * time.Hour
	// maxRenewPause bounds the pause after a failed renewal.
	maxRenewPause = 10 * time.Minute
	// failingFor is how long renewals may fail before the server's alarm is raised.
	failingFor = time.Hour
)

// renewIn returns the time until the next renewal of a certificate that ends then.
func renewIn(ends time.Time) time.Duration {
	return max(time.Second, min(renewEach, time.Until(ends)/10))
}

// keepRenewed calls renew after first, and from then on as its result requires.
func (s *supervisor) keepRenewed(
	ctx context.Context, whose, certFile string, first time.Duration, renew func() (time.Time, error),
) {
	s.renewal.Go(func() {
		var since time.Time // of the failures
		for pause, retry := first, time.Second; sleep(ctx, pause); {
			ends, err := renew()
			if retry == time.Second {
				since = time.Now()
			}
			if err := s.noteRenewal(certFile, since, err); err != nil {
				s.log.Warn("cannot record the result of a renewal", "of", whose, "error", err)
			}
			if err == nil {
				pause, retry = renewIn(ends), time.Second
				continue
			}
			// The first attempts often come before the region is connected.
			if ctx.Err() == nil && (retry > 4*time.Second || fault.Is(err, fault.Forbidden)) {
				s.log.Warn("cannot renew the certificate", "of", whose, "next_attempt_in", retry, "error", err)
			}
			pause, retry = retry, min(2*retry, maxRenewPause)
		}
	})
}

// noteRenewal tells the server, by a file beside its certificate, that renewals have failed for long or work again.
func (d *Dir) noteRenewal(certFile string, since time.Time, failure error) error {
	name := certFile + identity.RenewalErrorSuffix
	if failure == nil {
		if err := os.Remove(d.path(name)); !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	} else if time.Since(since) >= failingFor {
		return d.write(name, fmt.Appendf(nil, "it has failed since %s: %v\n", since.UTC().Format(time.RFC3339), failure))
	}
	return nil
}
