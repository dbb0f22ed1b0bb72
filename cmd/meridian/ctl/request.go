package ctl

import (
	"cmp"
	"fmt"
	"net/url"
	"reflect"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/internal/pure/invariant"
)

// keyUsage describes --key.
const keyUsage = "idempotency `key`: a command repeated with the same key takes effect once (default: a new key)"

// write makes cmd post a body under an idempotency key. A %s in the path stands for the command's argument.
func (c *ctl) write(cmd *cobra.Command, path string, body any) *cobra.Command {
	key := cmd.Flags().String("key", "", keyUsage)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return c.send(cmd, fillPath(path, args), newKey(*key), body)
	}
	return cmd
}

func fillPath(path string, args []string) string {
	if strings.Contains(path, "%s") {
		return fmt.Sprintf(path, url.PathEscape(args[0]))
	}
	return path
}

// send prints the response of a POST.
func (c *ctl) send(cmd *cobra.Command, path, key string, body any) error {
	client, err := c.client()
	if err != nil {
		return err
	}
	defer client.Close()
	answer, err := client.Send(cmd.Context(), path, key, body)
	return c.print(cmd, answer, err)
}

// flagAsArgument gives cmd a required flag in place of its argument. Call it after the action is set.
func flagAsArgument(cmd *cobra.Command, name, usage string) *cobra.Command {
	value, action := cmd.Flags().String(name, "", usage), cmd.RunE
	cli.MustMark(cmd, name)
	cmd.Args = cobra.NoArgs
	cmd.RunE = func(cmd *cobra.Command, _ []string) error { return action(cmd, []string{*value}) }
	return cmd
}

// requestFlags gives cmd a flag for each field of a route's request that has a help tag, or for those that only
// names. It returns the request, which must be a pointer to a struct. These tags count:
//
//	help:"the {id} of a NAS"   the flag's help; braces mark the name of its value
//	flag:"name,required"       a name other than the JSON name with hyphens, and whether it must be given
//	default:"30"               the route's default, which the help shows
//	minLength:"1"              the flag refuses an empty value, which would count as absent
//
// A flag that is not given leaves its field as it is, so an optional field is not sent. To send a default that the
// route lacks, set the field first.
func requestFlags(cmd *cobra.Command, request any, only ...string) any {
	fields := reflect.ValueOf(request).Elem()
	for _, field := range reflect.VisibleFields(fields.Type()) {
		jsonName, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		name, option, _ := strings.Cut(field.Tag.Get("flag"), ",")
		name = cmp.Or(name, strings.ReplaceAll(jsonName, "_", "-"))
		if field.Tag.Get("help") == "" || len(only) > 0 && !slices.Contains(only, name) {
			continue
		}
		addFieldFlag(cmd.Flags(), name, fields.FieldByIndex(field.Index), field.Tag)
		if option == "required" {
			cli.MustMark(cmd, name)
		}
	}
	return request
}

func addFieldFlag(flags *pflag.FlagSet, name string, field reflect.Value, tag reflect.StructTag) {
	target := field.Addr()
	if field.Kind() == reflect.Pointer {
		target = reflect.New(field.Type().Elem())
	}
	if target.Elem().Kind() == reflect.String { // such as a currency
		target = target.Convert(reflect.TypeFor[*string]())
	}
	usage := strings.NewReplacer("{", "`", "}", "`").Replace(tag.Get("help"))
	switch p := target.Interface().(type) {
	case *string:
		flags.StringVar(p, name, *p, usage)
	case *bool:
		flags.BoolVar(p, name, *p, usage)
	case *int:
		flags.IntVar(p, name, *p, usage)
	case *int64:
		flags.Int64Var(p, name, *p, usage)
	case *uint32:
		flags.Uint32Var(p, name, *p, usage)
	case *uint64:
		flags.Uint64Var(p, name, *p, usage)
	case *[]string:
		flags.StringSliceVar(p, name, *p, usage)
	case *map[string]string:
		flags.StringToStringVar(p, name, *p, usage)
	}
	flag := flags.Lookup(name)
	invariant.Check(flag != nil, "--%s: no flag has the type %s", name, field.Type())
	flag.DefValue = cmp.Or(tag.Get("default"), flag.DefValue)
	if needsText := tag.Get("minLength") == "1"; needsText || field.Kind() == reflect.Pointer {
		flag.Value = fieldValue{Value: flag.Value, name: name, needsText: needsText, field: field, target: target}
	}
}

// fieldValue is the value of a flag that refuses an empty text, or whose field is a pointer that is nil until then.
type fieldValue struct {
	pflag.Value
	name          string
	needsText     bool
	field, target reflect.Value
}

func (v fieldValue) Set(text string) error {
	if v.needsText && text == "" {
		return exitcode.Misuse("--%s is empty: give it a value, or leave it out if it is optional", v.name)
	}
	if v.field.Kind() == reflect.Pointer {
		v.field.Set(v.target.Convert(v.field.Type()))
	}
	return v.Value.Set(text)
}
