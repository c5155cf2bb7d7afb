package imagecheck

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/registries"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/registry"
)

// Asker sends a HEAD request for the manifest of an image.
type Asker interface {
	Shape(ctx context.Context, ref string) (manifests int, digest string, err error)
}

// indexReader is an Asker that can also tell which platforms an image has.
type indexReader interface {
	Inspect(ctx context.Context, ref string) (registry.Image, error)
	Platforms(ctx context.Context, ref string) ([]registry.Platform, error)
}

// Reply is what a registry says about an image.
type Reply int

// The replies.
const (
	// NoReply: the registry was not asked, or did not say.
	NoReply Reply = iota
	// Serves: the client may pull the image.
	Serves
	// Missing: there is no such image. Some registries also say so of an image that the client may not see.
	Missing
	// TagMissing: the tag is gone for certain, because the same client may pull the image by its digest, or list the tags.
	TagMissing
	// Hidden: the registry denies anonymous access.
	Hidden
	// Denied: the registry rejects the client's credentials.
	Denied
	// Obsolete: the image has manifest schema 1.
	Obsolete
	// Blocked: a policy of the registry forbids pulls of the image.
	Blocked
	// PlatformMissing: the index is there, but the manifest that it lists for a platform of the nodes is not.
	PlatformMissing
	// OtherPlatforms: the index lists no platform of the nodes.
	OtherPlatforms
)

// RegistryAnswer is the result of asking a registry directly.
type RegistryAnswer struct {
	Reply Reply
	// Digest is what the tag points to, if the registry serves it.
	Digest string
	// PlatformsUnchecked says that the registry serves an index, whose manifests nobody has asked for.
	PlatformsUnchecked bool
	// Why explains NoReply.
	Why string
}

// Question is what a registry is asked about an image.
type Question struct {
	Image core.Image
	// Digest is the image that nodes have, or is empty.
	Digest core.Image
	// Platforms has those of the nodes. It is empty if they are unknown, or if reading an index may use quota.
	Platforms sets.Set[string]
}

// Question returns what to ask the registry about a use. b is a PullBudget of that registry, or nil.
func (u *Use) Question(b *v1alpha1.PullBudget) Question {
	q := Question{Image: u.Key.Image, Digest: u.Digest()}
	isLimited := func(a v1alpha1.AccountStatus) bool { return a.Limit > 0 || a.Learned != nil }
	if !LimitsPulls(u.Host) && (b == nil || b.Spec.Limit == nil && !slices.ContainsFunc(b.Status.Accounts, isLimited)) {
		q.Platforms = u.platforms
	}
	return q
}

// LimitsPulls reports whether a registry is known to count each GET of a manifest as a pull.
func LimitsPulls(host string) bool { return registries.Of(host).Limit.Unit == registries.Pulls }

// Interval returns the time between two questions that keeps them within a registry's limit per second, or 0.
func Interval(host string) time.Duration {
	if limit := registries.Of(host).Limit; limit.Count > 0 && limit.Window <= time.Second {
		return limit.Window / time.Duration(limit.Count)
	}
	return 0
}

// AskRegistry asks for an image with one HEAD request. If the image is missing and its digest is known, a second request tells a
// deleted tag from a hidden repository. The error is the cause of NoReply.
func AskRegistry(ctx context.Context, asker Asker, q Question) (RegistryAnswer, error) {
	image, digest := q.Image, q.Digest
	served, err := inspectImage(ctx, asker, image)
	switch reader, readsIndex := asker.(indexReader); {
	case err == nil && readsIndex && served.Manifests > 1 && served.NoLimit && len(q.Platforms) > 0:
		return askForPlatforms(ctx, reader, q, served.Digest), nil
	case err == nil:
		return RegistryAnswer{Reply: Serves, Digest: served.Digest, PlatformsUnchecked: served.Manifests > 1}, nil
	case errors.Is(err, registry.ErrBlocked):
		return RegistryAnswer{Reply: Blocked}, nil
	case errors.Is(err, registry.ErrNoImage):
		if digest != "" && digest != image {
			if _, _, err := asker.Shape(ctx, string(digest)); err == nil {
				return RegistryAnswer{Reply: TagMissing}, nil
			}
		}
		return RegistryAnswer{Reply: Missing}, nil
	case errors.Is(err, registry.ErrDenied):
		return RegistryAnswer{Reply: Denied}, nil
	case errors.Is(err, registry.ErrHidden), errors.Is(err, registry.ErrRefused):
		return RegistryAnswer{Reply: Hidden}, nil
	case errors.Is(err, registry.ErrOldImage):
		return RegistryAnswer{Reply: Obsolete}, nil
	}
	return RegistryAnswer{Why: "the registry did not say whether it has the image"}, err
}

func inspectImage(ctx context.Context, asker Asker, image core.Image) (registry.Image, error) {
	if reader, ok := asker.(indexReader); ok {
		return reader.Inspect(ctx, string(image))
	}
	manifests, digest, err := asker.Shape(ctx, string(image))
	return registry.Image{Manifests: manifests, Digest: digest}, err
}

// askForPlatforms asks for the manifests that an index lists for the nodes. A cleanup of untagged manifests deletes these, and leaves
// the tag.
func askForPlatforms(ctx context.Context, reader indexReader, q Question, digest string) RegistryAnswer {
	answer := RegistryAnswer{Reply: Serves, Digest: digest}
	listed, err := reader.Platforms(ctx, string(q.Image))
	if err != nil || len(listed) == 0 {
		answer.PlatformsUnchecked = true
		return answer
	}
	wanted := slices.DeleteFunc(listed, func(p registry.Platform) bool { return !q.Platforms.Has(p.Name) })
	if len(wanted) == 0 {
		return RegistryAnswer{Reply: OtherPlatforms}
	}
	// An index may list several variants of a platform, or versions of Windows. Nodes do not tell which one they need.
	present, missing := sets.New[string](), sets.New[string]()
	for _, p := range wanted {
		if present.Has(p.Name) {
			continue
		}
		switch _, err := reader.Inspect(ctx, inspect.RepositoryOf(q.Image)+"@"+p.Digest); {
		case err == nil:
			present.Insert(p.Name)
		case errors.Is(err, registry.ErrNoImage):
			missing.Insert(p.Name)
		default:
			answer.PlatformsUnchecked = true
		}
	}
	if !present.IsSuperset(missing) {
		return RegistryAnswer{Reply: PlatformMissing}
	}
	return answer
}

// Digest returns a reference by digest of the image that nodes have, or nothing.
func (u *Use) Digest() core.Image {
	if len(u.Copies) == 0 {
		return ""
	}
	return u.Copies[0].Digest
}

// AppliesToKubelets reports whether a kubelet would also be told that there is no such image. That is so if it asks the same
// registry, as the same identity and through no mirror: some registries hide what a client may not see. Others
// throttle with such an answer, but then pulls fail too.
func AppliesToKubelets(image ruleset.Budgeted, b *v1alpha1.PullBudget) bool {
	sameRegistry := len(b.Spec.Mirrors) == 0 && strings.HasPrefix(string(image.Image), inspect.Host(b.Spec.Registry)+"/")
	return AsksAsKubelet(image, b) && sameRegistry && !slices.ContainsFunc(b.Status.Accounts, pullsFail)
}

// AsksAsKubelet reports whether a probe has the same identity as the kubelet that pulls the image.
func AsksAsKubelet(image ruleset.Budgeted, b *v1alpha1.PullBudget) bool {
	return b.Spec.Credentials != nil || b.Spec.Identity != v1alpha1.NodeCredentials && !image.Login
}

func pullsFail(a v1alpha1.AccountStatus) bool {
	return a.Breaker != nil && a.Breaker.State != string(feedback.OK)
}
