package repository

import (
	"path/filepath"
	"slices"
	"strings"
)

// A repository for several clusters often has an overlay of each application for each cluster that runs it. An application with only
// one overlay has no rival, and yet belongs to one cluster.

// cluster returns the cluster or the environment that the path of a root names, such as "shop" for web/overlays/shop, or "".
func (x *root) cluster() string {
	inside, err := filepath.Rel(x.source.dir, x.path)
	if x.named || err != nil {
		return ""
	}
	folders := strings.Split(inside, string(filepath.Separator))
	for i, name := range folders {
		isListed := i > 0 && (environmentsFolder.MatchString(folders[i-1]) || strings.TrimSuffix(folders[i-1], "s") == "overlay")
		switch {
		case environmentWord.ReplaceAllString(name, "") == "":
			return environmentIn(name)
		case isListed && !sharedFolder.MatchString(name):
			return name
		}
	}
	return ""
}

// namesOtherCluster reports whether a root names a cluster, and the peers of its source name only others.
func (x *root) namesOtherCluster(peers []*root) bool {
	own := x.cluster()
	names := x.clustersOf(peers)
	return own != "" && len(names) > 0 && !slices.Contains(names, own)
}

// clustersOf returns the clusters that some roots name, if they have the source of this one.
func (x *root) clustersOf(roots []*root) (names []string) {
	for _, y := range roots {
		if name := y.cluster(); name != "" && y.source == x.source {
			names = append(names, name)
		}
	}
	return names
}

// passOverOtherClusters returns the roots that are not for a cluster which the user has decided against. If web/overlays/shop is
// chosen in place of web/overlays/tools, storage/overlays/tools is left out too.
func (c *choice) passOverOtherClusters(r *repository, roots []*root) []*root {
	return slices.DeleteFunc(roots, func(x *root) bool {
		isOut := x.contents.matters && x.namesOtherCluster(c.picked) && slices.Contains(x.clustersOf(c.rejected), x.cluster())
		if isOut {
			c.passed = append(c.passed, passedRoot{root: x, outcome: noPull("is for " + x.cluster() + ", which is not chosen")})
			c.elsewhere = append(c.elsewhere, r.show(x.path))
		}
		return isOut
	})
}

// doubt notes the selected roots that may be for another cluster than the chosen one, or for only one of the contested ones.
func (c *choice) doubt(r *repository, contested []*root) {
	for _, x := range c.selected {
		isOpen := x.cluster() != "" && len(x.clustersOf(c.picked)) == 0 && len(x.clustersOf(contested)) > 0
		if !slices.Contains(c.picked, x) && (isOpen || x.namesOtherCluster(c.picked)) {
			c.doubted[x] = r.show(x.path)
		}
	}
}
