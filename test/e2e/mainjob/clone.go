//go:build linux

package mainjob

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httputil"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	"github.com/pullpace/pace/cmd/release/artifacts"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/ground"
)

// firstRolloutWithin is how long it may take from the built plugin to the end of the first paced rollout.
const firstRolloutWithin = 5 * time.Minute

// pageRegistry is the registry that the page pushes the controller's image to.
const pageRegistry = "registry.example.com/pace"

// A source puts the plugin into the folder bin of a clone. It returns the flag that replaces the page's --push.
type source func(clone string) (imageFlag string, err error)

// fromAClone installs with the plugin of `make build`.
func fromAClone(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	return followInstallPage(ctx, s, r, func(clone string) (string, error) {
		return "--push " + ground.Infra, runLocally(ctx, nil, "make", "-C", clone, "build")
	})
}

// fromGoInstall installs with the plugin of `go install`, for which git leads the module's address to the clone.
func fromGoInstall(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	const module = "github.com/pullpace/pace"
	return followInstallPage(ctx, s, r, func(clone string) (string, error) {
		tree := artifacts.Tree{Root: clone}
		env := []string{"GOBIN=" + filepath.Join(clone, "bin"), "GOPRIVATE=" + module, "GIT_ALLOW_PROTOCOL=file",
			"GIT_CONFIG_COUNT=1", "GIT_CONFIG_KEY_0=url.file://" + clone + ".insteadOf", "GIT_CONFIG_VALUE_0=https://" + module}
		return "--push " + ground.Infra, runLocally(ctx, env, "go", "install", module+"/cmd/kubectl-pace@"+tree.Commit(ctx).Revision)
	})
}

// fromARelease installs with a plugin as `make dist` builds it, which asks for the image of its release by digest.
func fromARelease(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	return followInstallPage(ctx, s, r, func(clone string) (string, error) {
		image, err := s.Publish(ctx, nextVersion)
		if err != nil {
			return "", err
		}
		_, digest, _ := strings.Cut(image, "@")
		here := artifacts.Platform{OS: runtime.GOOS, Arch: runtime.GOARCH}
		// In the working tree, all packages are compiled already.
		tree, err := artifacts.Find(ctx)
		if err != nil {
			return "", err
		}
		tree.KeepPaths = true
		archive, err := tree.Plugin(ctx, here, artifacts.Stamp{Version: nextVersion, Digest: digest}, time.Unix(0, 0))
		bin, file := filepath.Join(clone, "bin"), filepath.Join(clone, "plugin.tar.gz")
		if err := errors.Join(err, os.WriteFile(file, archive, 0o600), os.Mkdir(bin, 0o755)); err != nil {
			return "", err
		}
		return "--image-registry " + path.Dir(ground.Product), runLocally(ctx, nil, "tar", "-xzf", file, "-C", bin)
	})
}

func runLocally(ctx context.Context, env []string, command ...string) error {
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.Env = append(os.Environ(), env...)
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w\n%s", strings.Join(command, " "), err, out)
	}
	return nil
}

// followInstallPage runs the page's commands, with other names in them, and then a rollout. The registry has a CA of its own,
// for which `install` gets a flag.
func followInstallPage(ctx context.Context, s *stage.Stage, r *suite.Report, getPlugin source) (err error) {
	folder, err := os.MkdirTemp("", "pace-clone-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(folder)) }()
	clone := filepath.Join(folder, "pace")
	if err := runLocally(ctx, nil, "git", "clone", "--quiet", ".", clone); err != nil {
		return err
	}
	imageFlag, err := getPlugin(clone)
	if err != nil {
		return err
	}
	commands, err := firstCommands(filepath.Join(clone, "docs/install.md"))
	if err != nil {
		return err
	}
	d, err := s.Deployment(ctx, "api", stage.Nodes)
	if err != nil {
		return err
	}
	d.Spec.Template.Spec.Containers[0].Name = "api"
	if err := errors.Join(s.Create(ctx, d), s.Await(ctx, "api"), s.Push(ctx, s.Image("next"))); err != nil {
		return err
	}
	authority := filepath.Join(folder, "authority.pem")
	if err := os.WriteFile(authority, s.Registry.CA().PEM(), 0o600); err != nil {
		return err
	}
	proxy, stop, err := pushProxy(s)
	if err != nil {
		return err
	}
	defer stop()
	names := strings.NewReplacer("shop", s.Name, "pace install", "pace install --ca-bundle "+authority,
		"--push "+pageRegistry, imageFlag)
	began := time.Now()
	for _, line := range append(commands, "kubectl pace mode enforce", "kubectl pace rollout deploy/api -n shop --image api="+s.Image("next")) {
		line = names.Replace(line)
		cmd := exec.CommandContext(ctx, "bash", "-c", line)
		cmd.Dir = folder // outside the checkout
		cmd.Env = append(os.Environ(), "KUBECONFIG="+s.Cluster.Kubeconfig(), "PATH="+filepath.Join(clone, "bin")+":"+s.Bin()+":"+os.Getenv("PATH"),
			"HTTPS_PROXY="+proxy, "NO_PROXY="+apiServer(s), "SSL_CERT_FILE="+authority)
		out, err := cmd.CombinedOutput()
		fmt.Printf("$ %s\n%s", line, out)
		if err != nil {
			return fmt.Errorf("%s: %w\n%s", line, err, out)
		}
	}
	took := time.Since(began)
	r.Note("took", took.Round(time.Second))
	if took > firstRolloutWithin {
		return fmt.Errorf("the first rollout ended %s after the build, want %s at most", took, firstRolloutWithin)
	}
	pods, err := s.Pods(ctx, "api")
	if err != nil {
		return err
	}
	if paced := stage.Count(pods, stage.Released); paced != stage.Nodes {
		return fmt.Errorf("%d pods started by a release of Pace, want all %d", paced, stage.Nodes)
	}
	return nil
}

// firstCommands returns the commands of the page that install everything.
func firstCommands(page string) ([]string, error) {
	text, err := os.ReadFile(page)
	if err != nil {
		return nil, err
	}
	_, section, _ := strings.Cut(string(text), "\n### Everything\n")
	_, block, found := strings.Cut(section, "```console\n")
	if !found {
		return nil, fmt.Errorf(`%s has no commands under "Everything"`, page)
	}
	block, _, _ = strings.Cut(block, "```")
	return strings.Split(strings.TrimSpace(block), "\n"), nil
}

// apiServer returns the host of the API server, which is asked without the proxy.
func apiServer(s *stage.Stage) string {
	host, _, _ := strings.Cut(strings.TrimPrefix(s.Cluster.RESTConfig().Host, "https://"), ":")
	return host
}

// pushProxy serves the stores of the registry to programs on this machine, which do not know its names. It returns the
// address for HTTPS_PROXY.
func pushProxy(s *stage.Stage) (address string, stop func(), err error) {
	return proxyTo(s, s.Registry.PushTransport())
}

// proxyTo starts a proxy through which programs on this machine reach the registries as a transport does.
func proxyTo(s *stage.Stage, registries http.RoundTripper) (address string, stop func(), err error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return "", nil, err
	}
	stores := &http.Server{ReadHeaderTimeout: time.Minute, TLSConfig: s.Registry.CA().TLSConfig(), Handler: &httputil.ReverseProxy{
		Transport: registries, Rewrite: func(p *httputil.ProxyRequest) { p.Out.URL.Scheme, p.Out.URL.Host = "https", p.In.Host },
	}}
	tunnels := &http.Server{ReadHeaderTimeout: time.Minute, Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		conn, _, err := http.NewResponseController(w).Hijack()
		if err != nil || r.Method != http.MethodConnect {
			return
		}
		if _, err := conn.Write([]byte("HTTP/1.1 200 OK\r\n\r\n")); err == nil {
			_ = stores.ServeTLS(&oneConnection{Conn: conn}, "", "") // it ends with the connection
		}
	})}
	go func() { _ = tunnels.Serve(listener) }() // it ends with stop
	return "http://" + listener.Addr().String(), func() { _ = errors.Join(tunnels.Close(), stores.Close()) }, nil
}

// oneConnection is a listener that accepts a connection that is there already.
type oneConnection struct {
	net.Conn
	accepted bool
}

func (l *oneConnection) Accept() (net.Conn, error) {
	if l.accepted {
		return nil, net.ErrClosed
	}
	l.accepted = true
	return l.Conn, nil
}

func (l *oneConnection) Addr() net.Addr { return l.LocalAddr() }

// Close leaves the connection to the server that serves it.
func (l *oneConnection) Close() error { return nil }
