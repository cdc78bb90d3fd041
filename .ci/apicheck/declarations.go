package main

import (
	"fmt"
	"go/types"
	"maps"
	"slices"
	"strings"
)

// unsupportedType is the name of the types whose members may change in any release.
const unsupportedType = "Tooling"

// typeNames returns the qualified names of the exported types and aliases, in order.
func typeNames(objects api) (names []string) {
	for _, name := range slices.Sorted(maps.Keys(objects)) {
		if _, isType := objects[name].(*types.TypeName); isType {
			names = append(names, name)
		}
	}
	return names
}

// A lister describes a module as its callers see it: a type goes by a released name that denotes
// it, wherever it is defined.
type lister struct {
	names map[*types.TypeName]string // the first released name of each defined type
	facts map[string]fact            // by the name that they are about

	met         []mention // the module's types that describe has met since the last add
	isParameter bool      // describe is inside a value that the caller would have to supply
}

// add adds a fact about a name.
func (l *lister) add(name, text string) {
	l.facts[name] = fact{text: text, mentions: l.met}
	l.met = nil
}

// declarations lists the facts about the exported names. A compatible version has all the facts
// of the version whose type names are released.
func declarations(objects api, released []string) *lister {
	l := &lister{names: map[*types.TypeName]string{}, facts: map[string]fact{}}
	for _, name := range slices.Backward(released) {
		if o, isType := objects[name].(*types.TypeName); isType {
			if named, ok := types.Unalias(o.Type()).(*types.Named); ok && isOwn(named) {
				l.names[named.Obj()] = name
			}
		}
	}
	for name, o := range objects {
		switch o := o.(type) {
		case *types.TypeName:
			l.add(name, "type "+l.describe(o.Type()))
			if o.Name() != unsupportedType {
				l.addMembers(name, types.Unalias(o.Type()))
				l.addConstraints(name, o.Type())
			}
		case *types.Const:
			l.add(name, "const "+l.describe(o.Type()))
			l.add(name+" (constant)", "of value "+o.Val().ExactString())
		case *types.Var:
			l.add(name, "var "+l.describe(o.Type()))
		default:
			l.add(name, l.describe(o.Type()))
		}
	}
	return l
}

// isOwn reports whether t is defined in this repository.
func isOwn(t *types.Named) bool {
	return t.Obj().Pkg() != nil && strings.HasPrefix(t.Obj().Pkg().Path(), "conclave/")
}

// addConstraints adds whether t is comparable, and how many methods an implementation of it needs.
func (l *lister) addConstraints(name string, t types.Type) {
	if types.Comparable(t) {
		l.add(name+" (==)", "comparable")
	}
	if u, ok := t.Underlying().(*types.Interface); ok {
		l.add(name+" (interface)", fmt.Sprintf("of %d methods", u.NumMethods()))
	}
}

// addMembers adds the fields and methods of t.
func (l *lister) addMembers(name string, t types.Type) {
	switch u := t.Underlying().(type) {
	case *types.Struct:
		l.addFields(name, t, u)
	case *types.Interface: // it has only methods
	default:
		l.add(name+" (underlying type)", l.describe(u))
	}
	for prefix, receiver := range map[string]types.Type{"": t, "*": types.NewPointer(t)} {
		for m := range types.NewMethodSet(receiver).Methods() {
			if m.Obj().Exported() {
				l.add(prefix+name+"."+m.Obj().Name(), "method "+l.describe(m.Type()))
			}
		}
	}
}

// addFields adds the fields of s that can be selected on t, which is s or embeds it. Only a field
// that is not promoted can be named in a composite literal.
func (l *lister) addFields(name string, t types.Type, s *types.Struct) {
	for field := range s.Fields() {
		if found, path, _ := types.LookupFieldOrMethod(t, true, nil, field.Name()); found == field {
			l.add(name+"."+field.Name(), "field "+l.describe(field.Type()))
			if len(path) == 1 {
				l.add(name+"{"+field.Name()+"}", "a key of literals")
			}
		}
		if inner, ok := field.Type().Underlying().(*types.Struct); ok && field.Embedded() {
			l.addFields(name, t, inner)
		}
	}
}

// describe prints a type without aliases and without the names of parameters. The module's own
// types that have no released name all print alike.
func (l *lister) describe(t types.Type) string {
	switch t := types.Unalias(t).(type) {
	case *types.Named:
		name, isReleased := l.names[t.Obj()]
		if isOwn(t) {
			isInternal := strings.Contains(t.Obj().Pkg().Path(), "/internal/")
			l.met = append(l.met, mention{t, isInternal && !isReleased && !l.isParameter})
		}
		if !isOwn(t) {
			name = types.TypeString(t.Origin(), nil)
		} else if !isReleased {
			return "unnamed"
		}
		for arg := range t.TypeArgs().Types() {
			name += "[" + l.describe(arg) + "]"
		}
		return name
	case *types.Pointer:
		return "*" + l.describe(t.Elem())
	case *types.Slice:
		return "[]" + l.describe(t.Elem())
	case *types.Array:
		return fmt.Sprintf("[%d]%s", t.Len(), l.describe(t.Elem()))
	case *types.Map:
		return fmt.Sprintf("map[%s]%s", l.describe(t.Key()), l.describe(t.Elem()))
	case *types.Chan:
		return fmt.Sprintf("chan(%d) %s", t.Dir(), l.describe(t.Elem()))
	case *types.Signature:
		l.isParameter = !l.isParameter // the caller receives the parameters of its own callback
		params := l.describeAll(slices.Collect(t.Params().Variables()))
		l.isParameter = !l.isParameter
		if t.Variadic() {
			params += "..."
		}
		return fmt.Sprintf("func(%s) (%s)", params, l.describeAll(slices.Collect(t.Results().Variables())))
	case *types.Struct:
		return "struct{" + l.describeAll(slices.Collect(t.Fields())) + "}"
	case *types.Basic:
		return types.Typ[t.Kind()].Name() // byte is uint8
	default:
		return t.String()
	}
}

// describeAll prints the types of parameters, or the names and types of fields.
func (l *lister) describeAll(vars []*types.Var) string {
	list := make([]string, len(vars))
	for i, v := range vars {
		list[i] = l.describe(v.Type())
		if v.IsField() {
			list[i] = v.Name() + " " + list[i]
		}
	}
	return strings.Join(list, ", ")
}
