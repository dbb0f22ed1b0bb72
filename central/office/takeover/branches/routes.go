package branches

import (
	"context"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/billing/runs"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/loop"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/support/tickets"
	"meridian/central/office/takeover/branches/internal/letter"
	"meridian/internal/takeover/pack"
)

// Path is where the API has the branches.
const Path = "/v1/branches"

const tag = "Branches"

type service struct {
	*feature.Env
	customers *records.Service
	tickets   *tickets.Service
	letters   *letter.Sender // nil: waves send none
	billing   *runs.Service  // nil: dry runs compare no bills
}

func readOp(path, id, summary string, and ...access.Permission) api.Op {
	return api.Op{
		Path: Path + path, ID: id, Summary: summary, Tag: tag, Permission: access.BranchesRead,
		And: append(and, access.MoneyRead), Scope: api.Filtered,
	}
}

func writeOp(path, id, summary string, and ...access.Permission) api.Op {
	return api.Op{Path: Path + path, ID: id, Summary: summary, Tag: tag, Permission: access.BranchesMigrate, And: and, Scope: api.National}
}

func (s *service) register() {
	env, base, a := s.Env, s.customers, s.API
	env.Jobs.Register(jobs.Kind{Name: runJob, Run: s.work})
	env.Jobs.Register(jobs.Kind{Name: handBackJob, Run: s.followRollBack})
	env.Jobs.ScheduleChore(jobs.Kind{Name: purgeJob, Run: jobs.Steps(s.purge)}, jobs.Every(24*time.Hour))
	loop.Start(env, loop.Loop{Name: "collect proxied logins for shadow mode", RealTime: true, Every: shadowEvery, Step: s.collectAll})
	env.Jobs.Register(jobs.Kind{Name: KeepJob, Run: jobs.Steps(s.keepEnded)})
	env.Core.Changes.Subscribe(s.resumePaid)
	env.Core.Changes.Subscribe(s.keepLeaving)
	base.Hold(records.Holder{Name: "imported_history", Export: exportCustomer, Erase: eraseCustomer})

	readtx.Get(env, readOp("", "list-branches", "List acquired branches"), s.list)
	api.Post(a, writeOp("", "create-branch", "Add an acquired branch"), s.create)
	readtx.Get(env, readOp("/{id}", "get-branch", "Get a branch and the state of its migration"), onBranch(s, s.get))
	api.Post(a, writeOp("/{id}/settings", "set-branch-settings", "Set the roll-back window and the go/no-go thresholds"), onBranch(s, s.setSettings))
	upload := writeOp("/{id}/packages", "upload-branch-package", "Upload a migration package, or a part of it")
	upload.MaxBody, upload.Unpacks = MaxPart/3*4+2*pack.MaxMapping, true
	api.Post(a, upload, onBranch(s, s.upload))
	api.Post(a, writeOp("/{id}/packages/delete", "delete-branch-packages",
		"Delete a branch's packages, findings and duplicates"), onBranch(s, s.deletePackages))
	s.preparationRoutes()

	api.Post(a, writeOp("/{id}/maps", "map-branch", "Find a package's plans, duplicates and login collisions"), s.starter(KindMap))
	readtx.Get(env, readOp("/{id}/plans", "list-branch-plans", "List the old plans and their offerings"), onBranch(s, s.listPlans))
	api.Post(a, writeOp("/{id}/plans", "map-branch-plan", "Map an old plan to an offering"), onBranch(s, s.mapPlan))
	api.Post(a, writeOp("/{id}/plans/grandfather", "grandfather-branch-plans",
		"Publish old plans as grandfathered offerings", access.CatalogWrite), onBranch(s, s.grandfather))
	readtx.Get(env, readOp("/{id}/duplicates", "list-branch-duplicates", "List customers who may be duplicates"), onBranch(s, s.listDuplicates))
	api.Post(a, writeOp("/{id}/duplicates", "decide-branch-duplicates", "Decide on duplicates"), onBranch(s, s.decideDuplicates))
	readtx.Get(env, readOp("/{id}/collisions", "list-branch-collisions",
		"List logins and contract numbers that exist in Meridian"), onBranch(s, s.listCollisions))

	api.Post(a, writeOp("/{id}/checks", "check-branch", "Check a package for fraud and dirty data"), s.starter(KindCheck))
	readtx.Get(env, readOp("/{id}/findings", "list-branch-findings", "List the findings of the latest check"), onBranch(s, s.listFindings))
	api.GetFile(a, readOp("/{id}/findings.xlsx", "export-branch-findings", "Download the findings as a workbook", access.PersonalRead),
		"application/vnd.openxmlformats-officedocument.spreadsheetml.sheet", s.exportFindings)
	api.Post(a, writeOp("/{id}/waivers", "waive-branch-findings", "Waive findings or differences, or withdraw waivers"), onBranch(s, s.waiveAny))

	api.Post(a, writeOp("/{id}/dry-runs", "dry-run-branch", "Reconcile a load without storing it"), s.starter(KindDryRun))
	readtx.Get(env, readOp("/{id}/bills", "list-branch-bills",
		"List each account's next three bills beside its last old one"), onBranch(s, s.listBills))
	readtx.Get(env, readOp("/{id}/access", "get-branch-access", "Group the latest dry run's access differences by cause"), onBranch(s, s.getAccess))
	readtx.Get(env, readOp("/{id}/differences", "list-branch-differences",
		"List the logins that Meridian would answer otherwise"), onBranch(s, s.listDifferences))
	api.Post(a, writeOp("/{id}/answers", "add-branch-answers", "Add answers of the old RADIUS server, to compare with"), onBranch(s, s.addAnswers))
	api.Post(a, writeOp("/{id}/parallel-runs", "parallel-run-branch",
		"Compare Meridian's charges for a period with the old system's"), onBranch(s, s.startParallel))
	wave := writeOp("/{id}/waves", "start-branch-wave", "Cut over a wave of accounts")
	wave.MayWait = true
	api.Query(a, readOp("/{id}/waves/preview", "preview-branch-wave", "Count the accounts and the balances that a wave would move"),
		s.previewWave)
	api.Post(a, wave, onBranch(s, s.startWave))
	api.Post(a, writeOp("/{id}/waves/{number}/resume", "resume-branch-wave", "Continue a wave that has failed"), onBranch(s, s.resumeWave))
	api.Post(a, writeOp("/{id}/waves/{number}/roll-back", "roll-back-branch-wave", "Roll a wave back"), onBranch(s, s.startRollBack))
	api.GetFile(a, readOp("/{id}/waves/{number}/export", "export-branch-wave",
		"Download the payments, charges and changes of a wave that was rolled back", access.PersonalRead),
		"text/csv; charset=utf-8", s.exportWave)

	const run = "/{id}/runs/{kind}/{number}"
	readtx.Get(env, readOp(run, "get-branch-run", "Get a run"), onBranch(s, s.getRun))
	readtx.Get(env, readOp(run+"/accounts", "list-branch-run-accounts", "List a run's reconciliation by account"), onBranch(s, s.listAccounts))
	readtx.Get(env, readOp(run+"/problems", "list-branch-run-problems",
		"List the rows that a run could not carry over as they are"), onBranch(s, s.listProblems))

	account := api.Refs{"id": api.AccountRef}
	readtx.Get(env, api.Op{Path: "/v1/accounts/{id}/imported-history", ID: "list-imported-history",
		Summary: "List an account's payments, charges and invoices in its old system",
		Tag:     tag, Permission: access.MoneyRead, Scope: api.ByRef, Refs: account}, imported(s, readEntries))
	readtx.Get(env, api.Op{Path: "/v1/accounts/{id}/imported-sessions", ID: "list-imported-sessions", Summary: "List an account's sessions in its old system",
		Tag: tag, Permission: access.SessionsRead, Scope: api.ByRef, Refs: account}, imported(s, readSessions))
}

func (s *service) preparationRoutes() {
	a := s.API
	readtx.Get(s.Env, api.Op{Path: "/v1/branch-names", ID: "list-branch-names",
		Summary: "List the acquired branches' names, for filters",
		Tag:     tag, Permission: access.CustomersRead, Or: []access.Permission{access.CampaignsSend},
		Scope: api.Filtered}, listNames)
	api.Post(a, writeOp("/{id}/region", "set-branch-region", "Give a branch without waves another region"),
		onBranch(s, s.setRegion))
	api.Post(a, writeOp("/{id}/delete", "delete-branch", "Delete a branch without waves, and its offerings",
		access.CatalogWrite),
		onBranch(s, s.remove))

	readtx.Get(s.Env, writeOp("/{id}/tables", "get-branch-tables", "Propose a mapping for uploaded tables",
		access.PersonalRead),
		onBranch(s, s.getTables))
	tables := writeOp("/{id}/tables", "map-branch-tables", "Say which uploaded table and column is which")
	tables.MaxBody, tables.Unpacks = pack.MaxMapping, true
	api.Post(a, tables, onBranch(s, s.setTables))
	api.GetFile(a, writeOp("/{id}/mapping.json", "export-branch-mapping", "Download the mapping of uploaded tables",
		access.PersonalRead),
		"application/octet-stream", s.exportMapping)

	api.Post(a, writeOp("/{id}/shadow", "set-up-branch-shadow",
		"Register a branch's NAS, and proxy their logins to its old server",
		access.RadiusConfigure), onBranch(s, s.setUpShadow))
	api.Get(a, writeOp("/{id}/shadow", "test-branch-shadow", "Have each node try the old server"), s.testShadow)
	api.Post(a, writeOp("/{id}/statements", "start-branch-statement",
		"Make the acquisition statement of the package and of the live branch"),
		onBranch(s, s.startStatement))
}

// call is a request about one branch, in its transaction.
type call struct {
	*api.Call
	tx     store.Tx
	branch Branch
}

type branchRequest interface{ branchID() string }

func (r Ref) branchID() string { return r.Branch }

// onBranch makes a route of a handler that reads or changes a branch in the user's regions.
func onBranch[In branchRequest, Out any](s *service, fn func(context.Context, *call, In) (Out, error)) api.Writer[In, Out] {
	return func(ctx context.Context, tx store.Tx, c *api.Call, in In) (out Out, err error) {
		b, err := s.branch(ctx, tx, in.branchID())
		if err != nil {
			return out, err
		}
		if !c.User.InRegion(b.Region) {
			return out, missingBranch(b.ID)
		}
		c.Object = "branch/" + b.ID
		return fn(ctx, &call{c, tx, b}, in)
	}
}

// starter starts a step that takes no arguments.
func (s *service) starter(kind string) api.Writer[Ref, Run] {
	return onBranch(s, func(ctx context.Context, c *call, _ Ref) (Run, error) { return s.start(ctx, c, kind, Request{}) })
}
