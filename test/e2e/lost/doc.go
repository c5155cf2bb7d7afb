// Package lost is the suite on lost nodes. Their pods must soon run again on nodes that have the
// image, although the registry allows no pull. No node may get more than half of them.
package lost
