// Package evictions is the end-to-end suite in which an eviction would do harm, because the owner would create no successor.
package evictions
