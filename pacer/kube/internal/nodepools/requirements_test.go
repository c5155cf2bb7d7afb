package nodepools

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
)

// parse reads requirements such as "team In a b; gpu Exists".
func parse(text string) (out []corev1.NodeSelectorRequirement) {
	for one := range strings.SplitSeq(text, ";") {
		if words := strings.Fields(one); len(words) > 0 {
			out = append(out, corev1.NodeSelectorRequirement{Key: words[0], Operator: corev1.NodeSelectorOperator(words[1]), Values: words[2:]})
		}
	}
	return out
}

func TestMatch(t *testing.T) {
	t.Parallel()
	const none = "no match"
	for _, tc := range []struct {
		pool string
		pod  string // terms are separated by |
		key  string
		want string // the value of key on the node
	}{
		{"team In a b", "team In b c", "team", "b"},
		{"team In a b", "team NotIn a", "team", "b"},
		{"team In a b", "team In c", "team", none},
		{"team In a b", "team In c | team In b", "team", "b"},
		{"team In a b", "team DoesNotExist", "team", none},
		{"team NotIn a", "team DoesNotExist", "team", ""},
		{"team DoesNotExist", "team Exists", "team", none},
		{"team Exists", "team In c", "team", "c"},
		{"", "team In a", "team", none},
		{"", "team Exists", "team", none},
		{"", "team NotIn a", "team", ""},
		{"cpu Gt 4; cpu NotIn 5", "cpu Lt 7", "cpu", "6"},
		{"cpu Gt 4", "cpu Lt 5", "cpu", none},
		{"cpu Gte 4; cpu Lte 8", "cpu Gt 7", "cpu", "8"},
		{"cpu Gte 4", "cpu In 2 x", "cpu", none},
		{"", "kubernetes.io/os Exists", "kubernetes.io/arch", "amd64"},
		{"", "kubernetes.io/arch NotIn amd64", "kubernetes.io/arch", "arm64"},
		{"kubernetes.io/arch In amd64", "beta.kubernetes.io/arch In arm64", "kubernetes.io/arch", none},
		{"", "topology.kubernetes.io/zone In b", "failure-domain.beta.kubernetes.io/zone", "b"},
		{"", "karpenter.k8s.aws/instance-cpu Gt 8", "karpenter.k8s.aws/instance-cpu", "9"},
		{"", "eks.amazonaws.com/compute-type In auto", "eks.amazonaws.com/compute-type", "auto"},
		{"", "eks.amazonaws.com/nodegroup In system", "", none},
		{"", "kubernetes.io/hostname In n1", "", none},
		{"", "kubernetes.io/hostname NotIn n1", "kubernetes.io/hostname", ""},
		{"", "", "", none},
	} {
		required := &corev1.NodeSelector{}
		for term := range strings.SplitSeq(tc.pod, "|") {
			required.NodeSelectorTerms = append(required.NodeSelectorTerms, corev1.NodeSelectorTerm{MatchExpressions: parse(term)})
		}
		got := none
		if match, ok := New(nil, parse(tc.pool)).Match(nil, required); ok {
			got = match.Labels[tc.key]
		}
		if got != tc.want {
			t.Errorf("NodePool %q and pod %q: %s is %q, want %q", tc.pool, tc.pod, tc.key, got, tc.want)
		}
	}
}

func TestTheNodeSelectorAppliesToEveryTerm(t *testing.T) {
	t.Parallel()
	required := &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{{MatchExpressions: parse("team In a")}}}
	if match, ok := New(nil, parse("team In a b")).Match(map[string]string{"team": "b"}, required); ok {
		t.Errorf("got a node with %v for a pod that needs two teams", match.Labels)
	}
}

func TestALabelIsFixedOnlyIfOneValueRemains(t *testing.T) {
	t.Parallel()
	match, _ := New(nil, parse("team In a b; subnet In x y")).Match(map[string]string{"team": "b"}, nil)
	if _, fixed := match.Fixed["subnet"]; fixed || match.Fixed["team"] != "b" {
		t.Errorf("fixed labels %v, want the team and not the subnet", match.Fixed)
	}
}
