package acceptance

import (
	"fmt"
	"net"
	"strings"

	"github.com/fiorix/go-diameter/v4/diam"
	"github.com/fiorix/go-diameter/v4/diam/avp"
	"github.com/fiorix/go-diameter/v4/diam/datatype"
)

const open5gsPage = "docs/network/open5gs.md"

// smfRequest has the AVPs of Open5GS's SMF that bear on routing and charging. Its number is one less than its type.
func smfRequest(apn, network string, kind, megabytes int) *diam.Message {
	tgpp := func(code uint32, value datatype.Type) *diam.AVP {
		return diam.NewAVP(code, avp.Mbit|avp.Vbit, 10415, value)
	}
	bearer := tgpp(avp.PSInformation, &diam.GroupedAVP{AVP: []*diam.AVP{
		mandatory(avp.CalledStationID, datatype.UTF8String(apn)), tgpp(18, datatype.UTF8String(network)),
		tgpp(avp.PDPAddress, datatype.Address(net.ParseIP("10.45.0.2"))),
		tgpp(avp.PDPAddress, datatype.Address(net.ParseIP("2001:db8:cafe:1::1"))),
	}})
	m := diameterRequest(diam.CreditControl, 4, mandatory(avp.SessionID, datatype.UTF8String("smf;"+apn)),
		mandatory(avp.DestinationRealm, datatype.DiameterIdentity("localdomain")),
		mandatory(avp.CCRequestType, datatype.Enumerated(kind)), mandatory(avp.CCRequestNumber, datatype.Unsigned32(kind-1)),
		grouped(avp.SubscriptionID, mandatory(avp.SubscriptionIDType, datatype.Enumerated(1)),
			mandatory(avp.SubscriptionIDData, datatype.UTF8String("001010000000042"))),
		grouped(avp.MultipleServicesCreditControl,
			grouped(avp.RequestedServiceUnit, mandatory(avp.CCTotalOctets, datatype.Unsigned64(1_000_000))),
			grouped(avp.UsedServiceUnit, mandatory(avp.CCOutputOctets, datatype.Unsigned64(megabytes*1_000_000)))),
		tgpp(avp.ServiceInformation, &diam.GroupedAVP{AVP: []*diam.AVP{bearer}}))
	m.Header.CommandFlags |= diam.ProxiableFlag
	return m
}

// testOpen5GS follows the manual. freeDiameter is the SMF's stack, and a client behind it stands for the SMF's code.
func (s *mobileSite) testOpen5GS() {
	s.write("wireless.yaml", fencedIn(s.t, open5gsPage, "yaml"))
	s.run(shellBlocks(s.t, open5gsPage)[0])
	s.smf.write("smf.conf", fencedIn(s.t, open5gsPage, "conf")+`Port = 3870; SecPort = 0; No_SCTP; No_IPv6; TcTimer = 2;
TLS_Cred = "cert.pem", "key.pem"; TLS_CA = "cert.pem"; TLS_DH_Bits = 1024;
ConnectPeer = "go.example.net" { ConnectTo = "192.0.2.7"; Port = 3999; No_TLS; TcTimer = 600; };
`)
	s.smf.run("openssl req -x509 -newkey rsa:2048 -nodes -keyout key.pem -out cert.pem -subj /CN=smf.localdomain")
	s.smf.start("stdbuf -oL "+diameterPeers+"/bin/freeDiameterd -c smf.conf").prints(s.t, "'STATE_OPEN'", patience)
	c := s.connectFrom(s.smf, "192.0.2.7:3870")
	c.gets(smfRequest("internet", "310260", 1, 0), "5031")
	c.gets(smfRequest("internet", "00101", 1, 0), "2001 500000000")
	c.gets(smfRequest("ims", "00101", 1, 0), "2001 1073741824")
	c.gets(smfRequest("ims", "00101", 3, 100), "2001")
	c.gets(smfRequest("internet", "26201", 2, 400), "2001 500000000")
	for _, address := range []string{"10.45.0.2", "2001:db8:cafe:1:9c1:22ff:4e:7"} {
		eventually(s.t, patience, func() error {
			if out := s.run("meridian ctl ip-lookup --reason test " + address); !strings.Contains(out, `"farid"`) {
				return fmt.Errorf("the lookup of %s gives %s", address, out)
			}
			return nil
		})
	}
	c.gets(smfRequest("internet", "26201", 3, 100), "2001")
	s.statementIs("farid", "0.70", "9.30") // 400 MB at 0.50 for a GB, and 100 MB at 5.00
}
