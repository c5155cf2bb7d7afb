// Package estimate says what it would cost to start pods or nodes. A [Fleet] keeps what prices depend on. [Quote] counts the pulls,
// and says whether the pods would wait. The controller answers dry runs with it, and the plugin uses it if no controller answers.
//
// It talks to no API server, apart from [ReadAdditions].
package estimate
