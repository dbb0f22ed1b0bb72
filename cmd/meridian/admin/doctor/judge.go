package doctor

import (
	"fmt"
	"strconv"
	"time"
)

// Level says how much a finding matters.
type Level string

// The levels.
const (
	OK      Level = "ok"
	Advice  Level = "advice"  // the centre works, but slower or with less margin
	Problem Level = "problem" // money or service is at risk
)

// Finding is the result of one check.
type Finding struct {
	Check  string `json:"check"`
	Level  Level  `json:"level"`
	Found  string `json:"found"`
	Change string `json:"change,omitempty"`
}

const (
	// connectionsNeeded is for two servers with the largest default pool, and for commands such as verify.
	connectionsNeeded = 95
	pageBytes         = 8 << 10
)

func (f *facts) number(name string) int64 {
	n, _ := strconv.ParseInt(f.settings[name], 10, 64) // a setting that the server lacks counts as 0
	return n
}

// check returns a finding that has a level and a change only if ok is false.
func check(name string, ok bool, level Level, found, change string) Finding {
	if ok {
		return Finding{Check: name, Level: OK, Found: found}
	}
	return Finding{Check: name, Level: level, Found: found, Change: change}
}

func (f *facts) setting(name string, ok bool, level Level, change string) Finding {
	return check(name, ok, level, f.settings[name], change)
}

func (f *facts) on(name string, level Level, why string) Finding {
	return f.setting(name, f.settings[name] != "off", level, "Turn it on. "+why)
}

func (f *facts) atLeast(name string, least int64, why string) Finding {
	return f.setting(name, f.number(name) >= least, Advice, fmt.Sprintf("Set it to %d. %s", least, why))
}

func (f *facts) judge() []Finding {
	const lockWhy = "With less, serializable transactions on different rows restart each other."
	buffers, free := f.number("shared_buffers")*pageBytes>>20, f.number("max_connections")-f.number("superuser_reserved_connections")
	return []Finding{
		f.version(),
		check("role", !f.Standby && f.settings["default_transaction_read_only"] == "off", Problem, f.role(),
			"Name the primary in the URL, or name all hosts, and leave default_transaction_read_only off."),
		check("privileges", f.MayCreate, Problem, yesNo(f.MayCreate)+": the user may create tables and schemas",
			"Make the URL's user the owner of the database, because migrations need that."),
		check("commit functions", f.MayGuard, Problem, yesNo(f.MayGuard)+": the user may read and write the log's position",
			"Grant EXECUTE on pg_logical_emit_message, pg_last_wal_replay_lsn and pg_current_wal_insert_lsn. "+
				"Without them a repeated payment does not wait for the standbys."),
		f.setting("server_encoding", f.settings["server_encoding"] == "UTF8", Problem, "Create the database with ENCODING 'UTF8'."),
		check("collation", f.Collation == "C" || f.Collation == "POSIX", Advice, f.Collation,
			"Create the database with LOCALE 'C'. Other collations are slower, and may change with the operating system."),
		f.on("fsync", Problem, "A power failure can destroy the database."),
		f.on("full_page_writes", Problem, "A power failure can damage pages."),
		f.commit(),
		f.replication(),
		check("replication slots", f.IdleSlots == 0, Advice, fmt.Sprintf("%d without a consumer", f.IdleSlots),
			"Start their standbys or drop them. Each keeps the write-ahead log until the disk is full."),
		f.on("archive_mode", Advice, "Without an archive of the log, a restore loses everything since the last backup."),
		f.on("data_checksums", Advice, "Damage on the disk goes unnoticed without them. pg_checksums adds them to a stopped server."),
		f.on("autovacuum", Problem, "Tables grow, and queries are planned without statistics."),
		check("transaction ids", f.OldestXID < 1_000_000_000, Problem, fmt.Sprintf("the oldest is %d behind", f.OldestXID),
			"Run VACUUM, and end old transactions. PostgreSQL stops taking writes near 2 000 000 000."),
		check("max_connections", free >= connectionsNeeded || f.pooled, Advice, f.settings["max_connections"],
			"Allow store_connections plus 6 for each centre server, and a few more for commands."),
		check("shared_buffers", buffers >= 512, Advice, fmt.Sprintf("%d MiB", buffers), "Set it to a quarter of the machine's memory."),
		f.atLeast("max_wal_size", 2048, "The unit is MiB. With less, a busy centre causes a checkpoint every few seconds."),
		f.atLeast("max_pred_locks_per_transaction", 1024, lockWhy),
		f.atLeast("max_pred_locks_per_relation", 10_000, lockWhy),
		f.atLeast("max_pred_locks_per_page", 64, lockWhy),
		check("clock", f.clockDistance < time.Second, Advice, f.clockDistance.Round(time.Millisecond).String()+" from this machine's",
			"Synchronise both machines with NTP."),
		check("pooler", !f.pooled, Advice, yesNo(f.pooled),
			"Connect directly if the database has enough connections. Behind a pooler, each statement is planned again."),
	}
}

func yesNo(b bool) string {
	if b {
		return "yes"
	}
	return "no"
}

func (f *facts) role() string {
	switch {
	case f.Standby:
		return "standby"
	case f.settings["default_transaction_read_only"] != "off":
		return "read-only"
	}
	return "primary"
}

func (f *facts) version() Finding {
	major, level := f.number("server_version_num")/10_000, Advice
	if major < 13 { // it lacks gen_random_uuid
		level = Problem
	}
	return check("version", major >= 15, level, "PostgreSQL "+f.settings["server_version"], "Upgrade to PostgreSQL 15 or newer.")
}

func (f *facts) commit() Finding {
	const name = "synchronous_commit"
	mode := f.settings[name]
	safe := mode == "on" || mode == "remote_apply" || mode != "off" && f.settings["synchronous_standby_names"] == ""
	return f.setting(name, safe, Problem, "Set it to on, also for the user and the database. Acknowledged payments can be lost.")
}

func (f *facts) replication() Finding {
	names := f.settings["synchronous_standby_names"]
	out := Finding{Check: "replication", Level: Problem, Found: fmt.Sprintf("connected standbys: %d; synchronous_standby_names: %q", f.Standbys, names)}
	switch {
	case names == "" && f.Standbys == 0:
		out.Level, out.Change = Advice, "Add two standbys. The office stops while this server is down."
	case names == "":
		out.Change = "Set synchronous_standby_names, or Patroni's synchronous_mode_strict. A failover now loses the last payments."
	case f.Standbys == 0 || f.Synchronous == 0:
		out.Change = "Start a synchronous standby. Every write hangs until one is connected."
	case f.Standbys == 1:
		out.Level, out.Change = Advice, "Add a second standby. Every write hangs while the only one is down."
	case f.Synchronous < 0:
		out.Level, out.Change = Advice, "Grant pg_read_all_stats to the user, so that this check can see which standbys are synchronous."
	default:
		out.Level = OK
	}
	return out
}
