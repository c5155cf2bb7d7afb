package dryrun

import (
	"maps"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/kube/inspect"
)

// spellingsBeforeRewrite guesses, for each image that admission has rewritten, what it would rewrite to that image.
func spellingsBeforeRewrite(sent, admitted *corev1.Pod) map[string]string {
	spellings := map[string]string{}
	rewritten := imagesByContainer(admitted)
	for _, c := range sent.Spec.Containers {
		if rewritten[c.Name] != c.Image {
			spellings[c.Image] = withoutInsertion(c.Image, rewritten[c.Name])
		}
	}
	return spellings
}

// withoutInsertion removes from an image what admission has inserted a second time. If hub/proxy/app became hub/proxy/proxy/app, it
// returns hub/app. Unlike the template, this also knows the images of injected sidecars.
func withoutInsertion(image, rewritten string) string {
	inserted := len(rewritten) - len(image)
	if inserted <= 0 {
		return image
	}
	same := 0
	for same < len(image) && image[same] == rewritten[same] {
		same++
	}
	if before, found := strings.CutSuffix(image[:same], rewritten[same:same+inserted]); found {
		return before + image[same:]
	}
	return image
}

// withTemplateSpellings replaces guesses with what the template has in their place. written may be nil.
func withTemplateSpellings(guessed map[string]string, written, replacement *corev1.Pod) map[string]string {
	if written == nil {
		return nil
	}
	spellings := maps.Clone(guessed)
	template := imagesByContainer(written)
	for _, c := range inspect.ImageUsers(&replacement.Spec) {
		if guessed[c.Image] != "" && template[c.Name] != "" {
			spellings[c.Image] = template[c.Name]
		}
	}
	return spellings
}

func imagesByContainer(pod *corev1.Pod) map[string]string {
	images := map[string]string{}
	for _, c := range inspect.ImageUsers(&pod.Spec) {
		images[c.Name] = c.Image
	}
	return images
}
