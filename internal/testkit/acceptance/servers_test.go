package acceptance

import (
	"errors"
	"strings"
	"testing"
	"time"
)

// TestASecondServerTakesOver follows the manual: a second centre server joins, and serves a region that the first one
// has created and outlives. A dump of the database then becomes a sandbox.
func TestASecondServerTakesOver(t *testing.T) {
	t.Parallel()
	blocks := shellBlocks(t, "docs/admin/high-availability.md")
	plug := newLAN(t)
	first, second, node := plug(newHost(t), "192.0.2.1"), plug(newHost(t), "192.0.2.2"), plug(newHost(t), "192.0.2.11")
	first.env, second.env = "export MERIDIAN_DIR=centre", "export MERIDIAN_DIR=centre"
	first.write("database.url", ownDatabase(t))
	first.refuses("meridian doctor --store-url-file database.url", "these checks found a problem: fsync, full_page_writes")
	first.run("meridian init --dir centre --host 192.0.2.1 --store-url-file database.url")
	up := first.serve("meridian up --dir centre")
	second.write("invitation", first.run(blocks[len(blocks)-2]))
	join := blocks[len(blocks)-1] + " < invitation"
	second.serve(join)
	stranger := plug(newHost(t), "192.0.2.20")
	stranger.write("invitation", readFile(t, second.dir, "invitation"))
	stranger.refuses(join, "unknown, used or expired")

	node.write("invitation", first.run("meridian ctl region invite north"))
	running := node.serve("meridian join --dir node < invitation")
	node.printsSoon("cat node/centres.json", "192.0.2.2:7000")
	up.stop(t, patience)

	second.run(`meridian catalog example starter > starter.yaml; meridian ctl catalog publish starter.yaml
		printf 'name,login,password,offering,balance\nAnna,anna,anna-password,starter,10\n' | meridian ctl import subscribers -
		echo my-radius-secret | meridian ctl nas create --id nas1 --address 192.0.2.2 --vendor generic`)
	second.session("anna", "192.0.2.11", "s1")
	second.statementIs("anna", "0.10", "9.90")

	// A node renews its certificate when it starts.
	running.stop(t, patience)
	stopped := time.Now()
	node.serve("meridian up --dir node")
	eventually(t, patience, func() error {
		var nodes struct {
			Items []struct {
				RenewedAt time.Time `json:"renewed_at"`
			}
		}
		if err := second.decode("meridian ctl region nodes north", &nodes); err != nil || !nodes.Items[0].RenewedAt.After(stopped) {
			return errors.Join(err, errors.New("the node has not renewed its certificate"))
		}
		return nil
	})

	second.run(`pg_dump --format=custom --file meridian.dump "$(cat centre/keys/store.url)"`)
	second.refuses("meridian restore --sandbox --dir x --from starter.yaml --keys centre --host 127.0.0.2 --api 127.0.0.2", "custom format")
	second.run("meridian restore --sandbox --dir rehearsal --from meridian.dump --keys centre --host 127.0.0.2 --api 127.0.0.2")
	second.env = "export MERIDIAN_DIR=rehearsal"
	second.serve("meridian up --dir rehearsal")
	second.statementIs("anna", "0.10", "9.90")
	second.run("meridian ctl clock advance --by 1day")
	const copied = `psql -XAtc 'SELECT (SELECT count(*) FROM region_keys), count(*) FROM centre_servers' "$(cat rehearsal/keys/store.url)"`
	if got := strings.TrimSpace(second.run(copied)); got != "0|0" {
		t.Errorf("the sandbox has production's keys and servers: %s", got)
	}
}
