package cockroach

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/jackc/pgx/v5"

	"meridian/central/base/store"
	"meridian/central/core/access/approvals"
)

type approvalStore struct{ *tx }

const proposalColumns = `id, action, body, says, reason, proposer, proposed_by, proposed_at, decider, decided_by, decided_at, outcome, answer`

func (t approvalStore) Insert(ctx context.Context, p approvals.Proposal, subjects []string) error {
	says, err := json.Marshal(p.Says)
	if err != nil {
		return fmt.Errorf("encode proposal %s: %w", p.ID, err)
	}
	_, err = t.exec(ctx, "insert a proposal", `INSERT INTO proposals (`+proposalColumns+`) VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13)`,
		p.ID, p.Action, p.Body, string(says), p.Reason, p.Proposer, p.ProposedBy, p.ProposedAt, p.Decider, p.DecidedBy, p.DecidedAt, string(p.Outcome), p.Answer)
	if err != nil || len(subjects) == 0 {
		return err
	}
	_, err = t.exec(ctx, "insert a proposal's subjects", `INSERT INTO proposal_subjects (subject, proposal)
		SELECT subject, $2::TEXT FROM unnest($1::TEXT[]) AS s (subject)`, subjects, p.ID)
	return err
}

func (t approvalStore) About(ctx context.Context, subjects []string, limit int) ([]approvals.Proposal, error) {
	return rows(ctx, t.tx, "proposals by subject", scanProposal, `SELECT `+proposalColumns+` FROM proposals
		WHERE id IN (SELECT proposal FROM proposal_subjects WHERE subject = ANY($1::TEXT[]))
		ORDER BY outcome <> '', proposed_at DESC, id LIMIT $2`, subjects, limit)
}

func scanProposal(r pgx.CollectableRow) (p approvals.Proposal, err error) {
	var says string
	if err := r.Scan(&p.ID, &p.Action, &p.Body, &says, &p.Reason, &p.Proposer, &p.ProposedBy, &p.ProposedAt, &p.Decider, &p.DecidedBy, &p.DecidedAt, &p.Outcome, &p.Answer); err != nil {
		return p, err
	}
	return p, json.Unmarshal([]byte(says), &p.Says)
}

func (t approvalStore) Get(ctx context.Context, id string) (approvals.Proposal, error) {
	return row(ctx, t.tx, "proposal", scanProposal, `SELECT `+proposalColumns+` FROM proposals WHERE id = $1`, id)
}

func (t approvalStore) Decide(ctx context.Context, p approvals.Proposal) error {
	return t.execN(ctx, 1, store.ErrConflict, "decide a proposal", `UPDATE proposals SET decider = $2, decided_by = $3, decided_at = $4, outcome = $5, answer = $6 WHERE id = $1 AND outcome = ''`,
		p.ID, p.Decider, p.DecidedBy, p.DecidedAt, string(p.Outcome), p.Answer)
}

func (t approvalStore) Open(ctx context.Context, since int64, limit int) ([]approvals.Proposal, error) {
	return rows(ctx, t.tx, "open proposals", scanProposal, `SELECT `+proposalColumns+` FROM proposals WHERE outcome = '' AND proposed_at >= $1 ORDER BY proposed_at, id LIMIT $2`, since, limit)
}
