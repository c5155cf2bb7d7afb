package policy

import (
	"slices"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/pullfirst"
	"github.com/pullpace/pace/simulate/model"
)

// imageProbes tells which images a replacement would request, and what the registries answer for them.
type imageProbes struct {
	feed       *feed
	registries *registries
	answers    map[model.ImageID]model.Reading // the last for each image
}

// imagesFor returns the images of a revision that one of some nodes lacks, and those for which one of them would ask the registry.
func (p *imageProbes) imagesFor(next replicaSet, nodes []model.NodeID) (lacking, asked []model.ImageID) {
	for _, image := range p.feed.world.Images(next.workload, next.revision) {
		lacks := slices.ContainsFunc(nodes, func(node model.NodeID) bool { return !p.feed.world.Holds(node, image) })
		if lacks {
			lacking = append(lacking, image)
		}
		if lacks || p.feed.world.AlwaysPulls(next.workload, next.revision, image) {
			asked = append(asked, image)
		}
	}
	return lacking, asked
}

// probe returns the first risk that the registries' answers show for some images. A registry that charges for a HEAD is not asked.
func (p *imageProbes) probe(images, lacking []model.ImageID) pullfirst.Risk {
	for _, image := range images {
		payers := p.registries.payers[image]
		if len(payers) == 0 || slices.ContainsFunc(payers, func(payer *account) bool { return payer.headsCharged }) {
			continue
		}
		answer, known := p.answers[image]
		if !known || p.feed.world.Now()-answer.SentAt >= pullfirst.AnswerValidFor {
			answer = p.feed.world.Head(p.feed.index, image, payers[0].addresses[0])
			p.answers[image] = answer
		}
		if risk := answerOf(answer).Risk(slices.Contains(lacking, image)); risk != "" {
			return risk
		}
	}
	return ""
}

func answerOf(head model.Reading) pullfirst.Answer {
	return pullfirst.Answer{
		Missing:   head.Status == 404,
		Fails:     head.At-head.SentAt > pullfirst.AnswerWithin || head.Status == 0 || head.Status >= 500,
		Throttled: head.Status == 429,
		Remaining: core.Units(head.Remaining),
		Counted:   head.Known && !head.Exempt,
	}
}
