package edge

import (
	"cmp"
	"fmt"
	"net/http"
	"net/netip"
	"regexp"
	"strings"

	"meridian/edge/fsm"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/region/local"
	"meridian/radius/nasprofile"
)

// NASRepair is the body of POST /v1/nas and POST /v1/nas/change. In a change, what is empty stays.
type NASRepair struct {
	RepairRequest
	ID      string `json:"id"`
	Address string `json:"address,omitempty"`
	Vendor  string `json:"vendor,omitempty"`
	Secret  string `json:"secret,omitempty"`
	CoA     string `json:"coa,omitempty"` // address:port, or :port at the NAS's own address
}

func (n *Node) postNAS(w http.ResponseWriter, r *http.Request) { n.repairNAS(w, r, local.NASAdded) }

func (n *Node) postNASChange(w http.ResponseWriter, r *http.Request) {
	n.repairNAS(w, r, local.NASChanged)
}

func (n *Node) repairNAS(w http.ResponseWriter, r *http.Request, kind local.Kind) {
	var req NASRepair
	if !n.readBody(w, r, &req, `{"id":"bng-1","address":"192.0.2.1","vendor":"mikrotik","secret":"…","coa":":3799","reason":"replaced"}`) {
		return
	}
	var old feed.NAS
	if kind == local.NASChanged {
		if n.store.View(func(s *fsm.State) { old, _ = s.NAS(req.ID) }); old.Address == "" {
			words := repairRefusals()[local.NASUnknown]
			n.refuse(w, http.StatusNotFound, httpError{string(local.NASUnknown), words[0], words[1]})
			return
		}
	}
	values, bad := req.values(&old)
	if bad != nil {
		n.badField(w, bad.field, bad.problem, bad.remedy)
		return
	}
	if !n.keepsSecret(w, req.Reason, req.Secret) {
		return
	}
	if req.Secret != "" {
		values.Secret = n.cfg.Ring.Seal(nil, []byte(req.Secret), []byte("nas/"+req.ID))
	}
	change := local.Repair{After: values}
	n.repair(w, r, req, local.Action{Kind: kind, Target: req.ID, Data: change.Data()}, Repair{Of: "nas", Name: req.ID})
}

type fieldFault struct{ field, problem, remedy string }

var nasID = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$`)

// values checks the request by the centre's rules, since the centre undoes what it cannot adopt. It returns the values
// as the centre writes them. old is zero for a new NAS.
func (q *NASRepair) values(old *feed.NAS) (v local.Values, _ *fieldFault) {
	adding := old.Address == ""
	at, ok := nasPrefix(cmp.Or(q.Address, old.Address))
	switch {
	case !nasID.MatchString(q.ID):
		return v, &fieldFault{"id", fmt.Sprintf("%q is not a valid id", q.ID), "use 1 to 64 letters, digits, '.', '_' or '-', starting with a letter or digit"}
	case q.Address+q.Vendor+q.Secret+q.CoA == "" && !adding:
		return v, &fieldFault{"address", "the request changes nothing", "give a new address, vendor, secret or coa"}
	case !ok:
		return v, &fieldFault{"address", fmt.Sprintf("%q is neither an IP address nor a network", q.Address), "write it like 192.0.2.1 or 192.0.2.0/24"}
	case (adding || q.Vendor != "" && q.Vendor != old.Vendor) && nasprofile.Check(q.Vendor) != nil:
		return v, &fieldFault{"vendor", fmt.Sprintf("%q is not known", q.Vendor), "use one of " + strings.Join(nasprofile.Vendors(), ", ")}
	case (adding || q.Secret != "") && (len(q.Secret) < 8 || len(q.Secret) > 256):
		return v, &fieldFault{"secret", "it is too short or too long", "use 8 to 256 bytes"}
	}
	v.Vendor, v.Address = q.Vendor, at.String()
	if at.IsSingleIP() {
		v.Address = at.Addr().String()
	}
	coa := cmp.Or(q.CoA, old.CoA)
	if to, err := netip.ParseAddrPort(coa); q.CoA == "" && err == nil && to.Addr().String() == old.Address {
		coa = fmt.Sprint(":", to.Port()) // it follows the NAS
	}
	if v.CoA, ok = coaAt(at, coa); !ok {
		return v, &fieldFault{
			"coa", fmt.Sprintf("%q is not valid for this NAS", coa),
			"give a port such as :3799, or for a single device an address such as 192.0.2.1:3799",
		}
	}
	if q.Address == "" { // this replica may lag, so it must not repeat what it has
		v.Address = ""
	}
	if q.CoA == "" && v.CoA == old.CoA {
		v.CoA = ""
	}
	return v, nil
}

// nasPrefix reads an address, or a prefix without host bits.
func nasPrefix(text string) (netip.Prefix, bool) {
	if p, err := netip.ParsePrefix(text); err == nil {
		return p, p == p.Masked() && !p.Addr().Is4In6()
	}
	a, err := netip.ParseAddr(text)
	a = a.Unmap().WithZone("")
	return netip.PrefixFrom(a, a.BitLen()), err == nil
}

// coaAt returns a CoA address as it is stored: whole for one device, and only the port for a prefix.
func coaAt(nas netip.Prefix, coa string) (string, bool) {
	if coa == "" {
		return "", true
	}
	if coa[0] != ':' {
		to, err := netip.ParseAddrPort(coa)
		return to.String(), err == nil && to.Port() != 0 && to.Addr().Zone() == "" && nas.IsSingleIP()
	}
	to, err := netip.ParseAddrPort("0.0.0.0" + coa)
	if coa = fmt.Sprint(":", to.Port()); nas.IsSingleIP() {
		coa = netip.AddrPortFrom(nas.Addr(), to.Port()).String()
	}
	return coa, err == nil && to.Port() != 0
}
