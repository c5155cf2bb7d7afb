package repository

import (
	"fmt"
	"maps"
	"slices"
	"text/template/parse"
)

// A template may print the name of an unknown cluster, because every cluster then gets the same pods. If the template tests the name,
// one rendering says nothing about other clusters. This file finds such tests in Go templates, without running them.

// taint says which parts of a value come from an unknown cluster. The zero value has none.
type taint struct {
	isText    bool             // the value is a text with the cluster's name or address
	parameter string           // the text is exactly this parameter of the generator
	fields    map[string]taint // of a mapping or a list
}

func taintOf(value any) (t taint) {
	switch v := value.(type) {
	case string:
		t.isText = namesCluster(v)
	case []any:
		for i, item := range v {
			t = t.with(fmt.Sprint(i), taintOf(item))
		}
	case map[string]any:
		for name, inner := range v {
			t = t.with(name, taintOf(inner))
		}
	}
	return t
}

func (t taint) isClean() bool { return !t.isText && len(t.fields) == 0 }

// with returns a mapping with a further field.
func (t taint) with(name string, field taint) taint {
	if field.isClean() {
		return t
	}
	return t.or(taint{fields: map[string]taint{name: field}})
}

// or returns the taint of a value that may be either of two.
func (t taint) or(other taint) taint {
	switch {
	case other.isClean():
		return t
	case t.isClean():
		return other
	case t.isText || other.isText:
		return taint{isText: true}
	}
	both := maps.Clone(t.fields)
	for name, field := range other.fields {
		both[name] = both[name].or(field)
	}
	return taint{fields: both}
}

// derived returns the taint of something that a function has made of the value.
func (t taint) derived() taint { return taint{isText: t.isText, fields: t.fields} }

func (t taint) at(path ...string) taint {
	for _, name := range path {
		if t.isText { // it was split
			return t.derived()
		}
		t = t.fields[name]
	}
	return t
}

// anyField returns the taint of any element of a mapping or a list.
func (t taint) anyField() taint {
	element := taint{isText: t.isText}
	for _, field := range t.fields {
		element = element.or(field)
	}
	return element
}

// comparison is a test such as `eq .name "prod"`.
type comparison struct{ parameter, literal string }

// trace follows tainted values through templates, into all of their branches.
type trace struct {
	comparisons []comparison
	hasOther    bool // a test is no comparison with a literal, so the clusters that pass it cannot be listed

	helpers map[string]*parse.Tree
	printed map[string]taint // by a helper and its argument
	work    int
}

func newTrace() *trace {
	return &trace{helpers: map[string]*parse.Tree{}, printed: map[string]taint{}}
}

// parse returns nil for a text that is not valid. Whatever renders the text reports that.
func (t *trace) parse(text string) *parse.Tree {
	tree, defined := parse.New(""), map[string]*parse.Tree{}
	tree.Mode = parse.SkipFuncCheck
	if _, err := tree.Parse(text, "", "", defined); err != nil {
		return nil
	}
	maps.Copy(t.helpers, defined)
	return tree
}

// run returns the taint of what a template prints.
func (t *trace) run(tree *parse.Tree, dot taint) taint {
	if tree == nil || dot.isClean() {
		return taint{}
	}
	return frame{trace: t, dot: dot, variables: map[string]taint{"$": dot}}.eval(tree.Root)
}

func (t *trace) include(name string, dot taint) taint {
	const mostWork = 1 << 20 // a helper may call itself with ever larger arguments
	key := fmt.Sprint(name, dot)
	if printed, known := t.printed[key]; known {
		return printed
	}
	if t.work += len(key); t.work > mostWork {
		t.hasOther = true
		return taint{}
	}
	t.printed[key] = taint{}
	t.printed[key] = t.run(t.helpers[name], dot).derived()
	return t.printed[key]
}

// frame is a place in a template.
type frame struct {
	*trace
	dot       taint
	variables map[string]taint
}

// eval returns the taint of an expression, or of what a block prints.
func (f frame) eval(node parse.Node) (result taint) {
	switch n := node.(type) {
	case *parse.ListNode:
		for i := 0; n != nil && i < len(n.Nodes); i++ {
			result = result.or(f.eval(n.Nodes[i]))
		}
	case *parse.ActionNode:
		if value := f.eval(n.Pipe); len(n.Pipe.Decl) == 0 {
			return value
		}
	case *parse.IfNode:
		f.eval(n.Pipe)
		return f.branches(n.BranchNode, f.dot)
	case *parse.WithNode:
		return f.branches(n.BranchNode, f.eval(n.Pipe))
	case *parse.RangeNode:
		element := f.pipeline(n.Pipe.Cmds).anyField()
		f.assign(n.Pipe, element)
		return f.branches(n.BranchNode, element)
	case *parse.TemplateNode:
		return f.include(n.Name, f.eval(n.Pipe))
	case *parse.PipeNode:
		if n != nil {
			result = f.pipeline(n.Cmds)
			f.assign(n, result)
		}
	case *parse.DotNode:
		return f.dot
	case *parse.FieldNode:
		return f.dot.at(n.Ident...)
	case *parse.VariableNode:
		return f.variables[n.Ident[0]].at(n.Ident[1:]...)
	case *parse.ChainNode:
		return f.eval(n.Node).at(n.Field...)
	}
	return result
}

func (f frame) branches(n parse.BranchNode, dot taint) taint {
	inner := f
	inner.dot = dot
	return inner.eval(n.List).or(f.eval(n.ElseList))
}

// assign keeps the earlier taint of a variable, because the assignment may be in a branch that is not taken.
func (f frame) assign(pipe *parse.PipeNode, value taint) {
	if len(pipe.Decl) > 0 {
		name := pipe.Decl[len(pipe.Decl)-1].Ident[0] // in a loop, an index may come first
		f.variables[name] = f.variables[name].or(value)
	}
}

// argument is one of a function. node is nil for the result of the previous command.
type argument struct {
	taint
	node parse.Node
}

func (a argument) literal() (text string, isLiteral bool) {
	if n, isString := a.node.(*parse.StringNode); isString {
		return n.Text, true
	}
	return "", false
}

func hasText(args []argument) bool {
	return slices.ContainsFunc(args, func(a argument) bool { return a.isText })
}

func (f frame) pipeline(commands []*parse.CommandNode) (result taint) {
	for i, command := range commands {
		var args []argument
		for _, node := range command.Args[1:] {
			args = append(args, argument{taint: f.eval(node), node: node})
		}
		if i > 0 {
			args = append(args, argument{taint: result})
		}
		if function, isFunction := command.Args[0].(*parse.IdentifierNode); isFunction && len(args) > 0 {
			result = f.call(function.Ident, args)
			continue
		}
		f.hasOther = f.hasOther || hasText(args) // a method such as .Files.Get
		result = f.eval(command.Args[0])
	}
	return result
}

func (t *trace) call(function string, args []argument) (result taint) {
	first, last := args[0], args[len(args)-1]
	switch function {
	case "eq", "ne":
		t.compare(args)
	case "contains":
		// Most charts shorten their names with `contains $name .Release.Name`, and some look for templates in their values.
		text, _ := first.literal()
		isRoutine := text == "{{" || first.node != nil && first.node.String() == "$name"
		t.hasOther = t.hasOther || hasText(args) && !isRoutine
	case "lt", "le", "gt", "ge", "deepEqual", "has", "mustHas", "without", "hasPrefix", "hasSuffix", "hasKey", "semverCompare",
		"regexMatch", "mustRegexMatch", "regexFind", "regexFindAll":
		t.hasOther = t.hasOther || hasText(args)
	case "index", "get":
		return t.index(first.taint, args[1:])
	case "pick", "omit":
		t.index(first.taint, args[1:])
		return first.taint
	case "pluck":
		return t.index(last.taint, args[:1])
	case "dig": // its default comes between the keys and the mapping
		return t.index(last.taint, args[:max(len(args)-2, 0)])
	case "include":
		name, _ := first.literal()
		t.hasOther = t.hasOther || first.isText
		return t.include(name, last.taint)
	case "dict":
		for i := 1; i < len(args); i += 2 {
			name, _ := args[i-1].literal()
			result = result.with(name, args[i].taint)
		}
	case "tpl":
		return first.derived()
	case "not", "empty", "len", "kindIs", "kindOf", "typeIs", "typeOf", "lookup": // the name does not show in their results
	default:
		for _, a := range args {
			result = result.or(a.derived())
		}
	}
	return result
}

// compare records the arguments of eq, which compares the first with each of the others.
func (t *trace) compare(args []argument) {
	for _, other := range args[1:] {
		value := args[0]
		if other.isText {
			value, other = other, value
		}
		switch text, isLiteral := other.literal(); {
		case !value.isText, isLiteral && text == "": // every cluster has a name
		case isLiteral && value.parameter != "":
			t.comparisons = append(t.comparisons, comparison{parameter: value.parameter, literal: text})
		default:
			t.hasOther = true
		}
	}
}

func (t *trace) index(collection taint, keys []argument) taint {
	t.hasOther = t.hasOther || hasText(keys)
	for _, key := range keys {
		if name, isLiteral := key.literal(); isLiteral {
			collection = collection.at(name)
		} else {
			collection = collection.anyField()
		}
	}
	return collection
}
