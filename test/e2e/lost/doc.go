// Package lost is the suite on lost nodes. Their pods must soon run again on nodes that have the
// image, although the registry allows no pull. Afterwards they are spread again, unless their
// owners protect them.
package lost
