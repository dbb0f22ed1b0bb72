package acceptance

import (
	"fmt"
	"testing"
	"time"

	"meridian/internal/testkit/flowtest"
)

const classesOffering = `
id: classes
name: Classes
currency: EUR
service: world
services: [local, peering]
usage:
  - {name: world, unit: bytes, rates: [{price: 1.00 per MB}]}
  - {name: peering, service: peering, unit: bytes, rates: [{price: 0.10 per MB}]}
  - {name: local, service: local, unit: bytes, rates: [{price: 0 per MB}]}
profile: {session_limit: 1, interim: 60s}
reservation: {quota: 1MB, ttl: 180s}
overrun: owed
`

// The collector's own tests run both exporters in every version. This one follows a leased line from the commands that
// set it up to its statement.
func TestDeepALeasedLineIsChargedByItsFlows(t *testing.T) {
	t.Parallel()
	s := openSandbox(newHost(t), "--sandbox --zone Europe/Berlin --start '2031-03-10 12:00'")
	s.write("plan.yaml", classesOffering)
	s.write("classes.csv", "prefix,class\n192.0.2.0/24,local\n198.51.100.0/24,peering\n")
	s.run("meridian ctl catalog publish plan.yaml")
	s.subscribe("acme", "classes", "10.00")
	s.run(`meridian ctl address --login acme --address 100.64.0.7 &&
		meridian ctl reply attributes set --login acme 'Framed-IPv6-Route += "2001:db8:7::/48"' &&
		meridian ctl traffic-classes load classes.csv &&
		meridian ctl nas create --id border --address 127.0.0.1 --no-radius &&
		meridian ctl nas flows set --nas border --charge`)
	const show = "meridian ctl nas flows show --nas border | tr -d ' \n'"
	s.printsSoon(show, `"records":0`)
	s.advance("--by 1hours")

	s.write("known.pcap", string(flowtest.Capture(flowtest.Known(time.Now().Add(-3*time.Minute)))))
	const export = "softflowd -d -r known.pcap -n 127.0.0.1:2055 -6 -A milli -c none -p pid "
	for i, c := range []struct{ flags, left string }{{"-v 10", "9150000"}, {"-v 5", "8420000"}} {
		s.run(export + c.flags)
		s.printsSoon("meridian ctl edge account acme | tr -d ' \n'", `"Available":`+c.left)
		s.printsSoon(show, fmt.Sprintf(`"records":%d,"lost":0`, 5+4*i))
	}
	s.run(export + "-v 9 -s 10")
	s.printsSoon("meridian ctl edge status", "flows_sampled")
	s.advance("--by 3hours")
	s.statementIs("acme", "1.58", "8.42")
	s.run("meridian verify --dir billing")
}
