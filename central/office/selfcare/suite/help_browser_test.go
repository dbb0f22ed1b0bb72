package suite_test

import (
	"path"
	"testing"

	"meridian/central/core/access"
	"meridian/internal/web/webtest"
)

func look(b *webtest.Browser, name string) {
	for _, language := range []string{"ar", "en"} {
		b.Language(language)
		b.Axe()
		b.Screenshot(name + "-" + language)
	}
}

//meridian:deep
//meridian:norace
func TestBrowserHelp(t *testing.T) {
	w := startHelp(t)
	me := w.customer("anna", "north", "en")
	noc, b := w.Browser(access.NOC), me.Browser()
	noc.Open("/console/outages/new")
	noc.Tick("north", true)
	noc.Click("Show who is affected")
	noc.See("Affected lines", "anna")
	noc.Fill("Title", "Cable cut")
	noc.Fill("Message to customers", "A cable was damaged by roadworks.")
	noc.Axe()
	noc.Screenshot("outage-affected")
	noc.Click("Announce an outage")

	b.Open("/my/help/new")
	b.See("roadworks", "need not report")
	look(b, "help-new")
	b.Fill("Subject", "No internet")
	b.Fill("Message", "The light on the router is red.")
	b.Eval(attachLargeFile("application/zip", "logs.zip"))
	b.Wait(`document.getElementById("field-files").validationMessage.includes("in all")`)
	b.Eval(attachLargeFile("image/jpeg", "router.jpg"))
	b.Wait(`document.getElementById("field-files").validity.valid`)
	b.Click("Send")
	b.See("router.jpg")
	id := path.Base(b.Path())
	b.Fill("Your reply", "It began at")
	w.Post("/v1/tickets/"+id+"/messages", object{"text": "Our team is on its way."}, nil)
	b.See("on its way")
	w.Want("It began at", b.Value("Your reply"))
	b.Click("Send")
	look(b, "help-ticket")

	noc.Click("Link tickets")
	noc.Tick("No internet", true)
	noc.Axe()
	noc.Click("Link tickets")
	look(noc, "outage")
	noc.Click("Resolve the outage")
	noc.Fill("Message to customers", "The cable is repaired.")
	noc.Tick("Close the tickets", true)
	noc.Click("Resolve the outage")

	b.See("Rate our help")
	b.Click("Rate our help")
	look(b, "help-survey")
	b.Tick("Excellent", true)
	b.Click("Send")
	b.See("Thank you")
	w.Want("5", w.ticket(id).Rating)
	b.Open(w.disputable(me))
	look(b, "help-dispute")
	b.Open("/my/help")
	look(b, "help-list")

	w.SignIn(noc, w.User("chief", access.Admin))
	noc.Open("/console/mailbox/settings")
	look(noc, "mailbox-settings")
	noc.Click("Save and test")
	noc.See("the test failed")
}

// attachLargeFile is a script that chooses a file of 6 MB: a picture and padding.
func attachLargeFile(mediaType, name string) string {
	return `(() => {
		const canvas = Object.assign(document.createElement("canvas"), {width: 2000, height: 1500});
		const picture = Uint8Array.from(atob(canvas.toDataURL("image/jpeg").split(",")[1]), c => c.charCodeAt(0));
		const chosen = new DataTransfer(), input = document.getElementById("field-files");
		chosen.items.add(new File([picture, new Uint8Array(6e6)], "` + name + `", {type: "` + mediaType + `"}));
		input.files = chosen.files;
		input.dispatchEvent(new Event("change", {bubbles: true}));
		return "";
	})()`
}
