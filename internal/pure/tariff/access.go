package tariff

import "slices"

// Services that are not network access. Any other name is, because operators choose their own.
const (
	PartnerService = "partner"
	SMSService     = "sms"
	TVService      = "tv"
)

// Access reports whether any of the offering's services is network access.
func (o *Offering) Access() bool {
	access := func(service string) bool {
		return !oneOf(service, PartnerService, SMSService, TVService, TurboService)
	}
	return access(o.Service) || slices.ContainsFunc(o.Services, access)
}

// LogsInAt reports whether the offering can authorise a login at a NAS that is registered for a service, or for none.
// Without network access, that is only television at its own NAS.
func (o *Offering) LogsInAt(service string) bool { return o.Access() || service == TVService }
