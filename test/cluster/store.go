//go:build linux

package cluster

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"
	"k8s.io/client-go/kubernetes/scheme"
)

// etcdSocket is the file through which the machine reaches etcd.
const etcdSocket = "etcd.sock"

// putsInTransaction stays below etcd's limits of 128 operations and 1.5 MiB.
const putsInTransaction = 100

// StoreNodes writes nodes straight into etcd; see [Cluster.StorePods].
func (c *Cluster) StoreNodes(ctx context.Context, nodes []*corev1.Node) error {
	return store(ctx, c, nodes, func(n *corev1.Node) string { return "/registry/minions/" + n.Name })
}

// StorePods writes pods straight into etcd, which takes a fraction of the CPU time of creating them and writing their status. Nothing
// defaults or validates them, so they should be copies of a pod that the API server has returned, with their own UID and no
// resourceVersion. The API server sees them through its watch.
func (c *Cluster) StorePods(ctx context.Context, pods []*corev1.Pod) error {
	return store(ctx, c, pods, func(p *corev1.Pod) string { return "/registry/pods/" + p.Namespace + "/" + p.Name })
}

// etcdPut is an operation of a transaction. Source: RequestOp in api/etcdserverpb/rpc.proto of etcd.
type etcdPut struct {
	Put struct {
		Key   []byte `json:"key"`
		Value []byte `json:"value"`
	} `json:"request_put"`
}

func store[T runtime.Object](ctx context.Context, c *Cluster, objects []T, key func(T) string) error {
	if err := c.checkControl(); err != nil {
		return err
	}
	encoder := scheme.Codecs.EncoderForVersion(protobuf.NewSerializer(scheme.Scheme, scheme.Scheme), corev1.SchemeGroupVersion)
	for chunk := range slices.Chunk(objects, putsInTransaction) {
		puts := make([]etcdPut, len(chunk))
		for i, object := range chunk {
			value, err := runtime.Encode(encoder, object)
			if err != nil {
				return fmt.Errorf("encoding %s: %w", key(object), err)
			}
			puts[i].Put.Key = []byte(key(object))
			puts[i].Put.Value = value
		}
		if err := c.transact(ctx, puts); err != nil {
			return fmt.Errorf("writing to etcd: %w", err)
		}
	}
	return nil
}

// transact sends one transaction to etcd's JSON gateway.
func (c *Cluster) transact(ctx context.Context, puts []etcdPut) error {
	body, err := json.Marshal(map[string][]etcdPut{"success": puts})
	if err != nil {
		return err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://localhost/v3/kv/txn", bytes.NewReader(body))
	if err != nil {
		return err
	}
	dial := func(ctx context.Context, _, _ string) (net.Conn, error) {
		return (&net.Dialer{}).DialContext(ctx, "unix", c.path(etcdSocket))
	}
	response, err := (&http.Transport{DialContext: dial, DisableKeepAlives: true}).RoundTrip(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	answer, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %s", response.Status, answer)
	}
	return err
}
