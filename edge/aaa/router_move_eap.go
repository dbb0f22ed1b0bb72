package aaa

import (
	"maps"
	"sync"
	"time"

	"meridian/radius"
	"meridian/radius/attr"
)

const (
	redirectFor   = 5 * time.Minute  // until the device logs in again
	redirectOnce  = 20 * time.Second // from then, while the NAS repeats the request
	mostRedirects = 1 << 16
)

// redirectedDevices remembers the devices whose EAP login was left to the other region of a moving NAS. The login is
// known only late in a conversation, which no other server can continue. So the first request of the device's next
// conversation gets no answer, and the NAS begins it at its next server.
type redirectedDevices struct {
	mu    sync.Mutex
	until map[eapDevice]time.Time
	swept time.Time
}

type eapDevice struct{ nas, station, outer string }

func deviceOf(req *radius.Request) eapDevice {
	station, outer := req.Attributes.Bytes(attr.CallingStationID), req.Attributes.Bytes(attr.UserName)
	return eapDevice{req.Client.ID, string(station), string(outer)}
}

func (d *redirectedDevices) add(req *radius.Request) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.until == nil {
		d.until = map[eapDevice]time.Time{}
	}
	if len(d.until) < mostRedirects {
		d.until[deviceOf(req)] = req.Received.Add(redirectFor)
	}
}

// has reports whether a request begins the conversation that must go to another server.
func (d *redirectedDevices) has(req *radius.Request) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if len(d.until) == 0 || req.Attributes.Bytes(attr.State) != nil {
		return false
	}
	if req.Received.Sub(d.swept) > redirectOnce {
		d.swept = req.Received
		maps.DeleteFunc(d.until, func(_ eapDevice, until time.Time) bool { return until.Before(req.Received) })
	}
	device := deviceOf(req)
	until := d.until[device]
	if soon := req.Received.Add(redirectOnce); until.After(soon) {
		d.until[device] = soon
	}
	return until.After(req.Received)
}
