package moneytest

import (
	"encoding/csv"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"time"
)

// oldTables has an invented branch in the tables of its own billing system.
const oldTables = "../../takeover/extract/testdata/normalised/"

type oldRow map[string]string

func (r oldRow) number(column string) int {
	n, _ := strconv.Atoi(r[column])
	return n
}

func (r oldRow) amount(column string) (a amount) {
	_ = a.UnmarshalText([]byte(r[column]))
	return a
}

// oldTable returns a table's rows by id.
func (s *sandbox) oldTable(name string) map[string]oldRow {
	file, err := os.Open(oldTables + name + ".csv")
	s.must(err)
	defer func() { _ = file.Close() }()
	lines, err := csv.NewReader(file).ReadAll()
	s.must(err)
	rows := map[string]oldRow{}
	for _, cells := range lines[1:] {
		rows[cells[0]] = oldRow{}
		for i, column := range lines[0] {
			rows[cells[0]][column] = cells[i]
		}
	}
	return rows
}

type oldBill struct {
	Day        string `json:"date"`
	Due        string `json:"due_date"`
	Total, Tax amount
}

// oldBills returns the invoices that the old system would send in twelve months, by customer. A fee is the net price
// less its discount, rounded to a cent, plus tax, rounded again.
func (s *sandbox) oldBills(first time.Time) map[string][]oldBill {
	const connected, yearly, cent = "3", "5", whole / 100
	percent := func(of, rate amount) amount { return (of*rate/(100*whole) + cent/2) / cent * cent }
	customers, tariffs, taxes := s.oldTable("customers"), s.oldTable("tariffs"), s.oldTable("taxes")
	lastCharge := map[string]int{}
	for _, row := range s.oldTable("cash") {
		if row["type"] == "0" {
			lastCharge[row["customerid"]] = max(lastCharge[row["customerid"]], row.number("time"))
		}
	}
	byDay := map[string]oldBill{}
	for _, a := range s.oldTable("assignments") {
		owner, plan := customers[a["customerid"]], tariffs[a["tariffid"]]
		net := percent(plan.amount("netvalue"), 100*whole-a.amount("pdiscount")) - a.amount("vdiscount")
		tax := percent(net, taxes[plan["taxid"]].amount("value"))
		if owner["status"] != connected || a["suspended"] == "1" || net == 0 {
			continue
		}
		renews := time.Unix(int64(lastCharge[owner["id"]]), 0).In(first.Location()).Month()
		for month := range 12 {
			day := first.AddDate(0, month, a.number("at")-1)
			runs := a.number("datefrom") <= int(day.Unix()) && (a["dateto"] == "0" || int(day.Unix()) <= a.number("dateto"))
			if !runs || plan["period"] == yearly && day.Month() != renews {
				continue
			}
			key := fmt.Sprint(day.Format(time.DateOnly), owner["id"])
			due := day.AddDate(0, 0, owner.number("paytime")).Format(time.DateOnly)
			byDay[key] = oldBill{day.Format(time.DateOnly), due, byDay[key].Total + net + tax, byDay[key].Tax + tax}
		}
	}
	bills := map[string][]oldBill{}
	for _, key := range slices.Sorted(maps.Keys(byDay)) {
		owner := key[len(time.DateOnly):]
		bills[owner] = append(bills[owner], byDay[key])
	}
	return bills
}
