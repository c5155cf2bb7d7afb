package webhook

import (
	"crypto/tls"
	"crypto/x509"
	"testing"
	"time"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/shop"
)

func makeKeeper(c client.Client, clock *clocktesting.FakeClock) *Certificate {
	k := NewCertificate(v1alpha1.Namespace, "pacer", "pacer", nil)
	k.Connect(c, c)
	k.clock = clock
	return k
}

func makeCertCluster(t *testing.T) client.Client {
	t.Helper()
	return shop.Cluster(&admissionregistrationv1.MutatingWebhookConfiguration{
		ObjectMeta: metav1.ObjectMeta{Name: "pacer"},
		Webhooks:   []admissionregistrationv1.MutatingWebhook{{Name: "pods.pullpace.dev"}},
	}).Build()
}

// serial returns the serial number of the certificate that is served.
func (k *Certificate) serial() string {
	if served := k.served.Load(); served != nil {
		return served.Leaf.SerialNumber.String()
	}
	return ""
}

// checkTrusted fails the test unless the API server would accept the certificate that is served.
func checkTrusted(t *testing.T, c client.Client, k *Certificate, now time.Time) {
	t.Helper()
	var config admissionregistrationv1.MutatingWebhookConfiguration
	if err := c.Get(t.Context(), client.ObjectKey{Name: "pacer"}, &config); err != nil {
		t.Fatal(err)
	}
	served, err := k.Get(&tls.ClientHelloInfo{})
	if err != nil {
		t.Fatalf("certificate: %v", err)
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(config.Webhooks[0].ClientConfig.CABundle)
	_, err = served.Leaf.Verify(x509.VerifyOptions{Roots: roots, DNSName: "pacer.pullpace-system.svc", CurrentTime: now})
	if err != nil {
		t.Errorf("the API server would refuse the certificate: %v", err)
	}
	if err := k.Ready(nil); err != nil {
		t.Errorf("not ready: %v", err)
	}
}

func TestReplicasShareACertificateAndRenewItWithoutAGap(t *testing.T) {
	t.Parallel()
	// A new certificate is valid from the machine's time, not from the clock's.
	now := time.Now()
	clock := clocktesting.NewFakeClock(now)
	c := makeCertCluster(t)
	one, two := makeKeeper(c, clock), makeKeeper(c, clock)
	if one.Ready(nil) == nil {
		t.Error("ready before there is a certificate")
	}
	for _, k := range []*Certificate{one, two} {
		if err := k.keep(t.Context()); err != nil {
			t.Fatal(err)
		}
		checkTrusted(t, c, k, now)
	}
	if one.serial() != two.serial() {
		t.Error("the replicas serve different certificates")
	}
	before := one.serial()
	clock.SetTime(now.Add(certLife - certRenew + time.Hour))
	if err := one.keep(t.Context()); err != nil {
		t.Fatal(err)
	}
	if one.serial() == before {
		t.Fatal("the certificate was not renewed")
	}
	checkTrusted(t, c, one, now.Add(time.Hour))
	checkTrusted(t, c, two, now.Add(time.Hour)) // still serves the old one
	clock.SetTime(now)                          // the new one has all its time left
	if err := two.keep(t.Context()); err != nil {
		t.Fatal(err)
	}
	if two.serial() != one.serial() {
		t.Error("the other replica did not take the new certificate")
	}
}

func TestABrokenSecretIsMadeAnew(t *testing.T) {
	t.Parallel()
	c := makeCertCluster(t)
	if err := c.Create(t.Context(), &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "pullpace-system", Name: certSecret},
		Data: map[string][]byte{"tls.crt": []byte("junk"), "ca.crt": []byte("junk")}}); err != nil {
		t.Fatal(err)
	}
	k := makeKeeper(c, clocktesting.NewFakeClock(time.Now()))
	if err := k.keep(t.Context()); err != nil {
		t.Fatal(err)
	}
	checkTrusted(t, c, k, time.Now())
}

// Somebody puts an expired certificate into the Secret, with its authority. It is never served. A new one is served
// at once, and the API server trusts it.
func TestAnExpiredCertificateIsReplaced(t *testing.T) {
	t.Parallel()
	now := time.Now()
	c := makeCertCluster(t)
	old := makeKeeper(c, clocktesting.NewFakeClock(now))
	if err := old.keep(t.Context()); err != nil {
		t.Fatal(err)
	}
	k := makeKeeper(c, clocktesting.NewFakeClock(now.Add(certLife+time.Hour)))
	if err := k.keep(t.Context()); err != nil {
		t.Fatal(err)
	}
	if k.serial() == old.serial() {
		t.Error("the expired certificate is served")
	}
	checkTrusted(t, c, k, now)
}

func TestWithoutAWebhookConfigurationAReplicaIsNotReady(t *testing.T) {
	t.Parallel()
	c := makeCertCluster(t)
	if err := c.Delete(t.Context(), &admissionregistrationv1.MutatingWebhookConfiguration{ObjectMeta: metav1.ObjectMeta{Name: "pacer"}}); err != nil {
		t.Fatal(err)
	}
	k := makeKeeper(c, clocktesting.NewFakeClock(time.Now()))
	if k.keep(t.Context()) == nil || k.Ready(nil) == nil {
		t.Error("ready although no pod would be sent to the webhook")
	}
}
