package replies

import (
	"io"
	"slices"
	"strings"

	"meridian/central/api"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
	"meridian/radius/dictionary"
	"meridian/radius/nasprofile"
)

func (n VendorProfileName) page(action string) string {
	return web.URL(profilesHome+action, "name", n.Name, "region", n.Region)
}

func profilesPage(r *console.Request) error {
	var list api.List[VendorProfile]
	if err := r.Get(ProfilesPath, &list); err != nil {
		return err
	}
	return r.Render(web.T(r, "Vendor profiles"), profilesView(r, list.Items))
}

func editProfilePage(r *console.Request) error {
	var list api.List[VendorProfile]
	if err := r.Get(ProfilesPath, &list); err != nil {
		return err
	}
	find := func(name VendorProfileName) int {
		return slices.IndexFunc(list.Items, func(p VendorProfile) bool { return p.VendorProfileName == name })
	}
	at := find(VendorProfileName{r.Query("name"), r.Query("region")})
	if at < 0 {
		return r.Redirect(profilesHome, "")
	}
	p := list.Items[at]
	if f := r.Form; !r.Submitted() {
		f.Fill(p)
		f.Set("identify", slices.DeleteFunc(nasprofile.Identifiers(), func(name string) bool {
			return !slices.ContainsFunc(p.Identify, func(chosen string) bool { return strings.EqualFold(chosen, name) })
		})...)
	} else if f.Require(r, "name", "accept", "identify") {
		in := VendorProfile{VendorProfileName: web.Bind(r, f, VendorProfileName{}), Spec: web.Bind(r, f, nasprofile.Spec{})}
		in.Accept, in.CoA = splitLines(f.Values.Get("accept")), splitLines(f.Values.Get("coa"))
		if other := find(in.VendorProfileName); other >= 0 && other != at {
			f.Fail("name", web.T(r, "Another profile has this name and region. Edit that one."))
		}
		if r.Submit(ProfilesPath, in, nil) {
			return saved(r, profilesHome)
		}
	}
	regions, err := regionOptions(r, true)
	if err != nil {
		return err
	}
	title := web.T(r, "Profile {name}", p.Name)
	return r.Render(title, profileForm(title, r.Form, regions))
}

func uploadDictionary(r *console.Request) bool {
	file, header, err := r.HTTP.FormFile("text")
	if err != nil || header.Size > dictionary.MaxText {
		r.Form.Fail("text", web.T(r, "Choose a file of at most 256 KiB."))
	}
	if err != nil {
		return false
	}
	defer func() { _ = file.Close() }()
	text, err := io.ReadAll(io.LimitReader(file, dictionary.MaxText))
	return r.Check(err) && r.Submit(DictionariesPath, DictionaryUpload{DictionaryName{header.Filename}, string(text)}, nil)
}

func dictionariesPage(r *console.Request) error {
	if r.Submitted() && uploadDictionary(r) {
		return r.Redirect(dictionariesHome, web.T(r, "The dictionary was uploaded."))
	}
	var files api.List[DictionarySummary]
	if err := r.Get(DictionariesPath, &files); err != nil {
		return err
	}
	var names api.List[AttributeDefinition]
	if err := r.Get(web.URL(NamesPath, "contains", r.Query("contains"), "after", r.Query("after"), "limit", "50"), &names); err != nil {
		return err
	}
	return r.Render(web.T(r, "Dictionaries"), dictionariesView(r, files.Items, names))
}

func dictionaryColumns(r *console.Request) []web.Column[DictionarySummary] {
	return []web.Column[DictionarySummary]{
		{Title: web.T(r, "Name"), Cell: func(d DictionarySummary) web.Cell { return web.ID(d.Name) }},
		{Title: web.T(r, "Attributes"), Numeric: true, Cell: func(d DictionarySummary) web.Cell { return web.Text(web.Number(r, d.Attributes)) }},
		{Hide: !mayEdit(r, ""), Cell: func(d DictionarySummary) web.Cell {
			return web.Link(web.T(r, "Remove"), web.URL(dictionariesHome+"/remove", "name", d.Name))
		}},
	}
}

func nameColumns(r *console.Request) []web.Column[AttributeDefinition] {
	return []web.Column[AttributeDefinition]{
		{Title: web.T(r, "Name"), Cell: func(a AttributeDefinition) web.Cell { return web.ID(a.Name) }},
		{Title: web.T(r, "Type"), Cell: func(a AttributeDefinition) web.Cell { return web.ID(a.Type).WithNote(strings.Join(a.Values, ", ")) }},
	}
}
