package kubelet

import (
	"fmt"
	"maps"
	"net/http"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/registry"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/puller"
)

const (
	// downloadTakes is about what the small images of the test cluster need.
	downloadTakes = 300 * time.Millisecond
	// The kubelet's back-off after a failed pull doubles between these.
	firstBackOff   = 10 * time.Second
	longestBackOff = 5 * time.Minute
)

// An imageStore has the images of a machine, and never removes one. Its zero value is empty.
type imageStore struct {
	mu     sync.Mutex
	images map[string]puller.Image
	// pulls has a token for each image that is being pulled.
	pulls map[string]chan struct{}
}

// beginPull waits for other pulls of an image, as containerd fetches the same content only once. It returns the function that ends the pull.
func (s *imageStore) beginPull(ref string) (end func()) {
	s.mu.Lock()
	if s.pulls == nil {
		s.pulls = map[string]chan struct{}{}
	}
	if s.pulls[ref] == nil {
		s.pulls[ref] = make(chan struct{}, 1)
	}
	token := s.pulls[ref]
	s.mu.Unlock()
	token <- struct{}{}
	return func() { <-token }
}

func (s *imageStore) get(ref string) (puller.Image, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	image, has := s.images[ref]
	return image, has
}

func (s *imageStore) add(ref string, image puller.Image) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.images == nil {
		s.images = map[string]puller.Image{}
	}
	s.images[ref] = image
}

func (s *imageStore) list() (images []corev1.ContainerImage) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, ref := range slices.Sorted(maps.Keys(s.images)) {
		images = append(images, corev1.ContainerImage{Names: []string{s.images[ref].ID(), ref}, SizeBytes: s.images[ref].Size})
	}
	return images
}

// A backOff follows the failed pulls of one image for one pod.
type backOff struct {
	failure string
	wait    time.Duration
	until   time.Time
}

// ensureImage returns why a container has to wait, or nil if the node has its image. The words are those of pkg/kubelet/images.
func (w *podWorker) ensureImage(c *container) *corev1.ContainerStateWaiting {
	machine := w.kubelet.machine
	ref := c.spec.Image
	_, has := machine.images.get(ref)
	if machine.Programs[ref] != nil || has && c.spec.ImagePullPolicy != corev1.PullAlways {
		w.record(c, corev1.EventTypeNormal, "Pulled", fmt.Sprintf("Container image %q already present on machine", ref))
		return nil
	}
	last := w.backOffs[ref]
	if time.Now().Before(last.until) {
		message := fmt.Sprintf("Back-off pulling image %q", ref)
		w.record(c, corev1.EventTypeNormal, "BackOff", message)
		return &corev1.ContainerStateWaiting{Reason: "ImagePullBackOff", Message: message + ": ErrImagePull: " + last.failure}
	}
	w.record(c, corev1.EventTypeNormal, "Pulling", fmt.Sprintf("Pulling image %q", ref))
	began := time.Now()
	defer machine.images.beginPull(ref)()
	cached, _ := machine.images.get(ref)
	sleep(w.ctx, about(downloadTakes/3))
	image, err := puller.Pull(w.ctx, w.registryClient(ref), ref, cached)
	if err != nil {
		wait := min(longestBackOff, max(firstBackOff, 2*last.wait))
		w.backOffs[ref] = backOff{failure: err.Error(), wait: wait, until: time.Now().Add(wait)}
		w.record(c, corev1.EventTypeWarning, "Failed", fmt.Sprintf("Failed to pull image %q: %s", ref, err))
		return &corev1.ContainerStateWaiting{Reason: "ErrImagePull", Message: err.Error()}
	}
	if image != cached && !sleep(w.ctx, downloadTime(image)) {
		return &corev1.ContainerStateWaiting{Reason: "ErrImagePull", Message: w.ctx.Err().Error()}
	}
	machine.images.add(ref, image)
	took := time.Since(began).Round(time.Millisecond)
	w.record(c, corev1.EventTypeNormal, "Pulled",
		fmt.Sprintf("Successfully pulled image %q in %s (%s including waiting). Image size: %d bytes.", ref, took, took, image.Size))
	return nil
}

// downloadTime stands for the layers, which the model does not request.
func downloadTime(image puller.Image) time.Duration {
	if path.Base(image.Repo) == stage.SlowRepository {
		return stage.SlowDownload + about(downloadTakes)
	}
	return about(downloadTakes)
}

// registryClient logs in with the first of the pod's pull secrets that has credentials for the image's registry.
func (w *podWorker) registryClient(image string) *http.Client {
	pod := w.latest.Load()
	host, _, _ := strings.Cut(image, "/")
	transport := w.kubelet.machine.Registries
	for _, reference := range pod.Spec.ImagePullSecrets {
		secret, err := w.kubelet.client.CoreV1().Secrets(pod.Namespace).Get(w.ctx, reference.Name, metav1.GetOptions{})
		if err != nil {
			continue
		}
		if user, password, err := registry.Credentials(secret.Data[corev1.DockerConfigJsonKey], host); err == nil {
			return &http.Client{Transport: puller.Login{Next: transport, User: user, Password: password}}
		}
	}
	return &http.Client{Transport: transport}
}
