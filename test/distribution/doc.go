// Package distribution runs a registry that this project did not write: CNCF Distribution behind nginx, both from
// Debian's packages. The registry reports no rate limit. Tests can make it throttle pulls or all requests, require
// tokens, answer 503, or serve through a narrow link.
package distribution
