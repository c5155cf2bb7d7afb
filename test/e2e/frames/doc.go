// Package frames records the trees that the plugin draws on a terminal, and checks each of them against the pods of the cluster.
//
// It reads only the text of a frame, and judges pods without the plugin's code.
package frames
