package core

import (
	"fmt"
	"slices"
)

// Class says how urgent pods are. A smaller class goes first and leaves less in reserve.
type Class int

// The classes, most urgent first. ClassRollout is the default.
const (
	ClassNodeCritical Class = iota
	ClassRollback
	ClassServing
	ClassRollout
	ClassBatch
	ClassCI
)

// classNames is indexed by Class.
var classNames = [...]string{"node-critical", "rollback", "serving", "rollout", "batch", "ci"}

// Classes lists every class, most urgent first.
func Classes() []Class {
	return []Class{ClassNodeCritical, ClassRollback, ClassServing, ClassRollout, ClassBatch, ClassCI}
}

// String returns the name used in policies, metrics and output.
func (c Class) String() string {
	if c < 0 || int(c) >= len(classNames) {
		return fmt.Sprintf("class(%d)", int(c))
	}
	return classNames[c]
}

// ParseClass reads a name as String prints it. "pre-pull" is another name of "batch".
func ParseClass(s string) (Class, error) {
	if s == "pre-pull" {
		return ClassBatch, nil
	}
	i := slices.Index(classNames[:], s)
	if i < 0 {
		return 0, fmt.Errorf("unknown class %q: want one of %v or pre-pull", s, classNames)
	}
	return Class(i), nil
}

// MarshalText writes a class by its name in traces and JSON.
func (c Class) MarshalText() ([]byte, error) {
	_, err := ParseClass(c.String())
	return []byte(c.String()), err
}

// UnmarshalText is the inverse of MarshalText.
func (c *Class) UnmarshalText(text []byte) (err error) {
	*c, err = ParseClass(string(text))
	return err
}
