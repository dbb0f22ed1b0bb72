package suite_test

import (
	"encoding/base64"
	"testing"

	"meridian/central/office/takeover/branches"
	"meridian/central/office/testkit"
)

func TestBranchRemembersItsEncoding(t *testing.T) {
	t.Parallel()
	f := newBranch(t, testkit.Start(t).Centre, "net")
	file := spreadsheets(",", "accounts", "id,customer\n1,1", "plans", "id,name,price\n1,\xc4\xee\xec,10",
		"subscriptions", "id,account,plan,login,password\n1,1,1,ann,pw")
	planName := func() string { return list[branches.Plan](f, f.path+"/plans")[0].Name }

	f.Post(f.path+"/packages", branches.Upload{Content: base64.StdEncoding.EncodeToString(file)}, nil)
	f.Contains(f.try("/maps", "{}").Error, "plans.csv:2: the file is not utf-8 text")
	f.Post(f.path+"/packages", branches.Upload{Content: base64.StdEncoding.EncodeToString(file), Encoding: "cp1251"}, nil)
	f.upload(file)
	f.Equal("the plan of the next upload", planName(), "Дом")

	// Release 0.5.0 guessed the encoding, and left only a note.
	f.Exec(`DELETE FROM branch_decisions WHERE kind = 'encoding'`)
	f.Exec(`UPDATE branch_runs SET result = '{"notes":["plans.csv:2: the file is not UTF-8 and was read as windows-1251"]}'`)
	f.Upgrade("branches.encodings")
	f.Upgrade("branches.encodings")
	f.run("/maps", "{}")
	f.Equal("the plan after the upgrade", planName(), "Дом")
}
