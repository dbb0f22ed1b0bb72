package replies

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/pure/feed"
	"meridian/internal/setting/reply"
	"meridian/radius/dictionary"
	"meridian/radius/nasprofile"
)

const maxDictionaries = 32

// DictionaryName names an uploaded dictionary.
type DictionaryName struct {
	Name string `json:"name" pattern:"^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$" patternDescription:"up to 64 letters, digits, dots, hyphens and underscores"`
}

func (n DictionaryName) ref() regionsettings.Ref {
	return regionsettings.Ref{Kind: reply.KindDictionary, Key: n.Name}
}

// DictionaryUpload is a dictionary file.
type DictionaryUpload struct {
	DictionaryName
	Text string `doc:"In the format of FreeRADIUS 3, without $INCLUDE. At most 256 KiB." json:"text"`
}

// DictionarySummary describes an uploaded dictionary.
type DictionarySummary struct {
	DictionaryName
	Attributes int `json:"attributes"`
}

// AttributeDefinition is an attribute that a reply can have.
type AttributeDefinition struct {
	Name   string   `json:"name"`
	Type   string   `json:"type"`
	Tagged bool     `json:"tagged,omitempty"`
	Values []string `doc:"The names of its values." json:"values,omitempty"`
}

func dictionaryTexts(ctx context.Context, tx store.Tx) (map[string]*string, error) {
	stored, err := regionsettings.List[string](ctx, tx, reply.KindDictionary)
	texts := map[string]*string{}
	for _, d := range stored {
		texts[d.Key] = &d.Value
	}
	return texts, err
}

func loadDictionary(ctx context.Context, tx store.Tx) (*dictionary.Dictionary, error) {
	texts, err := dictionaryTexts(ctx, tx)
	d, _ := reply.Dictionary(texts) // one that fails is left out, as in the regions
	return d, err
}

func listDictionaries(ctx context.Context, tx store.Tx, _ *api.Call, _ struct{}) (api.List[DictionarySummary], error) {
	stored, err := regionsettings.List[string](ctx, tx, reply.KindDictionary)
	out := api.List[DictionarySummary]{Items: make([]DictionarySummary, len(stored))}
	for i, item := range stored {
		out.Items[i].Name = item.Key
		if d, err := dictionary.Parse(item.Value); err == nil {
			out.Items[i].Attributes = len(d.Attributes())
		}
	}
	return out, err
}

type namesRequest struct {
	api.Page
	Contains string `doc:"A part of the name, in any letter case." json:"-" maxLength:"128" query:"contains"`
}

func listNames(ctx context.Context, tx store.Tx, _ *api.Call, in namesRequest) (api.List[AttributeDefinition], error) {
	d, err := loadDictionary(ctx, tx)
	var found []AttributeDefinition
	for _, a := range d.Attributes() {
		if len(found) > in.Limit || a.Name <= in.After || nasprofile.Refusal(a) != "" ||
			!strings.Contains(strings.ToLower(a.Name), strings.ToLower(in.Contains)) {
			continue
		}
		def := AttributeDefinition{Name: a.Name, Type: a.Type, Tagged: a.Tagged}
		for _, v := range d.Values(a) {
			def.Values = append(def.Values, v.Name)
		}
		found = append(found, def)
	}
	return api.ListOf(found, in.Limit, func(a AttributeDefinition) string { return a.Name }), err
}

func (s service) uploadDictionary(ctx context.Context, tx store.Tx, c *api.Call, in DictionaryUpload) (out DictionarySummary, err error) {
	c.Object = "radius-dictionary/" + in.Name
	own, err := dictionary.Parse(in.Text)
	if err != nil {
		return out, fault.Bad("text", "", "the dictionary cannot be read", err.Error())
	}
	texts, err := dictionaryTexts(ctx, tx)
	if err != nil {
		return out, err
	}
	text := dictionary.Compact(in.Text)
	if texts[in.Name] = &text; len(texts) > maxDictionaries {
		return out, fault.Bad("name", in.Name, fmt.Sprintf("there are %d dictionaries already", maxDictionaries), "remove one first")
	}
	all, err := reply.Dictionary(texts)
	if err != nil {
		return out, fault.Bad("text", "", "the dictionary contradicts another", err.Error())
	}
	if err := checkUsers(ctx, tx, all); err != nil {
		return out, err
	}
	return DictionarySummary{in.DictionaryName, len(own.Attributes())}, regionsettings.Put(ctx, s.Env, tx, in.ref(), text)
}

func (s service) removeDictionary(ctx context.Context, tx store.Tx, c *api.Call, in DictionaryName) (DictionaryName, error) {
	c.Object = "radius-dictionary/" + in.Name
	if err := s.remove(ctx, tx, in.ref(), "name", in.Name, "the dictionary"); err != nil {
		return in, err
	}
	left, err := loadDictionary(ctx, tx)
	if err != nil {
		return in, err
	}
	return in, checkUsers(ctx, tx, left)
}

// checkUsers refuses a dictionary under which a stored line would no longer compile.
func checkUsers(ctx context.Context, tx store.Tx, d *dictionary.Dictionary) error {
	for _, users := range []struct {
		kind feed.SettingKind
		what string
	}{
		{reply.KindProfile, "profile"}, {reply.KindGarden, "the walled garden of"},
		{reply.KindNAS, "NAS"}, {reply.KindOffering, "offering"}, {reply.KindSubscription, "subscription"},
	} {
		stored, err := regionsettings.List[struct {
			nasprofile.Spec
			reply.Extra
		}](ctx, tx, users.kind)
		if err != nil {
			return err
		}
		for _, item := range stored {
			if users.kind == reply.KindProfile {
				_, err = nasprofile.Compile(d, item.Key, item.Value.Spec)
			} else {
				_, err = nasprofile.CompileExtras(d, item.Value.Attributes)
			}
			if users.kind == reply.KindGarden {
				item.Key = item.Region
			}
			if e, ok := errors.AsType[*nasprofile.Error](err); ok {
				return fault.New(fault.Conflict, "name", "", fmt.Sprintf("%s %s needs the present definitions", users.what, item.Key),
					fmt.Sprintf("change line %d of its %s first", e.Line, e.Field))
			}
		}
	}
	return nil
}
