// The controllers of cert-manager that issue and renew ACME certificates. Its own main program is
// not part of the published module. The webhook and the CA injector do not run.
package main

import (
	"context"
	"flag"
	"log"
	"os/signal"
	"syscall"
	"time"

	"github.com/cert-manager/cert-manager/pkg/controller"
	_ "github.com/cert-manager/cert-manager/pkg/controller/acmechallenges"
	_ "github.com/cert-manager/cert-manager/pkg/controller/acmeorders"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificaterequests/acme"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificaterequests/approver"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificates/issuing"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificates/keymanager"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificates/readiness"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificates/requestmanager"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificates/revisionmanager"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificates/trigger"
	_ "github.com/cert-manager/cert-manager/pkg/controller/clusterissuers"
	_ "github.com/cert-manager/cert-manager/pkg/issuer/acme"
	"golang.org/x/sync/errgroup"
)

const workers = 5

// The Helm chart passes them.
var ignoredFlags = []string{"acme-http01-solver-image", "leader-election-namespace", "max-concurrent-challenges", "v"}

func main() {
	namespace := flag.String("cluster-resource-namespace", "", "where ACME accounts are kept")
	nameServer := flag.String("dns01-recursive-nameservers", "", "ADDRESS:PORT of the name server")
	for _, name := range ignoredFlags {
		flag.String(name, "", "ignored")
	}
	flag.Parse()
	redirectCloudDNS()
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	if err := run(ctx, options(*namespace, *nameServer)); err != nil && ctx.Err() == nil {
		log.Fatal(err)
	}
}

// The defaults of cert-manager, except for how it looks for its DNS records, and that it retries a
// failed order after seconds, not after an hour.
func options(namespace, nameServer string) (o controller.ContextOptions) {
	o.ClusterResourceNamespace = namespace
	o.ClusterIssuerAmbientCredentials = true
	o.MaxConcurrentChallenges = 60
	o.CertificateRequestMinimumBackoffDuration = 5 * time.Second
	o.CertificateRequestMaximumBackoffDuration = time.Minute
	o.DNS01Nameservers = []string{nameServer}
	o.DNS01CheckRetryPeriod = time.Second
	return o
}

func run(ctx context.Context, options controller.ContextOptions) error {
	group, ctx := errgroup.WithContext(ctx)
	factory, err := controller.NewContextFactory(ctx, options)
	if err != nil {
		return err
	}
	for _, construct := range controller.Known() {
		one, err := construct(factory)
		if err != nil {
			return err
		}
		group.Go(func() error { return one.Run(workers, ctx) })
	}
	shared, err := factory.Build()
	if err != nil {
		return err
	}
	shared.SharedInformerFactory.Start(ctx.Done())
	shared.KubeSharedInformerFactory.Start(ctx.Done())
	shared.HTTP01ResourceMetadataInformersFactory.Start(ctx.Done())
	return group.Wait()
}
