package main

import (
	"net/http"
	"net/url"
	"os"
)

// cert-manager has no setting for the address of Cloud DNS, but its client builds on the default one.
func redirectCloudDNS() {
	if local, err := url.Parse(os.Getenv("CLOUDSDK_API_ENDPOINT_OVERRIDES_DNS")); err == nil && local.Host != "" {
		http.DefaultClient.Transport = redirect{local}
	}
}

type redirect struct{ to *url.URL }

func (r redirect) RoundTrip(request *http.Request) (*http.Response, error) {
	if request.URL.Host == "dns.googleapis.com" {
		request = request.Clone(request.Context())
		request.URL.Scheme, request.URL.Host = r.to.Scheme, r.to.Host
	}
	return http.DefaultTransport.RoundTrip(request)
}
