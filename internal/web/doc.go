// Package web is the kit for Meridian's pages: layout, components, translations and formats. It knows no billing.
//
// Pages are rendered on the server with templ and work as plain links and forms. [Site.Handler] wraps them with
// security headers, the assets and the reader's [Locale]. The Content-Security-Policy forbids style attributes and
// inline scripts: use the components, or the classes at the top of assets/app.css.
//
// # A page
//
//	templ ticketPage(t Ticket, f *web.Form) {
//		@web.Header(web.Head{Title: t.Subject, Tags: []web.Cell{web.Tag(web.Warn, web.T(ctx, "Open"))},
//			Actions: []web.Action{{Label: web.T(ctx, "Reply"), Href: "reply", Primary: true}}})
//		@web.Tiles(web.Tile{Label: web.T(ctx, "Balance"), Value: web.Money(ctx, t.Balance, t.Currency)})
//		@web.Card(web.T(ctx, "Refund")) {
//			@f.Post("") {
//				@f.Input(web.Field{Name: "amount", Label: web.T(ctx, "Amount"), Type: "decimal", Required: true})
//				@web.Submit(web.T(ctx, "Refund"), "/console/tickets")
//			}
//		}
//	}
//
// The components are:
//
//   - structure: [Layout], [Bare], [Header], [Tabs], [Tiles], [Card], [Columns], [Stack], [Live]
//   - content: [Notice], [Facts], [Timeline], [Progress], [Empty], [Button], [Code], [BarChart], [LineChart]
//   - lists: [Table], [Filters], [Pager]
//   - forms: [Form] and its methods, [Submit]
//
// A [Cell] is one value in a table, a list of facts or a header. [Text], [Link], [Tag], [ID], [MoneyCell] and
// [TimeCell] make cells, and a cell is a component itself: @web.Tag(web.OK, "…").
//
// # Translations
//
// The English text is the key. Placeholders have names, and arguments fill them in the order in which they first
// appear in the English text. Components translate nothing that is passed to them.
//
//	web.T(ctx, "{region} offline for {time}", name, web.Duration(ctx, d))
//	web.N(ctx, count, "{n} session", "{n} sessions")
//	web.Mark("Regions") // only marks the text; web.T(ctx, variable) translates it later
//
// The translations are in internal/web/lang/builtin, one PO file for each language. `make texts` adds new texts there and
// removes unused ones; a test fails while one is not translated. An API error's message is translated if the file has
// it. To word a text differently for one feature, add an entry whose msgctxt is the feature's [Context].
//
// # Formats
//
// [Money], [Price], [Number], [Bytes], [Speed], [Date], [DateTime], [Ago] and [Duration] follow the reader's language and time
// zone. Their results, and the arguments of [T], keep their order inside text of the other direction.
//
// In a [Sandbox], "today" and "ago" follow its clock. Format an instant of real time with the context of [RealTime].
package web
