package acceptance

import (
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/fiorix/go-diameter/v4/diam"
	"github.com/fiorix/go-diameter/v4/diam/avp"
	"github.com/fiorix/go-diameter/v4/diam/datatype"
	"github.com/fiorix/go-diameter/v4/diam/dict"
)

// creditClient is go-diameter's codec on a connection from the peer pgw.
type creditClient struct {
	net.Conn
	s *mobileSite
}

func mandatory(code uint32, value datatype.Type) *diam.AVP {
	return diam.NewAVP(code, avp.Mbit, 0, value)
}

func grouped(code uint32, members ...*diam.AVP) *diam.AVP {
	return mandatory(code, &diam.GroupedAVP{AVP: members})
}

func diameterRequest(command, application uint32, avps ...*diam.AVP) *diam.Message {
	m := diam.NewRequest(command, application, dict.Default)
	for _, a := range append(avps, mandatory(avp.OriginHost, datatype.DiameterIdentity("go.example.net")),
		mandatory(avp.OriginRealm, datatype.DiameterIdentity("example.net")), mandatory(avp.AuthApplicationID, datatype.Unsigned32(4))) {
		m.AddAVP(a)
	}
	return m
}

// dataRequest reports some megabytes and asks for ten more. Its number is one less than its type.
func dataRequest(session, login string, kind, megabytes int) *diam.Message {
	return diameterRequest(diam.CreditControl, 4, mandatory(avp.SessionID, datatype.UTF8String(session)),
		mandatory(avp.CCRequestType, datatype.Enumerated(kind)), mandatory(avp.CCRequestNumber, datatype.Unsigned32(kind-1)),
		mandatory(avp.UserName, datatype.UTF8String(login)),
		grouped(avp.MultipleServicesCreditControl, grouped(avp.RequestedServiceUnit),
			grouped(avp.UsedServiceUnit, mandatory(avp.CCTotalOctets, datatype.Unsigned64(megabytes*1_000_000)))))
}

func resultOf(m *diam.Message) string {
	a, err := m.FindAVP(avp.ResultCode, 0)
	if err != nil {
		return err.Error()
	}
	result := fmt.Sprintf("%d", a.Data)
	if granted, err := m.FindAVP(avp.CCTotalOctets, 0); err == nil {
		result += fmt.Sprintf(" %d", granted.Data)
	}
	return result
}

// connect waits until a node, counted from 0, accepts the peer.
func (s *mobileSite) connect(node int) *creditClient {
	return s.connectFrom(s.pgw, fmt.Sprintf("192.0.2.%d:3868", node+1))
}

func (s *mobileSite) connectFrom(from *host, address string) *creditClient {
	c := &creditClient{s: s}
	hello := diameterRequest(diam.CapabilitiesExchange, 0, mandatory(avp.VendorID, datatype.Unsigned32(0)),
		mandatory(avp.HostIPAddress, datatype.Address(net.ParseIP("192.0.2.7"))),
		diam.NewAVP(avp.ProductName, 0, 0, datatype.UTF8String("test")))
	eventually(s.t, patience, func() (err error) {
		from.inside(func() error {
			c.Conn, err = new(net.Dialer).DialContext(s.t.Context(), "tcp", address)
			return nil
		})
		if err != nil {
			return err
		}
		if got := c.ask(hello); got != "2001" {
			return fmt.Errorf("capabilities: %s, %w", got, c.Close())
		}
		return nil
	})
	s.t.Cleanup(func() { c.Close() })
	return c
}

func (c *creditClient) send(m *diam.Message) {
	c.s.t.Helper()
	if _, err := m.WriteTo(c); err != nil {
		c.s.t.Fatal(err)
	}
}

// next returns the next message of a command, and answers the node's requests.
func (c *creditClient) next(command uint32) *diam.Message {
	c.s.t.Helper()
	_ = c.SetReadDeadline(time.Now().Add(patience)) // the read fails too
	for {
		m, err := diam.ReadMessage(c, dict.Default)
		if err != nil {
			c.s.t.Fatalf("wait for command %d: %v", command, err)
		}
		if m.Header.CommandFlags&diam.RequestFlag != 0 {
			c.send(m.Answer(diam.Success))
		}
		if m.Header.CommandCode == command {
			return m
		}
	}
}

func (c *creditClient) ask(m *diam.Message) string {
	c.s.t.Helper()
	c.send(m)
	return resultOf(c.next(m.Header.CommandCode))
}

// gets repeats a request while the region is too busy, as a client does.
func (c *creditClient) gets(m *diam.Message, want string) {
	c.s.t.Helper()
	var got string
	eventually(c.s.t, patience, func() error {
		if got = c.ask(m); got == "3004" {
			return fmt.Errorf("the result is %s", got)
		}
		return nil
	})
	if got != want {
		c.s.t.Fatalf("the result is %s, want %s, for %s", got, want, m)
	}
}

// leader returns its node, counted from 0.
func (s *mobileSite) leader() (node int) {
	eventually(s.t, patience, func() error {
		for node = range s.nodes {
			var status struct{ Role string }
			if s.decode(fmt.Sprintf("meridian ctl edge status --url https://192.0.2.%d:8090", node+1), &status) == nil && status.Role == "leader" {
				return nil
			}
		}
		return fmt.Errorf("none of %d nodes leads", len(s.nodes))
	})
	return node
}

// testEffects tops a session up and disconnects it, while its peer is connected only to a follower.
func (s *mobileSite) testEffects() {
	c := s.connect((s.leader() + 1) % len(s.nodes))
	defer c.Close()
	c.gets(dataRequest("emil;1", "emil", 1, 0), "2001 5000099") // 99 bytes cost less than a micro-unit
	s.run("meridian ctl deposit --login emil --amount 1.00")
	c.next(diam.ReAuth)
	c.gets(dataRequest("emil;1", "emil", 2, 2), "2001 10000000")
	if out := s.run("meridian ctl edge sessions emil"); !strings.Contains(out, "emil;1") {
		s.t.Errorf("the session is not listed:\n%s", out)
	}
	s.start("meridian ctl edge disconnect emil")
	c.next(diam.AbortSession)
	c.gets(dataRequest("emil;1", "emil", 3, 1), "2001")
	s.statementIs("emil", "0.03", "1.02")
}

// testFailures stops the centre, kills the leader before two updates are answered, and takes the majority away.
func (s *mobileSite) testFailures() {
	signal := func(sig syscall.Signal, pids ...int) {
		for _, pid := range pids {
			if pid == 0 || syscall.Kill(pid, sig) != nil {
				s.t.Fatalf("cannot send %v to process %d", sig, pid)
			}
		}
	}
	pause := func(pids ...int) (resume func()) {
		for _, pid := range pids {
			freeze(s.t, pid)
		}
		resume = sync.OnceFunc(func() { signal(syscall.SIGCONT, pids...) })
		s.t.Cleanup(resume)
		return resume
	}
	pid := func(node int) int { return children(s.t, s.nodes[node%len(s.nodes)])["node"] }
	leader := s.leader()
	first, second := s.connect(leader), s.connect((leader+1)%len(s.nodes))
	resumeCentre := pause(children(s.t, s.nodes[0])["centre"])

	sessions := []string{"dora;committed", "dora;in-flight"}
	for _, id := range sessions {
		first.gets(dataRequest(id, "dora", 1, 0), "2001 10000000")
	}
	first.gets(dataRequest(sessions[0], "dora", 2, 6), "2001 10000000") // the client takes this answer for lost
	victim := pid(leader)
	first.send(dataRequest(sessions[1], "dora", 2, 6))
	signal(syscall.SIGKILL, victim)
	for _, id := range slices.Concat(sessions, sessions) {
		second.gets(dataRequest(id, "dora", 2, 6), "2001 10000000")
	}

	s.connect(leader).Close() // it has been started again
	resumeNodes := pause(pid(leader), pid(leader+2))
	if got := second.ask(dataRequest(sessions[0], "dora", 3, 1)); got != "3004" {
		s.t.Errorf("without a majority the result is %s", got)
	}
	resumeNodes()
	for _, id := range sessions {
		second.gets(dataRequest(id, "dora", 3, 1), "2001")
	}
	resumeCentre()
	s.statementIs("dora", "0.14", "0.86")
}
