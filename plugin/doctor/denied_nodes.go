package doctor

import (
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/core/feedback"
)

// deniedNode is a node that a registry denies, while it serves other nodes with the same pull secrets.
type deniedNode struct {
	nodeAtRegistry
	login string
}

func (f failure) deniedNode() deniedNode {
	return deniedNode{nodeAtRegistry: nodeAtRegistry{node: f.node, host: f.host}, login: f.attempt().Login}
}

func (e *exam) findDeniedNodes() sets.Set[deniedNode] {
	nodes := sets.New[deniedNode]()
	for _, f := range e.allFailures {
		if !f.denied() || f.Mirrored || f.node == "" {
			continue
		}
		// A node that gets other images from the registry does have credentials.
		if evidence := e.evidenceOf(f); evidence.Judge().Part == feedback.AtNode && evidence.Facts&feedback.NodeServed == 0 {
			nodes.Insert(f.deniedNode())
		}
	}
	return nodes
}

// isDeniedByNode reports whether a denial is the node's fault. One image that shows this explains the node's other denials too.
func (e *exam) isDeniedByNode(f failure) bool {
	return f.denied() && e.deniedNodes().Has(f.deniedNode())
}

func judgeDeniedNode(f failure, fault feedback.Fault) feedback.Fault {
	fault.Part = feedback.AtNode
	fault.Cause = "the registry denies some nodes while it serves others, so the images and the pods' credentials are fine"
	fault.Remedy = "check the kubelet's credential provider on these nodes, their cloud identity (such as the IAM role), and any credentials in the " +
		"container runtime's configuration. Or replace the nodes"
	if len(f.secrets()) > 0 {
		fault.Remedy = "check whether the registry allows the egress IP of these nodes, and compare their clock, their mirrors and the kubelet's " +
			"credential provider with those of the other nodes"
	}
	return fault
}
