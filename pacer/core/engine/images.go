package engine

import (
	"cmp"
	"maps"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// maxManifests is how many manifests a cold pull may request: the index and that of the platform.
const maxManifests = 2

// exemptionDoubtedFor is how long an image is not assumed to be exempt after a pull of it was throttled.
const exemptionDoubtedFor = 24 * time.Hour

// imageFacts is what registries have told about images.
//
// Docker Hub does not count the images of verified publishers and sponsored projects. Pulls of such an exempt image cost
// nothing. They are kept out of the ledger, which would otherwise learn from them that all images of the host are free.
type imageFacts struct {
	manifestCounts map[core.Image]int
	exemptions     map[core.Image]exemption
	access         map[core.Image]imageAccess
	changes        int // how often an image turned out to have another number of manifests
}

// imageAccess is who may pull an image, by the registry's last answer. The zero value is that nobody knows.
type imageAccess int

const (
	accessPublic imageAccess = iota + 1
	accessDenied
)

// exemption is what is known of an image that was reported as exempt.
type exemption struct {
	trusted     bool
	throttledAt time.Time // when a pull of it was last throttled all the same
}

func newImageFacts() imageFacts {
	return imageFacts{manifestCounts: map[core.Image]int{}, exemptions: map[core.Image]exemption{}, access: map[core.Image]imageAccess{}}
}

func (f *imageFacts) clone() imageFacts {
	return imageFacts{manifestCounts: maps.Clone(f.manifestCounts), exemptions: maps.Clone(f.exemptions), access: maps.Clone(f.access)}
}

// manifests returns how many manifests a cold pull requests, or the most while nobody has looked.
func (f *imageFacts) manifests(image core.Image) int {
	return cmp.Or(f.manifestCounts[image], maxManifests)
}

// exists reports whether the registry has answered that it has an image.
func (f *imageFacts) exists(image core.Image) bool { return f.manifestCounts[image] > 0 }

// isExempt reports whether pulls of an image do not count for an account. A declared limit counts every pull: it is not
// the one that the headers are about.
func (f *imageFacts) isExempt(image core.Image, a *account) bool {
	return a.Settings.Fixed == nil && f.exemptions[image].trusted
}

// observe takes in the registry's last answer about an image that it has.
func (f *imageFacts) observe(now time.Time, s ImageShape) {
	manifests := min(max(s.Manifests, 1), maxManifests)
	if manifests != f.manifests(s.Image) {
		f.changes++
	}
	f.manifestCounts[s.Image] = manifests
	known := f.exemptions[s.Image]
	doubted := now.Sub(known.throttledAt) < exemptionDoubtedFor
	known.trusted = s.Exempt && !doubted
	if known.trusted || doubted {
		f.exemptions[s.Image] = known
	} else {
		delete(f.exemptions, s.Image)
	}
}

// observeAccess takes in any answer about an image. One that was given to credentials does not tell whether others may pull it.
func (f *imageFacts) observeAccess(s ImageShape) {
	switch {
	case s.Public:
		f.access[s.Image] = accessPublic
	case s.Denied:
		f.access[s.Image] = accessDenied
	case !s.Missing:
		delete(f.access, s.Image)
	}
}

// revokeExemption ends the exemption of an image whose pull was throttled. It reports whether there was one.
func (f *imageFacts) revokeExemption(now time.Time, image core.Image) bool {
	if !f.exemptions[image].trusted {
		return false
	}
	f.exemptions[image] = exemption{throttledAt: now}
	return true
}

func (f *imageFacts) forget(image core.Image) {
	delete(f.manifestCounts, image)
	delete(f.exemptions, image)
	delete(f.access, image)
}
