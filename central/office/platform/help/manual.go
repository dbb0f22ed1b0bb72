package help

import (
	"bytes"
	"fmt"
	"io/fs"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/extension"
	"github.com/yuin/goldmark/text"
	"github.com/yuin/goldmark/util"

	"meridian/internal/web/lang"
)

// manual is every page, rendered and indexed. It does not change once it is read.
type manual struct {
	pages     []*page
	byAddress map[string]*page
}

type page struct {
	file, address, title string
	html                 string
	sections             []*section // the first is the text under the title
	links                []string   // addresses of pages, in the order of the text
}

// section is a heading and the text up to the next one.
type section struct {
	page             *page
	address, heading string
	level            int
	text             string
	phrase           string         // the stems of the heading and the text
	words, titled    map[string]int // how often each stem is in the text, and in the heading
}

// addressOf returns the address of a Markdown file of the repository.
func addressOf(file string) string {
	file = strings.TrimPrefix(strings.TrimPrefix(file, "docs/"), "ops/")
	return Base + "/" + strings.ToLower(strings.TrimSuffix(strings.TrimSuffix(file, "README.md"), ".md"))
}

func read(files fs.FS) (*manual, error) {
	m := &manual{byAddress: map[string]*page{}}
	err := fs.WalkDir(files, ".", func(file string, _ fs.DirEntry, err error) error {
		if err != nil || path.Ext(file) != ".md" {
			return err
		}
		p := &page{file: file, address: addressOf(file)}
		m.pages, m.byAddress[p.address] = append(m.pages, p), p
		return p.read(files)
	})
	if err != nil {
		return nil, fmt.Errorf("read the manual: %w", err)
	}
	return m, nil
}

// listedIn returns the pages of a part, in the order in which its index first links to them.
func (m *manual) listedIn(index *page) (out []*page) {
	for _, address := range index.links {
		if p := m.byAddress[address]; p != index && strings.HasPrefix(address, index.address) && !slices.Contains(out, p) {
			out = append(out, p)
		}
	}
	return out
}

// scrollingTables lets a wide table scroll inside the page. Only the renderer can have written these tags.
var scrollingTables = strings.NewReplacer("<table>", `<div class="scroll" tabindex="0"><table>`, "</table>", "</table></div>")

// read renders the page. The renderer leaves out raw HTML and links that would run a script.
func (p *page) read(files fs.FS) error {
	source, err := fs.ReadFile(files, p.file)
	if err != nil {
		return err
	}
	// The Content-Security-Policy forbids the style attribute, with which cells are aligned by default.
	markdown := goldmark.New(goldmark.WithExtensions(extension.NewTable(extension.WithTableCellAlignMethod(extension.TableCellAlignAttribute))))
	document := markdown.Parser().Parse(text.NewReader(source))
	p.divide(document, source)
	p.relink(document, files)
	var html bytes.Buffer
	if err := markdown.Renderer().Render(&html, source, document); err != nil {
		return fmt.Errorf("%s: %w", p.file, err)
	}
	p.html = scrollingTables.Replace(html.String())
	return nil
}

var notInAnchor = regexp.MustCompile(`[^\p{L}\p{N}_ -]`)

// divide finds the sections. Their headings get the anchors that GitHub gives them, so one link serves in both places.
func (p *page) divide(document ast.Node, source []byte) {
	seen := map[string]int{}
	current := &section{page: p, address: p.address, level: 1}
	p.sections = []*section{current}
	for block := document.FirstChild(); block != nil; block = block.NextSibling() {
		words := plainText(block, source)
		heading, ok := block.(*ast.Heading)
		if !ok {
			current.text += words + " "
			continue
		}
		anchor := strings.ReplaceAll(notInAnchor.ReplaceAllString(strings.ToLower(words), ""), " ", "-")
		if seen[anchor]++; seen[anchor] > 1 {
			anchor += "-" + strconv.Itoa(seen[anchor]-1)
		}
		heading.SetAttributeString("id", []byte(anchor))
		if p.title == "" {
			p.title, current.heading = words, words
			continue
		}
		current = &section{page: p, address: p.address + "#" + anchor, heading: words, level: heading.Level}
		p.sections = append(p.sections, current)
	}
	for _, s := range p.sections {
		s.words, s.titled = countStems(s.text), countStems(s.heading)
		s.phrase = phraseOf(stems(s.heading + " " + s.text))
	}
}

// walk visits the nodes below root, parents first.
func walk(root ast.Node, visit func(ast.Node)) {
	for n := root.FirstChild(); n != nil; n = n.NextSibling() {
		visit(n)
		walk(n, visit)
	}
}

func plainText(block ast.Node, source []byte) string {
	var out []byte
	add := func(n ast.Node) {
		if n.Type() == ast.TypeBlock {
			out = append(out, ' ')
		}
		switch n := n.(type) {
		case *ast.Text:
			out = append(out, util.ResolveEntityNames(util.UnescapePunctuations(n.Segment.Value(source)))...)
			if n.SoftLineBreak() {
				out = append(out, ' ')
			}
		case *ast.FencedCodeBlock, *ast.CodeBlock:
			out = append(out, n.Lines().Value(source)...)
		}
	}
	add(block)
	walk(block, add)
	return strings.Join(strings.Fields(string(out)), " ")
}

// relink points links at the pages' addresses. A link to a file that is not in the manual becomes its text.
func (p *page) relink(document ast.Node, files fs.FS) {
	var dead []ast.Node
	walk(document, func(n ast.Node) {
		if image, ok := n.(*ast.Image); ok && !p.embed(image, files) {
			dead = append(dead, image)
		}
		link, ok := n.(*ast.Link)
		if !ok {
			return
		}
		target, err := url.Parse(string(link.Destination))
		if err != nil || target.Scheme != "" || target.Path == "" {
			return
		}
		file := path.Join(path.Dir(p.file), target.Path)
		if _, err := fs.Stat(files, file); err != nil || path.Ext(file) != ".md" {
			dead = append(dead, link)
			return
		}
		target.Path = addressOf(file)
		link.Destination, p.links = []byte(target.String()), append(p.links, target.Path)
	})
	for _, link := range dead {
		parent := link.Parent()
		for link.HasChildren() {
			parent.InsertBefore(parent, link, link.FirstChild())
		}
		parent.RemoveChild(parent, link)
	}
}

// embed points a picture at its address, and reports whether the manual has it.
func (p *page) embed(image *ast.Image, files fs.FS) bool {
	file := path.Join(path.Dir(p.file), string(image.Destination))
	image.Destination = []byte(imagePath + path.Base(file))
	_, err := fs.Stat(files, file)
	return err == nil && path.Dir(file) == imageFolder
}

// language is English, unless the file has a name such as tasks.ru.md.
func (p *page) language() string {
	suffix := path.Ext(strings.TrimSuffix(p.file, ".md"))
	return lang.Of(strings.TrimPrefix(suffix, ".")).Code
}

func (p *page) direction() string {
	if lang.Of(p.language()).RTL() {
		return "rtl"
	}
	return "ltr"
}

// outline returns the sections to list at the side of the page. A short page has none.
func (p *page) outline() []*section {
	out := slices.DeleteFunc(slices.Clone(p.sections), func(s *section) bool { return s.level != 2 })
	if len(out) < 3 {
		return nil
	}
	return out
}
