package manifest

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/pullpace/pace/pacer/core/registries"
	"github.com/pullpace/pace/pacer/kube/inspect"
)

// reference is an image that an object mentions anywhere: in an argument, a variable, a file in a ConfigMap, or a field.
type reference struct {
	image        string // with its registry, and with a tag only if the object has one
	registry     string
	inImageField bool   // a field such as "image" has it as its whole value
	mayBeLogin   bool   // it may as well be a user with a password, so its tag must not be printed
	hasPath      bool   // it is written with a slash, which few names of users have
	name         string // of the variable, the flag or the field that has it
}

// Almost any word is a valid image reference, so a text counts as one only if the name before it says so, or if it has a shape
// that little else has.
var (
	// imageName matches names such as --engine-image, SIDECAR_IMAGES, imageRef and RELATED_IMAGE_PROXY.
	imageName = regexp.MustCompile(`(?i)(images?|[-_.]img|^img)([-_.]?(name|ref|reference|uri|url|repo|repository|override))?$|^related_image`)
	// addressName matches the names of values that are a place, such as a repository of charts in a registry.
	addressName = regexp.MustCompile(`(?i)(ur[il]|registry|endpoint|address|host|server|mirror|charts?|charts?[-_.]?repo(sitory)?)$`)
	// imageVerb matches the word before an image in scripts and Dockerfiles.
	imageVerb = regexp.MustCompile(`^(pull|run|FROM)$`)
	// assignment matches what may stand between a name and its value, in YAML, JSON, TOML and shell.
	assignment = regexp.MustCompile(`^[\s"'\\:=\[-]*$`)
	// versionTag matches tags that are no port: "shop/api:8080" is a Service.
	versionTag = regexp.MustCompile(`^(1?\d|\d{6,}|v\d.*|\d+[-_][a-z].*|.*\d\.\d.*|(latest|stable|main|master|edge|nightly|dev|alpine)(-.*)?|(sha-)?[0-9a-f]{7,40})$`)
	// noTagOrPort matches what follows the name of a Service.
	noTagOrPort = regexp.MustCompile(`^(\d*|https?|grpc|tcp|udp|dns|web|metrics)(-.*)?$`)
	// releaseTag is stricter, for names without a slash: "cache:7" may be a host and "timeout:5" a setting.
	releaseTag = regexp.MustCompile(`^(v\d+.*|\d+\.\d+.*|\d+-[a-z].*|latest|alpine)$`)
	// officialRelease matches the releases of well-known official images, even among other words. Their major versions are
	// lower than any port that they listen on.
	officialRelease = regexp.MustCompile(`^(alpine|busybox|caddy|cassandra|centos|debian|docker|eclipse-temurin|elasticsearch|fedora|golang|gradle|haproxy|httpd|` +
		`mariadb|maven|memcached|mongo|mysql|nats|nginx|node|openjdk|perl|php|postgres|python|rabbitmq|redis|registry|ruby|rust|traefik|ubuntu):[1-4]?\d([.-][\w.-]+)?$`)
	// notImage matches files, media types, taints, labels, settings and numbers.
	notImage = regexp.MustCompile(`(?i)\.(png|jpe?g|gif|svg|ico|webp|iso|img|qcow2|raw|tar|t?gz|ya?ml|json|go|py|sh|conf|txt|log)(:\d+)?$|^image/|kubernetes\.io/` +
		`|:(no(schedule|execute)|prefernoschedule|true|false)$|^(true|false|yes|no|on|off|none|null|auto|default|always|never|latest|enabled|disabled)$|^version:|^[\d.:/-]+$`)
)

// withoutImages are fields whose text is no image, or is an image of the past. Helm prints "Pulled" for a chart from a registry.
var withoutImages = regexp.MustCompile(`^(apiVersion|Pulled|labels|matchLabels|nodeSelector|selector|managedFields|binaryData|kubectl\.kubernetes\.io/last-applied-configuration)$`)

// referencesIn returns the images that an object mentions, in the order of its fields' names.
func referencesIn(u *unstructured.Unstructured) []reference {
	if namesOthersImages.MatchString(u.GetKind()) {
		return nil
	}
	var s referenceSearch
	for _, name := range slices.Sorted(maps.Keys(u.Object)) {
		if name != "status" {
			s.inValue(u.Object[name], name, u.GetKind() != "ConfigMap")
		}
	}
	return s.found
}

// referencesInDefaults returns the images that the schema of a CustomResourceDefinition has as defaults.
func referencesInDefaults(crd map[string]any) []reference {
	var s referenceSearch
	s.inSchema(crd, "")
	return s.found
}

type referenceSearch struct {
	found  []reference
	seen   map[reference]bool
	parent string // the name of the mapping that is being searched
}

func (s *referenceSearch) inSchema(schema map[string]any, name string) {
	if text, ok := schema["default"].(string); ok {
		s.inValue(text, name, true)
	}
	for _, field := range slices.Sorted(maps.Keys(schema)) {
		for _, inner := range mapsIn(schema[field]) {
			s.inSchema(inner, field)
		}
	}
}

// inValue searches a value. isField is false if its name is that of a flag, a variable or a key in a ConfigMap.
func (s *referenceSearch) inValue(value any, name string, isField bool) {
	if withoutImages.MatchString(name) {
		return
	}
	switch v := value.(type) {
	case string:
		s.inText(v, name, isField)
	case []any:
		flag := ""
		for _, item := range v {
			s.inValue(item, cmp.Or(flag, name), isField && flag == "")
			flag, _ = item.(string)
			if !strings.HasPrefix(flag, "-") || strings.ContainsAny(flag, "= ") {
				flag = ""
			}
		}
	case map[string]any:
		s.inMapping(v, name, isField)
	}
}

func (s *referenceSearch) inMapping(mapping map[string]any, name string, isField bool) {
	isImage := isImageName(name)
	repository := cmp.Or(textIn(mapping, "repository"), textIn(mapping, "reference"))
	if isImage && repository != "" { // as charts and image volumes have it
		image := strings.TrimPrefix(textIn(mapping, "registry")+"/"+repository, "/")
		image = strings.TrimSuffix(image+":"+textIn(mapping, "tag"), ":")
		s.add(image, name, isField, judgeSecrecy(image, true, notSecret) != notSecret)
		return
	}
	outer := s.parent
	s.parent = name
	defer func() { s.parent = outer }()
	for _, field := range slices.Sorted(maps.Keys(mapping)) {
		if variable := textIn(mapping, "name"); field == "value" && variable != "" {
			s.inValue(mapping[field], variable, false)
		} else {
			s.inValue(mapping[field], field, isField)
		}
	}
}

// isImageName reports whether the value of a field, flag or variable of that name is an image.
func isImageName(name string) bool {
	isScope := strings.Contains(name, ":") // such as read:image
	return hasImageWord(name) && !isScope && imageName.MatchString(name)
}

func hasImageWord(name string) bool {
	lower := strings.ToLower(name)
	return strings.Contains(lower, "image") || strings.Contains(lower, "img")
}

// inText searches the words of a text, which may be one argument or a whole file.
func (s *referenceSearch) inText(text, name string, isField bool) {
	text = strings.TrimSpace(text)
	named := isImageName(name)
	if !named && !strings.ContainsAny(text, ":/=") {
		return
	}
	isList := !strings.ContainsAny(text, " \n") // "a:1,b:2" or "--flag=a:1"
	var before wordsBefore
	for rest := text; rest != ""; {
		var gap, word string
		gap, word, rest = nextWord(rest)
		if word == ":" || word == "-" { // between a name in quotes and its value, or before an item
			before.assigns = before.assigns || word == ":"
			continue
		}
		isKey := strings.HasSuffix(word, ":") && !strings.Contains(word, "/")
		word = strings.TrimPrefix(strings.TrimRight(word, ":."), "docker://")
		c := before.candidate(gap, word, rest)
		c.named = c.named || named
		c.alone = c.alone || isList && (rest == "" || rest[0] == ',')
		c.aboutImages = c.alone && (hasImageWord(name) || hasImageWord(before.last))
		c.isAddress = strings.Contains(word, "/") && addressName.MatchString(cmp.Or(before.last, name))
		if !isKey && c.isImage() {
			if is := s.secrecyOfWord(c, name, before.nameOf(gap), rest); is != secret {
				s.add(c.text, cmp.Or(before.nameOf(gap), name), named && isField, is == maybeSecret)
			}
		}
		before.push(word, isKey)
	}
}

// secrecyOfWord judges a word that looks like an image. outer is the name of the whole text, and inner, which may be empty, that
// of the word within the text.
func (s *referenceSearch) secrecyOfWord(c candidate, outer, inner, rest string) secrecy {
	if hasRegistry, _ := shapeOf(c.text); !hasRegistry && inUserInfo(rest) {
		return secret
	}
	switch by := secrecyOf(inner); {
	case isImageName(inner), c.named && inner == "repository":
		return judgeSecrecy(c.text, true, by)
	case by != notSecret:
		return judgeSecrecy(c.text, false, by)
	}
	by := secrecyOf(outer)
	isListed := isImageName(s.parent) && !passwordWord.MatchString(strings.ToLower(outer)) // "images: {token: acme/token:1.2}"
	isInLogin := secrecyOf(s.parent) == secret && !c.named                                 // "credentials: {ci: acme/robot:hunter2}"
	if by == secret && isListed || by == notSecret && isInLogin {
		by = maybeSecret
	}
	// RELATED_IMAGE_PULL_SECRET begins like the name of an image.
	endsAsImage := isImageName(strings.TrimPrefix(strings.ToLower(outer), "related_image"))
	return judgeSecrecy(c.text, c.named && (by == notSecret || endsAsImage), by)
}

// wordsBefore is what the text before a word says about it.
type wordsBefore struct {
	last     string
	assigns  bool   // last is a key
	inImage  int    // how many more words may belong to a mapping "image:", as the values of charts have it
	registry string // of that mapping
}

func (b *wordsBefore) push(word string, isKey bool) {
	const wordsOfImage = 8 // registry, tag, pullPolicy and repository, each with its value
	b.inImage = max(b.inImage-1, 0)
	if isImageName(word) {
		b.inImage = wordsOfImage
		b.registry = ""
	} else if b.last == "registry" && !isKey {
		b.registry = word + "/"
	}
	b.last = word
	b.assigns = isKey
}

// nameOf returns the key, variable or flag whose value follows after a gap, or "".
func (b *wordsBefore) nameOf(gap string) string {
	isFlag := strings.HasPrefix(b.last, "-") && !strings.Contains(gap, "\n")
	if b.assigns || isFlag || strings.Contains(gap, "=") {
		return b.last
	}
	return ""
}

func (b *wordsBefore) candidate(gap, word, rest string) candidate {
	c := candidate{text: word, alone: len(b.last) <= len("pull") && imageVerb.MatchString(b.last)}
	if b.inImage == 0 || !assignment.MatchString(gap) {
		return c
	}
	if b.last == "repository" {
		c.text = b.registry + word
	}
	c.named = b.last == "repository" || isImageName(b.last)
	after := strings.TrimLeft(rest, `"' `)
	endsValue := after == "" || strings.ContainsRune("\n,}#", rune(after[0]))
	c.alone = c.named && b.assigns && endsValue && !strings.Contains(gap, "\n")
	return c
}

// nextWord returns the first run of characters that an image reference or a URL may have, and what is before and after it.
func nextWord(text string) (gap, word, rest string) {
	inWord := func(r rune) bool {
		return 'a' <= r && r <= 'z' || 'A' <= r && r <= 'Z' || '0' <= r && r <= '9' || strings.ContainsRune("._-:/@$", r)
	}
	start := strings.IndexFunc(text, inWord)
	if start < 0 {
		return text, "", ""
	}
	length := strings.IndexFunc(text[start:], func(r rune) bool { return !inWord(r) })
	if length < 0 {
		length = len(text) - start
	}
	// In "quay.io/acme/api:${TAG}" the repository is worth reporting.
	return text[:start], strings.TrimSuffix(text[start:start+length], "$"), text[start+length:]
}

// candidate is a word that may be an image.
type candidate struct {
	text        string
	named       bool // the name before it says that it is one
	alone       bool // it is a whole value, and not a word among others
	isAddress   bool // the name before it says that it is a place
	aboutImages bool // it is the whole value of a name such as IMAGE_WORKER, which may also be a setting
}

// longestReference is the length of a name of 255 characters, a tag of 128 and a SHA-512 digest.
const longestReference = 255 + 1 + 128 + len("@sha512:") + 128

func (c candidate) isImage() bool {
	if len(c.text) > longestReference || !c.named && !strings.ContainsAny(c.text, ":/") {
		return false
	}
	repository := repositoryOf(c.text)
	tag := strings.TrimPrefix(c.text[len(repository):], ":")
	first, _, hasPath := strings.Cut(repository, "/")
	hasHost := hasPath && (strings.ContainsAny(first, ".:") || first == "localhost")
	var likely bool
	switch {
	case first != strings.ToLower(first):
	case strings.Contains(tag, "@sha"), officialRelease.MatchString(c.text):
		likely = true
	case c.named:
		likely = hasPath || tag != "" || c.alone && !strings.Contains(repository, ".")
	case hasHost:
		likely = tag != "" || registries.WellKnown(first) && !c.isAddress
	case hasPath:
		likely = versionTag.MatchString(tag) || c.alone && !noTagOrPort.MatchString(tag)
	case c.aboutImages:
		likely = versionTag.MatchString(tag) || !noTagOrPort.MatchString(tag)
	default: // "migrate:latest" is a command
		likely = c.alone && slices.Contains(officialImages, repository) && releaseTag.MatchString(tag)
	}
	return likely && !notImage.MatchString(c.text)
}

// add records a text if it is a valid reference.
func (s *referenceSearch) add(text, name string, inImageField, mayBeLogin bool) {
	image, registry, valid := inspect.NormalImage(text)
	ref := reference{image: string(image), registry: registry, inImageField: inImageField, mayBeLogin: mayBeLogin, hasPath: strings.Contains(text, "/")}
	if repositoryOf(text) == text { // whoever reads the value may add a tag other than "latest"
		ref.image = repositoryOf(ref.image)
	}
	if !valid || s.seen[ref] || len(s.found) > maxKept {
		return
	}
	if s.seen == nil {
		s.seen = map[reference]bool{}
	}
	s.seen[ref] = true
	ref.name = name
	s.found = append(s.found, ref)
}

// repositoryOf returns a reference without its tag and digest.
func repositoryOf(image string) string {
	image, _, _ = strings.Cut(image, "@")
	if colon := strings.LastIndexByte(image, ':'); colon > strings.LastIndexByte(image, '/') {
		return image[:colon]
	}
	return image
}
