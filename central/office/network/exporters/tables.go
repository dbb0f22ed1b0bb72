package exporters

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/office/kit/console"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/format/tabular"
	"meridian/internal/setting/flowrule"
)

const (
	maxScheduled = 5         // tables of one region, or of all, that have not begun
	maxKept      = 5         // that have; the oldest is deleted
	maxTableText = 2_500_000 // bytes of the prefixes, so that a table fits one message of the link
)

// ClassTableName names a table.
type ClassTableName struct {
	Region string    `doc:"Absent for the table of all regions." json:"region,omitempty"`
	From   time.Time `doc:"Flows that end from then on get its classes." json:"from"`
}

// ClassTable describes a table of traffic classes.
type ClassTable struct {
	ClassTableName
	State    string            `enum:"scheduled,current,replaced" json:"state"`
	Default  string            `doc:"The class of all other addresses." json:"default"`
	Prefixes map[string]int    `doc:"How many each class has." json:"prefixes"`
	Rows     []TrafficClassRow `doc:"Only when one table is asked for." json:"rows,omitempty"`
	Unpriced []string          `doc:"Classes that no offering has as a service. They get the main service's price." json:"unpriced,omitempty"`
	Warnings []string          `doc:"What was skipped or assumed in the file." json:"warnings,omitempty"`
}

// TrafficClassRow gives a prefix a class.
type TrafficClassRow struct {
	Prefix string `json:"prefix"`
	Class  string `doc:"A service of the offerings." json:"class"`
}

// NewClassTable publishes a table, from rows or from a file.
type NewClassTable struct {
	Region  string            `doc:"The default is all regions. A region's own table wins over theirs." json:"region,omitempty"`
	From    *time.Time        `doc:"The default is now; for the first table, a week ago." json:"from,omitempty"`
	Default string            `doc:"The class of all other addresses. The default is world." json:"default,omitempty"`
	Rows    []TrafficClassRow `json:"rows,omitempty" maxItems:"100000"`

	Name      string `doc:"Of the file, for messages." json:"name,omitempty" maxLength:"255"`
	Content   []byte `doc:"A CSV or XLSX file with the columns prefix and class." json:"content,omitempty"`
	Encoding  string `doc:"Of the file. The default is UTF-8." json:"encoding,omitempty"`
	Separator string `doc:"Of the file. The default is to detect it." json:"separator,omitempty"`
	Sheet     string `doc:"Of the workbook. The default is the one with the columns." json:"sheet,omitempty"`
}

func tableRef(region string, from int64) regionsettings.Ref {
	return regionsettings.Ref{Kind: flowrule.KindTable, Region: region, Key: region + "." + strconv.FormatInt(from, 10)}
}

// tables returns the tables by region, the latest first.
func tables(ctx context.Context, tx store.Tx, keep func(region string) bool) (list []flowrule.Table, err error) {
	all, err := regionsettings.List[flowrule.Table](ctx, tx, flowrule.KindTable)
	for _, item := range all {
		if keep(item.Region) {
			list = append(list, item.Value)
		}
	}
	slices.SortFunc(list, func(a, b flowrule.Table) int {
		return cmp.Or(cmp.Compare(a.Region, b.Region), cmp.Compare(b.From, a.From))
	})
	return list, err
}

func only(region string) func(string) bool { return func(r string) bool { return r == region } }

// services returns the services of all offerings.
func (s service) services(ctx context.Context, tx store.Tx) (map[string]bool, error) {
	versions, err := s.DB.Catalog(tx).Versions(ctx, "", 0, math.MaxInt32)
	out := map[string]bool{}
	for i := range versions {
		out[versions[i].Offering.Service] = true
		for _, name := range versions[i].Offering.Services {
			out[name] = true
		}
	}
	return out, err
}

// describe describes list[i].
func (s service) describe(list []flowrule.Table, i int, services map[string]bool) ClassTable {
	t, now := &list[i], s.Now().Unix()
	out := ClassTable{ClassTableName: ClassTableName{t.Region, time.Unix(t.From, 0).UTC()}, State: "current", Default: t.Default, Prefixes: map[string]int{}}
	if t.From > now {
		out.State = "scheduled"
	} else if newer := &list[max(i-1, 0)]; newer != t && newer.Region == t.Region && newer.From <= now {
		out.State = "replaced"
	}
	for class, prefixes := range t.Classes {
		out.Prefixes[class] = len(prefixes)
		if class != t.Default && !services[class] {
			out.Unpriced = append(out.Unpriced, class)
		}
	}
	slices.Sort(out.Unpriced)
	return out
}

type listRequest struct {
	Region string `json:"-" query:"region"`
}

func (s service) listTables(ctx context.Context, tx store.Tx, c *api.Call, in listRequest) (api.List[ClassTable], error) {
	out := api.List[ClassTable]{Items: []ClassTable{}}
	list, err := tables(ctx, tx, func(region string) bool {
		return region == "" || c.User.InRegion(region) && (in.Region == "" || in.Region == region)
	})
	if err != nil || len(list) == 0 {
		return out, err
	}
	services, err := s.services(ctx, tx)
	for i := range list {
		out.Items = append(out.Items, s.describe(list, i, services))
	}
	return out, err
}

type tableRequest struct {
	Region string    `json:"-" query:"region"`
	At     time.Time `doc:"The default is now." json:"-" query:"at"`
}

// getTable returns the table that applies to a region, or to all, at a time.
func (s service) getTable(ctx context.Context, tx store.Tx, _ *api.Call, in tableRequest) (ClassTable, error) {
	at := cmp.Or(in.At, s.Now())
	list, err := tables(ctx, tx, func(region string) bool { return region == "" || region == in.Region })
	if err != nil {
		return ClassTable{}, err
	}
	for _, region := range []string{in.Region, ""} {
		if i := slices.IndexFunc(list, func(t flowrule.Table) bool { return t.Region == region && t.From <= at.Unix() }); i >= 0 {
			services, err := s.services(ctx, tx)
			out := s.describe(list, i, services)
			for _, class := range slices.Sorted(maps.Keys(list[i].Classes)) {
				for _, prefix := range list[i].Classes[class] {
					out.Rows = append(out.Rows, TrafficClassRow{prefix, class})
				}
			}
			return out, err
		}
	}
	return ClassTable{}, fault.Missing("at", at.UTC().Format(time.RFC3339), "a table for that time",
		"publish one; until then all traffic has the class "+flowrule.DefaultClass)
}

// mayChange keeps a user who is limited to regions away from the table of all.
func mayChange(c *api.Call, region string) error {
	if c.Object = "traffic-classes/" + cmp.Or(region, "all"); region == "" && c.User.Limited() {
		return fault.New(fault.Forbidden, "region", "", "you cannot change all regions", "name one of your regions")
	}
	return nil
}

// lateFlows is how old a flow can be and still be charged.
const lateFlows = 7 * 24 * 3600

func (s service) setTable(ctx context.Context, tx store.Tx, c *api.Call, in NewClassTable) (ClassTable, error) {
	if err := mayChange(c, in.Region); err != nil {
		return ClassTable{}, err
	}
	t, warnings, err := in.read(ctx)
	if err != nil {
		return ClassTable{}, err
	}
	list, err := tables(ctx, tx, only(in.Region))
	if err != nil {
		return ClassTable{}, err
	}
	now := s.Now().Unix()
	begun := slices.DeleteFunc(slices.Clone(list), func(t flowrule.Table) bool { return t.From > now })
	switch t.From = now; {
	case in.From != nil:
		t.From = in.From.Unix()
	case len(begun) == 0:
		t.From -= lateFlows
	}
	list = slices.DeleteFunc(list, func(old flowrule.Table) bool { return old.From == t.From })
	switch from := time.Unix(t.From, 0).UTC().Format(time.RFC3339); {
	case t.From <= 0 || t.From < now-60 && len(begun) > 0 || len(begun) > 0 && t.From < begun[0].From:
		return ClassTable{}, fault.Bad("from", from, "it is in the past, and charged flows keep their class", "give a later time, or none for now")
	case t.From > now && len(list)-len(begun) >= maxScheduled:
		return ClassTable{}, fault.Bad("from", from, fmt.Sprintf("%d tables are scheduled already", maxScheduled), "withdraw one first")
	}
	for _, old := range begun[min(len(begun), maxKept-1):] {
		if err := regionsettings.Delete(ctx, s.Env, tx, tableRef(old.Region, old.From)); err != nil {
			return ClassTable{}, err
		}
	}
	services, err := s.services(ctx, tx)
	if err != nil {
		return ClassTable{}, err
	}
	out := s.describe([]flowrule.Table{t}, 0, services)
	out.Warnings = warnings
	return out, regionsettings.Put(ctx, s.Env, tx, tableRef(t.Region, t.From), t)
}

func (in *NewClassTable) read(ctx context.Context) (t flowrule.Table, warnings []string, err error) {
	t = flowrule.Table{Region: in.Region, Default: cmp.Or(in.Default, flowrule.DefaultClass)}
	options := tabular.Options{Encoding: in.Encoding, Separator: in.Separator, Sheet: in.Sheet}
	switch err := options.Validate(); {
	case err != nil:
		return t, nil, fault.Bad("content", "", err.Error(), "correct the option, or leave it out")
	case !flowrule.ValidClass(t.Default):
		return t, nil, fault.Bad("default", t.Default, "it is not the name of a class", flowrule.ClassRemedy)
	case len(in.Content) > 0 == (len(in.Rows) > 0):
		return t, nil, fault.Bad("content", "", "a table needs either a file or rows", "give one of them; for one class only, give it the prefix 0.0.0.0/0")
	}
	var b flowrule.Builder
	for i, row := range in.Rows {
		if p := b.Add(row.Prefix, row.Class); p != nil {
			return t, nil, fault.Bad(fmt.Sprintf("rows[%d].%s", i, p.Column), p.Value, "it "+p.What, p.Remedy)
		}
	}
	if t.Classes = b.Classes; len(in.Content) > 0 {
		var notes []*tabular.Error
		if t.Classes, notes, err = flowrule.ReadFile(ctx, cmp.Or(in.Name, "file"), in.Content, options); err != nil {
			return t, nil, cmp.Or(console.EncodingFault(err), fileFaults(err))
		}
		for _, note := range notes {
			warnings = append(warnings, note.Error())
		}
	}
	size := 0
	for _, prefixes := range t.Classes {
		for _, p := range prefixes {
			size += len(p) + len(`\"\",`)
		}
	}
	switch {
	case size == 0:
		err = fault.Bad("content", "", "the file has no rows", "add a prefix and its class")
	case size > maxTableText:
		err = fault.Bad("content", "", "the prefixes take more than 2.5 MB", "join neighbours, and leave out the prefixes of the default class")
	}
	return t, warnings, err
}

func fileFaults(err error) error {
	all := []error{err}
	if joined, ok := err.(interface{ Unwrap() []error }); ok {
		all = joined.Unwrap()
	}
	var faults fault.Collector
	for _, err := range all {
		p, ok := errors.AsType[*tabular.Error](err)
		if !ok {
			return err
		}
		problem := *p
		problem.Remedy = ""
		faults.Add(fault.Bad("content", "", strings.TrimSuffix(problem.Error(), ": "), p.Remedy))
	}
	return faults.Err()
}

func (s service) removeTable(ctx context.Context, tx store.Tx, c *api.Call, in ClassTableName) (ClassTableName, error) {
	if err := mayChange(c, in.Region); err != nil {
		return in, err
	}
	ref, from := tableRef(in.Region, in.From.Unix()), in.From.UTC().Format(time.RFC3339)
	switch old, err := regionsettings.Get[flowrule.Table](ctx, tx, ref); {
	case err != nil:
		return in, err
	case old == nil:
		return in, fault.Missing("from", from, "the table", "take its region and time from the list")
	case old.From <= s.Now().Unix():
		return in, fault.New(fault.Conflict, "from", from, "the table has begun", "publish a new table in its place")
	}
	return in, regionsettings.Delete(ctx, s.Env, tx, ref)
}
