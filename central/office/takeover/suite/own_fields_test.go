package suite_test

import (
	"archive/zip"
	"bytes"
	"fmt"
	"io"
	"testing"
	"time"

	"meridian/central/office/takeover/branches"
	"meridian/central/office/testkit"
)

func TestOwnFieldsInAMigrationPackage(t *testing.T) {
	t.Parallel()
	f := newBranch(t, testkit.StartWithFields(t).Centre, "fields")
	var file bytes.Buffer
	archive := zip.NewWriter(&file)
	for name, text := range map[string]string{
		"branch": "name,currency,time_zone,extracted_at\nfields,EUR,UTC," + time.Now().UTC().Format(time.RFC3339),
		"plans":  "id,price\np,20", "customers": "id,name,fields.floor,fields.word\n1,Ann Lee,top,Swordfish",
		"accounts":      "id,customer,balance\n1,1,0",
		"subscriptions": "id,account,plan,login,password,fields.laid,imsi\n1,1,p,ann,secret,2020-05-01,001010000000007",
	} {
		table, err := archive.Create(name + ".csv")
		testkit.Must(t, err)
		_, err = io.WriteString(table, text+"\n")
		testkit.Must(t, err)
	}
	testkit.Must(t, archive.Close())
	f.upload(file.Bytes())
	f.Post(f.path+"/plans", branches.MapRequest{Plan: list[branches.Plan](f, f.path+"/plans")[0].Key, Offering: "home"}, nil)
	f.waiveAll()
	f.Contains(fmt.Sprint(f.problems(f.run("/waves", everyone))), "fields.floor: not a number")
	f.Want(f.Text(`SELECT id FROM subscriptions WHERE login = 'ann'`),
		f.IDsAt("/v1/subscriptions?fields=word%3Dswordfish%0Alaid%3D2020-05-01"))
	f.Want("[Ann Lee by field] [Ann Lee by field]", found(f.Client, "swordfish"), found(f.Client, "2020-05-01"))
	identifiers := "/v1/subscriptions/" + f.Text(`SELECT id FROM subscriptions WHERE login = 'ann'`) + "/identifiers"
	f.Contains(f.Do("GET", identifiers, "", nil).Body, "001010000000007")
}

func TestOwnFieldsOfAPackageAreReadLikeItsOtherColumns(t *testing.T) {
	t.Parallel()
	f := newBranch(t, testkit.StartWithFields(t).Centre, "marks")
	f.upload(spreadsheets(",", "plans", "id,price\np,20", "accounts", "id,customer,balance\n1,1,0\n2,2,0\n3,3,0",
		"subscriptions", "id;account;plan;login;password;fields.laid;fields.floor\n"+
			"1;1;p;ann;secret;05/01/2020;1.250\n2;2;p;bob;secret;12/31/2020;"))
	f.Post(f.path+"/plans", branches.MapRequest{Plan: list[branches.Plan](f, f.path+"/plans")[0].Key, Offering: "home"}, nil)
	f.waiveAll()
	f.Contains(fmt.Sprint(f.problems(f.run("/waves", everyone))), "fields.floor: can be read in two ways")
	f.Want(f.Text(`SELECT id FROM subscriptions WHERE login = 'ann'`), f.IDsAt("/v1/subscriptions?fields=laid%3D2020-05-01"))
	f.Want("", f.IDsAt("/v1/subscriptions?fields=floor%3D1.25")+f.IDsAt("/v1/subscriptions?fields=floor%3D1250"))
}
