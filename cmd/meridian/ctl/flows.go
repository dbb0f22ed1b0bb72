package ctl

import (
	"crypto/rand"
	"fmt"
	"io"
	"net/url"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"meridian/central/office/network/exporters"
	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/internal/format/tabular"
	"meridian/internal/setting/flowrule"
)

const classesPath = "/v1/traffic-classes"

// orNoRADIUS lets nas create register a router that only exports flows.
func orNoRADIUS(cmd *cobra.Command, secret *string) {
	none, read := cmd.Flags().Bool("no-radius", false, "it only exports flows: --vendor is not needed, and no secret is read"), cmd.PreRunE
	cmd.PreRunE = func(cmd *cobra.Command, args []string) error {
		if !*none {
			return read(cmd, args)
		}
		if *secret = rand.Text(); cmd.Flags().Changed("vendor") {
			return nil
		}
		return cmd.Flags().Set("vendor", "generic")
	}
}

func (c *ctl) nasFlows() *cobra.Command {
	const path = "/v1/nas/%s/flows"
	var in flowrule.Exporter
	set := &cobra.Command{
		Use: "set", Short: "Take a NAS's flows, or replace how they are counted",
		Long: "Registers a NAS as an exporter of NetFlow or IPFIX. Without --charge its flows are only counted, and RADIUS stays\n" +
			"the source of charged bytes. A flag that is left out gets its default.",
		Example: cli.Examples("ctl nas flows set --dir .demo --nas nas-1", "ctl nas flows set --dir .demo --nas NAS_ID --charge --network 192.0.2.0/24"),
	}
	f := set.Flags()
	f.BoolVar(&in.Charge, "charge", false, "charge bytes by flows, and not by RADIUS")
	f.BoolVar(&in.Sampled, "sampled", false, "the exporter samples packets, so its flows are never charged")
	f.BoolVar(&in.Reverse, "reverse", false, "element 23 (OUT_BYTES) counts the opposite direction, as in nProbe")
	f.BoolVar(&in.SharesLoad, "shares-load", false, "it shares fixed addresses' traffic with other such exporters, so their bytes add up")
	f.StringVar(&in.Direction, "direction", flowrule.Auto, "the `records` that count: auto, ingress or egress")
	f.StringVar(&in.Source, "source", "", "`address` or prefix from which the flows come (default: that of the NAS)")
	f.StringSliceVar(&in.Networks, "network", nil, "count only subscribers' addresses in these `prefixes`")
	c.write(set, path, &in)
	show := c.show("show", "Show how a NAS exports flows, and what has arrived", "nas flows show --dir .demo --nas nas-1", 0, path)
	remove := &cobra.Command{Use: "remove", Short: "Stop taking a NAS's flows", Example: cli.Examples("ctl nas flows remove --dir .demo --nas nas-1")}
	c.write(remove, path+"/remove", struct{}{})
	for _, cmd := range []*cobra.Command{set, show, remove} {
		flagAsArgument(cmd, "nas", "the NAS's `id`")
	}
	return cli.Group("flows", "Collect NetFlow and IPFIX from a NAS", set, show, remove)
}

func (c *ctl) trafficClasses() *cobra.Command {
	var in exporters.NewClassTable
	var when string
	load := &cobra.Command{
		Use: "load FILE", Short: "Publish a table from prefix to class", Args: cobra.ExactArgs(1),
		Long: "FILE is CSV or XLSX with the columns prefix and class, or has these two on each line; - is standard input. A class\n" +
			"is a service of the offerings. The table replaces the one before it as a whole.",
		Example: cli.Examples("ctl traffic-classes load --dir .demo FILE", "ctl traffic-classes load --dir .demo FILE --region north --from 2030-01-01"),
	}
	f := load.Flags()
	f.StringVar(&in.Default, "default", "", "`class` of all other addresses (default: "+flowrule.DefaultClass+")")
	f.StringVar(&in.Encoding, "encoding", "", "`name` of the file's encoding (default: UTF-8)")
	f.StringVar(&in.Separator, "separator", "", "`character` between cells, or comma, semicolon, tab, pipe (default: detected)")
	f.StringVar(&in.Sheet, "sheet", "", "`name` or number of the XLSX worksheet (default: the one that has the columns)")
	f.StringVar(&when, "from", "", "day or `time` from which it applies (default: now)")
	c.write(load, classesPath, &in)

	remove := &cobra.Command{Use: "remove", Short: "Withdraw a table that has not begun", Args: cobra.NoArgs,
		Example: cli.Examples("ctl traffic-classes remove --dir .demo --from FROM_TIME")}
	remove.Flags().StringVar(&when, "from", "", "the table's day or `time`")
	cli.MustMark(remove, "from")
	c.write(remove, classesPath+"/remove", &in) // it has only the region and the time

	show := &cobra.Command{Use: "show", Short: "Show the table that applies at a time", Args: cobra.NoArgs,
		Example: cli.Examples("ctl traffic-classes show --dir .demo --at AT_TIME"),
		RunE: func(cmd *cobra.Command, _ []string) error {
			query := url.Values{"region": {in.Region}}
			if when != "" {
				query.Set("at", in.From.Format(time.RFC3339))
			}
			return c.get(cmd, classesPath+"/table?"+query.Encode())
		}}
	show.Flags().StringVar(&when, "at", "", "the day or `time` (default: now)")
	for _, cmd := range []*cobra.Command{load, remove, show} {
		cmd.Flags().StringVar(&in.Region, "region", "", "the region's `name` (default: all regions)")
		cmd.PreRunE = func(cmd *cobra.Command, args []string) (err error) {
			if when != "" {
				in.From = new(time.Time)
				if *in.From, err = tabular.ParseTime(when, "", c.displayZone(cmd)); err != nil {
					return exitcode.Misuse("the time %q %w", when, err)
				}
			}
			if len(args) == 1 {
				in.Name = fmt.Sprintf("%.200s", filepath.Base(args[0]))
				in.Content, err = readClassFile(cmd, args[0])
			}
			return err
		}
	}
	list := c.show("list", "List the tables", "traffic-classes list --dir .demo", 0, classesPath)
	return cli.Group("traffic-classes", "Say which far addresses are local, peering or world traffic", load,
		withColumns(list, "region from state default"), show, remove)
}

func readClassFile(cmd *cobra.Command, path string) ([]byte, error) {
	in := cmd.InOrStdin()
	if path != "-" {
		file, err := os.Open(path)
		if err != nil {
			return nil, exitcode.Misuse("%w", err)
		}
		defer func() { _ = file.Close() }()
		in = file
	}
	data, err := io.ReadAll(io.LimitReader(in, flowrule.MaxFile+1))
	switch {
	case err != nil:
		return nil, exitcode.Misuse("%w", err)
	case len(data) == 0 || len(data) > flowrule.MaxFile:
		return nil, exitcode.Misuse("%s is empty, or larger than %d MiB: give a table of at most %d prefixes", path, flowrule.MaxFile>>20, flowrule.MaxPrefixes)
	}
	return data, nil
}
