package webhook

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	certutil "k8s.io/client-go/util/cert"
	"k8s.io/client-go/util/retry"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/inspect"
)

const (
	certSecret = "pullpace-webhook" // all replicas share this Secret
	caKey      = "ca.crt"           // its key for the authorities to trust; after a renewal these are the new and the old one

	certLife  = 365 * 24 * time.Hour
	certRenew = certLife / 3 // a certificate with less time left is renewed
)

// Certificate keeps the webhook's certificate valid. The replicas share it in a Secret. Its authority goes into the
// webhook configuration before any replica serves the certificate, so no request fails during a renewal.
type Certificate struct {
	client  client.Client
	live    client.Reader // asks the API server, as these objects are not cached
	clock   clock.PassiveClock
	secret  client.ObjectKey
	webhook string
	names   []string // host names and addresses that the certificate is for

	served  atomic.Pointer[tls.Certificate]
	trusted atomic.Bool // the webhook configuration has the authority
}

// NewCertificate returns a certificate for a Service and further hosts. webhook is the name of the webhook
// configuration that has to trust it.
func NewCertificate(namespace, service, webhook string, hosts []string) *Certificate {
	service += "." + namespace
	return &Certificate{
		clock: clock.RealClock{}, webhook: webhook, secret: client.ObjectKey{Namespace: namespace, Name: certSecret},
		names: append([]string{service + ".svc", service, service + ".svc.cluster.local"}, hosts...),
	}
}

// Connect sets the clients. It must be called before Start.
func (k *Certificate) Connect(c client.Client, live client.Reader) { k.client, k.live = c, live }

// NeedLeaderElection returns false: every replica serves.
func (k *Certificate) NeedLeaderElection() bool { return false }

// Start keeps the certificate valid until ctx ends.
func (k *Certificate) Start(ctx context.Context) error {
	return inspect.Repeat(ctx, 10*time.Second, "webhook certificate not in place; pods are not held meanwhile", k.keep)
}

// Get returns the certificate for a TLS server.
func (k *Certificate) Get(*tls.ClientHelloInfo) (*tls.Certificate, error) {
	if served := k.served.Load(); served != nil {
		return served, nil
	}
	return nil, errors.New("no certificate yet")
}

// Ready returns an error until there is a certificate and the API server trusts it.
func (k *Certificate) Ready(*http.Request) error {
	switch {
	case k.served.Load() == nil:
		return errors.New("the webhook has no certificate yet")
	case !k.trusted.Load():
		return errors.New("the webhook configuration does not trust the certificate yet")
	}
	return nil
}

// keep renews the certificate if necessary, has it trusted, and then serves it.
func (k *Certificate) keep(ctx context.Context) error {
	secret, err := k.ensureSecret(ctx)
	if err != nil {
		return err
	}
	// Another replica may write the same at the same time.
	err = retry.RetryOnConflict(retry.DefaultRetry, func() error { return k.trust(ctx, secret.Data[caKey]) })
	if k.trusted.Store(err == nil); err != nil {
		return err
	}
	pair, err := tls.X509KeyPair(secret.Data[corev1.TLSCertKey], secret.Data[corev1.TLSPrivateKeyKey])
	if err != nil {
		return fmt.Errorf("reading the certificate: %w", err)
	}
	k.served.Store(&pair)
	return nil
}

// ensureSecret returns the Secret, and renews its certificate if too little time is left.
func (k *Certificate) ensureSecret(ctx context.Context) (*corev1.Secret, error) {
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: k.secret.Namespace, Name: k.secret.Name}, Type: corev1.SecretTypeTLS}
	_, err := controllerutil.CreateOrUpdate(ctx, client.WithFieldOwner(k.client, v1alpha1.FieldManager), secret, func() error {
		invalid := k.valid(secret)
		if invalid == nil {
			return nil
		}
		log.FromContext(ctx).Info("issuing a new webhook certificate", "cause", invalid.Error())
		return k.issue(secret)
	})
	if apierrors.IsAlreadyExists(err) || apierrors.IsConflict(err) {
		// Another replica was first, so its certificate is there.
		secret = &corev1.Secret{}
		if err = k.live.Get(ctx, k.secret, secret); err == nil {
			err = k.valid(secret)
		}
	}
	if err != nil {
		return nil, fmt.Errorf("keeping Secret %s: %w", k.secret, err)
	}
	return secret, nil
}

// valid returns an error if the certificate has to be renewed.
func (k *Certificate) valid(s *corev1.Secret) error {
	pair, err := tls.X509KeyPair(s.Data[corev1.TLSCertKey], s.Data[corev1.TLSPrivateKeyKey])
	if err != nil {
		return fmt.Errorf("reading the certificate: %w", err)
	}
	leaf := pair.Leaf
	if left := leaf.NotAfter.Sub(k.clock.Now()); left < certRenew {
		return fmt.Errorf("the certificate expires in %s", left)
	}
	for _, name := range k.names {
		if err := leaf.VerifyHostname(name); err != nil {
			return err
		}
	}
	if len(s.Data[caKey]) == 0 {
		return errors.New("no authority")
	}
	return nil
}

// issue writes a new certificate into the Secret. The old authority stays trusted, as other replicas serve the old
// certificate for a while.
func (k *Certificate) issue(s *corev1.Secret) error {
	options := certutil.SelfSignedCertKeyOptions{Host: k.names[0], MaxAge: certLife}
	for _, name := range k.names[1:] {
		if ip := net.ParseIP(name); ip != nil {
			options.AlternateIPs = append(options.AlternateIPs, ip)
		} else {
			options.AlternateDNS = append(options.AlternateDNS, name)
		}
	}
	chain, key, err := certutil.GenerateSelfSignedCertKeyWithOptions(options)
	if err != nil {
		return fmt.Errorf("making a certificate: %w", err)
	}
	certs, err := certutil.ParseCertsPEM(chain)
	if err != nil || len(certs) < 2 {
		return fmt.Errorf("creating a certificate: its chain has no CA: %w", err)
	}
	authorities := certs[1:]
	if old, err := certutil.ParseCertsPEM(s.Data[caKey]); err == nil && old[0].NotAfter.After(k.clock.Now()) {
		authorities = append(authorities, old[0])
	}
	bundle, err := certutil.EncodeCertificates(authorities...)
	if err != nil {
		return fmt.Errorf("making a certificate: %w", err)
	}
	s.Data = map[string][]byte{corev1.TLSCertKey: chain, corev1.TLSPrivateKeyKey: key, caKey: bundle}
	return nil
}

// trust writes the authorities into the webhook configuration.
func (k *Certificate) trust(ctx context.Context, bundle []byte) error {
	var config admissionregistrationv1.MutatingWebhookConfiguration
	if err := k.live.Get(ctx, client.ObjectKey{Name: k.webhook}, &config); err != nil {
		return fmt.Errorf("reading MutatingWebhookConfiguration %q: %w", k.webhook, err)
	}
	lacksBundle := func(w admissionregistrationv1.MutatingWebhook) bool {
		return !bytes.Equal(w.ClientConfig.CABundle, bundle)
	}
	if !slices.ContainsFunc(config.Webhooks, lacksBundle) {
		return nil
	}
	next := config.DeepCopy()
	for i := range next.Webhooks {
		next.Webhooks[i].ClientConfig.CABundle = bundle
	}
	patch := client.MergeFromWithOptions(&config, client.MergeFromWithOptimisticLock{})
	if err := k.client.Patch(ctx, next, patch, client.FieldOwner(v1alpha1.FieldManager)); err != nil {
		return fmt.Errorf("trusting the certificate in MutatingWebhookConfiguration %q: %w", k.webhook, err)
	}
	return nil
}
