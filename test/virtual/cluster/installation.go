//go:build linux

package cluster

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	certutil "k8s.io/client-go/util/cert"
	"k8s.io/client-go/util/keyutil"
	schedulingv1 "k8s.io/kubernetes/pkg/apis/scheduling/v1"
	"k8s.io/kubernetes/plugin/pkg/auth/authorizer/rbac/bootstrappolicy"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/manifests"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/plugin/setup"
)

// paceImage is on every machine.
const paceImage = "infra.test/pace/pacer:dev"

// render returns the objects of `kubectl pace install --budgets none`, as on the real test cluster.
func render(installation Installation) ([]*unstructured.Unstructured, error) {
	source := setup.Source{
		Files: manifests.Files(), Base: manifests.Base, Image: manifests.Image, Controller: "pacer",
		Evictions: manifests.Evictions, Registries: manifests.Registries, PrePulls: manifests.PrePulls, Viewers: manifests.Viewers,
	}
	return setup.Render(source, setup.Override{Image: paceImage, WithoutRegistries: true, WithoutPacing: installation == SmallInstallation})
}

// install creates what a new cluster has, and then Pace.
func install(ctx context.Context, c client.Client, installation Installation) error {
	pace, err := paceObjects(installation)
	if err != nil {
		return err
	}
	for _, object := range append(bootstrapObjects(), pace...) {
		if err := c.Create(ctx, object); err != nil {
			return fmt.Errorf("creating %T %s: %w", object, object.GetName(), err)
		}
	}
	return nil
}

// paceObjects returns an installation with its default policy in Enforce mode. The API server has the CRDs built in.
func paceObjects(installation Installation) (objects []client.Object, err error) {
	if installation == NoInstallation {
		return nil, nil
	}
	rendered, err := render(installation)
	if err != nil {
		return nil, err
	}
	for _, object := range rendered {
		if object.GetKind() != "CustomResourceDefinition" {
			objects = append(objects, object)
		}
	}
	certificate, err := webhookCertificate()
	if err != nil {
		return nil, fmt.Errorf("making the webhook's certificate: %w", err)
	}
	return append(objects, certificate, &v1alpha1.PacePolicy{
		ObjectMeta: metav1.ObjectMeta{Name: "default"},
		Spec:       v1alpha1.PacePolicySpec{Mode: v1alpha1.Enforce, PullFirst: v1alpha1.InstalledPullFirst()},
	}), nil
}

// bootstrapObjects returns what kube-apiserver creates by itself. Of its roles, these are the ones that every user has.
func bootstrapObjects() (objects []client.Object) {
	for _, name := range []string{metav1.NamespaceDefault, metav1.NamespaceSystem, corev1.NamespaceNodeLease} {
		objects = append(objects, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name}})
	}
	for _, class := range schedulingv1.SystemPriorityClasses() {
		objects = append(objects, class.DeepCopy())
	}
	common := []string{"system:discovery", "system:basic-user", "system:public-info-viewer"}
	for _, role := range bootstrappolicy.ClusterRoles() {
		if slices.Contains(common, role.Name) {
			objects = append(objects, &role)
		}
	}
	for _, binding := range bootstrappolicy.ClusterRoleBindings() {
		if slices.Contains(common, binding.Name) {
			objects = append(objects, &binding)
		}
	}
	return objects
}

// webhookCertificate returns the Secret that the controller would otherwise fill, with RSA keys that cost more than a whole history.
func webhookCertificate() (*corev1.Secret, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	service := "pacer." + v1alpha1.Namespace
	template := &x509.Certificate{DNSNames: []string{service, service + ".svc", service + ".svc.cluster.local"}, NotAfter: time.Now().AddDate(1, 0, 0)}
	signed, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		return nil, err
	}
	certificate, err := certutil.EncodeCertificates(&x509.Certificate{Raw: signed})
	if err != nil {
		return nil, err
	}
	private, err := keyutil.MarshalPrivateKeyToPEM(key)
	return &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: v1alpha1.Namespace, Name: "pullpace-webhook"},
		Type:       corev1.SecretTypeTLS,
		Data:       map[string][]byte{corev1.TLSCertKey: certificate, corev1.TLSPrivateKeyKey: private, "ca.crt": certificate},
	}, err
}
