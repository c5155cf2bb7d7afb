package webhook

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"sync"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/inspect"
)

// A drain is the evictions from a node since the first one that was denied. It does not end when the node is reopened, because
// cluster-autoscaler does that after 2 minutes, and then tries again.
//
// Each drain is stored in a Lease in Pace's namespace, so that all replicas and their successors have the same deadline. The marks cannot
// hold it: they go when the node is reopened, and the owner of a pod can change them.

const (
	// drainGivenUpAfter is how long nobody must evict from a node until the next eviction begins another drain.
	drainGivenUpAfter = time.Hour
	// drainRenewedEvery saves writes, because drainers repeat each eviction every few seconds.
	drainRenewedEvery = time.Minute
	// drainStoredWithin limits each request for the Lease, so that the answer is in time without it.
	drainStoredWithin = 500 * time.Millisecond
	// annotationDrain has the drainRecord on the Lease.
	annotationDrain = "pullpace.dev/drain"
)

// drainRecord is what is stored of a drain. It is zero until an eviction is denied.
type drainRecord struct {
	// Since is when the first eviction was denied, and AskedAt is when the last one was requested.
	Since   time.Time `json:"since"`
	AskedAt time.Time `json:"askedAt"`
	// Denied has the pods whose evictions were denied.
	Denied map[types.UID]types.NamespacedName `json:"denied"`
}

// merged returns a new record with all that two records say about one drain.
func (r drainRecord) merged(other drainRecord) drainRecord {
	denied := map[types.UID]types.NamespacedName{}
	maps.Copy(denied, r.Denied)
	maps.Copy(denied, other.Denied)
	return drainRecord{Since: quota.Earlier(r.Since, other.Since), AskedAt: quota.Later(r.AskedAt, other.AskedAt), Denied: denied}
}

// drainRecords keeps the deadlines on this replica while a Lease cannot be read or written. Its zero value is ready, and it is safe for
// concurrent use.
type drainRecords struct {
	mu     sync.Mutex
	byNode map[string]drainRecord
}

func (d *drainRecords) of(node string) drainRecord {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.byNode[node]
}

// put keeps the record of a node's drain, together with what other requests have added to that drain meanwhile.
func (d *drainRecords) put(node string, record drainRecord) drainRecord {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.byNode == nil {
		d.byNode = map[string]drainRecord{}
	}
	if known := d.byNode[node]; !known.AskedAt.Before(record.Since) {
		record = record.merged(known)
	}
	d.byNode[node] = record
	return record
}

func (d *drainRecords) forget(node string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	delete(d.byNode, node)
}

// drainClock is the drain that one eviction belongs to.
type drainClock struct {
	now    time.Time
	node   string
	record drainRecord
	lease  *coordinationv1.Lease // nil: it could not be read
}

// since returns when the first eviction of the drain was denied, or now if none was.
func (c *drainClock) since() time.Time { return quota.Earlier(c.record.Since, c.now) }

// joinDrain returns the drain that an eviction belongs to, and notes that it goes on.
func (w *Webhook) joinDrain(ctx context.Context, node *corev1.Node, pod *corev1.Pod) *drainClock {
	c := &drainClock{now: w.Clock.Now().UTC().Truncate(time.Second), node: node.Name, lease: w.readDrainLease(ctx, node)}
	for _, record := range []drainRecord{recordIn(c.lease), w.drains.records.of(node.Name)} {
		if w.continuesDrain(ctx, c.now, record, pod) {
			c.record = c.record.merged(record)
		}
	}
	if c.record.Since.IsZero() {
		return c
	}
	if c.now.Sub(c.record.AskedAt) >= drainRenewedEvery {
		c.record.AskedAt = c.now
	}
	w.storeDrain(ctx, c)
	return c
}

// continuesDrain reports whether the eviction of a pod belongs to a drain that was neither given up nor finished. A drain is finished
// if the pods that it waited for are gone, and the node has taken this pod since.
func (w *Webhook) continuesDrain(ctx context.Context, now time.Time, record drainRecord, pod *corev1.Pod) bool {
	if now.Sub(record.AskedAt) >= drainGivenUpAfter {
		return false
	}
	if !pod.CreationTimestamp.After(record.AskedAt) {
		return true
	}
	for uid, key := range record.Denied {
		var denied corev1.Pod
		if tryGet(ctx, w.Client, key, &denied) && denied.UID == uid {
			return true
		}
	}
	return false
}

// noteDenial adds a pod whose eviction is denied to its drain, which begins with the first such pod.
func (w *Webhook) noteDenial(ctx context.Context, c *drainClock, pod *corev1.Pod) {
	if _, noted := c.record.Denied[pod.UID]; noted {
		return
	}
	denied := map[types.UID]types.NamespacedName{pod.UID: client.ObjectKeyFromObject(pod)}
	c.record = c.record.merged(drainRecord{Since: c.now, AskedAt: c.now, Denied: denied})
	w.storeDrain(ctx, c)
}

// readDrainLease returns the Lease of a node's drain, or a new one if there is none. It returns nil if that is not known.
func (w *Webhook) readDrainLease(ctx context.Context, node *corev1.Node) *coordinationv1.Lease {
	ctx, cancel := context.WithTimeout(ctx, drainStoredWithin)
	defer cancel()
	key := client.ObjectKey{Namespace: w.Namespace, Name: "pullpace-drain-" + inspect.Digest([]string{node.Name, string(node.UID)})}
	lease := &coordinationv1.Lease{}
	if err := cmp.Or(w.Live, w.Client).Get(ctx, key, lease); client.IgnoreNotFound(err) != nil {
		log.FromContext(ctx).Error(err, "drain not read, admission continues with what this replica knows", "node", node.Name)
		return nil
	}
	if lease.ResourceVersion == "" {
		owner := metav1.OwnerReference{APIVersion: "v1", Kind: "Node", Name: node.Name, UID: node.UID} // so the Lease goes with the node
		lease.ObjectMeta = metav1.ObjectMeta{Namespace: key.Namespace, Name: key.Name, OwnerReferences: []metav1.OwnerReference{owner}}
	}
	return lease
}

// recordIn returns the record in a Lease. It is zero if there is none, or junk.
func recordIn(lease *coordinationv1.Lease) drainRecord {
	var record drainRecord
	if lease == nil || json.Unmarshal([]byte(lease.Annotations[annotationDrain]), &record) != nil {
		return drainRecord{}
	}
	return record
}

// storeDrain writes a drain that has changed. If that fails, the next eviction tries again.
func (w *Webhook) storeDrain(ctx context.Context, c *drainClock) {
	c.record = w.drains.records.put(c.node, c.record)
	text := v1alpha1.Mark(c.record)
	if c.lease == nil || c.lease.Annotations[annotationDrain] == text {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, drainStoredWithin)
	defer cancel()
	metav1.SetMetaDataAnnotation(&c.lease.ObjectMeta, annotationDrain, text)
	var err error
	if c.lease.ResourceVersion == "" {
		err = w.Writer.Create(ctx, c.lease, client.FieldOwner(v1alpha1.FieldManager))
	} else {
		err = w.Writer.Update(ctx, c.lease, client.FieldOwner(v1alpha1.FieldManager))
	}
	// The pods of a node are evicted at once, so another request has often written first.
	if err != nil && !apierrors.IsConflict(err) && !apierrors.IsAlreadyExists(err) {
		log.FromContext(ctx).Error(err, "drain not stored", "node", c.node)
	}
}
