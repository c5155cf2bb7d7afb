//go:build linux

package distribution

import "time"

const (
	// perMinute and burst are the arguments of nginx's limit_req while the registry throttles. It counts GET requests
	// for manifests, so one for each pull.
	perMinute = 20
	burst     = 6
	// Refill is how long an exhausted rate limit needs without pulls until it allows a whole burst again.
	Refill = (burst + 1) * time.Minute / perMinute

	// RequestsPerMinute and RequestBurst are the arguments of limit_req while the registry throttles all requests.
	RequestsPerMinute = 12
	RequestBurst      = 8
)

// nginx looks for these files at each request, so a switch takes effect at once and no connection is closed.
const (
	throttledFile = "throttled"
	requestsFile  = "requests"
	tokensFile    = "tokens"
	downFile      = "down"
)

const distributionConfig = `version: 0.1
log:
  level: warn
  accesslog:
    disabled: true
storage:
  filesystem:
    rootdirectory: {{.Dir}}/storage
http:
  net: unix
  addr: {{.Dir}}/distribution.sock
  relativeurls: true
  secret: only-for-tests
{{- if .Upstream}}
proxy:
  remoteurl: https://{{.Upstream}}
{{- end}}
`

// nginxConfig runs nginx as a single process, so no worker outlives it.
const nginxConfig = `daemon off;
master_process off;
pid {{.Dir}}/nginx.pid;
error_log stderr crit;
events {}
http {
  client_body_temp_path {{.Dir}}/body;
  proxy_temp_path {{.Dir}}/proxy;
  fastcgi_temp_path {{.Dir}}/fastcgi;
  scgi_temp_path {{.Dir}}/scgi;
  uwsgi_temp_path {{.Dir}}/uwsgi;
  log_format requests '$status $request_method $uri $time_iso8601 $request_time $body_bytes_sent $http_user_agent';
  access_log "{{.AccessLog}}" requests;

  # Requests with an empty key are not limited.
  map "$throttled $request_method $uri" $client {
    default "";
    "~^yes GET /v2/.+/manifests/" $binary_remote_addr;
  }
  limit_req_zone $client zone=manifests:1m rate={{.PerMinute}}r/m;
  limit_req_zone $requester zone=requests:1m rate={{.RequestsPerMinute}}r/m;
  limit_req_status 429;

  map $status $challenge {
    default "";
    401 'Bearer realm="https://$http_host/token",service="registry"';
  }

  server {
    listen {{.Address}} ssl;
    ssl_certificate {{.Dir}}/tls.pem;
    ssl_certificate_key {{.Dir}}/tls.pem;
    set $throttled no;
    if (-f {{.Dir}}/` + throttledFile + `) { set $throttled yes; }
    set $requester "";
    if (-f {{.Dir}}/` + requestsFile + `) { set $requester $binary_remote_addr; }
    if (-f {{.Dir}}/` + downFile + `) { return 503; }
    location /v2/ {
      limit_req zone=manifests burst={{.Burst}} nodelay;
      limit_req zone=requests burst={{.RequestBurst}} nodelay;
      # A "return 401" here would come before limit_req, which would then not count the request.
      auth_request /challenge;
      add_header WWW-Authenticate $challenge always;
      proxy_pass http://unix:{{.Dir}}/distribution.sock;
      proxy_set_header Host $http_host;
      proxy_set_header X-Forwarded-Proto https;
      proxy_max_temp_file_size 0;
    }
    location = /challenge {
      internal;
      if (!-f {{.Dir}}/` + tokensFile + `) { return 204; }
      if ($http_authorization) { return 204; }
      return 401;
    }
    location = /token {
      default_type application/json;
      return 200 '{"token": "anonymous"}';
    }
  }
}
`
