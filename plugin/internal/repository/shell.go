package repository

import (
	"regexp"
	"slices"
	"strings"
)

// This file splits text into commands. It is no parser of one language, because the commands also stand in Makefiles, pipelines,
// PowerShell and templates. So it never fails, and a quote or a bracket that is left open ends with its line.

// shellCommand is one command of a pipeline.
type shellCommand struct {
	line       int
	beginsLine bool
	words      []string // as they are written, without redirections
	input      string   // the word after <
	output     string   // the word after >
	document   string   // a here-document or a here-string
	previous   *shellCommand
	position   int  // in its pipeline
	isPiped    bool // another command reads its output
}

// shellOperator matches what may stand between two words.
var shellOperator = regexp.MustCompile(`^(\|[|&]?|&&|[\d&]?>[>&]?|<<[<-]?|<|[;&])`)

// hereDocument is a document whose text begins in the next line.
type hereDocument struct {
	command   *shellCommand
	delimiter string
}

// shellSplitter is the state of one splitCommands.
type shellSplitter struct {
	rest     string
	line     int
	current  *shellCommand
	awaited  []hereDocument
	unclosed int // here-documents
	commands []*shellCommand
}

// splitCommands returns the commands of a text that begins in a line.
func splitCommands(text string, line int) []*shellCommand {
	s := &shellSplitter{rest: text + "\n", line: line, current: &shellCommand{beginsLine: true}}
	for s.skipBlanks(); s.rest != ""; s.skipBlanks() {
		switch operator := shellOperator.FindString(s.rest[:min(len(s.rest), 3)]); {
		case s.rest[0] == '#', strings.HasPrefix(s.rest, "//"):
			s.take(strings.IndexByte(s.rest, '\n'))
		case s.rest[0] == '\n':
			s.endLine()
		case operator == "", strings.HasPrefix(s.rest, "<("):
			s.addWord()
		case strings.ContainsAny(operator, "<>"):
			s.redirect(s.take(len(operator)))
		default:
			s.take(len(operator))
			s.endCommand(operator == "|" || operator == "|&")
		}
	}
	s.endCommand(false)
	return s.commands
}

func (s *shellSplitter) take(length int) string {
	taken := s.rest[:length]
	s.rest = s.rest[length:]
	s.line += strings.Count(taken, "\n")
	return taken
}

func (s *shellSplitter) skipBlanks() {
	for {
		s.rest = strings.TrimLeft(s.rest, " \t")
		if !strings.HasPrefix(s.rest, "\\\n") {
			return
		}
		s.take(2)
	}
}

func (s *shellSplitter) word() string {
	end := 0
	if strings.HasPrefix(s.rest, "<(") {
		end++
	}
	for end < len(s.rest) && !strings.ContainsRune(" \t\n;|&<>", rune(s.rest[end])) && !strings.HasPrefix(s.rest[end:], "\\\n") {
		_, length := groupAt(s.rest[end:])
		end += length
	}
	return s.take(end)
}

// addWord leaves out the keywords that may come before a command.
func (s *shellSplitter) addWord() {
	line, word := s.line, s.word()
	if len(s.current.words) == 0 {
		s.current.line = line
		if slices.Contains([]string{"if", "elif", "then", "else", "while", "until", "do", "!", "{"}, strings.TrimPrefix(word, "@")) {
			return
		}
	}
	s.current.words = append(s.current.words, word)
}

func (s *shellSplitter) redirect(operator string) {
	s.skipBlanks()
	switch target := s.word(); operator {
	case "<":
		s.current.input = target
	case "<<<":
		s.current.document = unquoted(target)
	case "<<", "<<-":
		s.awaited = append(s.awaited, hereDocument{command: s.current, delimiter: strings.Trim(target, `"'\`)})
	case ">", ">>":
		s.current.output = target
	}
}

// endCommand does nothing before the first word, so a pipeline goes on after a line that ends with a pipe.
func (s *shellSplitter) endCommand(isPiped bool) {
	ended := s.current
	if len(ended.words) == 0 {
		return
	}
	s.commands = append(s.commands, ended)
	s.current = &shellCommand{}
	if isPiped {
		ended.isPiped = true
		s.current.previous = ended
		s.current.position = ended.position + 1
	}
}

func (s *shellSplitter) endLine() {
	s.take(1)
	s.endCommand(false)
	s.current.beginsLine = s.current.previous == nil
	for _, awaited := range s.awaited {
		awaited.command.document = s.linesUntil(awaited.delimiter)
	}
	s.awaited = nil
}

// linesUntil takes the text of a here-document. It takes nothing if the delimiter is missing, so that no command is lost.
func (s *shellSplitter) linesUntil(delimiter string) string {
	const mostUnclosed = 16 // each is searched for up to the end of the text
	if s.unclosed == mostUnclosed {
		return ""
	}
	length := 0
	for line := range strings.Lines(s.rest) {
		if strings.TrimSpace(line) == delimiter {
			return s.take(length)
		}
		length += len(line)
	}
	s.unclosed++
	return ""
}

// groupAt returns the length of the quotation or the bracket that begins a text, and what is inside. Any other character is a
// group with nothing inside.
func groupAt(text string) (inside string, length int) {
	var closers []byte
	for i := 0; i < len(text); i++ {
		var awaited byte
		if len(closers) > 0 {
			awaited = closers[len(closers)-1]
		}
		switch c, isExpansion := text[i], i > 0 && text[i-1] == '$'; {
		case c == '\n' && i > 0:
			return text[1:i], i
		case c == '\\' && i+1 < len(text):
			i++
		case c == awaited && i > 0:
			if closers = closers[:len(closers)-1]; len(closers) == 0 {
				return text[1:i], i + 1
			}
		case awaited == '\'', awaited == '"' && !(c == '(' && isExpansion):
		case c == '"', c == '\'', c == '`':
			closers = append(closers, c)
		case c == '(':
			closers = append(closers, ')')
		case c == '{' && !strings.HasPrefix(text, "{ "): // with a space, it begins a list of commands
			closers = append(closers, '}')
		}
		if len(closers) == 0 {
			return "", i + 1
		}
	}
	return text[1:], len(text)
}

// groupsIn returns what the quotations and brackets of a word have inside.
func groupsIn(word string) (groups []string) {
	for word != "" {
		inside, length := groupAt(word)
		if inside != "" {
			groups = append(groups, strings.ReplaceAll(inside, `\"`, `"`))
		}
		word = word[length:]
	}
	return groups
}

func unquoted(word string) string {
	return strings.ReplaceAll(strings.ReplaceAll(word, `"`, ""), "'", "")
}
