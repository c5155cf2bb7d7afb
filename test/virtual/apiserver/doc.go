// Package apiserver is a Kubernetes API server without etcd and without a socket. Its request handlers, registries, authorizer and
// admission plugins are those of Kubernetes. Only the storage is a model.
package apiserver
