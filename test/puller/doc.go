// Package puller plays the kubelets and runtimes of nodes that exist only as objects. For each pod on such a node it
// asks the registry for the images that the node lacks, as containerd does. Then it writes what a kubelet writes, in
// the same words: container statuses, Events, and the images on the node.
//
// It runs no containers, downloads no layers and does not make nodes ready. Until a node is Ready, it starts only pods on the host's network.
package puller
