// Package spegel reads from the spec of Spegel's pods which registries Spegel mirrors. It does not see the nodes' runtime
// configuration, so it cannot tell whether they use the mirror.
//
// Sources: main.go and pkg/oci/filter.go of Spegel, and its chart.
package spegel

import (
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// IsContainer reports whether a container runs Spegel's image.
func IsContainer(c corev1.Container) bool {
	name, _, _ := strings.Cut(path.Base(c.Image), "@")
	name, _, _ = strings.Cut(name, ":")
	return name == "spegel"
}

// Coverage says whether Spegel mirrors a registry.
type Coverage int

// The answers of [CoverageOf].
const (
	Mirrored Coverage = iota
	Unlisted          // the list of mirrored registries lacks it
	Filtered          // a filter excludes all its images
	Unknown           // the list comes from a ConfigMap, a Secret or a variable
)

// CoverageOf returns whether pods of Spegel mirror a registry. The init container configures the runtime and the main
// container serves the images, so both must include the registry.
func CoverageOf(spec *corev1.PodSpec, host string) Coverage {
	coverage := Mirrored
	for _, c := range slices.Concat(spec.InitContainers, spec.Containers) {
		if !IsContainer(c) {
			continue
		}
		// Early versions have the second name of the flag.
		registries, known := listSetting(c, "--mirrored-registries", "--registries")
		filters, _ := listSetting(c, "--registry-filters")
		switch {
		case slices.ContainsFunc(filters, func(filter string) bool { return excludesAll(filter, host) }):
			return Filtered
		case !known:
			coverage = Unknown
		case len(registries) > 0 && !slices.ContainsFunc(registries, func(entry string) bool { return includes(entry, host) }):
			return Unlisted
		}
	}
	return coverage
}

// includes reports whether an entry of the mirrored registries stands for a host. Spegel knows no aliases:
// https://registry-1.docker.io does not mirror the images of docker.io.
func includes(entry, host string) bool {
	if entry == "*" || entry == "_default" {
		return true
	}
	address, err := url.Parse(entry)
	return err == nil && (address.Host == host || address.Host == "*" || address.Host == "_default")
}

// excludesAll reports whether a filter matches all images of a host, judged by two that have nothing else in common.
// `^docker\.io/` does, and `:latest$` does not.
func excludesAll(filter, host string) bool {
	pattern, err := regexp.Compile(filter)
	return err == nil && pattern.MatchString(host+"/a/b:1") && pattern.MatchString(host+"/x:y")
}

// listSetting returns the values of a setting, from its flag or else from its environment variable. known is false if
// the spec only refers to them.
func listSetting(c corev1.Container, flags ...string) (values []string, known bool) {
	values, found := flagValues(slices.Concat(c.Command, c.Args), flags)
	if !found {
		i := slices.IndexFunc(c.Env, func(v corev1.EnvVar) bool {
			return slices.ContainsFunc(flags, func(flag string) bool { return v.Name == variableOf(flag) })
		})
		switch {
		case i < 0:
			return nil, len(c.EnvFrom) == 0
		case c.Env[i].ValueFrom != nil:
			return nil, false
		}
		values = strings.FieldsFunc(c.Env[i].Value, func(r rune) bool { return r == ',' })
	}
	return values, !slices.ContainsFunc(values, func(value string) bool { return strings.Contains(value, "$(") })
}

// variableOf returns the environment variable of a flag, such as REGISTRY_FILTERS for --registry-filters.
func variableOf(flag string) string {
	return strings.ToUpper(strings.ReplaceAll(strings.TrimPrefix(flag, "--"), "-", "_"))
}

// flagValues returns the arguments between one of the flags and the next flag.
func flagValues(args, flags []string) (values []string, found bool) {
	inList := false
	for _, arg := range args {
		if strings.HasPrefix(arg, "--") {
			var flag string
			flag, arg, _ = strings.Cut(arg, "=")
			inList = slices.Contains(flags, flag)
			found = found || inList
		}
		if inList && arg != "" {
			values = append(values, arg)
		}
	}
	return values, found
}
