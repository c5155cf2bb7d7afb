package repository

import (
	"cmp"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/pullpace/pace/pacer/text/redact"
	"github.com/pullpace/pace/plugin/manifest"
)

// gitPath is a path in a repository, as a deployer names it.
type gitPath struct {
	url      string // empty if the files do not have it
	revision string
	path     string
	fromTop  bool // the path may only begin in the top directory that is known
	isOwn    bool // the repository is the one that Flux was bootstrapped from
}

// urlPrefix matches the scheme and the user of a URL. The user may be a token, and is never printed.
var urlPrefix = regexp.MustCompile(`^([a-z+]+://)?([^/]*@)?`)

// transport matches the parts that only one of a repository's addresses has: a port, and those of Azure DevOps and Bitbucket.
var transport = regexp.MustCompile(`(:\d+(/scm)?|:v3|/_git|/scm)/`)

// normalURL returns the same text for the SSH and the HTTPS address of a repository.
func normalURL(url string) string {
	url = urlPrefix.ReplaceAllString(strings.ToLower(url), "")
	url = strings.Replace(transport.ReplaceAllString(url, "/"), ":", "/", 1)
	return strings.TrimSuffix(strings.TrimSuffix(url, "/"), ".git")
}

func withoutUser(url string) string {
	return urlPrefix.ReplaceAllString(redact.Credentials(url), "$1")
}

// withoutHost returns the owner and the name in a normal URL, which a mirror or an alias for SSH has too.
func withoutHost(url string) string { return url[strings.Index(url, "/")+1:] }

// locate returns the directory or file on this machine that a deployer names, and the source with its repository.
func (g *rendering) locate(at site, p gitPath) (found string, in *source, failure *manifest.Outcome) {
	inside := filepath.Clean(filepath.FromSlash(strings.TrimLeft(p.path, "/")))
	if !filepath.IsLocal(inside) {
		return "", nil, new(notCounted(manifest.Unrendered, "names the path "+p.path+", which leaves its repository"))
	}
	in, isCheckout := g.checkouts[normalURL(p.url)]
	if !isCheckout {
		in = at.source
	}
	top := g.topWith(in, inside)
	if p.fromTop && top != cmp.Or(in.top, in.dir) {
		top = ""
	}
	where := strings.TrimSpace(p.path + " in " + cmp.Or(withoutUser(p.url), "its repository"))
	if p.revision != "" {
		where += " at " + p.revision
	}
	if top == "" {
		cause := manifest.OtherRepository
		if isCheckout || p.isOwn || slices.Contains(in.remotes, normalURL(p.url)) {
			cause = manifest.Unrendered
		}
		return "", nil, new(notCounted(cause, "deploys "+where+", which is not in the input"))
	}
	found = g.real(filepath.Join(top, inside))
	if !within(found, top) {
		return "", nil, new(notCounted(manifest.Unrendered, "names the path "+p.path+", which is a link that leaves its repository"))
	}
	if !isCheckout && !g.isThisRepository(at, p, top, found) {
		return "", nil, new(notCounted(manifest.OtherRepository, "deploys "+where+", which may be another repository or branch"))
	}
	if in.top != top {
		located := *in
		located.top = top
		in = &located
	}
	return found, in, nil
}

// topWith returns the top directory of a source's repository, if that has a path.
func (r *repository) topWith(s *source, inside string) string {
	if inside == "." {
		return cmp.Or(s.top, s.dir)
	}
	for _, top := range r.possibleTops(s) {
		if path := filepath.Join(top, inside); r.exists(path) {
			return top
		}
	}
	return ""
}

// possibleTops returns the directories in which the paths of a source's repository may begin, the likeliest first. Without Git, the
// source may be any directory of its repository, and those far above it have nothing to do with it.
func (r *repository) possibleTops(s *source) (tops []string) {
	const mostLevels = 4
	for _, dir := range append([]string{s.dir}, ancestors(filepath.Dir(s.dir))...) {
		if len(tops) == mostLevels || dir != s.dir && len(ancestors(dir)) == 1 { // such as /tmp and /home
			break
		}
		tops = append(tops, dir)
		if r.has(dir, "LICENSE") || r.has(dir, ".github") || dir == s.top {
			break
		}
	}
	// A directory such as clusters/production often has "apps" too.
	if i := slices.IndexFunc(tops, func(dir string) bool { return filepath.Base(dir) == "clusters" }); i >= 0 {
		tops = slices.Insert(tops, 0, filepath.Dir(tops[i]))
	}
	if s.top != "" { // the others remain, because a copy of a repository may lie in another
		tops = slices.Insert(slices.DeleteFunc(tops, func(dir string) bool { return !within(dir, s.top) }), 0, s.top)
	}
	return tops
}

// isThisRepository decides whether a path that exists here is the one that a deployer means. It records a guess.
func (g *rendering) isThisRepository(at site, p gitPath, top, found string) bool {
	s, url := at.source, normalURL(p.url)
	onBranch := slices.Contains([]string{"", "HEAD", "main", "master", s.branch}, p.revision)
	isKnown := slices.Contains(s.remotes, url)
	isMirror := slices.ContainsFunc(s.remotes, func(remote string) bool { return withoutHost(remote) == withoutHost(url) })
	isLikely := isMirror || len(s.remotes) == 0 && strings.Contains(strings.ToLower(filepath.Base(top)), path.Base(url))
	takenFor := cmp.Or(g.assumed[top], url)
	switch {
	case p.isOwn || isKnown && onBranch:
		g.assumed[top] = cmp.Or(url, takenFor)
		return true
	case found == top && !(isLikely && onBranch): // every repository has that path
		return false
	case !isKnown && takenFor != url && path.Base(takenFor) == path.Base(url): // such as acme/deploy and platform/deploy
		return false
	case isLikely:
	case p.url != "" && (len(s.remotes) > 0 || takenFor != url):
		return false
	case within(at.file, found): // a directory with the deployer itself is no sign that its URL is right
		return false
	}
	if p.url != "" {
		g.assumed[top] = url
	}
	subject := strings.TrimSuffix(cmp.Or(withoutUser(p.url), "the source of "+at.name)+"@"+p.revision, "@")
	g.remarks = append(g.remarks, manifest.Omission{Cause: manifest.AssumedCheckout, Subject: subject})
	return true
}
