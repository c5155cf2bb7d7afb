package apiserver

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/authentication/serviceaccount"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/endpoints/filters"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
	"k8s.io/kubernetes/plugin/pkg/auth/authorizer/rbac"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"

	"github.com/pullpace/pace/test/inprocess"
)

// A Server serves one cluster after another. Building its routes takes longer than most histories, so they are built once, and
// everything that belongs to a cluster is reached through the current instance.
type Server struct {
	handler  http.Handler
	instance atomic.Pointer[instance]
}

// An instance is the state of the server for one cluster.
type instance struct {
	database *Database
	// ended closes all connections.
	ended     context.Context
	rbac      *rbac.RBACAuthorizer
	admission admission.Interface
}

// New returns a server for the built-in resources, and for Pace's with the given definitions.
func New(definitions []apiextensionsv1.CustomResourceDefinition) (*Server, error) {
	s := &Server{}
	routes, err := s.installRoutes(definitions)
	if err != nil {
		return nil, err
	}
	s.handler = filters.WithAuthorization(routes, s.authorizer(), legacyscheme.Codecs)
	s.handler = filters.WithWarningRecorder(s.handler)
	s.handler = filters.WithRequestInfo(s.handler, &request.RequestInfoFactory{
		APIPrefixes: sets.NewString("api", "apis"), GrouplessAPIPrefixes: sets.NewString("api"),
	})
	s.handler = filters.WithRequestReceivedTimestamp(s.handler)
	s.handler = filters.WithAuditInit(s.handler)
	return s, nil
}

// Start serves a database until ctx ends, and calls webhooks through the transport. The previous cluster must have ended.
// The informers are the server's own, and the caller may share them.
func (s *Server) Start(ctx context.Context, database *Database, webhooks http.RoundTripper) (informers.SharedInformerFactory, error) {
	current := &instance{database: database, ended: ctx}
	s.instance.Store(current)
	loopback, err := kubernetes.NewForConfig(s.Config(ctx, Admin))
	if err != nil {
		return nil, fmt.Errorf("making the API server's own client: %w", err)
	}
	caches := informers.NewSharedInformerFactory(loopback, 0)
	roles := caches.Rbac().V1()
	current.rbac = rbac.New(
		&rbac.RoleGetter{Lister: roles.Roles().Lister()},
		&rbac.RoleBindingLister{Lister: roles.RoleBindings().Lister()},
		&rbac.ClusterRoleGetter{Lister: roles.ClusterRoles().Lister()},
		&rbac.ClusterRoleBindingLister{Lister: roles.ClusterRoleBindings().Lister()},
	)
	if current.admission, err = s.newAdmission(ctx, loopback, caches, webhooks); err != nil {
		return nil, err
	}
	caches.Start(ctx.Done())
	caches.WaitForCacheSync(ctx.Done())
	return caches, ctx.Err()
}

// Admin is the user with all permissions.
const Admin = "admin"

// Config returns how a user connects. Its connections break when alive ends, as those of a process that is killed.
func (s *Server) Config(alive context.Context, userName string) *rest.Config {
	caller := userOf(userName)
	serve := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		// Reads and Events take no time. Clients hold a mutex during discovery and while they write a series of Events, and
		// whoever waits for a mutex stops virtual time.
		if r.Method != http.MethodGet && !strings.HasPrefix(r.URL.Path, "/apis/events.k8s.io/") {
			time.Sleep(drawLatency())
		}
		if !s.authenticates(caller) {
			http.Error(w, "the ServiceAccount does not exist", http.StatusUnauthorized)
			return
		}
		// Of the client's context, only its end reaches a server.
		ctx, cancel := context.WithCancel(s.instance.Load().ended)
		defer cancel()
		defer context.AfterFunc(r.Context(), cancel)()
		defer context.AfterFunc(alive, cancel)()
		s.handler.ServeHTTP(w, r.WithContext(request.WithUser(ctx, caller)))
	})
	return &rest.Config{
		Host: "http://kubernetes.default.svc", QPS: -1, DisableCompression: true,
		Transport: &inprocess.Transport{Handler: func(*http.Request) (http.Handler, error) {
			if alive.Err() != nil {
				return nil, errors.New("the process has ended")
			}
			return serve, nil
		}},
	}
}

func userOf(name string) user.Info {
	info := &user.DefaultInfo{Name: name, Groups: []string{user.AllAuthenticated}}
	if namespace, _, err := serviceaccount.SplitUsername(name); err == nil {
		info.Groups = append(info.Groups, serviceaccount.MakeGroupNames(namespace)...)
	}
	if name == Admin {
		info.Groups = append(info.Groups, user.SystemPrivilegedGroup)
	}
	return info
}

// isKubernetes reports whether a user is the administrator or a part of Kubernetes. Their permissions are not under test.
func isKubernetes(u user.Info) bool {
	name := u.GetName()
	return !strings.HasPrefix(name, serviceaccount.ServiceAccountUsernamePrefix) || strings.HasPrefix(name, serviceaccount.MakeUsername("kube-system", ""))
}

// authenticates reports whether a user's token is valid, which ends with its ServiceAccount.
func (s *Server) authenticates(u user.Info) bool {
	namespace, name, err := serviceaccount.SplitUsername(u.GetName())
	if err != nil || isKubernetes(u) {
		return true
	}
	return s.database().get("/serviceaccounts", "/serviceaccounts/"+namespace+"/"+name) != nil
}

func (s *Server) authorizer() authorizer.AuthorizerFunc {
	return func(ctx context.Context, a authorizer.Attributes) (authorizer.Decision, string, error) {
		if isKubernetes(a.GetUser()) {
			return authorizer.DecisionAllow, "", nil
		}
		return s.instance.Load().rbac.Authorize(ctx, a)
	}
}

func (s *Server) database() *Database { return s.instance.Load().database }
