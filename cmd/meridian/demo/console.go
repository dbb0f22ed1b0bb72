package demo

import (
	"context"
	"crypto/rand"
	"strings"
	"time"

	"meridian/cmd/meridian/demo/showcase"
	"meridian/cmd/meridian/local/plant"
)

const showcaseTimeout = 20 * time.Minute

// openOffice adds the other regions, the console's sample data and their traffic.
func (d *demo) openOffice(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, showcaseTimeout)
	defer cancel()
	p := d.plant
	d.brief.begin(stageOffice)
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
	if err := d.bringOnline(ctx, false); err != nil {
		return err
	}
	d.brief.done("staff, plans and invented customers, with live traffic in the other regions")
	return nil
}

// finishOffice follows the scenario, whose audit needs its region to be quiet.
func (d *demo) finishOffice(ctx context.Context) error {
	if err := d.announce(ctx, "ready"); err != nil || d.cfg.NoShowcase {
		return err
	}
	if !d.watched() {
		if err := d.openOffice(ctx); err != nil {
			return err
		}
	}
	d.brief.begin(stageTraffic)
	return d.bringOnline(ctx, true)
}

// bringOnline starts the showcase's traffic in the scenario's region, or in the others.
func (d *demo) bringOnline(ctx context.Context, scenario bool) error {
	ctx, cancel := context.WithTimeout(ctx, showcaseTimeout)
	defer cancel()
	return d.step("traffic", func() (string, error) {
		stop, err := showcase.StartTrafficIn(ctx, d.plant, scenario, d.cfg.Logger)
		if err == nil {
			d.stopShowcase = append(d.stopShowcase, stop)
		}
		if scenario {
			return "customers are coming online in " + plant.Region, err
		}
		return "customers are coming online outside " + plant.Region, err
	})
}

// watched reports whether somebody follows the demo in the console. The centre then stays up during the scenario.
func (d *demo) watched() bool {
	return !d.cfg.Once && !d.cfg.NoShowcase && d.cfg.Report == "" && !d.plant.History.End.IsZero()
}

// openConsole lets the admin sign in before the history begins.
func (d *demo) openConsole(ctx context.Context) error {
	if !d.watched() || !d.plant.History.Pending() {
		return nil
	}
	return d.step("console", func() (string, error) {
		if err := d.announce(ctx, "history"); err != nil {
			return "", err
		}
		if err := d.send(ctx, "/v1/installation/settings", rand.Text(),
			map[string]any{"checklist_hidden": true}); err != nil {
			return "", err
		}
		// The key is the showcase's, because setting the password twice would end the admin's session.
		const path = "/v1/users/admin/sign-in/password"
		err := d.send(ctx, path, "showcase"+path+"/admin", map[string]any{"password": showcase.Password})
		return "sign in as admin with " + showcase.Password, err
	})
}

// announce tells the console the demo's stage.
func (d *demo) announce(ctx context.Context, stage string) error {
	end := d.plant.History.End
	if end.IsZero() {
		return nil
	}
	body := map[string]any{"stage": stage, "from": showcase.HistoryStart(end), "to": end}
	return d.send(ctx, "/v1/clock/demo", rand.Text(), body)
}

func (d *demo) send(ctx context.Context, path, key string, body map[string]any) error {
	return plant.Resend(ctx, func(ctx context.Context) error {
		_, err := d.plant.Centre.Send(ctx, path, key, body)
		return err
	})
}

func staffLogins() string {
	logins := []string{"admin"}
	for _, m := range showcase.Staff() {
		logins = append(logins, m.Login)
	}
	return strings.Join(logins, ", ")
}

// tellAddresses ends the overview. It is the short form of tellWhere and tellConsole.
func (d *demo) tellAddresses() {
	p, line := d.plant, d.brief.line
	line("")
	line("The system goes on running. Ctrl-C stops it. With --verbose, the demo prints the details.")
	line("  console       http://%s/console/", p.CentreHTTP())
	if p.Showcase {
		line("  users         %s", staffLogins())
		line("  self-care     http://%s/my/ (%s)", p.CentreHTTP(), strings.Join(showcase.PortalLogins(), " or "))
		line("  password      %s (for all of them)", showcase.Password)
	} else {
		line("  sign-in       meridian ctl operator sign-in-link --dir %s --login admin", p.Dir)
	}
	line("  RADIUS        %s, secret %s (user000001 with pw-user000001)", p.Auth(1), plant.Secret)
	line("  data, logs    %s", p.Dir)
}

// tellConsole says where the console is and how to sign in.
func (d *demo) tellConsole(ctx context.Context) {
	d.out.line("")
	d.out.line("Open the console: http://%s/console/", d.plant.CentreHTTP())
	if !d.plant.Showcase {
		d.out.line("  For a password, run: meridian ctl operator sign-in-link --dir %s --login admin", d.plant.Dir)
		return
	}
	d.out.line("  users        %s", staffLogins())
	d.out.line("  password     %s", showcase.Password)
	d.out.line("Customers' self-care: http://%s/my/ (%s, with the same password)", d.plant.CentreHTTP(), strings.Join(showcase.PortalLogins(), " or "))
	// This fails if the user noc was changed in the console, which is no fault of the demo.
	if credential, err := showcase.RegionalCredential(ctx, d.plant); err == nil {
		d.out.line("A node's own console: http://%s/console/ (user noc, credential %s)", d.plant.NodeHTTP(1), credential)
	}
}
