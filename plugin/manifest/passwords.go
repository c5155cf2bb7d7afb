package manifest

import (
	"regexp"
	"strings"
)

// A user with a password, as in "robot:hunter2", is a valid image reference. This file keeps the two apart, and keeps the
// password out of every output where it cannot.

// secrecy is what a name says about its value.
type secrecy int

const (
	notSecret secrecy = iota
	// maybeSecret is for names such as IMAGE_AUTH, whose value may be a credential or the image of a service named auth.
	maybeSecret
	secret
)

var (
	// nameWord matches a word in a name such as REGISTRY_AUTH, --registry-auth or registryAuth.
	nameWord       = regexp.MustCompile(`[A-Z]?[a-z]+|[A-Z]+`)
	passwordWord   = regexp.MustCompile(`(passw(or)?ds?|passphrase)$|^(pass|pwd|pw|userpass|userpwd)$`)
	credentialWord = regexp.MustCompile(`(credentials?|creds?|token|secret|apikey)$`)
	loginWord      = regexp.MustCompile(`auths?$|^(auth[nz]|authentication|authorization|logins?|users?|username|userinfo|u|accounts?|robot|secrets|tokens|keys?|pat|dsn)$`)
	// plainTag matches tags that nobody would choose as a password. It is stricter than versionTag, which also matches PINs and
	// hexadecimal tokens.
	plainTag = regexp.MustCompile(`^(v?\d{1,2}|v?\d{1,4}(\.\d{1,4})+|sha-[\da-f]{7,12}|latest|stable|main|master|head|edge|nightly|dev|staging|prod|production|alpine)` +
		`(-(alpine|slim|debian|ubuntu|ubi|bookworm|bullseye|trixie|distroless|rc|alpha|beta|r)?[\d.]{0,5})*$`)
	// tokenLike matches a generated part of a name, such as a token in place of the user, or the ID of a bot.
	tokenLike = regexp.MustCompile(`[a-z]\d[a-z\d]{12}|[a-z\d]{12}\d[a-z]|[a-z\d]{24}|\d{6}`)
)

// secrecyOf judges the name of a field, a flag or a variable. Its last word says what the value is: DB_PASSWORD is a password,
// whereas PASSWORD_HELPER may be anything.
func secrecyOf(name string) secrecy {
	found := notSecret
	for _, word := range nameWord.FindAllString(name, -1) {
		switch word = strings.ToLower(word); {
		case passwordWord.MatchString(word), credentialWord.MatchString(word) && !hasImageWord(name):
			found = secret
		case found != notSecret, credentialWord.MatchString(word), loginWord.MatchString(word):
			found = maybeSecret
		}
	}
	return found
}

// inUserInfo reports whether the text after a word leads to the @ of a URL. A password with punctuation falls into several words.
func inUserInfo(rest string) bool {
	const longestPassword = 256
	rest = rest[:min(len(rest), longestPassword)]
	end := strings.IndexAny(rest, "@ \t\n\"'")
	return end >= 0 && rest[end] == '@' && !strings.HasPrefix(rest[end:], "@sha")
}

// shapeOf returns whether a valid reference names a registry, and whether its tag cannot be a password.
func shapeOf(text string) (hasRegistry, hasPlainTag bool) {
	repository := repositoryOf(text)
	tag := strings.TrimPrefix(text[len(repository):], ":")
	first, _, hasPath := strings.Cut(repository, "/")
	host, _, _ := strings.Cut(first, ":") // in "robot:1234/abc", the password has a slash
	return hasPath && (strings.Contains(host, ".") || host == "localhost"), strings.HasPrefix(tag, "@sha") || plainTag.MatchString(strings.Split(tag, "@sha")[0])
}

// judgeSecrecy says whether a word that looks like an image is a credential instead, or may be one. named is true if the name
// that it belongs to says that it is an image.
func judgeSecrecy(text string, named bool, by secrecy) secrecy {
	hasRegistry, hasPlainTag := shapeOf(text)
	switch {
	case by == secret:
		return secret
	case hasPlainTag, hasRegistry && text == repositoryOf(text), named && !strings.Contains(text, ":"):
		return notSecret
	case by == maybeSecret && !named && !hasRegistry:
		return secret
	}
	return maybeSecret
}

// printable returns what may be printed of a mention. isWhole says that nothing in it can be a credential.
func (r reference) printable() (image, registry string, isWhole bool) {
	const mark = "REDACTED"
	repository := repositoryOf(r.image)
	isGenerated := tokenLike.MatchString(strings.TrimPrefix(repository, r.registry))
	switch hasRegistry, _ := shapeOf(r.image); {
	case r.inImageField, !r.mayBeLogin && !isGenerated:
		return r.image, r.registry, true
	case !hasRegistry: // what passes for its port is a part of the password
		return mark, mark, false
	case isGenerated, !r.hasPath:
		return mark, r.registry, false
	}
	return repository + ":" + mark, r.registry, false
}

// settingName matches the name of a variable, a flag or a field. Any other word before a value may be a secret itself.
var settingName = regexp.MustCompile(`^-{0,2}[A-Za-z][A-Za-z_.-]{0,62}\d{0,2}$`)

// place says where a mention stands within its object, or nothing.
func (r reference) place() string {
	if !settingName.MatchString(r.name) {
		return ""
	}
	return " (" + r.name + ")"
}
