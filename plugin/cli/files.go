package cli

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/pullpace/pace/pacer/text/input"
)

// ReadInput is ReadText for input that has no limit of its own.
func (s *Session) ReadInput(file string) ([]byte, error) { return s.ReadText(file, input.MaxFile) }

// ReadText reads a file, or standard input for "-", as UTF-8 with Unix line ends. It refuses what is larger than the limit.
func (s *Session) ReadText(file string, limit input.Size) (content []byte, err error) {
	if file == "-" {
		content, err = input.Read(s.Env.In, limit)
	} else {
		content, err = s.Env.ReadFile(file)
	}
	if _, tooLarge := errors.AsType[input.TooLargeError](err); tooLarge || input.Size(len(content)) > limit {
		return nil, fmt.Errorf("%s: %w", file, input.TooLargeError{Limit: limit})
	}
	if errors.Is(err, fs.ErrNotExist) && input.IsPattern(file) && !strings.Contains(file, "://") {
		return nil, fmt.Errorf("%s: this command does not expand patterns; name the file, or remove the quotes", file)
	}
	if err != nil {
		return nil, fmt.Errorf("reading %s: %w", file, err)
	}
	return input.Text(content), nil
}

func (s *Session) Save(file string, content []byte) error {
	if err := s.Env.WriteFile(file, content); err != nil {
		return fmt.Errorf("writing %s: %w", file, err)
	}
	s.Notef("wrote %s", file)
	return nil
}

// UnusedFile returns a name that no file in the working directory has, so that a suggested command overwrites nothing.
func (s *Session) UnusedFile(stem, extension string) string {
	name := stem + extension
	if s.Env.ReadDir == nil {
		return name
	}
	files, _ := s.Env.ReadDir(".") // an unreadable directory is no reason to withhold the result
	for i := 2; slices.ContainsFunc(files, func(f fs.DirEntry) bool { return strings.EqualFold(f.Name(), name) }); i++ {
		name = fmt.Sprint(stem, "-", i, extension)
	}
	return name
}
