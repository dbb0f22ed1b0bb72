package ctl

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"meridian/central/api"
	"meridian/central/core/access/approvals"
	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/client/apiclient"
	"meridian/cmd/meridian/tools"
	"meridian/internal/format/sheet"
	"meridian/internal/format/tabular"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/zones"
)

func (c *ctl) catalog() *cobra.Command {
	return cli.Group("catalog", "Publish and list offerings", c.publish(), c.listOfferings(), c.showOffering(), c.publishTable(), c.catalogStatus("meridian ctl catalog status --dir .demo"),
		c.show("budgets OFFERING", "Show what is left of an offering's promotion budgets, by region", "catalog budgets flat-home --dir .demo", 1, "/v1/offerings/%s/budgets"))
}

func (c *ctl) publish() *cobra.Command {
	var urgent, key string
	var cancelScheduled bool
	cmd := &cobra.Command{
		Use: "publish FILE", Short: "Publish the offerings of a catalog file", Args: cobra.ExactArgs(1),
		Long: "Publishes each offering of FILE as its next version and sends it to every region. FILE may be - for standard input.\n" +
			"An offering without a zone gets the installation's time zone.\n\n" +
			"valid_from must be at least the lead time ahead (catalog_lead_time, 72 hours by default), so that a region that is\n" +
			"offline gets the version before it applies. No lead time applies while the installation has no subscriptions.\n" +
			"To publish sooner, give --urgent. An offline region keeps charging by the previous version until it reconnects.\n\n" +
			"--urgent and a price of zero need a second admin's approval (meridian ctl proposal), unless that is waived because\n" +
			"the installation has only ever had one admin. So does a new price for existing subscribers, if another user can approve it.",
		Example: "  meridian catalog example starter > starter.yaml\n" +
			"  meridian ctl catalog publish starter.yaml --dir .demo --urgent 'launch today'",
	}
	cmd.Flags().StringVar(&urgent, "urgent", "", "publish within the lead time, for this `reason`")
	cmd.Flags().BoolVar(&cancelScheduled, "cancel-scheduled", false, "publish although a scheduled version then does not take effect")
	cmd.Flags().StringVar(&key, "key", "", keyUsage)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		text, err := catalogText(cmd, args[0])
		if err != nil {
			return err
		}
		client, err := c.client()
		if err != nil {
			return err
		}
		query := url.Values{}
		if urgent != "" {
			query.Set("urgent", urgent)
		}
		if cancelScheduled {
			query.Set("cancel_scheduled", "true")
		}
		path := strings.TrimSuffix("/v1/offerings?"+query.Encode(), "?")
		answer, err := client.SendText(cmd.Context(), path, newKey(key), "application/yaml", text)
		var refused *apiclient.APIError
		if errors.As(err, &refused) { // the API's remedy names its query parameter
			refused.Remedy = strings.Replace(refused.Remedy, "ask with ?urgent=REASON", "add --urgent 'REASON'", 1)
			refused.Remedy = strings.Replace(refused.Remedy, "?cancel_scheduled=true", "--cancel-scheduled", 1)
		}
		return c.print(cmd, answer, err)
	}
	tools.AddTableEncoding(cmd)
	return withoutFields(cmd, "hash action proposed_at decided_by decided_at")
}

// catalogText reads a catalog file, or standard input for "-".
func catalogText(cmd *cobra.Command, file string) ([]byte, error) {
	if file != "-" {
		return withPrefixes(file, tools.TableEncoding(cmd))
	}
	text, err := io.ReadAll(io.LimitReader(cmd.InOrStdin(), api.MaxCatalog+1)) // the centre refuses a longer one
	if err != nil {
		return nil, exitcode.Misuse("cannot read the catalog from standard input: %w", err)
	}
	return text, nil
}

func (c *ctl) listOfferings() *cobra.Command {
	var after string
	cmd := &cobra.Command{
		Use: "list", Short: "List the published offering versions, up to 500 at a time", Args: cobra.NoArgs,
		Example: cli.Examples("ctl catalog list --dir .demo"),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return c.get(cmd, "/v1/offerings?"+url.Values{"after": {after}, "limit": {fmt.Sprint(maxPage)}}.Encode())
		},
	}
	cmd.Flags().StringVar(&after, "after", "", "start after the offering with this `id`")
	return withoutFields(cmd, "hash")
}

// withPrefixes reads a sheet with the prefix files that lie beside it.
func withPrefixes(file, encoding string) ([]byte, error) {
	data, err := tools.ReadCatalogFile(file)
	if err != nil {
		return nil, err
	}
	root, err := os.OpenRoot(filepath.Dir(file))
	if err != nil {
		return nil, exitcode.Misuse("cannot read the catalog file: %w", err)
	}
	defer root.Close()
	if data, err = sheet.Inline(data, sheet.Folder{FS: root.FS(), Encoding: encoding}); err != nil {
		return nil, exitcode.Misuse("catalog file %s: %w", file, err)
	}
	return data, nil
}

func (c *ctl) publishTable() *cobra.Command {
	var key string
	cmd := &cobra.Command{
		Use: "table NAME FILE", Short: "Publish a table of call destinations that offerings share", Args: cobra.ExactArgs(2),
		Long: "Publishes FILE, which has the columns prefix and zone, as the next version of table NAME. No price changes yet:\n" +
			"an offering that names the table (table: NAME) uses the new version once it is published again.",
		Example: "  printf 'prefix,zone\\n+49,national\\n+1,america\\n' > world.csv\n" +
			"  meridian ctl catalog table world world.csv --dir .demo",
	}
	cmd.Flags().StringVar(&key, "key", "", keyUsage)
	var format tabular.Options
	cmd.Flags().StringVar(&format.Encoding, "encoding", "", "the file's text `encoding`, such as windows-1251 (default: UTF-8)")
	cmd.Flags().StringVar(&format.Separator, "separator", "", "the `character` between columns (default: detected)")
	cmd.Flags().StringVar(&format.Sheet, "sheet", "", "`name` or number of the worksheet in an XLSX file")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if err := cli.CheckTableFlags(format); err != nil {
			return err
		}
		table, err := tools.ReadPrefixTable(cmd, args[1], &format)
		if err != nil {
			return err
		}
		client, err := c.client()
		if err != nil {
			return err
		}
		answer, err := client.SendText(cmd.Context(), "/v1/tables?id="+url.QueryEscape(args[0]), newKey(key), "text/csv", table.CSV())
		return c.print(cmd, answer, err)
	}
	return cmd
}

// newKey is the idempotency key given, or a new one.
func newKey(key string) string {
	if key == "" {
		key = fmt.Sprintf("ctl-%d-%d", time.Now().UnixNano(), os.Getpid())
	}
	return key
}

// catalogAnswer is GET /v1/catalog/status.
type catalogAnswer struct {
	TZData   string `json:"tzdata"`
	Zone     string `json:"zone"`
	LeadTime int64  `json:"lead_time_seconds"`
	Regions  []struct {
		Region    string `json:"region"`
		Connected bool   `json:"connected"`
		HeardAt   string `json:"heard_at"`
	} `json:"regions"`
	Versions []struct {
		ID        string `json:"id"`
		Version   uint32 `json:"version"`
		ValidFrom string `json:"valid_from"`
		InForce   bool   `json:"in_force"`
		Stage     string `json:"stage"`
		Applied   int    `json:"applied"`
		Regions   []struct {
			Region string `json:"region"`
			State  string `json:"state"`
		} `json:"regions"`
	} `json:"versions"`
}

func (c *ctl) catalogStatus(example string) *cobra.Command {
	var offering, after string
	var limit int
	var asJSON bool
	cmd := &cobra.Command{
		Use: "status", Short: "Show which regions have which offering version", Args: cobra.NoArgs,
		Long: "Shows when each published version becomes valid, and which regions have confirmed that they have it. \"unheard\" means\n" +
			"that the region has not contacted this centre server since the server started. A superseded version\n" +
			"no longer applies, or never will, because a newer one covers its time.",
		Example: "  " + example,
	}
	f := cmd.Flags()
	f.StringVar(&offering, "offering", "", "only the versions of the offering with this `id`")
	f.StringVar(&after, "after", "", "start after the offering with this `id`")
	f.IntVar(&limit, "limit", 100, "most versions to show, 1 to 500")
	f.BoolVar(&asJSON, "json", false, "print JSON")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		client, err := c.client()
		if err != nil {
			return err
		}
		q := url.Values{"limit": {fmt.Sprint(limit)}, "offering": {offering}, "after": {after}}
		answer, err := client.Raw(cmd.Context(), "/v1/catalog/status?"+q.Encode())
		if asJSON {
			c.json = true
		}
		if err != nil || c.json || c.output == outputJSON {
			return c.print(cmd, answer, err)
		}
		var in catalogAnswer
		if err := json.Unmarshal([]byte(answer), &in); err != nil {
			return exitcode.Check("the response is not a catalog status: %w", err)
		}
		return in.print(cmd.OutOrStdout())
	}
	return cmd
}

// local rewrites an RFC 3339 time with the offset of the installation's zone.
func (in *catalogAnswer) local(text string) string {
	t, err := time.Parse(time.RFC3339, text)
	zone, unknown := zones.Load(zones.Latest, in.Zone)
	if err != nil || unknown != nil {
		return text
	}
	return t.In(zone).Format(time.RFC3339)
}

func (in *catalogAnswer) print(out io.Writer) error {
	for _, r := range in.Regions {
		state := "connected"
		if !r.Connected {
			state = "not connected"
		}
		if r.HeardAt != "" {
			state += ", heard at " + in.local(r.HeardAt)
		}
		if _, err := fmt.Fprintf(out, "region %s: %s\n", r.Region, state); err != nil {
			return err
		}
	}
	if _, err := fmt.Fprintf(out, "zone data IANA %s; lead time %s\n", in.TZData, sheet.Quantity(in.LeadTime, tariff.Seconds)); err != nil {
		return err
	}
	behind := map[string]string{} // by offering: of its newest version in force
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "OFFERING\tVERSION\tVALID FROM\t\tAPPLIED\tNOT YET")
	for _, v := range in.Versions {
		stage, missing := strings.ReplaceAll(v.Stage, "_", " "), []string{}
		for _, r := range v.Regions {
			if r.State != "applied" {
				missing = append(missing, r.Region+" ("+r.State+")")
			}
		}
		fmt.Fprintf(w, "%s\t%d\t%s\t%s\t%d of %d\t%s\n", v.ID, v.Version, in.local(v.ValidFrom), stage, v.Applied, len(v.Regions), strings.Join(missing, ", "))
		if v.InForce {
			if behind[v.ID] = ""; len(missing) > 0 {
				behind[v.ID] = fmt.Sprintf("%s version %d is in force, and regions that lack it go on by what they have: %s\n", v.ID, v.Version, strings.Join(missing, ", "))
			}
		}
	}
	if err := w.Flush(); err != nil {
		return err
	}
	for _, id := range slices.Sorted(maps.Keys(behind)) {
		if _, err := io.WriteString(out, behind[id]); err != nil {
			return err
		}
	}
	return nil
}

func (c *ctl) proposals() *cobra.Command {
	decide := func(use string, outcome approvals.Outcome, short string) *cobra.Command {
		d := api.DecideRequest{Outcome: outcome}
		cmd := &cobra.Command{Use: use + " ID", Short: short, Args: cobra.ExactArgs(1), Example: "  meridian ctl proposal " + use + " PROPOSAL_ID --dir .demo"}
		cmd.PreRun = func(_ *cobra.Command, args []string) { d.ID = args[0] }
		if outcome == approvals.Rejected {
			cmd.Example += ` --reason "the customer has had this credit"`
			cmd.Flags().StringVar(&d.Reason, "reason", "", "why, for the person who asked; not needed for your own proposal")
		}
		c.write(cmd, "/v1/proposals/decide", &d)
		return cmd
	}
	list := c.show("list", "List the proposals that wait for approval", "proposal list --dir .demo", 0, "")
	c.list(list, "/v1/approvals", queryFlags(list, nil))
	return cli.Group("proposal", "Approve or reject changes that need a second admin",
		withColumns(list, "id kind says reason proposed_by proposed_at"),
		decide("approve", approvals.Approved, "Approve another admin's proposal and carry it out"),
		decide("reject", approvals.Rejected, "Reject a proposal, or withdraw your own"))
}

// CatalogStatusCommand is the one subcommand of meridian catalog that calls a server.
func CatalogStatusCommand() *cobra.Command {
	c := &ctl{}
	status := c.catalogStatus("meridian catalog status --dir .demo")
	c.flags(status.Flags())
	status.MarkFlagsMutuallyExclusive("token", "token-file")
	return status
}
