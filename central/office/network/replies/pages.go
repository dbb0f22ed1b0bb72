package replies

import (
	"cmp"
	"strconv"
	"strings"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/internal/setting/reply"
	"meridian/internal/web"
	"meridian/internal/web/radiusview"
)

const textContext = web.Context("replies")

const (
	attributesHome   = "/console/replies"
	profilesHome     = attributesHome + "/profiles"
	dictionariesHome = attributesHome + "/dictionaries"
	gardensHome      = attributesHome + "/gardens"
	testHome         = "/console/test-login"
)

func registerPages(c *console.Console) {
	const read, write = access.NetworkRead, access.RadiusConfigure
	pages := c.Pages(textContext)
	pages.Get(attributesHome, read, attributesPage)
	pages.Form(attributesHome+"/choose", write, choosePage)
	pages.Form(attributesHome+"/edit", write, editAttributesPage)
	pages.Get(profilesHome, read, profilesPage)
	pages.Form(profilesHome+"/edit", write, editProfilePage)
	pages.Form(profilesHome+"/remove", write, removePage(profilesHome, ProfilesPath,
		web.Mark("Its NAS return to the profile of all regions, or to the built-in one.")))
	pages.Get(dictionariesHome, read, dictionariesPage)
	pages.Post(dictionariesHome, write, dictionariesPage)
	pages.Form(dictionariesHome+"/remove", write, removePage(dictionariesHome, DictionariesPath, web.Mark("Its attributes can no longer be used.")))
	pages.Get(gardensHome, read, gardensPage)
	pages.Form(gardensHome+"/edit", write, editGardenPage)
	pages.Form(gardensHome+"/remove", write, removePage(gardensHome, GardensPath,
		web.Mark("Blocked subscribers are refused again. Sessions in the garden run until they time out.")))
	pages.Get(testHome, access.SessionsRead, testPage)
}

func testPage(r *console.Request) error {
	var out *reply.LoginOutcome
	var problem string
	if t := reply.ReadTestLogin(r.HTTP.URL.Query()); t.NAS != "" {
		if err := r.Get(reply.TestPath+"?"+t.Encode(), &out); err != nil {
			problem = r.Explain(err)
		}
	}
	const most = 500
	var list struct{ NAS []struct{ ID string } }
	var ids []string
	if r.Can(access.NetworkRead) && r.Get("/v1/nas?limit="+strconv.Itoa(most), &list) == nil && len(list.NAS) < most { // otherwise the id is typed
		for _, nas := range list.NAS {
			ids = append(ids, nas.ID)
		}
	}
	return r.Render(web.T(r, "Test a login"), radiusview.TestLogin(r.HTTP.URL.Query(), ids, out, problem))
}

// removePage confirms the removal of the setting that the page's address names.
func removePage(home, route, consequence string) console.Handler {
	return func(r *console.Request) error {
		in := struct {
			Name   string `json:"name,omitempty"`
			Region string `json:"region,omitempty"`
		}{r.Query("name"), r.Query("region")}
		title := web.T(r, "Remove {name}", in.Name)
		switch {
		case home == gardensHome && in.Region != "" && r.User.InRegion(in.Region):
			title = web.T(r, "Turn off the walled garden of {region}", in.Region)
		case in.Name == "":
			return r.Redirect(home, "")
		}
		if r.Form.Confirmed() && r.Submit(route+"/remove", in, nil) {
			return saved(r, home)
		}
		return r.Render(title, removeView(title, home, web.T(r, consequence), r.Form))
	}
}

func saved(r *console.Request, home string) error {
	return r.Redirect(home, web.T(r, "Saved. The change applies to new logins."))
}

// regionOptions lists the user's regions. With all, a user without a limit can also choose all of them.
func regionOptions(r *console.Request, all bool) (options []web.Option, err error) {
	if all && !r.User.Limited() {
		options = []web.Option{{Label: web.T(r, "All regions")}}
	}
	var regions api.List[struct{ Name string }]
	err = r.Get("/v1/network/regions", &regions)
	for _, region := range regions.Items {
		options = append(options, web.Options(region.Name)...)
	}
	return options, err
}

func regionName(r *console.Request, region string) string {
	return cmp.Or(region, web.T(r, "All regions"))
}

// mayEdit reports whether the user can change a setting of a region, or of all if region is empty.
func mayEdit(r *console.Request, region string) bool {
	return r.Can(access.RadiusConfigure) && (region != "" || !r.User.Limited())
}

// splitLines splits a text into lines of attributes. It keeps empty lines, so that an error names the right one.
func splitLines(text string) (lines []string) {
	for line := range strings.Lines(strings.TrimRight(strings.TrimPrefix(text, "\ufeff"), " \t\r\n")) {
		lines = append(lines, strings.TrimSpace(line))
	}
	return lines
}
