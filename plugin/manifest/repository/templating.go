package repository

import (
	"encoding/json"
	"fmt"
	"path"
	"regexp"
	"strings"
	"text/template"
)

// parameters are what a generator gives the template of an ApplicationSet.
type parameters = map[string]any

// templating fills in the template of an ApplicationSet, which has either plain placeholders or Go's.
type templating struct {
	isGo bool
	// partly leaves the texts as they are that need parameters of a later generator.
	partly bool
}

var (
	placeholder = regexp.MustCompile(`{{[^{}]*}}`)
	// repeats matches the actions with which a template could run without end.
	repeats = regexp.MustCompile(`{{-?\s*(range|template|block)\b`)
	notName = regexp.MustCompile(`[^a-z0-9.-]`)
)

func normalized(name string) string {
	return strings.Trim(notName.ReplaceAllString(strings.ToLower(name), "-"), "-.")
}

// pathParameters returns what the Git generator says of a directory, and of a file in it.
func (t templating) pathParameters(dir, file, prefix string) parameters {
	about := parameters{"basename": path.Base(dir), "basenameNormalized": normalized(path.Base(dir)), "filename": file, "filenameNormalized": normalized(file)}
	all, segments := parameters{}, strings.Split(dir, "/")
	if t.isGo {
		about["path"] = dir
		about["segments"] = segments
		all["path"] = about
	} else {
		all["path"] = dir
		for name, value := range about {
			all["path."+name] = value
		}
		for i, segment := range segments {
			all[fmt.Sprintf("path[%d]", i)] = segment
		}
	}
	if prefix != "" {
		return parameters{prefix: all}
	}
	return all
}

// fill returns a mapping with the parameters in all its texts.
func (t templating) fill(mapping map[string]any, p parameters) (map[string]any, error) {
	filled, err := t.fillValue(mapping, p)
	result, _ := filled.(map[string]any)
	return result, err
}

// fillGenerator is fill for the second generator of a matrix.
func (t templating) fillGenerator(entry map[string]json.RawMessage, p parameters) (filled map[string]json.RawMessage, err error) {
	var mapping map[string]any
	text, _ := json.Marshal(entry) // cannot fail: it was JSON
	_ = json.Unmarshal(text, &mapping)
	t.partly = true
	if mapping, err = t.fill(mapping, p); err != nil {
		return nil, err
	}
	text, _ = json.Marshal(mapping)
	err = json.Unmarshal(text, &filled)
	return filled, err
}

func (t templating) fillValue(value any, p parameters) (filled any, err error) {
	switch v := value.(type) {
	case string:
		text, err := t.fillText(v, p)
		if err != nil && t.partly {
			return v, nil
		}
		return text, err
	case []any:
		list := make([]any, len(v))
		for i := 0; i < len(v) && err == nil; i++ {
			list[i], err = t.fillValue(v[i], p)
		}
		return list, err
	case map[string]any:
		mapping := map[string]any{}
		for name, inner := range v {
			if mapping[name], err = t.fillValue(inner, p); err != nil {
				return nil, err
			}
		}
		return mapping, nil
	}
	return value, nil
}

func (t templating) fillText(text string, p parameters) (string, error) {
	switch {
	case !strings.Contains(text, "{{"):
		return text, nil
	case !t.isGo:
		return fillPlain(text, p), nil
	case repeats.MatchString(text):
		return "", fmt.Errorf("the loop in %.60q is not evaluated", placeholdersIn(text))
	}
	parsed, err := template.New("").Funcs(templateFunctions()).Parse(text)
	var filled strings.Builder
	if err == nil {
		err = parsed.Execute(&filled, p)
	}
	if err == nil && strings.Contains(filled.String(), "<no value>") {
		err = fmt.Errorf("the files do not have the parameters of %.60q", placeholdersIn(text))
	}
	return filled.String(), err
}

// placeholdersIn returns what an error may show of a template. The text around the placeholders may have passwords.
func placeholdersIn(text string) string {
	return strings.Join(placeholder.FindAllString(text, -1), " ")
}

// fillPlain replaces placeholders such as {{path.basename}}. Argo CD leaves unknown ones as they are, which may be meant for a
// chart.
func fillPlain(text string, p parameters) string {
	flat := map[string]string{}
	flatten(p, "", flat)
	return placeholder.ReplaceAllStringFunc(text, func(written string) string {
		name := strings.TrimSpace(written[2 : len(written)-2])
		if value, known := flat[name]; known {
			return value
		}
		return written
	})
}

func flatten(value any, name string, flat map[string]string) {
	switch v := value.(type) {
	case map[string]any:
		for field, inner := range v {
			flatten(inner, name+"."+field, flat)
		}
	case []any:
		for i, inner := range v {
			flatten(inner, fmt.Sprint(name, ".", i), flat)
		}
	default:
		flat[strings.TrimPrefix(name, ".")] = fmt.Sprint(v)
	}
}

// templateFunctions are the most used of those that Argo CD has. A template with any other is not rendered.
func templateFunctions() template.FuncMap {
	return template.FuncMap{
		"lower":      strings.ToLower,
		"upper":      strings.ToUpper,
		"trim":       strings.TrimSpace,
		"base":       path.Base,
		"dir":        path.Dir,
		"normalize":  normalized,
		"toString":   func(value any) string { return fmt.Sprint(value) },
		"quote":      func(value any) string { return fmt.Sprintf("%q", fmt.Sprint(value)) },
		"replace":    func(old, with, text string) string { return strings.ReplaceAll(text, old, with) },
		"trimPrefix": func(prefix, text string) string { return strings.TrimPrefix(text, prefix) },
		"trimSuffix": func(suffix, text string) string { return strings.TrimSuffix(text, suffix) },
		"default": func(fallback, value any) any {
			if isSet, _ := template.IsTrue(value); isSet {
				return value
			}
			return fallback
		},
	}
}
