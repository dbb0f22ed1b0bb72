package moneytest

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"
)

// ending is how an outage ends. None of them changes the model.
type ending int

const (
	centreIsRestored ending = iota // to a backup from before it booked the outage
	nodeRestarts                   // and leads the region in a new term, while still cut off
	linkReturns
	endings
)

// endOutage connects the main region again.
func (w *world) endOutage(how ending) {
	backup := filepath.Join(w.t.TempDir(), "outage.backup")
	switch how {
	case nodeRestarts:
		w.killNode()
	case centreIsRestored:
		w.run("backup", "--to", backup, "--clear-text")
	}
	if w.setCut(false); how == centreIsRestored {
		w.settle()
		w.stop()
		w.run("restore", "--from", backup, "--centre-only")
		w.up()
		w.awaitLinks(w.regions)
		w.confirmSeries()
		w.restored = true
	}
}

func (w *world) confirmSeries() {
	var series struct{ Items []object }
	c := w.client()
	c.get("/v1/number-series", &series)
	w.must(c.err)
	for _, s := range series.Items {
		w.post("/v1/number-series/confirm", object{"entity": s["entity"], "kind": s["kind"], "last": s["last"]})
	}
}

// loseRegion takes the main region's disk away, founds the region again in a new epoch, and returns the old disk.
func (w *world) loseRegion() (disk string) {
	for _, command := range []string{"close", "new-epoch --heir new", "new-epoch --heir new"} {
		w.run(strings.Fields("ctl region " + command + " --region main --reason fire")...)
	}
	return w.replaceDisk()
}

// replaceDisk starts the main region's node on an empty disk, and returns the old one.
func (w *world) replaceDisk() (disk string) {
	w.stop()
	disk = filepath.Join(w.t.TempDir(), "found")
	w.must(os.Rename(filepath.Join(w.dir, "data"), disk))
	w.link.block(false)
	w.up()
	w.setCut(false)
	w.settle()
	return disk
}

// settleDisk settles the late entries of the first epoch.
func (w *world) settleDisk(disk string) {
	ctl := func(command string) []byte {
		return w.run(slices.Concat(strings.Fields("ctl region late "+command), []string{"--region", mainRegion, "--epoch", "1"})...)
	}
	upload := w.program("ctl", "region", "late", "upload", "--dir", disk, "--key-file", filepath.Join(w.dir, "keys", "node.data.ring"))
	upload.Env = append(os.Environ(), "MERIDIAN_DIR="+w.dir)
	if out, err := upload.CombinedOutput(); err != nil {
		w.t.Fatalf("upload the late entries: %v\n%s", err, out)
	}
	var report struct {
		Last int
		Hash string
	}
	w.must(json.Unmarshal(ctl("show"), &report))
	ctl(fmt.Sprintf("reconcile --through %d --hash %s --reason found", report.Last, report.Hash))
	ctl("settle --reason found")
	w.settle()
}

// TestLostRegion has a region lend money and redeem vouchers, and loses it before the centre has heard of that.
func TestLostRegion(t *testing.T) {
	t.Parallel()
	start := time.Date(2028, time.March, 6, 10, 0, 0, 0, time.UTC)
	w := &world{sandbox: newSandbox(t, start), regions: 1}
	w.connectThroughRelay()
	w.post("/v1/offerings", "id: sms\nname: sms\ncurrency: EUR\nservice: internet\noverrun: owed\nprofile: {session_limit: 1, interim: 60s}\n"+
		"usage: [{name: messages, unit: events, rates: [{price: 1.00}]}]\n")
	w.post("/v1/emergency-credit", object{"per_account": "20", "per_staff": "100", "per_region": "30"})
	c, node := &customer{client: w.client(), site: w.sandbox, t: t}, w.node(mainRegion)
	for _, c.id = range []string{"ann", "bob", "cem"} {
		w.open(c.client, &account{id: c.id, currency: currencies()[0], strict: true})
		c.post("/v1/subscriptions", object{"id": c.id, "account": c.id, "home": mainRegion, "login": c.id, "password": "secret", "offering": "sms"}, nil)
		c.pay("5.00", "")
	}
	var batch struct{ Vouchers []struct{ Code string } }
	c.post("/v1/voucher-batches", object{"name": "cards", "amount": "10", "currency": "EUR", "size": 3, "expires": "2029-01-01", "region": mainRegion}, nil)
	c.do("/v1/voucher-batches/1/issue", object{}, &batch)
	w.must(c.err)
	ask := func(path, login string, request object, want bool) {
		t.Helper()
		request["login"], request["reason"] = login, "a call"
		if got := node.try(path, request, nil); got != want || node.err != nil {
			t.Fatalf("%s %v: accepted %t, want %t (error: %v)", path, request, got, want, node.err)
		}
	}
	redeem := func(login string, card int, want bool) {
		t.Helper()
		ask("/v1/vouchers/redeem", login, object{"code": batch.Vouchers[card-1].Code}, want)
	}
	borrow := func(login, sum string, want bool) {
		t.Helper()
		ask("/v1/emergency-credit", login, object{"amount": sum}, want)
	}
	spend := func(login string, messages int) {
		t.Helper()
		node.post("/v1/events", object{"id": login, "subscription": login, "usage": "messages", "quantity": messages, "at": start.Add(4 * time.Minute)}, nil)
		w.must(node.err)
	}
	cut := func() {
		w.setCut(true)
		w.awaitOutage(node)
	}

	cut()
	borrow("ann", "20", true)
	redeem("ann", 1, true)
	w.setCut(false)
	w.settle()

	cut()
	redeem("bob", 2, true)
	spend("bob", 12)
	redeem("cem", 3, true)
	spend("cem", 7)
	disk := w.loseRegion()

	cut()
	redeem("bob", 1, false)
	borrow("ann", "1", false)  // the account's limit
	borrow("bob", "11", false) // the region's
	borrow("bob", "10", true)
	redeem("bob", 3, true) // nobody knows yet that it was spent
	w.setCut(false)
	w.settle()
	w.settleDisk(disk)

	redeem("ann", 2, false)
	for account, balance := range map[string]string{"ann": "15.00", "bob": "13.00", "cem": "-2.00"} {
		c.want("the balance of "+account, c.balance(account), balance)
	}
	var review struct {
		Items []struct{ Account, Conflict string }
	}
	c.get("/v1/region-actions?show=conflicts", &review)
	c.want("conflicts", review.Items, "[{cem voucher_spent}]")

	c.id = "bob" // whose only usage came from the disk
	w.advance(object{"by": "2days"})
	c.bill()
	c.want("the invoice of the late usage", c.newest("invoice").Total, "12.00")
	w.verify()
}

// killNode has the main region's node crash, and waits until it leads the region again.
func (w *world) killNode() {
	term := func() int {
		var status struct {
			Role string
			Term int
		}
		w.node(mainRegion).get("/status", &status)
		return status.Term * count(status.Role == "leader")
	}
	before := term()
	commands, err := filepath.Glob("/proc/[0-9]*/cmdline")
	w.must(err)
	for _, name := range commands {
		if line, _ := os.ReadFile(name); strings.HasSuffix(string(line), "edge\x00--config\x00"+filepath.Join(w.dir, "node.yaml")+"\x00") {
			pid, _ := strconv.Atoi(filepath.Base(filepath.Dir(name)))
			w.must(syscall.Kill(pid, syscall.SIGKILL))
		}
	}
	w.await("a new leader", func() bool { return term() > before })
}

// TestARestoreCreditsAVoucherOnce restores the centre to before it booked a voucher that a node has redeemed.
func TestARestoreCreditsAVoucherOnce(t *testing.T) {
	t.Parallel()
	w := &world{sandbox: newSandbox(t, time.Date(2028, time.March, 6, 10, 0, 0, 0, time.UTC)), regions: 1}
	w.connectThroughRelay()
	w.post("/v1/offerings", "id: sms\nname: sms\ncurrency: EUR\nusage: [{name: messages, unit: events, rates: [{price: 1.00}]}]\n")
	c, node := &customer{client: w.client(), site: w.sandbox, t: t, id: "ann"}, w.node(mainRegion)
	w.open(c.client, &account{id: c.id, currency: currencies()[0], strict: true})
	c.post("/v1/subscriptions", object{"account": c.id, "home": mainRegion, "login": c.id, "password": "secret", "offering": "sms"}, nil)
	c.pay("5.00", "")
	var batch struct {
		Vouchers []struct{ Code, Serial string }
	}
	c.post("/v1/voucher-batches", object{"name": "cards", "amount": "10", "currency": "EUR", "size": 2, "expires": "2029-01-01",
		"region": mainRegion}, nil)
	c.do("/v1/voucher-batches/1/issue", object{}, &batch)
	w.must(c.err)
	atNode, unknown := batch.Vouchers[0], batch.Vouchers[1]
	w.setCut(true)
	w.awaitOutage(node)
	node.post("/v1/vouchers/redeem", object{"login": c.id, "code": atNode.Code, "reason": "a call"}, nil)
	w.must(node.err)

	w.endOutage(centreIsRestored)
	bySerial := func(serial string) bool {
		return c.try("/v1/vouchers/redeem", object{"account": c.id, "code": serial, "lost": true}, nil)
	}
	c.want("taken as a payment", c.try("/v1/deposits", object{"account": c.id, "amount": "10", "method": "desk"}, nil), "false")
	c.want("redeemed again", bySerial(atNode.Serial), "false")
	w.settle()
	c.want("the balance", c.balance(c.id), "15.00")

	c.want("a redemption that only the clerk knows", bySerial(unknown.Serial), "true")
	c.want("the same again", bySerial(unknown.Serial), "false")
	c.want("the same at the node", node.try("/v1/vouchers/redeem", object{"login": c.id, "code": unknown.Code, "reason": "a call"}, nil), "false")
	w.settle()
	c.want("the balance with both", c.balance(c.id), "25.00")
	w.verify()
}
