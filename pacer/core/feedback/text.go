package feedback

import (
	"regexp"
	"slices"
	"strings"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/registries"
)

// separator stands between the messages of several tries. A kubelet tries one login after the other and lists all
// errors, with or without their codes. Runtimes do the same with mirrors. Source: kuberuntime_image.go, and how
// messages of containerd and containers/image begin.
var separator = regexp.MustCompile(`(?i)\][ ,\n]*\[|\]\): |; artifact err: |, (rpc error: |failed to (?:pull|resolve|fetch|copy|authorize|do request)\b|unable to pull |initializing source |` +
	`reading manifest |choosing image |copying system image |pinging container registry |parsing image |registryunavailable: |signaturevalidationfailed: )`)

// tries returns the message of each try.
func tries(text string) []string {
	text = strings.TrimSuffix(strings.TrimSpace(text), "]")
	return strings.SplitN(separator.ReplaceAllString(text, "\x00$1"), "\x00", maxTries)
}

// wordEnds are the characters that end a word.
const wordEnds = " \t\r\n\"'`,{}[]()<>"

var (
	ends = regexp.QuoteMeta(wordEnds)
	word = regexp.MustCompile("[^" + ends + "]+")
	// named is a name that follows the words which announce one. It may look like anything.
	named = regexp.MustCompile(`((?:image|reference|short-name) "|reading manifest )[^` + ends + `]*[^:.;` + ends + `]`)
)

// withoutNames replaces addresses, paths and references in a message by "_". People choose those, and may name an image after an
// error. "i/o", "net/http" and "text/html" are words.
func withoutNames(text string) string {
	return word.ReplaceAllStringFunc(named.ReplaceAllString(text, "${1}_"), func(w string) string {
		name := strings.TrimRight(w, ":.;")
		if strings.Contains(name, "/") && !slices.Contains([]string{"i/o", "net/http", "text/html"}, name) {
			return "_" + w[len(name):]
		}
		return w
	})
}

// status is the HTTP status of an error, after words that announce one.
var status = regexp.MustCompile(`(?:: |status |code |http |code=|error |registry )([45][0-9][0-9])(?:[^0-9a-z.]|$)`)

// otherStatus is a status such as a redirect. Such numbers are common, so a runtime must have called it a status.
var otherStatus = regexp.MustCompile(`(?:unexpected|invalid|failed with) (?:http )?status[^:]*?:? ([1-9][0-9][0-9])(?:[^0-9a-z.\]]|$)`)

// httpStatus returns the first status of an error in a message, or "".
func httpStatus(text string) string {
	for _, pattern := range []*regexp.Regexp{status, otherStatus} {
		if found := pattern.FindStringSubmatch(text); found != nil {
			return found[1]
		}
	}
	return ""
}

// request is the request that failed, as far as the message tells.
type request struct {
	host     string
	registry bool // it went to the API of a registry
	blob     bool // it went there for a layer
	token    bool // it went to a token service
	storage  bool // it went to the storage of layers
	mirrored bool // it went to a mirror: the runtime names the registry that it stands for
}

var (
	address = regexp.MustCompile(`([a-z]*)://([^` + ends + `]*)`)
	// announcesRequest are words before the address of a request. After other words an address is only advice.
	announcesRequest = regexp.MustCompile(`(?:request to |status code |content at |(?:get|head|post) "?|://)$`)
	// api is the path of a registry's API. Proxies have it below a path of their own.
	api = regexp.MustCompile(`^v2(?:/|$)|/v2/(?:$|.+/(?:manifests|blobs|tags)/)`)
	// tokenRequest is what only a token service is asked.
	tokenRequest = regexp.MustCompile(`post (?:request to |"?)https?://|/token\b|[?&](?:scope|service)=`)
	// local matches the address of whoever was asked, if that is the node itself.
	local = regexp.MustCompile(`(?:://| in |from host |dial tcp |(?:read|write) tcp \S+->)(?:localhost\b|127\.|0\.0\.0\.0|\[::1?\])`)
	// hostInWords is how CRI-O and containerd 1.6 name the host that they ask for a manifest.
	hostInWords = regexp.MustCompile(`(?:reading manifest .*? in|pulling from host) ([^/` + ends + `]*)(?:/| failed)`)
	// atLayers is how runtimes say that they had the manifest, and were at the layers or the image's configuration.
	atLayers = regexp.MustCompile(`(?:layer|config)-sha256:|(?:reading|writing|copying|storing|unknown) blob|blob unknown|copying config|pulling image config|download failed after|layer verification|` +
		`short read|failed to copy: (?:read|local error|stream|unexpected eof)|descriptor \S+ \(\S+(?:layer|rootfs|config|container\.image)`)
	// nodeConfig and nodeStore match files of the node. A runtime names them only if it fails at them.
	nodeConfig = regexp.MustCompile(`[ "](?:/usr/local)?/etc/|/certs\.d/|hosts\.toml`)
	nodeStore  = regexp.MustCompile(`[ "]/(?:var|run|tmp|mnt|data)/|io\.containerd\.`)
)

// sent reports whether the message tells of a request that failed. Then nothing is unpacked yet.
func (r request) sent() bool { return r != request{host: r.host} }

// requested returns the last request that a message names. Addresses of pages to read are no requests.
func requested(text string) request {
	var asked request
	for _, match := range address.FindAllStringSubmatchIndex(text, -1) {
		before, scheme, rest := text[:match[0]], text[match[2]:match[3]], text[match[4]:match[5]]
		if r, ok := requestOf(before, scheme, strings.TrimRight(rest, ":;")); ok {
			asked = r
		}
	}
	if found := hostInWords.FindStringSubmatch(text); !asked.sent() && found != nil {
		asked = request{host: found[1], registry: true}
	}
	asked.mirrored = asked.mirrored || strings.Contains(text, "(mirrors also failed")
	return asked
}

// requestOf reads an address as that of a request. It returns false if it is not one.
func requestOf(before, scheme, address string) (request, bool) {
	whole := before[max(0, len(before)-len("post request to ")):] + scheme + "://" + address
	address, query, _ := strings.Cut(address, "?")
	host, path, _ := strings.Cut(address, "/")
	if scheme == "docker" { // CRI-O names what it copies from, also by a name without a registry
		return request{host: host}, path != "" && strings.ContainsAny(host, ".:")
	}
	if scheme != "http" && scheme != "https" || host == "" {
		return request{}, false
	}
	r := request{host: host, registry: api.MatchString(path)}
	r.blob = r.registry && strings.Contains(path, "/blobs/")
	r.mirrored = r.registry && slices.ContainsFunc(strings.Split(query, "&"), func(param string) bool { return strings.HasPrefix(param, "ns=") })
	asked := r.registry || announcesRequest.MatchString(before)
	r.token = asked && !r.registry && tokenRequest.MatchString(whole)
	r.storage = asked && !r.registry && !r.token
	return r, asked
}

// reference matches the name of an image with its registry, wherever a message has it.
var reference = regexp.MustCompile(`(?:^|[ "'(]|docker://)([a-z0-9-]+(?:\.[a-z0-9-]+)+(?::[0-9]+)?)/([^` + ends + `]+)`)

// twoRegistries reports whether a message is about an image whose name has two registries, as in
// docker.io/quay.io/acme/api. Caches are asked by such names too, so it is sure only for registries that cannot have a
// dot in that place, and for a registry that is named twice.
func twoRegistries(text string) bool {
	for _, match := range reference.FindAllStringSubmatch(text, -1) {
		host, path := core.RegistryHost(match[1]), match[2]
		second, _, deeper := strings.Cut(path, "/")
		noDots := registries.Of(host).DotlessOwners
		if deeper && (noDots && strings.Contains(second, ".") || second == match[1] || registries.IsOrigin(host) && registries.IsOrigin(second)) {
			return true
		}
	}
	return false
}

// officialImage reports whether a message denies an image of Docker Hub that has no owner, such as
// docker.io/library/nginx. Everybody may read those, so it does not exist: mostly its name lacks the registry. A login
// that is wrong is refused in other words.
func officialImage(text, host string) bool {
	return bareHost(host) == core.DockerHub && strings.Contains(text, "docker.io/library/") &&
		says(text, "access denied", "access to the resource is denied", "insufficient_scope")
}
