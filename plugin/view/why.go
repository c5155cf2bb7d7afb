package view

// plainWhy returns the text of the WHY column of cost. Programs compare the values in JSON with the constants of package kube,
// so those keep their wording.
func plainWhy(why string) string {
	switch why {
	case "nodes of the pool are born with it":
		return "preloaded in the pool's node image"
	case "not known whether nodes of the pool are born with it":
		return "may be preloaded in the pool's node image"
	case "each new node is an account of its own":
		return "each new node has its own rate limit"
	case "pulls of it are charged nothing, as where a mirror answers":
		return "its pulls use no quota, probably because of a mirror"
	case "every node that it may use has it":
		return "already on every eligible node"
	case "nodes may be added for these pods, and pull it":
		return "nodes that are added for these pods may pull it too"
	}
	return dash(why)
}
