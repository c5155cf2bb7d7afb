package scenario

import "cmp"

// Container is one container of a pod.
type Container struct {
	// Name is the name by which setImage refers to this container. Defaults to the name of the image.
	Name string `json:"name,omitempty"`
	// Image is the image that the container runs.
	Image string `json:"image" of:"images"`
	// ImagePullPolicy is IfNotPresent or Always. Defaults to the workload's imagePullPolicy.
	ImagePullPolicy PullPolicy `json:"imagePullPolicy,omitempty" want:"IfNotPresent, Always"`
}

// InitContainer is a container that starts before the next one's image is pulled.
type InitContainer struct {
	// Name is the name by which setImage refers to this container. Defaults to the name of the image.
	Name string `json:"name,omitempty"`
	// Image is the image that the container runs.
	Image string `json:"image" of:"images"`
	// ImagePullPolicy is IfNotPresent or Always. Defaults to the workload's imagePullPolicy.
	ImagePullPolicy PullPolicy `json:"imagePullPolicy,omitempty" want:"IfNotPresent, Always"`
	// Runs is the time from the container's start until it exits. If runs is not set, the container exits at once.
	Runs Distribution `json:"runs,omitzero"`
	// RestartPolicy Always makes the container a sidecar. A sidecar keeps running, and the next container does not wait for
	// it to exit.
	RestartPolicy RestartPolicy `json:"restartPolicy,omitempty" want:"Always"`
}

// RestartPolicy is the restartPolicy of an init container.
type RestartPolicy string

// RestartAlways makes an init container a sidecar.
const RestartAlways RestartPolicy = "Always"

// PodDisruptionBudget limits the evictions of a workload's pods. It has one of its fields.
type PodDisruptionBudget struct {
	// MinAvailable is how many pods must still be Ready after an eviction. The value is a number, or a percentage of the
	// replicas that is rounded up.
	MinAvailable *Portion `json:"minAvailable,omitempty"`
	// MaxUnavailable is how many replicas can be unavailable after an eviction. The value is a number, or a percentage of the
	// replicas that is rounded up.
	MaxUnavailable *Portion `json:"maxUnavailable,omitempty"`
}

// AllContainers returns the containers of the workload's pods in the order in which they start, init containers first. It
// covers the short forms image and images, and fills in names and pull policies.
func (w *Workload) AllContainers() []Container {
	var all []Container
	for _, c := range w.InitContainers {
		all = append(all, Container{Name: c.Name, Image: c.Image, ImagePullPolicy: c.ImagePullPolicy})
	}
	switch {
	case len(w.Containers) > 0:
		all = append(all, w.Containers...)
	case len(w.Images) > 0:
		for _, image := range w.Images {
			all = append(all, Container{Image: image})
		}
	default:
		all = append(all, Container{Image: w.Image})
	}
	for i := range all {
		c := &all[i]
		c.Name = cmp.Or(c.Name, c.Image)
		c.ImagePullPolicy = cmp.Or(c.ImagePullPolicy, w.ImagePullPolicy)
	}
	return all
}

// ContainersNamed returns indices into AllContainers. The empty name stands for the first container that is not an init
// container. Containers without a name of their own match together if they have the same image.
func (w *Workload) ContainersNamed(name string) []int {
	if name == "" {
		return []int{len(w.InitContainers)}
	}
	var found []int
	for i, c := range w.AllContainers() {
		if c.Name == name {
			found = append(found, i)
		}
	}
	return found
}
