package aaa

import (
	"crypto/subtle"
	"encoding/json"
	"fmt"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/edge/settings"
	"meridian/internal/pure/region/local"
	"meridian/internal/setting/reply"
	"meridian/radius"
	"meridian/radius/attr"
	"meridian/radius/nasprofile"
)

// A name that is no subscriber's login may be the code of a hotspot card. Subscribers' logins never come here.

// hotspots follows the region's cards.
type hotspots struct {
	index atomic.Pointer[hotspotIndex] // nil while the region has no cards

	mu    sync.Mutex // one refresh at a time
	codes *settings.Cache[local.HotspotCodes]

	devices, nas guesses
}

type hotspotIndex struct {
	region string
	byHash map[string]local.HotspotCard
}

func (x *hotspots) init() {
	x.codes = settings.NewCache[local.HotspotCodes](local.HotspotCodesSetting)
	x.devices.most, x.devices.window = guessesOfDevice, deviceWindow
	x.nas.most, x.nas.window = guessesOfNAS, nasWindow
}

func (x *hotspots) refresh(log Log) {
	x.mu.Lock()
	defer x.mu.Unlock()
	var changed bool
	var region string
	log.View(func(s *fsm.State) { changed, region = s.Level >= command.LevelActions && x.codes.Refresh(s), s.Region })
	if !changed {
		return
	}
	next := &hotspotIndex{region, map[string]local.HotspotCard{}}
	for key, codes := range x.codes.All() {
		batch, _ := strconv.ParseInt(key, 10, 64) // the centre wrote it
		for i, hash := range codes.Hashes {
			next.byHash[hash] = local.HotspotCard{Batch: batch, Position: int64(i + 1), Issued: codes.Issued}
		}
	}
	if len(next.byHash) == 0 {
		next = nil
	}
	x.index.Store(next)
}

// find returns the login of a request whose User-Name is a card's code, or nil.
func (x *hotspots) find(req *radius.Request) *local.HotspotRequest {
	index, l := x.index.Load(), req.Attributes
	if index == nil {
		return nil
	}
	hash := local.HotspotHash(index.region, l.Text(attr.UserName))
	card, ok := index.byHash[hash]
	if !ok {
		return nil
	}
	return &local.HotspotRequest{HotspotCard: card, Hash: hash, NAS: req.Client.ID,
		Session: text(l.Bytes(attr.AcctSessionID)), Station: text(l.Bytes(attr.CallingStationID))}
}

// guess is find within the limits on wrong codes. Beyond them, a right code is refused like a wrong one.
func (x *hotspots) guess(req *radius.Request) (*local.HotspotRequest, Reject) {
	if x.index.Load() == nil || len(local.Digits(req.Attributes.Text(attr.UserName))) != local.HotspotDigits {
		return nil, RejectUnknown
	}
	device := guesser{req.Client.ID, req.Attributes.Text(attr.CallingStationID)}
	nas := guesser{nas: req.Client.ID}
	if device != nas && x.devices.spent(device, req.Received) || x.nas.spent(nas, req.Received) {
		return nil, RejectCardGuessing
	}
	if login := x.find(req); login != nil {
		return login, verified
	}
	x.devices.add(device)
	x.nas.add(nas)
	return nil, RejectUnknown
}

// claims reports whether a login that would be proxied or refused for its form is a card's.
func (x *hotspots) claims(req *radius.Request) bool {
	login, _ := x.guess(req)
	return login != nil
}

// accessCard answers the login of a card. Only the log accepts one, but the replica's refusal spares it a write.
func (h *Handler) accessCard(req *radius.Request, w *radius.Responder, login *local.HotspotRequest) {
	why := verifyCard(req)
	if h.isStaffSignIn(req) {
		why = rejectStaff
	}
	var preview fsm.HotspotPreview
	if why == verified {
		preview, why = h.previewCard(req, login)
	}
	switch stale := h.stale(req.Received); {
	case why != verified:
		h.refuse(req, w, why, stale)
		return
	case stale:
		h.dropAuth(w, DropStale)
		return
	}
	data, _ := json.Marshal(login) // strings and integers always encode
	a := local.Action{ID: login.Serial(), Kind: local.HotspotLogin, By: local.Customer, Target: login.Serial(), Data: string(data)}
	h.counters.reserves.Add(1)
	h.counters.reservesWaiting.Add(1)
	h.log.Propose(&command.Act{Meta: h.meta(req.Received), Action: a}, func(res command.Result, err error) {
		h.counters.reservesWaiting.Add(-1)
		switch preview.Result = res; {
		case err != nil:
			h.dropAuth(w, DropLog)
		case res.Code == command.OK:
			h.acceptCard(req, w, &preview)
		case res.Code == command.Refused:
			h.reject(req, w, rejectOfCard(res.Refusal))
		default:
			h.dropAuth(w, DropNotConfigured)
		}
	})
}

// verifyCard takes the code as the password, as typed or in its digits, or an empty one.
func verifyCard(req *radius.Request) Reject {
	name := req.Attributes.Text(attr.UserName)
	digits := local.Digits(name)
	switch req.Attributes.Credential() {
	case attr.CredentialNone: // some clients leave an empty password out
		return verified
	case attr.CredentialPAP:
		return verdictOf(req.CheckPAP(func(given []byte) bool {
			return len(given) == 0 || subtle.ConstantTimeCompare([]byte(local.Digits(string(given))), []byte(digits)) == 1
		}))
	case attr.CredentialCHAP:
		for _, password := range [...]string{name, "", digits, digits[:4] + "-" + digits[4:8] + "-" + digits[8:12] + "-" + digits[12:]} {
			if match, err := req.CheckCHAP([]byte(password)); match || err != nil {
				return verdictOf(match, err)
			}
		}
		return RejectPassword
	}
	return RejectCardMethod
}

func (h *Handler) previewCard(req *radius.Request, login *local.HotspotRequest) (preview fsm.HotspotPreview, why Reject) {
	var calls bool
	h.log.View(func(s *fsm.State) {
		nas, _ := s.NAS(login.NAS)
		preview, calls = s.PreviewHotspot(login), nas.Calls != "" || nas.Service != ""
	})
	switch {
	case calls && number(req.Attributes.Bytes(attr.CalledStationID)) != "":
		return preview, RejectService
	case preview.Code != command.OK:
		return preview, rejectOfCard(preview.Refusal)
	}
	return preview, verified
}

// cardMessages are the Reply-Messages that a hotspot's login page shows. The table is read-only.
var cardMessages = map[Reject]string{
	RejectCardUsedUp:   "This card is used up.",
	RejectCardExpired:  "This card has expired.",
	RejectCardBlocked:  "This card is blocked.",
	RejectCardDevices:  "This card is in use on too many devices. Log one of them out first.",
	RejectCardMethod:   "This way of logging in does not work with a card.",
	RejectCardGuessing: "There were too many wrong codes. Please try again in 15 minutes.",
}

func rejectOfCard(why local.Refusal) Reject {
	switch why {
	case local.HotspotBlocked:
		return RejectCardBlocked
	case local.HotspotExpired:
		return RejectCardExpired
	case local.HotspotUsedUp:
		return RejectCardUsedUp
	case local.HotspotDevices:
		return RejectCardDevices
	case local.BacklogFull:
		return RejectBacklog
	}
	return RejectOther
}

// cardAttributes builds the Access-Accept of a card by the NAS's profile and its extra attributes.
func (h *Handler) cardAttributes(b *attr.Builder, req *radius.Request, p *fsm.HotspotPreview) (attr.List, error) {
	s := h.replies.snap.Load()
	protocol, _ := req.Attributes.Uint32(attr.FramedProtocol)
	values := nasprofile.Values{UpBps: p.Terms.UpBps, DownBps: p.Terms.DownBps, VolumeBytes: p.LimitUnits, TimeSeconds: p.Timeout,
		InterimSeconds: p.Interim, Login: text(req.Attributes.Bytes(attr.UserName)), PPP: protocol == attr.ProtocolPPP}
	if err := s.profile(req.Client).Accept(b, &values, s.nas[req.Client.ID].lines); err != nil {
		return nil, fmt.Errorf("accept a hotspot card: %w", err)
	}
	return b.List()
}

func (h *Handler) acceptCard(req *radius.Request, w *radius.Responder, p *fsm.HotspotPreview) {
	b := h.builder()
	defer h.builders.Put(b)
	list, err := h.cardAttributes(b, req, p)
	if err != nil {
		h.cannotReply(w, err)
		return
	}
	h.counters.accepts.Add(1)
	h.logins.accepted(req)
	h.answer(w, radius.CodeAccessAccept, list)
}

// testCard follows accessCard. It does not start the card.
func (h *Handler) testCard(req *radius.Request, login *local.HotspotRequest, out *outcome) {
	preview, why := h.previewCard(req, login)
	if stale := h.stale(req.Received); why != verified || stale {
		out.refuse(why, stale)
		return
	}
	list, err := h.cardAttributes(new(attr.Builder), req, &preview)
	if err != nil {
		out.by(dropCauses[radius.DropBadReply])
		out.Message = err.Error()
		return
	}
	out.Result, out.Message = reply.Accepted, "Hotspot card "+login.Serial()+" has passed every check."
	out.Attributes = h.replies.snap.Load().dictionary.Describe(list)
}

// How many wrong codes a node takes. A guest can change a MAC address, so a NAS has a limit too.
const (
	guessesOfDevice, deviceWindow = 10, 15 * time.Minute
	guessesOfNAS, nasWindow       = 1000, time.Minute

	maxGuessers = 100_000 // beyond it, further devices count only for their NAS
)

type guesser struct{ nas, station string }

// guesses counts wrong codes in fixed windows of time.
type guesses struct {
	most   int
	window time.Duration

	mu     sync.Mutex
	ends   time.Time
	counts map[guesser]int
}

func (g *guesses) spent(who guesser, now time.Time) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if !now.Before(g.ends) {
		g.counts, g.ends = nil, now.Add(g.window)
	}
	return g.counts[who] >= g.most
}

func (g *guesses) add(who guesser) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.counts == nil {
		g.counts = map[guesser]int{}
	}
	if len(g.counts) < maxGuessers || g.counts[who] > 0 {
		g.counts[who]++
	}
}
