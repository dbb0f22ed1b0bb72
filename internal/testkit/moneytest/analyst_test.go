package moneytest

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

// TestTwentyQuestions runs the queries of the manual on PostgreSQL, and with DuckDB on the export.
func TestTwentyQuestions(t *testing.T) {
	t.Parallel()
	y := newAnalystYear(t)
	y.wantExportEqualsViews() // which are empty
	y.playToNovember()
	y.wantExportEqualsViews()
	y.playLateEntries()
	y.export()

	y.c.want("labels in the files", y.exportedLabels(), "[Bonn|NULL Kiel|NULL "+erasedTown+"|"+erasedTag+"]")
	y.post("/v1/customers/dan/erase", object{})
	y.awaitLabels("[Bonn|NULL Kiel|NULL]")
	y.wantExportEqualsViews()

	answers := y.onBoth(y.questions())
	for i, want := range y.knownAnswers() {
		want.check(t, i+1, answers[i])
	}
	for _, c := range consoleFigures() {
		y.wantAsInReport(c, answers[c.question-1])
	}
	y.wantNoStep(answers[9])

	y.showLabels(false)
	y.awaitLabels("[]")
	y.wantOldFilesReplaced()
}

// sqlResult has | between the cells of a row, and no zeros at the end of a fraction.
type sqlResult struct{ columns, rows []string }

func (r sqlResult) records() (all []map[string]string) {
	for _, row := range r.rows {
		record := map[string]string{}
		for i, cell := range strings.Split(row, "|") {
			record[r.columns[i]] = cell
		}
		all = append(all, record)
	}
	return all
}

var trailingZeros = regexp.MustCompile(`\.0+\b|(\.\d*[1-9])0+\b`)

// runSQL gives queries to a client that prints a header and rows.
func (y *analystYear) runSQL(queries []string, program string, args ...string) (results []sqlResult) {
	y.t.Helper()
	const separator = ";\nSELECT 'next' AS query;\n"
	var problems strings.Builder
	cmd := exec.CommandContext(y.t.Context(), program, args...)
	cmd.Dir, cmd.Stderr = y.exportDir, &problems
	cmd.Stdin = strings.NewReader("SET timezone = 'UTC';\n" + strings.Join(queries, separator) + ";\n")
	out, err := cmd.Output()
	if err != nil {
		y.t.Fatalf("%s (installed by ops/setup.sh): %v\n%s", program, err, &problems)
	}
	text := strings.NewReplacer("|true", "|t", "|false", "|f").Replace(trailingZeros.ReplaceAllString(string(out), "$1"))
	for printed := range strings.SplitSeq(text, "query\nnext\n") {
		lines := strings.Split(strings.TrimSuffix(printed, "\n"), "\n")
		results = append(results, sqlResult{strings.Split(lines[0], "|"), slices.Sorted(slices.Values(lines[1:]))})
	}
	return results
}

func (y *analystYear) postgres(queries ...string) []sqlResult {
	return y.runSQL(queries, "psql", "-XAq", "-Pfooter=off", "-Pnull=NULL", "-vON_ERROR_STOP=1", y.database)
}

func (y *analystYear) duckDB(queries ...string) []sqlResult {
	return y.runSQL(queries, "duckdb", "-bail", "-list", "-header", "-nullvalue", "NULL", "-init", "views.sql")
}

func (y *analystYear) onBoth(queries []string) []sqlResult {
	y.t.Helper()
	views, files := y.postgres(queries...), y.duckDB(queries...)
	for i, query := range queries {
		if !slices.Equal(views[i].rows, files[i].rows) {
			y.t.Errorf("%s\nPostgreSQL: %q\nDuckDB: %q", query, views[i].rows, files[i].rows)
		}
	}
	return views
}

// export names a day without rows, so that only changes are written.
func (y *analystYear) export() {
	y.run("analytics", "export", "--from", "2001-01-01", "--to", "2001-01-02")
}

func (y *analystYear) wantExportEqualsViews() {
	y.t.Helper()
	y.export()
	y.onBoth(y.postgres(`SELECT 'TABLE analytics.' || table_name FROM information_schema.views
		WHERE table_schema = 'analytics'`)[0].rows)
}

// exportedLabels reads the towns and tags of every file, including the old snapshots.
func (y *analystYear) exportedLabels() []string {
	return y.duckDB(`SET VARIABLE files = (SELECT list(DISTINCT file_name) FROM parquet_schema('[a-z]*/**/*.parquet')
			WHERE name IN ('town', 'tags'));
		SELECT DISTINCT town, tags FROM read_parquet(getvariable('files'), union_by_name = true)`)[0].rows
}

func (y *analystYear) awaitLabels(want string) {
	y.t.Helper()
	for deadline := time.Now().Add(patience / 10); fmt.Sprint(y.exportedLabels()) != want; time.Sleep(time.Second) {
		if time.Now().After(deadline) {
			y.t.Fatalf("the files keep the labels %v, want %s", y.exportedLabels(), want)
		}
	}
}

// wantOldFilesReplaced gives the only day of sessions the form that 0.4.0 wrote.
func (y *analystYear) wantOldFilesReplaced() {
	const day = "sessions/day=2027-11-12"
	const file = "'" + day + "/region=main/data.parquet'"
	const counts = `SELECT count(*), count(report_day) FROM analytics.sessions`
	y.must(os.Remove(y.exportDir + "/" + day + "/.checksum"))
	y.duckDB(`CREATE TABLE earlier AS FROM read_parquet(`+file+`, hive_partitioning = false)`,
		`ALTER TABLE earlier DROP report_day`, `COPY earlier TO `+file)
	y.c.want("sessions in an old file", y.duckDB(counts)[0].rows, "[3|0]")
	y.export()
	y.c.want("sessions after the next export", y.duckDB(counts)[0].rows, "[3|3]")
}

func (y *analystYear) questions() (queries []string) {
	manual, err := os.ReadFile("../../../docs/analysis/sql.md")
	y.must(err)
	for _, m := range regexp.MustCompile("(?s)```sql\n(.*?);\n```").FindAllStringSubmatch(string(manual), -1) {
		queries = append(queries, strings.ReplaceAll(m[1], "current_date", y.now.Format("DATE '2006-01-02'")))
	}
	y.c.want("the manual's queries", len(queries), "20")
	return queries
}

// knownAnswer is the rows of an answer with spaces between, or some of them if it ends with " ...".
type knownAnswer string

func (k knownAnswer) check(t *testing.T, question int, got sqlResult) {
	text, partial := strings.CutSuffix(string(k), " ...")
	want := strings.Fields(text)
	lacks := slices.ContainsFunc(want, func(row string) bool { return !slices.Contains(got.rows, row) })
	if lacks || !partial && len(want) != len(got.rows) {
		t.Errorf("question %d gives %v, want %s", question, got.rows, k)
	}
}

// knownAnswers follow from the description of analystYear.
func (y *analystYear) knownAnswers() [20]knownAnswer {
	return [...]knownAnswer{
		"2026-10-01|4 2027-01-01|10 2027-03-01|10 2027-04-01|9 2027-07-01|9 2027-12-01|8 ...",
		"2026-11-01|1|25 2027-02-01|1|10 2027-03-01|0|0 2027-04-01|1|10 2027-07-01|1|11.11 ...",
		"2026-10-01|lake|4|2 2027-01-01|(none)|7|5 2027-03-01|(none)|1|1",
		"2026-12-01|EUR|357|119|119 2027-11-01|EUR|773.5|773.5|238 ...",
		"basic|basic|EUR|2100 home|home|EUR|1800 old|old|EUR|300 start|start|EUR|850 ...",
		"2027-04-01|EUR|660|NULL|NULL|0|0|-100|560 2027-05-01|EUR|560|NULL|NULL|0|0|NULL|560 " +
			"2027-06-01|EUR|560|NULL|NULL|90|0|NULL|650 2027-07-01|EUR|650|100|NULL|0|0|-50|700 ...",
		"2027-02-01|old|EUR|30 2027-04-01|start|EUR|50 2027-06-01|basic|EUR|50 2027-10-01|home|EUR|100 ...",
		"2027-10-01|Kiel|EUR|75 2027-08-01|Bonn|EUR|70 ...",
		"2027-04-01|flat|3|1 2027-09-01|flat|3|1 2027-09-01|house|4|0 ...",
		"lake|2027-03-01|EUR|2|200|200|200|100 lake|2027-04-01|EUR|2|200|0|200|100 ...",
		"EUR|178.5|119",
		"2027-11-01|7|8.1|1 ...", // ann and gus took 9 days, eve 39, and four had paid in advance
		"(none)|EUR|8|5050|631.25 lake|EUR|4|3700|925",
		"dan|dan|2027-06-01|EUR|30|50|2027-07-10",
		"fay|fay|outage|2027-08-10|2027-09-10 fay|fay|ticket|2027-08-10|2027-09-10",
		"NULL|2|2 price|1|1 quality|1|1 non_payment|1|1",
		knownAnswer("hal|(none)|" + y.customerOf("hal2") + "|lake"),
		"2027-11-01|3|7000000000|2000000000|4000000000",
		"intro|EUR|178.5|1",
		knownAnswer(y.customerOf("ida") + "|4000000000"),
	}
}

// consoleFigure says which report has the answer to a question. A name is "column=report's" where the two differ.
type consoleFigure struct {
	question             int
	report, by, measures string
}

func consoleFigures() []consoleFigure {
	return []consoleFigure{
		{1, "customer-base", "month", "customers=closing"},
		{2, "customer-base", "month", "churn churn_rate"},
		{3, "cohorts", "cohort branch", "customers remaining"},
		{4, "charged-invoiced-collected", "month", "charged invoiced collected"},
		{5, "revenue", "offering", "revenue"},
		{6, "recurring-revenue", "month", "opening new imported expansion contraction churn closing"},
		{7, "arpu", "month offering", "earned_arpu"},
		{8, "arpu", "month town", "earned_arpu"},
		{9, "customer-base", "month value=field_building", "opening churn"},
		{10, "arpu", "branch month", "customers revenue imported earned_arpu"},
		{10, "recurring-revenue", "branch month", "mrr=closing"},
		{11, "receivables", "", "owed overdue"},
		{13, "arpu", "branch", "customers revenue"},
		{16, "terminations", "reason", "services customers"},
		{18, "top-users", "month", "traffic"},
		{19, "promotions", "promotion", "cost customers"},
	}
}

func bothNames(list string) (inSQL, inReport []string) {
	for pair := range strings.FieldsSeq(list) {
		names := strings.Split(pair, "=")
		inSQL, inReport = append(inSQL, names[0]), append(inReport, names[len(names)-1])
	}
	return inSQL, inReport
}

func (y *analystYear) wantAsInReport(c consoleFigure, answer sqlResult) {
	keys, dimensions := bothNames(c.by)
	columns, measures := bothNames(c.measures)
	by := cmp.Or(strings.Join(dimensions, ","), "none")
	var report struct{ Items []map[string]string }
	y.c.get("/v1/reports/"+c.report+"?from=2026-10-01&through=2027-12-31&limit=1000&by="+by, &report)
	y.must(y.c.err)
	got, want := y.figures(answer.records(), keys, columns), y.figures(report.Items, dimensions, measures)
	if len(want) == 0 || !maps.Equal(got, want) {
		y.t.Errorf("question %d gives %v\nthe report %s %v", c.question, got, c.report, want)
	}
}

// figures sums each measure by the keys, because a report has a row for each source. It rounds to cents, and leaves out 0.
func (y *analystYear) figures(records []map[string]string, keys, measures []string) map[string]amount {
	const cent = whole / 100
	absent, month := strings.NewReplacer("NULL", "", "(none)", ""), regexp.MustCompile(`^(\d{4}-\d\d)-01$`)
	sums := map[string]amount{}
	for _, record := range records {
		var row string
		for _, key := range keys {
			row += month.ReplaceAllString(absent.Replace(record[key]), "$1") + "/"
		}
		for i, name := range measures {
			var value amount
			y.must(value.UnmarshalText([]byte(absent.Replace(record[name]))))
			sums[fmt.Sprint(row, i)] += (value + amount(cmp.Compare(value, 0))*cent/2) / cent * cent
		}
	}
	maps.DeleteFunc(sums, func(_ string, sum amount) bool { return sum == 0 })
	return sums
}

// wantNoStep checks that the branch has one ARPU in every whole month, and stays level after its last leaver.
func (y *analystYear) wantNoStep(answer sqlResult) {
	months := 0
	for _, r := range answer.records() {
		if r["branch"] != "lake" || r["month"] == "2027-12-01" {
			continue
		}
		months++
		y.c.want("the branch's ARPU in "+r["month"], r["earned_arpu"], "100")
		if r["month"] >= "2027-03" {
			y.c.want("the branch in "+r["month"], []string{r["customers"], r["revenue"], r["mrr"]}, "[2 200 200]")
		}
	}
	y.c.want("the branch's months", months, "14")
}
