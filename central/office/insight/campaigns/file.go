package campaigns

import (
	"context"
	"slices"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/idfile"
)

const (
	fileBatch = 2000 // rows that are looked up and stored at a time
	maxLines  = 1000 // skipped rows that are named for each reason; the rest are only counted
)

// fileResult is what a campaign's file has selected.
type fileResult struct {
	idfile.Summary
	Customers int64         `doc:"Those whom its rows name, before the filters and consent." json:"customers"`
	Skipped   []skippedRows `json:"skipped,omitempty"`
}

type skippedRows struct {
	Reason string  `json:"reason"`
	Count  int     `json:"count"`
	Lines  []int64 `doc:"The first 1000." json:"lines"`
}

func (f *fileResult) skip(line int64, reason string) {
	i := slices.IndexFunc(f.Skipped, func(s skippedRows) bool { return s.Reason == reason })
	if i < 0 {
		i = len(f.Skipped)
		f.Skipped = append(f.Skipped, skippedRows{Reason: reason})
	}
	s := &f.Skipped[i]
	s.Count++
	if s.Count <= maxLines {
		s.Lines = append(s.Lines, line)
	}
}

// setDraft gives a campaign a checked draft. Its file stays unless the draft says otherwise, so that a change of the
// text cannot widen the audience.
func (c *Campaign) setDraft(ctx context.Context, tx store.Tx, user access.Principal, d CampaignDraft) error {
	c.CampaignDraft = d
	c.File, c.FileOf, c.NoFile, c.Encoding = nil, "", false, ""
	ways := slices.DeleteFunc([]bool{d.File != nil, d.FileOf != "", d.NoFile}, func(on bool) bool { return !on })
	if len(ways) > 1 {
		return fault.Bad("file", "", "the selection is not clear", "give only one of file, file_of and no_file")
	}
	if len(ways) == 0 || d.FileOf == c.ID && c.FromFile != nil {
		return nil
	}
	c.FromFile = nil
	_, err := db.Exec(ctx, tx, "delete a campaign's file", `DELETE FROM campaign_files WHERE campaign = $1`, c.ID)
	switch {
	case err != nil:
		return err
	case d.File != nil:
		return c.storeFile(ctx, tx, user, *d.File, d.Encoding)
	case d.FileOf != "":
		return c.copyFile(ctx, tx, d.FileOf)
	}
	return nil
}

func (c *Campaign) storeFile(ctx context.Context, tx store.Tx, user access.Principal, encoded, encoding string) error {
	file, err := idfile.Read(ctx, encoded, encoding, user.Can(access.PersonalRead))
	if err != nil {
		return err
	}
	c.FromFile = &fileResult{Summary: file.Summary}
	for rows := range slices.Chunk(file.Rows, fileBatch) {
		matches, err := idfile.Find(ctx, tx, db.Column(rows, func(r idfile.Row) idfile.Key { return r.Key }))
		if err != nil {
			return err
		}
		var ids []string
		for _, r := range rows {
			if owner, reason := matches.One(r.Key); reason == "" {
				ids = append(ids, owner.Customer)
			} else {
				c.FromFile.skip(r.Line, reason)
			}
		}
		added, err := db.Exec(ctx, tx, "store a campaign's file", `INSERT INTO campaign_files (campaign, customer)
			SELECT $1::TEXT, id FROM unnest($2::TEXT[]) AS t (id) ON CONFLICT (campaign, customer) DO NOTHING`, c.ID, ids)
		if err != nil {
			return err
		}
		c.FromFile.Customers += added
	}
	return nil
}

func (c *Campaign) copyFile(ctx context.Context, tx store.Tx, from string) error {
	found, err := read(ctx, tx, `id = $1`, from)
	if err != nil {
		return err
	}
	if len(found) == 0 || found[0].FromFile == nil {
		return fault.Bad("file_of", from, "no campaign with this id has a file", "choose one from the list of campaigns")
	}
	c.FromFile = found[0].FromFile
	_, err = db.Exec(ctx, tx, "copy a campaign's file", `INSERT INTO campaign_files (campaign, customer)
		SELECT $1::TEXT, customer FROM campaign_files WHERE campaign = $2`, c.ID, from)
	return err
}

func mergeFiles(ctx context.Context, tx store.Tx, from, to string) error {
	const listed = `campaign IN (SELECT id FROM campaigns) AND customer = $1`
	_, err := db.Exec(ctx, tx, "move a customer in campaigns' files", `INSERT INTO campaign_files (campaign, customer)
		SELECT campaign, $2::TEXT FROM campaign_files WHERE `+listed+` ON CONFLICT (campaign, customer) DO NOTHING`, from, to)
	if err != nil {
		return err
	}
	_, err = db.Exec(ctx, tx, "remove a customer from campaigns' files", `DELETE FROM campaign_files WHERE `+listed, from)
	return err
}
