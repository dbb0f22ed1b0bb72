// Package nocwords puts the codes of an edge's login log and alarms into words, for the consoles of both the edge
// and the centre. A code of a later version is shown as it is.
package nocwords

import (
	"cmp"
	"context"
	"time"

	"meridian/internal/web"
)

const textContext = web.Context("nocwords")

func translating(ctx context.Context) context.Context {
	l := web.LocaleOf(ctx)
	l.Context = textContext
	return web.WithLocale(ctx, l)
}

// Reason says why a login was refused.
func Reason(ctx context.Context, code string) string {
	return web.T(translating(ctx), cmp.Or(reasons[code], code))
}

// Alarm is a headline for an alarm, whose own texts are English.
func Alarm(ctx context.Context, name string) string {
	return web.T(translating(ctx), cmp.Or(alarms[name], name))
}

// Result is a tag for the outcome of a login.
func Result(ctx context.Context, result string) web.Cell {
	switch ctx = translating(ctx); result {
	case "accepted":
		return web.Tag(web.OK, web.T(ctx, "Accepted"))
	case "rejected":
		return web.Tag(web.Bad, web.T(ctx, "Rejected"))
	}
	return web.Tag(web.Warn, web.T(ctx, "No reply"))
}

// Attempts shows when a login was last tried, and how often if it was repeated.
func Attempts(ctx context.Context, last, first time.Time, count uint64) web.Cell {
	c := web.Cell{Text: web.Timestamp(ctx, last), NoWrap: true}
	if count > 1 {
		c.Note = web.N(translating(ctx), count, "{n} time since {time}", "{n} times since {time}", web.DateTime(ctx, first))
	}
	return c
}

var reasons = map[string]string{
	"unknown":                  web.Mark("Unknown login"),
	"password":                 web.Mark("Wrong password"),
	"no_user_name":             web.Mark("No User-Name in the request"),
	"no_credential":            web.Mark("No password in the request"),
	"method":                   web.Mark("Unsupported authentication method"),
	"no_nt_hash":               web.Mark("Set the password again for CHAP or MS-CHAPv2"),
	"malformed":                web.Mark("Malformed password attribute"),
	"terminated":               web.Mark("The service is terminated"),
	"barred":                   web.Mark("The service is barred"),
	"paused":                   web.Mark("The service is paused"),
	"suspended":                web.Mark("Suspended for debt"),
	"garden":                   web.Mark("In the walled garden"),
	"over_limit":               web.Mark("The credit limit is exceeded"),
	"unpaid":                   web.Mark("The fee is not paid"),
	"no_balance":               web.Mark("The balance is used up"),
	"session_limit":            web.Mark("Session limit reached"),
	"backlog":                  web.Mark("The backlog for the centre is full"),
	"sandbox":                  web.Mark("A sandbox proxies no login"),
	"bound":                    web.Mark("Bound to another device or line"),
	"card_used_up":             web.Mark("The hotspot card is used up"),
	"card_expired":             web.Mark("The hotspot card has expired"),
	"card_blocked":             web.Mark("The hotspot card is blocked"),
	"card_devices":             web.Mark("Too many devices use the hotspot card"),
	"card_method":              web.Mark("A hotspot card needs PAP or CHAP"),
	"card_guessing":            web.Mark("Too many wrong codes of hotspot cards"),
	"pool_full":                web.Mark("The address pool is full"),
	"no_offering":              web.Mark("No plan is in force"),
	"destination":              web.Mark("The called number has no price"),
	"barred_zone":              web.Mark("The destination is barred"),
	"moving":                   web.Mark("Moving to another region"),
	"no_service":               web.Mark("The plan lacks this service"),
	"maximum_cost":             web.Mark("Above the maximum cost of a session"),
	"other":                    web.Mark("The region is not taking logins"),
	"eap":                      web.Mark("EAP failed"),
	"eap_off":                  web.Mark("EAP is not set up"),
	"eap_no_method":            web.Mark("No common EAP method"),
	"eap_inner_method":         web.Mark("Unsupported inner EAP method"),
	"eap_tls_version":          web.Mark("No common TLS version or cipher"),
	"eap_no_ems":               web.Mark("The device's TLS lacks the extended master secret"),
	"eap_server_refused":       web.Mark("The device refused the server certificate"),
	"eap_server_expired":       web.Mark("The server certificate has expired"),
	"eap_no_certificate":       web.Mark("The device sent no certificate"),
	"eap_unknown_ca":           web.Mark("The device's certificate is from an unknown CA"),
	"eap_expired":              web.Mark("The device's certificate has expired or is not valid yet"),
	"eap_earlier_holder":       web.Mark("The device's certificate is older than the service's handover"),
	"eap_revoked":              web.Mark("The device's certificate is revoked"),
	"eap_unfit_certificate":    web.Mark("The device's certificate is not fit for a login"),
	"eap_no_crl":               web.Mark("The node has no current revocation list"),
	"eap_lost":                 web.Mark("The node does not know this EAP conversation"),
	"eap_abandoned":            web.Mark("The device stopped responding during EAP"),
	"digest":                   web.Mark("SIP Digest is not supported"),
	"mschap_v1":                web.Mark("MS-CHAPv1 is not supported"),
	"several_credentials":      web.Mark("More than one password in the request"),
	"home_server":              web.Mark("The home server refused it"),
	"wrong_secret":             web.Mark("Wrong shared secret"),
	"unknown_nas":              web.Mark("No NAS has this address"),
	"no_message_authenticator": web.Mark("Message-Authenticator is missing"),
	"bad_packet":               web.Mark("Invalid packet"),
	"wrong_port":               web.Mark("Sent to the wrong port"),
	"bad_reply":                web.Mark("The reply could not be built"),
	"stale":                    web.Mark("The node has no leader or is catching up"),
	"unavailable":              web.Mark("The region is unavailable"),
	"retransmission":           web.Mark("The NAS repeated a request in progress"),
	"overload":                 web.Mark("The node is overloaded"),
}

var alarms = map[string]string{
	"no_leader":                web.Mark("No leader"),
	"region_isolated":          web.Mark("Centre unreachable"),
	"link_refused":             web.Mark("The centre refuses the link"),
	"ledger_diverged":          web.Mark("The ledger differs from the centre's"),
	"peer_refused":             web.Mark("A foreign process was refused"),
	"node_sign_ins_failing":    web.Mark("Many failed sign-ins"),
	"feed_blocked":             web.Mark("Changes from the centre are blocked"),
	"backlog_high":             web.Mark("The backlog is half full"),
	"backlog_full":             web.Mark("The backlog for the centre is full"),
	"renewals_held":            web.Mark("Renewals are held"),
	"clock_jump":               web.Mark("The clocks jumped"),
	"time_stands":              web.Mark("Region time is paused"),
	"clock_skew":               web.Mark("The clocks differ"),
	"diameter_port_closed":     web.Mark("A Diameter port cannot be opened"),
	"certificate_expiring":     web.Mark("The node's certificate expires soon"),
	"api_certificate_expiring": web.Mark("The API certificate expires soon"),
	"queue_full":               web.Mark("The command queue overflowed"),
	"kernel_drops":             web.Mark("The kernel drops packets"),
	"disconnects_ignored":      web.Mark("A NAS ignores Disconnects"),
	"disconnects_failing":      web.Mark("Disconnects are failing"),
	"orders_high":              web.Mark("Many scheduled service changes"),
	"heads_differ":             web.Mark("The nodes disagree"),
	"sessions_full":            web.Mark("Too many sessions"),
	"sessions_high":            web.Mark("Nearly too many sessions"),
	"nas_silent":               web.Mark("A NAS is silent"),
	"refusals_surging":         web.Mark("A surge of rejected logins"),
	"node_down":                web.Mark("A node does not respond"),
	"disk_filling":             web.Mark("The disk is filling up"),
	"memory_growing":           web.Mark("Memory use is growing"),
	"latency_rising":           web.Mark("RADIUS replies are slowing down"),
	"alarms_undelivered":       web.Mark("Alarms are not delivered"),
	"eap_crl_expiring":         web.Mark("The EAP-TLS revocation list needs renewal"),
	"copies_lost":              web.Mark("Copies of accounting are lost"),
	"cdr_errors":               web.Mark("CDR records are not charged"),
	"flows_lost":               web.Mark("Flows are being lost"),
	"flows_misdated":           web.Mark("An exporter's clock is wrong"),
	"flows_sampled":            web.Mark("An exporter sends samples"),
	"address_conflict":         web.Mark("Two sessions share an address"),
	"list_not_fetched":         web.Mark("A router does not fetch its list"),
	"packets_lost":             web.Mark("Packets between nodes are lost"),
	"flows_silent":             web.Mark("An exporter is silent"),
	"pool_high":                web.Mark("An address pool is nearly used up"),
	"usage_uncharged":          web.Mark("Usage is not charged"),
	"memory_full":              web.Mark("Memory is full"),
	"raft_log_differs":         web.Mark("The Raft log is damaged"),
	"version_unfit":            web.Mark("The node needs an upgrade"),
	"heads_missing":            web.Mark("Signed checkpoints are missing"),
	"disk_low":                 web.Mark("Low disk space"),
	"disk_failed":              web.Mark("The disk has failed"),
	"snapshots_failing":        web.Mark("Snapshots are failing"),
	"disk_stuck":               web.Mark("Old files cannot be deleted"),
	"ledger_healed":            web.Mark("Damaged entries were repaired"),
}
