package draft

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"

	"github.com/pullpace/pace/simulate/scenario"
)

// Decode returns the scenario that the file of a draft would give, however large that file would be. The user has never seen that
// file, so an error names the user's object instead of a line.
func (s *Scenario) Decode() (*scenario.Scenario, error) {
	decoded, err := scenario.DecodeTree(s.tree())
	mistakes, isInScenario := errors.AsType[scenario.Errors](err)
	if !isInScenario {
		return decoded, err
	}
	var errs []error
	for _, mistake := range mistakes {
		errs = append(errs, errors.New(s.describe(mistake)))
	}
	return nil, errors.Join(errs...)
}

// entryPath matches a path such as spec.workloads[3].schedule. The field of an entry is optional, and so is the entry of a list.
var entryPath = regexp.MustCompile(`^spec\.(\w+)(?:\[(\d+)\]\.?(.*))?$`)

func (s *Scenario) describe(mistake scenario.Error) string {
	path := entryPath.FindStringSubmatch(mistake.Path)
	switch {
	case mistake.Path == "metadata.name":
		return "the name of the scenario " + mistake.Problem
	case path == nil:
		return mistake.Error()
	case mistake.Path == "spec.nodePools" && len(s.Spec.NodePools) == 0:
		return "the cluster cannot be simulated: no node accepts ordinary pods"
	case path[2] == "":
		return fmt.Sprintf("the input cannot be simulated: its list of %s %s", path[1], mistake.Problem)
	}
	index, _ := strconv.Atoi(path[2]) // the decoder has counted it
	field := path[3]
	if field == "" {
		field = "it"
	}
	return fmt.Sprintf("%s cannot be simulated: %s %s", s.Spec.sourceOf(path[1], index), field, mistake.Problem)
}

// sourceOf names the object from which an entry of a list was made.
func (s *Spec) sourceOf(list string, index int) string {
	switch {
	case list == "workloads" && index < len(s.Workloads):
		return s.workloadSource(s.Workloads[index].Name)
	case list == "images" && index < len(s.Images):
		return "image " + s.Images[index].Name
	case list == "registries" && index < len(s.Registries):
		return "the rate limit of " + s.Registries[index].Host
	case list == "nodePools" && index < len(s.NodePools):
		return "node pool " + s.NodePools[index].Name
	case list == "timeline" && index < len(s.Timeline) && s.Timeline[index].Scale != nil:
		return "the growth of " + s.workloadSource(s.Timeline[index].Scale.Workload)
	case list == "timeline" && index < len(s.Timeline) && s.Timeline[index].SetImage != nil:
		return "the rollout of " + s.workloadSource(s.Timeline[index].SetImage.Workload)
	case list == "timeline" || list == "faults":
		return "the event"
	case list == "policies":
		return "the PacePolicy or a PullBudget"
	}
	return "the input"
}

func (s *Spec) workloadSource(name string) string {
	for i := range s.Workloads {
		if w := &s.Workloads[i]; w.Name == name && w.Source != "" {
			return w.Source
		}
	}
	return "workload " + name
}
