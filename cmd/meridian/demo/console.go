package demo

import (
	"context"
	"strings"
	"time"

	"meridian/cmd/meridian/showcase"
)

const showcaseTimeout = 20 * time.Minute

// openOffice adds the second region, the console's sample data and its traffic.
func (d *demo) openOffice(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, showcaseTimeout)
	defer cancel()
	p := d.plant
	if err := d.startSouth(ctx); err != nil {
		return err
	}
	if !p.Showcase {
		err := d.step("office", func() (string, error) {
			if err := showcase.Create(ctx, p); err != nil {
				return "", err
			}
			p.Showcase = true
			return "staff, plans, customers, companies, debtors and invoices", p.Save()
		})
		if err != nil {
			return err
		}
	}
	return d.step("traffic", func() (_ string, err error) {
		d.stopShowcase, err = showcase.StartTraffic(ctx, p.State, d.cfg.Logger)
		return "those customers are coming online", err
	})
}

// tellConsole says where the console is and how to sign in.
func (d *demo) tellConsole(ctx context.Context) {
	logins := []string{"admin"}
	for _, m := range showcase.Staff() {
		logins = append(logins, m.Login)
	}
	d.out.line("")
	d.out.line("Open the console: http://%s/console/", d.plant.CentreHTTP())
	if !d.plant.Showcase {
		d.out.line("  For a password, run: meridian ctl operator sign-in-link --dir %s --login admin", d.plant.Dir)
		return
	}
	d.out.line("  users        %s", strings.Join(logins, ", "))
	d.out.line("  password     %s", showcase.Password)
	d.out.line("Customers' self-care: http://%s/my/ (%s, with the same password)", d.plant.CentreHTTP(), strings.Join(showcase.PortalLogins(), " or "))
	// This fails if the user noc was changed in the console, which is no fault of the demo.
	if credential, err := showcase.RegionalCredential(ctx, d.plant); err == nil {
		d.out.line("A node's own console: http://%s/console/ (user noc, credential %s)", d.plant.NodeHTTP(1), credential)
	}
}
