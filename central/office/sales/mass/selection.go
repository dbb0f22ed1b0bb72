package mass

import (
	"context"
	"net/url"
	"reflect"
	"slices"
	"strings"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/idfile"
)

// MassSelection says whom a mass change is for: a list with ids or a filter, a file, or the rows of an earlier change.
type MassSelection struct {
	List   string   `enum:"customers,accounts,subscriptions" help:"select from this {list}: customers, accounts or subscriptions" json:"list,omitempty"`
	IDs    []string `doc:"Of that list." help:"select these {ids} of the list" json:"ids,omitempty" maxItems:"10000"`
	All    bool     `doc:"In place of ids: everything that the filter matches." help:"select all of the list that the filter matches" json:"all,omitempty"`
	Filter string   `doc:"The list's query, as region=north&offering=home." help:"the list's {query}, such as region=north&offering=home" json:"filter,omitempty" maxLength:"2000"`
	File   string   `doc:"CSV or XLSX in base64, with a column subscription, login, account, contract_number or customer." form:"-" json:"file,omitempty"`
	RowsOf string   `doc:"An earlier mass change. Its rows that took effect are selected." help:"select the rows that the mass change with this {id} has changed" json:"rows_of,omitempty"`

	Encoding string `doc:"Of the file. The default is UTF-8." form:"-" help:"{name} of the file's encoding (default: UTF-8)" json:"encoding,omitempty" maxLength:"40"`
}

func errTooMany() error {
	return fault.New(fault.TooLarge, "", "", "a mass change has at most 200 000 rows", "select fewer, and make several")
}

// checkFilter refuses what the list would ignore, because a misspelt filter must not select everyone.
func (s *service) checkFilter(list, filter string) error {
	query, err := url.ParseQuery(filter)
	if err != nil {
		return fault.Bad("filter", filter, "the filter cannot be read", "write it as region=north&offering=home")
	}
	var known []string
	for _, route := range s.API.Routes() {
		if route.Pattern() != "GET /v1/"+list {
			continue
		}
		for _, field := range reflect.VisibleFields(route.In) {
			if name := field.Tag.Get("query"); !slices.Contains([]string{"", "limit", "after", "sort", "balances"}, name) {
				known = append(known, name)
			}
		}
	}
	for name, values := range query {
		if !slices.Contains(known, name) || len(values) != 1 || strings.TrimSpace(values[0]) == "" {
			return fault.Bad("filter", name, "the filter is unknown, empty or repeated", "use "+strings.Join(known, ", "))
		}
	}
	return nil
}

// storeSelection keeps a selection for the preview's job.
func (s *service) storeSelection(ctx context.Context, tx store.Tx, user access.Principal, c *change, in *MassSelection) error {
	if c.Terms.Action == Compensate {
		return selectOutage(ctx, tx, user, c, in)
	}
	if c.Terms.Branch != "" {
		return s.selectBranch(ctx, tx, user, &c.Terms, in)
	}
	if c.Terms.Action == MoveRouter { // a selection adds to the accounts that were seen at the routers
		if _, err := s.checkMove(ctx, tx, user, &c.Terms); err != nil || reflect.ValueOf(*in).IsZero() {
			return err
		}
	}
	ways := slices.DeleteFunc([]bool{len(in.IDs) > 0, in.All, in.File != "", in.RowsOf != ""},
		func(on bool) bool { return !on })
	if listed := len(in.IDs) > 0 || in.All; len(ways) != 1 || listed != (in.List != "") || !listed && in.Filter != "" {
		return fault.Bad("list", in.List, "the selection is not clear", "give a list with ids or all, or a file, or rows_of")
	}
	if in.RowsOf != "" {
		return copyKeys(ctx, tx, user, c, in.RowsOf)
	}
	if c.Terms.Action == "change_plan" && c.Terms.Offering == "" {
		return errNoPlan()
	}
	if in.File != "" {
		file, err := idfile.Read(ctx, in.File, in.Encoding, user.Can(access.PersonalRead))
		if err != nil {
			return err
		}
		c.FromFile = &file.Summary
		keys := db.Column(file.Rows, func(r idfile.Row) key { return key{Line: r.Line, Kind: r.Kind, Value: r.Value} })
		return insertKeys(ctx, tx, c.ID, keys)
	}
	if err := s.checkFilter(in.List, in.Filter); err != nil {
		return err
	}
	if c.Filter = in.Filter; in.All {
		c.List = in.List
	}
	return insertIDs(ctx, tx, c.ID, in.List, in.IDs)
}

func errNoPlan() error { return fault.Bad("offering", "", "this field is required", "fill it in") }

// copyKeys selects the rows that an earlier change has changed.
func copyKeys(ctx context.Context, tx store.Tx, user access.Principal, c *change, earlier string) error {
	from, err := readChange(ctx, tx, user, earlier)
	if err != nil {
		return err
	}
	if from.Terms.Branch != "" {
		return fault.Bad("rows_of", earlier, "the rows of that change have different actions", "select from a list")
	}
	back := c.Terms.Action == "change_plan" && c.Terms.Offering == ""
	if back && from.Terms.Action != c.Terms.Action {
		return errNoPlan()
	}
	if back && from.Terms.Undoes == "" { // the opposite of an undoing makes the first change again
		c.Terms.Undoes = earlier
	}
	keys, err := db.Rows[key](ctx, tx, "copy a selection", `SELECT row_number() OVER (ORDER BY unit) AS line,
			$2::TEXT AS kind, unit AS value, CASE WHEN $3::BOOL THEN offering ELSE '' END AS target
		FROM mass_rows WHERE mass_change = $1 AND state = 'done' ORDER BY unit`,
		earlier, ActionNamed(from.Terms.Action).unit, back)
	if err != nil {
		return err
	}
	return insertKeys(ctx, tx, c.ID, keys)
}
