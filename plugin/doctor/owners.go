package doctor

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/workload"
)

var (
	// madeUpName matches names whose end a controller or the API server chose: a number, or five characters after at most 58.
	// Source: k8s.io/apiserver/pkg/storage/names and k8s.io/apimachinery/pkg/util/rand.
	madeUpName = regexp.MustCompile(`^(.*-|.{58})([bcdfghjklmnpqrstvwxz2456789]{5}|\d+)$`)
	// revisionPod matches "api-79f69654f-x2lqp". A pod template hash is a 32-bit decimal number whose digits
	// rand.SafeEncodeString replaces with these ten characters. Only one hash in 40,000 has fewer than six.
	revisionPod = regexp.MustCompile(`^(.+)-[456789bcdf]{6,10}-[a-z0-9]{5}$`)
	// scheduledPod matches "backup-29541000-x2lqp". A CronJob names each Job after its start in minutes since 1970.
	scheduledPod = regexp.MustCompile(`^(.+-\d{8})-[a-z0-9]{5}$`)
)

// stemOf returns what the name of a pod shares with those of its siblings: "api-7d9f8c6b5-" of "api-7d9f8c6b5-x2lqp".
func stemOf(name string) string { return madeUpName.ReplaceAllString(name, "$1") }

var (
	// runID matches a part of a name that differs in each run: what the API server generates, a commit or UUID, or a timestamp.
	runID = regexp.MustCompile(`^(?:[bcdfghjklmnpqrstvwxz2456789]{5}|[0-9a-f]{7,}|\d{6,})$`)
	// shortenedName matches a name that Tekton has cut, and completed with an MD5 hash.
	shortenedName = regexp.MustCompile(`^(.+)[0-9a-f]{32}-pod`)
	// consonantWords look like what the API server generates.
	consonantWords = []string{"https", "smtps", "pgsql", "mssql", "html5", "xhtml", "nfsv4"}
)

// runPrefix returns what a name shares with those of other runs: "build-" of "build-x2lqp-test-pod". It returns "" if no part of the
// name looks generated.
func runPrefix(name string) string {
	if m := gitLabPod.FindStringSubmatch(name); m != nil {
		return m[1]
	}
	parts := strings.Split(name, "-")
	for i := 1; i < len(parts); i++ {
		if runID.MatchString(parts[i]) && !slices.Contains(consonantWords, parts[i]) || i == len(parts)-1 && isAirflowSuffix(parts[i]) {
			return strings.Join(parts[:i], "-") + "-"
		}
	}
	if m := shortenedName.FindStringSubmatch(name); m != nil {
		return m[1]
	}
	return ""
}

// isAirflowSuffix recognizes most of the eight random letters and digits that Airflow appends. In a word, digits come last: python39.
func isAirflowSuffix(part string) bool {
	return len(part) == 8 && strings.ContainsAny(strings.TrimRight(part, "0123456789"), "0123456789")
}

// ownerIndex finds the workload of a pod that only an Event names. An Event has no owner reference.
type ownerIndex struct {
	byStem  map[podKey]workload.Owner // by the stem of the names of their pods
	byRun   map[podKey]workload.Owner // by the prefix of the names of their runs; empty if several workloads share it
	rollout map[podKey]bool           // the names of Argo Rollouts, whose pods are named like those of Deployments
	parent  func(job workload.Owner) workload.Owner
}

// knownOwners indexes the workloads that ReplicaSets and remaining pods belong to.
func (e *exam) knownOwners() ownerIndex {
	index := ownerIndex{byStem: map[podKey]workload.Owner{}, byRun: map[podKey]workload.Owner{}, rollout: map[podKey]bool{}, parent: e.parentOfJob}
	for i := range e.ReplicaSets {
		rs := &e.ReplicaSets[i]
		ref := cmp.Or(metav1.GetControllerOf(rs), &metav1.OwnerReference{Kind: "ReplicaSet", Name: rs.Name})
		stem := rs.Name + "-"
		index.add(stem[:min(len(stem), 58)], workload.Owner{Kind: ref.Kind, Namespace: rs.Namespace, Name: ref.Name})
	}
	seen := sets.New[podKey]() // pods with the same generateName have the same stem
	for i := range e.Pods {
		p := &e.Pods[i]
		if p.GenerateName != "" && seen.Has(podKey{p.Namespace, p.GenerateName}) {
			continue
		}
		seen.Insert(podKey{p.Namespace, p.GenerateName})
		owner := e.workloadOf(p)
		if metav1.GetControllerOfNoCopy(p) != nil || generatedName.MatchString(p.Name) {
			index.add(stemOf(p.Name), owner)
		}
		if kind := workload.KindOf(owner.Kind); !kind.Serves && !kind.Replaces && !slices.Contains([]string{"DaemonSet", "Job", "Node"}, owner.Kind) {
			index.addRun(runPrefix(p.Name), owner)
		}
	}
	return index
}

func (x ownerIndex) add(stem string, owner workload.Owner) {
	x.byStem[podKey{owner.Namespace, stem}] = owner
	if owner.Kind == "Rollout" {
		x.rollout[podKey{owner.Namespace, owner.Name}] = true
	}
}

func (x ownerIndex) addRun(prefix string, owner workload.Owner) {
	key := podKey{owner.Namespace, prefix}
	if known, seen := x.byRun[key]; seen && known != owner {
		owner = workload.Owner{}
	}
	x.byRun[key] = owner
}

// of returns the workload of a pod. If its ReplicaSet and its siblings are gone too, the pod's name has to tell.
func (x ownerIndex) of(namespace, pod string) workload.Owner {
	pod = inspect.KeptPodName(pod)
	stem := stemOf(pod)
	if owner, known := x.byStem[podKey{namespace, stem}]; known {
		return owner
	}
	if m := revisionPod.FindStringSubmatch(pod); m != nil && stem != pod {
		if x.rollout[podKey{namespace, m[1]}] {
			return workload.Owner{Kind: "Rollout", Namespace: namespace, Name: m[1]}
		}
		return workload.Owner{Kind: "Deployment", Namespace: namespace, Name: m[1]}
	}
	if m := scheduledPod.FindStringSubmatch(pod); m != nil && stem != pod {
		return x.parent(workload.Owner{Kind: "Job", Namespace: namespace, Name: m[1]})
	}
	if prefix := runPrefix(pod); prefix != "" {
		return cmp.Or(x.byRun[podKey{namespace, prefix}], workload.Owner{Kind: "Pod", Namespace: namespace, Name: prefix + "*"})
	}
	if stem == pod {
		return workload.Owner{Kind: "Pod", Namespace: namespace, Name: pod}
	}
	return workload.Owner{Kind: "Pod", Namespace: namespace, Name: stem + "*"} // a StatefulSet, or a name that was cut
}
