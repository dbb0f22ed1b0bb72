package moneytest

import "testing"

// TestAClerkCorrectsFourMistakes follows docs/office/corrections.md.
func TestAClerkCorrectsFourMistakes(t *testing.T) {
	t.Parallel()
	w := newFeeWorld(t, correctedSale.at(10, 0))
	w.post("/v1/offerings", correctionPlans())
	lines := map[string]*slipLine{}
	for id, plan := range map[string]string{"anna": "year", "boris": "home", "carla": "plus", "dmitri": "home"} {
		lines[id] = &slipLine{client: w.client(), id: id}
		lines[id].join(false)
		lines[id].sell(plan, "")
	}
	lines["dmitri"].connect("tv", "dmitri-tv", "")
	w.moveTo(mistakeDay.at(12, 0))
	changesTo("max", "")(lines["boris"])
	pausesFor(mistakeDay+5, mistakeDay+10)(lines["carla"])
	ends("")(lines["dmitri"])
	w.moveTo((mistakeDay + 3).at(12, 0))

	c := clerk{&customer{client: w.client(), site: w.sandbox, t: t}, w.signIn("owner")}
	open := func(id, plan, lastAction string) {
		w.must(lines[id].err)
		c.Open("/console/customers/" + id)
		c.Click(plan)
		c.Click("Correct")
		c.See(lastAction)
	}
	confirm := func(name string, shown ...string) {
		c.Fill("Reason", "A slip")
		c.Click("Show the result")
		c.See(shown...)
		c.Axe()
		c.Screenshot(name)
		c.Click("Correct")
		c.See("The mistake is corrected.")
	}
	open("anna", "year", "Sale of year")
	c.Check("correction-form")
	c.Tick("home", true)
	confirm("correction", "The service runs on the plan home.", "361.50") // 385.00, less 9.00 and half of 29.00

	open("boris", "max", "Change from home to max")
	c.Tick("The plan should not have been changed", true)
	confirm("correction-change", "The service runs on the plan home.", "59.50") // 63.00 and 7.00, less half of 21.00

	open("carla", "plus", "Pause from")
	c.Fill("Right first day", (mistakeDay + 1).String())
	confirm("correction-pause", "The service is paused from", "4.00")

	open("dmitri", "home", "Termination, with")
	c.Tick("The service should not have been terminated", true)
	confirm("correction-end", "Add-ons that come back", "Fee for leaving early")

	w.moveTo((august - 1).at(12, 0))
	// Each has 29 days, and a set-up charge. Carla is paused for nine of them, and Dmitri has lost two.
	for id, cost := range map[string]string{"anna": "23.50", "boris": "23.50", "carla": "45.00", "dmitri": "49.50"} {
		c.want("the cost of "+id, lines[id].cost(), cost)
		c.want("the login "+id, w.admits(id, "secret"), "true")
	}
	c.Open("/console/customers/boris")
	c.Click("home")
	c.See("The plan change was corrected", "max")
	c.Check("corrected-timeline")
	var shown struct{ Result string }
	w.serviceChange("correct --login carla --mistake pause --until "+(august+3).String()+" --preview", &shown)
	c.want("the preview of ctl", shown.Result, "paused")
}
